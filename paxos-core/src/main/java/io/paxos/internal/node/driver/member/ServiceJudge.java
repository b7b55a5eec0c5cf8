// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.DiskMonitor;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.driver.LeaderMonitor;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.ServiceState;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.Replica;
import io.paxos.internal.protocol.Timing;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Determines the {@link ServiceState}, as far as the driver can see it. Used only by the driver's thread. */
public final class ServiceJudge {
    private final Replica replica;
    private final EffectExecutor core;
    private final PauseAwareClock clock;
    private final DiskMonitor disk;
    private final LeaderMonitor leaderMonitor;
    private final ApplyFeed feed;
    private final NodeSession session;
    private final RivalClusters rivals;
    private final MemberSettings settings;
    private final BooleanSupplier isRemoved;
    private final LongSupplier floor;
    private final ClusterLag lag;

    private BooleanSupplier hasFailed = () -> false;
    private BooleanSupplier isWithheld = () -> false;
    private BooleanSupplier isLoading = () -> true;

    /** The last slot that another member has trimmed while this node asked for it. */
    private long trimmedSlot;

    /** @param floor returns the last slot that is trimmed from this node's journal */
    ServiceJudge(
            Replica replica,
            EffectExecutor core,
            PauseAwareClock clock,
            DiskMonitor disk,
            LeaderMonitor leaderMonitor,
            ApplyFeed feed,
            NodeSession session,
            Timing timing,
            RivalClusters rivals,
            MemberSettings settings,
            BooleanSupplier isRemoved,
            LongSupplier floor) {
        this.replica = replica;
        this.core = core;
        this.clock = clock;
        this.disk = disk;
        this.leaderMonitor = leaderMonitor;
        this.feed = feed;
        this.session = session;
        this.rivals = rivals;
        this.settings = settings;
        this.isRemoved = isRemoved;
        this.floor = floor;
        this.lag = new ClusterLag(timing);
    }

    /** Call this before the first iteration. */
    public void connect(BooleanSupplier waitsAtCommand, BooleanSupplier loads, BooleanSupplier withholdsState) {
        isWithheld = withholdsState;
        hasFailed = waitsAtCommand;
        isLoading = loads;
    }

    public void onSnapshotNeeded(Notice.SnapshotNeeded needed) {
        trimmedSlot = Math.max(trimmedSlot, needed.floor());
    }

    void endIteration() {
        lag.observe(
                new ClusterLag.Slots(feed.applied(), feed.knownChosen(), replica.highestReported()),
                !leaderMonitor.isKnown() || clock.wasPaused(),
                clock.coreMillis());
    }

    boolean withholdsState() {
        return isWithheld.getAsBoolean();
    }

    boolean waitsAtCommand() {
        return hasFailed.getAsBoolean();
    }

    public ServiceState state() {
        if (core.isStopped()) {
            return ServiceState.STOPPED;
        }
        if (hasFailed.getAsBoolean()) {
            return ServiceState.COMMAND_FAILED;
        }
        if (isRemoved.getAsBoolean()) {
            return ServiceState.REMOVED;
        }
        if (withholdsState()) {
            return ServiceState.WITHHELD;
        }
        if (!rivals.permitLeading()) {
            return ServiceState.RIVAL_CLUSTER;
        }
        if (!disk.mayVote()) {
            return ServiceState.DISK_FULL;
        }
        if (needsSnapshot()) {
            return ServiceState.FETCHING_STATE;
        }
        return leaderMonitor.isKnown() ? stateWithLeader() : ServiceState.NO_LEADER;
    }

    private boolean needsSnapshot() {
        return feed.knownChosen() < trimmedSlot || feed.applied() < floor.getAsLong();
    }

    /** Returns whether this node would need long to reach a new command. */
    public boolean isFarBehind() {
        return needsSnapshot() || lag.isLate() || !disk.mayVote();
    }

    private ServiceState stateWithLeader() {
        if (isLoading.getAsBoolean()) {
            return ServiceState.LOADING;
        }
        if (settings.blocksWrites()) {
            return ServiceState.WRITES_BLOCKED;
        }
        if (lag.isLate()) {
            return ServiceState.BEHIND;
        }
        boolean isCurrent = !lag.isReturning() && session.isOpen() && feed.isCaughtUp();
        return isCurrent ? ServiceState.SERVING : ServiceState.CATCHING_UP;
    }
}
