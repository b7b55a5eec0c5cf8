// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.message.Claim;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.protocol.ElectionNeed;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.protocol.Replica;
import io.paxos.internal.protocol.SlotPace;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * What the source of a node's ticks exchanges with its {@link Driver}: the view of the peers, permits for elections,
 * and the time until the next tick is needed. Without a view, no claim excuses a peer, and the driver needs every tick.
 *
 * <p>Use it between iterations, on the driver's thread.
 */
public final class TickPort {
    /** A part of the driver with timers. A part that is not listed loses them while its replica sleeps. */
    public interface Timed {
        /** Returns when the part needs an iteration: 0 for each tick, {@code Long.MAX_VALUE} for none. */
        long dueMillis();
    }

    private final MemberId self;
    private final Replica replica;
    private final EffectExecutor core;
    private final PauseAwareClock clock;
    private final DiskMonitor disk;
    private final LeaderMonitor leaderMonitor;
    private final BriefIterations brief;
    private final NodeSession session;

    private final List<Timed> timed;
    private final Timed urgent;
    private HostView view = HostView.NONE;
    private boolean isViewNew;
    private boolean hasPermit;
    private boolean isRequested;

    /** @param urgent the timers that must fire on time even while ticks are rare */
    TickPort(
            MemberId self,
            Replica replica,
            EffectExecutor core,
            PauseAwareClock clock,
            DiskMonitor disk,
            LeaderMonitor leaderMonitor,
            BriefIterations brief,
            NodeSession session,
            List<Timed> timed,
            Timed urgent) {
        this.self = self;
        this.replica = replica;
        this.core = core;
        this.clock = clock;
        this.disk = disk;
        this.leaderMonitor = leaderMonitor;
        this.brief = brief;
        this.session = session;
        this.urgent = urgent;

        this.timed = timed;
    }

    /** Sets the view for the next iteration. */
    public void setView(HostView next) {
        view = next;
        isViewNew = true;
    }

    /** Allows one canvass in the next iteration. */
    public void permitElection() {
        hasPermit = true;
    }

    /**
     * Reports that the driver has needed no iteration until this time. The gap does not count as a pause, unless a
     * write is unforced and the gap exceeds the plan. A frozen process would otherwise look like a stalled disk.
     */
    public void onSlept(long untilMillis, Duration planned) {
        clock.onSlept(disk.unforcedBytes() > 0 ? planned.toMillis() : Long.MAX_VALUE);
        leaderMonitor.onTickSkipped(untilMillis);
    }

    /** Records a command or a read. */
    void onRequest() {
        isRequested = true;
    }

    /** Precedes the inputs of an iteration. */
    void beginIteration() {
        if (replica.isAsleep() || isCrowded()) {
            leaderMonitor.onHeartbeatsReplaced();
        }
        if (isViewNew) {
            isViewNew = false;

            core.stepAndDrain(new Event.HostViewChanged(view));
        }
    }

    /** Follows the inputs, which may have made a canvass needless. */
    void endIteration() {
        if (hasPermit) {
            hasPermit = false;
            core.stepAndDrain(new Event.ElectionPermitted());
        }
        isRequested &= !leaderMonitor.isKnown();
    }

    /** Whether the replica expects no message, so that a slow link does not concern it. */
    boolean expectsNoMessage() {
        return replica.millisUntilDue() > 0 && !session.awaitsLeader();
    }

    boolean isCanvassing() {
        return replica.isCanvassing();
    }

    HostView view() {
        return view;
    }

    /** Returns the other voters that are known to run. */
    Set<NodeId> runningVoters() {
        return view.claims().keySet();
    }

    public boolean isCrowded() {
        return view.load().isCrowded();
    }

    public Claim claim() {
        return core.isStopped() ? Claim.NONE : replica.claim();
    }

    public SlotPace pace() {
        return replica.pace();
    }

    public Incarnation incarnation() {
        return self.incarnation();
    }

    public List<NodeId> otherVoters() {
        return replica.otherVoters();
    }

    /** Returns whether a caller has found no leader here. */
    public boolean isRequested() {
        return isRequested;
    }

    public ElectionNeed electionNeed() {
        return replica.electionNeed(isRequested);
    }

    /** Returns for how long the driver needs no iteration without an input: 0, or up to {@code Long.MAX_VALUE}. */
    public long millisUntilDue() {
        long millis = replica.millisUntilDue();
        for (int i = 0; i < timed.size() && millis > 0; i++) {
            long dueMillis = timed.get(i).dueMillis();
            if (dueMillis != Long.MAX_VALUE) {
                millis = Math.min(millis, Math.max(0, dueMillis) - clock.iterationMillis());
            }
        }
        return Math.max(0, millis);
    }

    /**
     * Returns for how long an awake driver can do without a tick. Meanwhile it only waits for its disk and its peers,
     * whose answers are inputs. Its repetitions and its sleep are late.
     */
    public long tolerablePauseMillis() {
        if (brief.hadSlotInput() || !replica.toleratesRareTicks()) {
            return 0;
        }
        return Math.max(0, Math.max(0, urgent.dueMillis()) - clock.iterationMillis());
    }
}
