// SPDX-License-Identifier: Apache-2.0
package io.paxos.placement;

import io.paxos.model.Ballot;
import io.paxos.model.Founding;
import io.paxos.model.MemberId;
import io.paxos.model.Membership;
import io.paxos.model.NodeId;
import io.paxos.model.range.AllowedRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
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
        SortedMap<NodeId, ReplicaRecord> replicas) {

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
     */
    public record Log(Founding founding, Membership settled, Ballot leader) {
        static Log founded(Founding founding) {
            return new Log(founding, founding.membership(), Ballot.NONE);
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
        target = List.copyOf(target);
        replicas = Collections.unmodifiableSortedMap(new TreeMap<>(replicas));
    }

    /** Returns the nodes of the settled voters, or none if the group does not run. */
    public List<NodeId> voters() {
        return log == null
                ? List.of()
                : log.settled().voters().stream().map(MemberId::node).toList();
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

    /** Returns the voters that are not part of the target. */
    private List<NodeId> surplusVoters() {
        return voters().stream().filter(voter -> !target.contains(voter)).toList();
    }

    /**
     * Returns the surplus voters that the promoted host may replace. The last voter that can serve some hold stays,
     * because its reader would lose entries. A dead host serves no reader, and may leave.
     */
    public List<NodeId> removableVoters(NodeId promoted, Predicate<NodeId> answers, Predicate<NodeId> isDead) {
        return surplusVoters().stream()
                .filter(voter -> isDead.test(voter)
                        || holdsOnlyOn(voter, promoted, answers).isEmpty())
                .toList();
    }

    /** Returns the voter's holds that neither another answering voter nor the promoted host covers. */
    private List<String> holdsOnlyOn(NodeId voter, NodeId promoted, Predicate<NodeId> answers) {
        ReplicaHolds holds = holdsOf(voter);
        List<String> names = new ArrayList<>(holds.slots().keySet());
        Stream.concat(voters().stream(), Stream.of(promoted))
                .filter(other -> !other.equals(voter) && answers.test(other))
                .forEach(other -> names.retainAll(holds.notCoveredBy(holdsOf(other))));
        return names;
    }

    private ReplicaHolds holdsOf(NodeId host) {
        ReplicaRecord replica = replicas.get(host);
        return replica == null ? ReplicaHolds.NONE : replica.holds();
    }

    /** Returns the holds for which a move waits while all hosts answer. Empty if some surplus voter may leave. */
    public List<String> blockingHolds() {
        SortedSet<String> names = new TreeSet<>();
        for (NodeId voter : surplusVoters()) {
            for (NodeId promoted : target) {
                List<String> sole = holdsOnlyOn(voter, promoted, host -> true);
                if (sole.isEmpty()) {
                    return List.of();
                }
                names.addAll(sole);
            }
        }
        return List.copyOf(names);
    }

    /**
     * Returns whether the host must report its current holds. Slots advance constantly. A new slot needs a report only
     * if it changes whether one replica can serve the readers of another.
     */
    public boolean needsReport(NodeId host, ReplicaHolds current) {
        ReplicaHolds known = holdsOf(host);
        if (current.equals(known)) {
            return false;
        }
        return !current.slots().keySet().equals(known.slots().keySet())
                || replicas.keySet().stream()
                        .filter(other -> !other.equals(host))
                        .map(this::holdsOf)
                        .anyMatch(other -> !current.notCoveredBy(other).equals(known.notCoveredBy(other))
                                || !other.notCoveredBy(current).equals(other.notCoveredBy(known)));
    }

    GroupRecord withTarget(List<NodeId> hosts, boolean pinned) {
        return new GroupRecord(number, hashSlots, phase, hosts, pinned, log, replicas);
    }

    GroupRecord withReplicas(SortedMap<NodeId, ReplicaRecord> next) {
        return new GroupRecord(number, hashSlots, phase, target, isPinned, log, next);
    }

    GroupRecord withReplica(NodeId host, ReplicaRecord replica) {
        SortedMap<NodeId, ReplicaRecord> next = new TreeMap<>(replicas);
        next.put(host, replica);
        return withReplicas(next);
    }

    GroupRecord running(Log next) {
        return new GroupRecord(number, hashSlots, Phase.RUNNING, target, isPinned, next, replicas);
    }

    GroupRecord withoutLog(Phase next) {
        return new GroupRecord(number, hashSlots, next, target, isPinned, null, replicas);
    }
}
