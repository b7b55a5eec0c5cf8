// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.TickPort;
import java.util.stream.Stream;

/**
 * Decides when a node has loaded its state, so that reads need no confirmation by a leader. Before that, the state
 * machine is empty or shows a state that the node had already left.
 * <pre>
 *   loading ── the node's session opens, so it has caught up with a leader ─────────────────────▶ loaded
 *      └────── has caught up in an earlier process, and has applied the log found at startup ───▶ loaded
 * </pre>
 *
 * <p>A node has caught up in an earlier process if its state contains its session. The session belongs to one
 * directory, and its first command follows all slots that were chosen before that directory was first used.
 *
 * <p>After a crash, the recorded commit index can be too low. Later slots in the log may then hold acknowledged
 * commands, and only a leader can confirm them. Without a leader, the node waits a limited time for one, so that the
 * survivor of a lost majority still answers.
 *
 * <p>Used only by the driver's thread.
 */
public final class LoadTracker {

    /** Time to wait for a leader after the replay, as a multiple of the maximum election timeout. */
    public static final int LEADER_WAIT_TIMEOUTS = 4;

    private final long chosenAtStart;
    private final long lastSlotAtStart;
    private final long leaderWaitMillis;

    private boolean hasCaughtUpOnce;
    private long leaderDeadlineMillis = Long.MAX_VALUE;
    private boolean loading = true;

    public LoadTracker(DurableState recovered, RestorePoint restored, long electionTimeoutMaxMillis) {
        this.chosenAtStart = Math.max(recovered.floor(), recovered.knownChosen());
        this.lastSlotAtStart = Stream.concat(recovered.votes().stream(), recovered.chosen().stream())
                .mapToLong(Proposal::slot)
                .reduce(chosenAtStart, Math::max);
        this.leaderWaitMillis = LEADER_WAIT_TIMEOUTS * electionTimeoutMaxMillis;
        this.hasCaughtUpOnce = restored.hasOwnSession();
    }

    /**
     * Records that the state has changed.
     *
     * @param hasOwnSession whether the new state contains this node's session, of any boot
     */
    public void onStateChanged(boolean hasOwnSession) {
        hasCaughtUpOnce |= hasOwnSession;
    }

    /**
     * Ends the loading if the node has come far enough.
     *
     * @param sessionOpen whether this process has opened its session
     * @param canCatchUp whether a leader is known, and this node can receive values from it
     */
    public void update(long nowMillis, long applied, boolean sessionOpen, boolean canCatchUp) {
        if (!loading || applied < chosenAtStart) {
            return;
        }
        leaderDeadlineMillis = Math.min(leaderDeadlineMillis, nowMillis + leaderWaitMillis);
        boolean awaitsLeader = applied < lastSlotAtStart && (canCatchUp || nowMillis < leaderDeadlineMillis);
        loading = !sessionOpen && (!hasCaughtUpOnce || awaitsLeader);
    }

    public boolean isLoading() {
        return loading;
    }

    /** See {@link TickPort.Timed}. */
    public long dueMillis(PauseAwareClock clock) {
        boolean waits = loading && leaderDeadlineMillis != Long.MAX_VALUE && clock.coreMillis() < leaderDeadlineMillis;
        return waits ? clock.iterationMillis() + leaderDeadlineMillis - clock.coreMillis() : Long.MAX_VALUE;
    }
}
