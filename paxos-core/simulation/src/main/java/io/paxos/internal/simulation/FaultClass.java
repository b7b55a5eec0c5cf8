// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation;

/**
 * The kinds of faults. Each class is on or off for a whole run, so that unusual combinations occur often. A
 * {@link FaultPlan} turns a class on or off, or lets the run's random seed decide.
 */
public enum FaultClass {
    /** Frames are lost. */
    LOSS,
    /** The network is slow, and a few frames are much slower. */
    DELAY,
    /** Frames overtake each other on one link. */
    REORDERING,
    /** Frames arrive twice. */
    DUPLICATION,
    /** Frames arrive again, long after they first did. */
    LATE_REPLAY,
    /** Links have low bandwidth and short queues. */
    BANDWIDTH,
    /** Single directions of links are cut. */
    ONE_WAY_CUTS,
    /** The cluster splits into random groups. */
    PARTITIONS,
    /**
     * Only some pairs of nodes are connected. The links form a chain, a star, or a star whose centre has an outdated
     * log.
     */
    TOPOLOGIES,
    /** Links fail and recover in rapid succession. */
    FLAPPING,
    /** All links of some nodes are cut one by one, and restored in another order. */
    SWIZZLE,
    /** Processes are killed or closed. All their writes survive. */
    KILLS,
    /** Machines lose power, also during a write or a start. */
    POWER_LOSS,
    /** All machines lose power at once. */
    POWER_LOSS_OF_ALL,
    /** Processes are suspended and resumed. */
    PAUSES,
    /** Clocks run at different rates. */
    CLOCK_DRIFT,
    /** Clocks jump forward, with and without a pause. */
    CLOCK_JUMPS,
    /** A disk is slow. */
    SLOW_DISK,
    /** A force (fsync) fails. */
    FORCE_FAILS,
    /** A write fails. */
    WRITE_FAILS,
    /** A read fails, during operation or recovery. */
    READ_FAILS,
    /** A disk is full. */
    DISK_FULL,
    /** A bit flips in data that is already durable. The node repairs the damage from its peers, or refuses to start. */
    BIT_FLIPS,
    /** A durable sector reads as zeros or as older data. The node repairs the damage, or refuses to start. */
    LOST_SECTORS,
    /**
     * A data directory is lost, and the node rejoins without a vote. Sometimes the operator first formats the empty
     * directory as a new voter by mistake.
     */
    WIPED_DIRECTORY,
    /** A directory is restored from a backup. Off by default, because peers cannot always detect this. */
    ROLLED_BACK_DIRECTORY(false),
    /**
     * Nodes take snapshots every 5 to 60 slots, trim their logs, and transfer snapshots in small pieces. This exercises
     * snapshots in short runs. If the seed decides, half of the runs have it.
     */
    SNAPSHOTS,
    /** Snapshot files are corrupted, truncated or deleted. The node uses an older one, or fetches one. */
    DAMAGED_SNAPSHOTS,
    /** Snapshot pieces arrive corrupted, truncated, or with the bytes of another snapshot. */
    DAMAGED_PIECES,
    /**
     * Leases are on, and clocks drift by up to 70 %, far beyond the declared bound. Off by default, because leased
     * reads then return stale values.
     */
    CLOCKS_OUT_OF_BOUND(false),
    /**
     * Operators add, remove, replace, promote and demote members, and change the quorums. They use up to three spare
     * nodes, and destroy removed ones. If the seed decides, a third of the runs have it.
     */
    MEMBERSHIP,
    /**
     * Clients also issue reads that accept stale state up to a maximum age. If the seed decides, only runs with
     * {@link #MEMBERSHIP} have such reads. Turning {@code MEMBERSHIP} off then disables both classes, so a seed that
     * was recorded without them replays unchanged.
     */
    BOUNDED_READS,
    /**
     * After the other faults, the clients pause for up to two minutes. Then leaders are cut off while their proposals
     * are in flight. If the seed decides, one run in 16 has it.
     */
    IDLE_PERIODS,
    /**
     * After the other faults, links become slow, and clients send a burst of commands near the size limit. Then other
     * traffic fills a queue that all links share. The cluster must make progress during both. If the seed decides, one
     * run in 16 has it.
     */
    SLOW_LINKS,
    /** Nodes restart at new addresses. If the seed decides, half of the runs with {@link #MEMBERSHIP} have it. */
    MOVING_ADDRESSES,
    /**
     * The cluster is lost, and an operator restores a new one from a backup or from a surviving directory. If the seed
     * decides, one run in eight has it.
     */
    RESTORES,
    /**
     * Members report their releases, and leaders transfer to preferred nodes after a short wait. Without this class,
     * those reports are lost. If the seed decides, one run in 16 has it.
     */
    PREFERRED_LEADERS,
    /**
     * Readers follow the log and hold their positions. Nodes retain their logs by size or age. If the seed decides, one
     * run in 16 has it.
     */
    LOG_READERS,
    /**
     * The nodes keep their states in simulated stores, as with a {@link io.paxos.DiskStateMachine}. Turning it on turns
     * {@link #SNAPSHOTS} on too. If the seed decides, a quarter of the runs with snapshots have it.
     */
    STORES_ON_DISK,

    /**
     * Followers and learners hold leases, and clients read right after each acknowledgement. Turning it on turns leases
     * on, and {@link #CLOCK_JUMPS} off. If the seed decides, half of the runs with leases have it.
     */
    LOCAL_READERS,

    /**
     * The last founding voter is a witness, unless it would be a quorum by itself or there are fewer than three. With
     * hosts, one or two of them are witnesses. If the seed decides, one run in eight has it.
     */
    WITNESS,

    /**
     * A busy node checks its timers only at intervals, as real nodes do. Without this class, it checks them after each
     * input. If the seed decides, half of the runs with one log have it. Hosts make this choice by their load.
     */
    LATE_TIMERS,

    /**
     * After the other faults, a node misses some commands, and needs many seconds to catch up. It must not report that
     * it is ready meanwhile. If the seed decides, one run in 16 with one log has it.
     */
    LONG_CATCH_UP,

    /**
     * The transports {@linkplain io.paxos.transport.Transport.Receiver#peerEnded report} ended processes. Some reports
     * are late, missing or false. If the seed decides, one run in four has it.
     */
    END_REPORTS,
    /**
     * The nodes {@linkplain io.paxos.NodeBuilder#autoJoin join automatically}, so a wiped voter must get its vote back
     * without an operator. It applies only to one log without {@link #MEMBERSHIP} and {@link #RESTORES}. If the seed
     * decides, up to half of such runs with {@link #WIPED_DIRECTORY} have it.
     */
    AUTO_JOIN;

    private final boolean survivable;

    FaultClass() {
        this(true);
    }

    FaultClass(boolean survivable) {
        this.survivable = survivable;
    }

    /** Returns whether the library's guarantees hold under this class. {@link FaultPlan#drawn} omits the others. */
    public boolean isSurvivable() {
        return survivable;
    }
}
