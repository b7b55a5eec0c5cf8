// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.model.HashSlotRange;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group in the placement.
 *
 * @param target the hosts that should vote. The first one should lead
 * @param isPinned whether an operator chose the target, so that the planner leaves it alone
 * @param log what is known about the group's log; null unless the phase is {@code RUNNING}
 * @param replicas the hosts that hold a replica, or should create one
 */
public record GroupRecord(
        int number,
        HashSlotRange hashSlots,
        Phase phase,
        List<NodeId> target,
        boolean isPinned,
        @Nullable Log log,
        SortedMap<NodeId, ReplicaRecord> replicas,
        Lineage lineage) {

    /**
     * The phases of a group. The order is part of the format.
     * <pre>
     *   FOUNDING ── every target has reported a directory ──▶ RUNNING ◀── Restored ── RESTORING
     *                                                            │                       ▲
     *                                                            └─ stop ─▶ STOPPED ─────┘ no old replica is left
     * </pre>
     */
    public enum Phase {
        FOUNDING,
        RUNNING,
        STOPPED,
        RESTORING
    }

    /**
     * The log of a running group.
     *
     * @param settled the newest reported membership that is complete
     * @param leader the ballot of the latest reported leader, as a hint for clients
     * @param abandonedHolds the holds that have lost their last voter since the latest move began, by that voter
     */
    public record Log(
            Founding founding, Membership settled, Ballot leader, SortedMap<NodeId, List<String>> abandonedHolds) {
        public Log {
            abandonedHolds = abandonedHolds.isEmpty()
                    ? Collections.emptySortedMap()
                    : Collections.unmodifiableSortedMap(new TreeMap<>(abandonedHolds));
            abandonedHolds.values().forEach(ReplicaHolds::requireNames);
        }

        static Log founded(Founding founding) {
            return new Log(founding, founding.membership(), Ballot.NONE, new TreeMap<>());
        }

        Log withSettled(Membership next) {
            return new Log(founding, next, leader, abandonedHolds);
        }

        Log withLeader(Ballot next) {
            return new Log(founding, settled, next, abandonedHolds);
        }

        Log withAbandonedHolds(SortedMap<NodeId, List<String>> next) {
            return new Log(founding, settled, leader, next);
        }

        /**
         * Returns whether the ballot should replace the recorded leader. Only the ballots of voters are comparable: if
         * B replaces the only voter A, B has promised none of A's ballots, and may lead with a lower one.
         */
        public boolean isLaterLeader(Ballot ballot) {
            return settled.isVoter(ballot.owner()) && (ballot.isAbove(leader) || !settled.isVoter(leader.owner()));
        }
    }

    public GroupRecord {
        AllowedRange.require("group", number, 1, PlacementSettings.GROUP_NUMBER_MAX);
        if ((phase == Phase.RUNNING) != (log != null) || target.isEmpty()) {
            throw new IllegalArgumentException(
                    "group " + number + ": the target or the phase " + phase + " is invalid");
        }
        AllowedRange.require("paused hash slots", lineage.pausedCount(), 0, Math.max(0, hashSlots.count() - 1));
        target = List.copyOf(target);
        replicas = Collections.unmodifiableSortedMap(new TreeMap<>(replicas));
    }

    /** Returns the range that the group's log must have. Returns null if no split has ever changed it. */
    public @Nullable GroupRange range() {
        return lineage.version() == 0
                ? null
                : new GroupRange(lineage.version(), hashSlots, lineage.pausedCount(), false);
    }

    /** Returns whether this is the child of a split that may still be cancelled. */
    public boolean isUnborn() {
        return phase == Phase.FOUNDING && lineage.origin() != null;
    }

    /** Returns whether this is one of a new cluster's groups, which has no log yet. */
    public boolean awaitsClusterFounding() {
        return phase == Phase.FOUNDING && hashSlots.count() > 0 && lineage.origin() == null;
    }

    /** Returns whether a leader of the current log has been reported. */
    public boolean hasHadLeader() {
        return log != null && !log.leader().isNone();
    }

    /** Returns whether the group has no log until a restore ends. */
    public boolean isStopped() {
        return phase == Phase.STOPPED || phase == Phase.RESTORING;
    }

    /** Returns the split in which the current log begins, or null. A restored log begins without its parent. */
    public Lineage.@Nullable Origin originOfLog() {
        Lineage.Origin origin = lineage.origin();
        return origin != null && log != null && log.founding().equals(origin.founding()) ? origin : null;
    }

    /** Returns the nodes of the settled voters, or none if the group does not run. */
    public List<NodeId> voters() {
        List<MemberId> voters = log == null ? List.of() : log.settled().voters();
        NodeId[] nodes = new NodeId[voters.size()];
        Arrays.setAll(nodes, index -> voters.get(index).node());
        return List.of(nodes);
    }

    /** Returns whether the host's replica is a witness, as far as the host has reported it. */
    public boolean isWitness(NodeId host) {
        ReplicaRecord replica = replicas.get(host);
        return replica != null && replica.incarnation().isWitness();
    }

    /** Returns the {@link #voters} that have the state. */
    public List<NodeId> fullVoters() {
        return voters().stream().filter(host -> !isWitness(host)).toList();
    }

    /** Returns the hosts of all replicas that are no witnesses. */
    public List<NodeId> fullReplicas() {
        return replicas.keySet().stream().filter(host -> !isWitness(host)).toList();
    }

    /** Returns whether the host is a voter, but has reported another directory than the one with the vote. */
    public boolean hasLostVote(NodeId host) {
        ReplicaRecord replica = replicas.get(host);
        return log != null
                && replica != null
                && replica.isReported()
                && !log.settled().isVoter(new MemberId(host, replica.incarnation()))
                && voters().contains(host);
    }

    /** Returns the hosts that have not reported a directory yet. */
    public List<NodeId> unreportedHosts() {
        return replicas.entrySet().stream()
                .filter(replica -> !replica.getValue().isReported())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns whether exactly the target hosts vote, and no other replica exists. */
    public boolean isAtTarget() {
        if (log == null
                || replicas.size() != target.size()
                || log.settled().voters().size() != target.size()) {
            return false;
        }
        for (MemberId voter : log.settled().voters()) {
            if (!target.contains(voter.node())) {
                return false;
            }
        }
        return true;
    }

    public HoldCoverage holds() {
        return new HoldCoverage(this);
    }

    /** Records the holds that have lost their last voter since the earlier state of this group. */
    GroupRecord withHoldsAbandonedSince(GroupRecord earlier) {
        if (log == null) {
            return this;
        }
        SortedMap<NodeId, List<String>> abandoned = new TreeMap<>(log.abandonedHolds());
        earlier.holds().lostIn(this).forEach((host, names) -> abandoned.merge(host, names, GroupRecord::latestNames));
        return running(log.withAbandonedHolds(abandoned));
    }

    private static List<String> latestNames(List<String> older, List<String> newer) {
        return Stream.concat(newer.stream(), older.stream())
                .distinct()
                .limit(ReplicaHolds.NAMES_MAX + 1)
                .sorted()
                .toList();
    }

    GroupRecord withTarget(List<NodeId> hosts, boolean pinned) {
        boolean beginsMove = isAtTarget() && !target.containsAll(hosts);
        Log next = log != null && beginsMove ? log.withAbandonedHolds(new TreeMap<>()) : log;
        return new GroupRecord(number, hashSlots, phase, hosts, pinned, next, replicas, lineage);
    }

    GroupRecord withReplicas(SortedMap<NodeId, ReplicaRecord> next) {
        return new GroupRecord(number, hashSlots, phase, target, isPinned, log, next, lineage);
    }

    GroupRecord withReplica(NodeId host, ReplicaRecord replica) {
        SortedMap<NodeId, ReplicaRecord> next = new TreeMap<>(replicas);
        next.put(host, replica);
        return withReplicas(next);
    }

    GroupRecord running(Log next) {
        return new GroupRecord(number, hashSlots, Phase.RUNNING, target, isPinned, next, replicas, lineage);
    }

    GroupRecord withoutLog(Phase next) {
        return new GroupRecord(number, hashSlots, next, target, isPinned, null, replicas, lineage);
    }

    GroupRecord withRange(HashSlotRange owned, Lineage next) {
        return new GroupRecord(number, owned, phase, target, isPinned, log, replicas, next);
    }
}
