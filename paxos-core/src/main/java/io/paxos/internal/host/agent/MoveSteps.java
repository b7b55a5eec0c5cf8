// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.host.placement.PlannedHost;
import io.paxos.internal.host.placement.ReplicaRecord;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Lists the membership changes that bring a group closer to its target. Each change creates exactly one
 * version. The group keeps all its voters until a new one has caught up.
 */
final class MoveSteps {
    private MoveSteps() {}

    /**
     * Returns the changes that are due, the most urgent first. Each is an alternative to the others.
     *
     * <p>A change is based on the version <em>in the placement</em>. A host deletes a replica only after that version
     * has risen, and the rise ends the change. With its own version, a leader with an old target could promote D while
     * D deletes its replica.
     */
    static List<MembershipEdits> due(Placement placement, GroupRecord group, LeaderView leader, HostAbsences absences) {
        Membership base = Objects.requireNonNull(group.log()).settled();
        if (base.version() != leader.history().current().version()) {
            return withoutLostFullVoters(
                    placement,
                    group,
                    leader,
                    voter -> absences.isDead(group.number(), voter)
                            && !group.holds().isLastHolder(voter, leader::answers));
        }
        List<NodeId> voters = base.voters().stream().map(MemberId::node).toList();
        MembershipEdits request = MembershipEdits.basedOn(base.version());
        for (NodeId host : group.replicas().keySet()) {
            if (!voters.contains(host) && !base.isLearner(host)) {
                request = request.addLearner(host, "");
            }
        }
        for (NodeId learner : base.learners()) {
            if (!group.target().contains(learner)) {
                request = request.remove(learner);
            }
        }
        if (!request.edits().isEmpty()) {
            return List.of(request);
        }
        List<MembershipEdits> changes = promotions(placement, group, base, leader, absences);
        for (NodeId host : group.replicas().keySet()) {
            if (placement.isBeingReplaced(host)
                    && group.hasLostVote(host)
                    && leader.isReachable().test(host)) {
                // A host that leaves the group needs its vote only while its successor cannot come.
                changes.add(
                        group.target().contains(host) ? 0 : changes.size(),
                        request.replace(host).onlyWith(directoryOf(group, host)));
            }
        }
        return changes;
    }

    /**
     * With a witness, a change completes only when most full voters store the log. So the loss of one just then would
     * block the group's changes permanently. An operator has given up such a voter by a drain or a replacement. Its
     * removal promotes no replica, and so needs no version from the placement.
     *
     * <p>All such voters leave at once, because the change waits for most of the remaining ones.
     */
    private static List<MembershipEdits> withoutLostFullVoters(
            Placement placement, GroupRecord group, LeaderView leader, Predicate<NodeId> isDead) {
        Membership current = leader.history().current();
        if (leader.history().isComplete() || !current.hasWitness()) {
            return List.of();
        }
        MembershipEdits request = MembershipEdits.basedOn(current.version()).forced();
        List<NodeId> witnesses = new ArrayList<>();
        int keptFullVoters = 0;
        for (MemberId voter : current.voters()) {
            if (voter.isWitness()) {
                witnesses.add(voter.node());
            } else if (awaitsReplacement(voter, placement, group)
                    || isGivenUp(voter.node(), placement, leader, isDead)) {
                request = request.remove(voter.node());
            } else {
                keptFullVoters++;
            }
        }
        while (witnesses.size() > keptFullVoters) { // Otherwise they would be a quorum.
            NodeId surplus = leader.leastNeeded(witnesses);
            witnesses.remove(surplus);
            request = request.remove(surplus);
        }
        return request.edits().isEmpty() ? List.of() : List.of(request);
    }

    /** Uses the placement, because the leader misses a wiped voter that asks only others for the log. */
    private static boolean awaitsReplacement(MemberId voter, Placement placement, GroupRecord group) {
        return placement.isBeingReplaced(voter.node())
                && group.hasLostVote(voter.node())
                && !directoryOf(group, voter.node()).equals(voter);
    }

    /** A drained host may only be restarting. Its removal would delete the second copy of the state, and its holds. */
    private static boolean isGivenUp(NodeId voter, Placement placement, LeaderView leader, Predicate<NodeId> isDead) {
        if (placement.isBeingReplaced(voter) && leader.members().wipedVoters().contains(voter)) {
            return true;
        }
        boolean staysAway = placement.isAbandoned(voter) || isDead.test(voter);
        return staysAway && !placement.isServing(voter) && !leader.isRunning(voter);
    }

    private static List<MembershipEdits> promotions(
            Placement placement, GroupRecord group, Membership base, LeaderView leader, HostAbsences absences) {
        // An abandoned host never returns, so no reader can wait for its holds.
        List<NodeId> abandoned = group.voters().stream()
                .filter(voter -> placement.isAbandoned(voter) && !leader.isRunning(voter))
                .toList();
        List<MembershipEdits> promotions = new ArrayList<>();
        for (NodeId host : group.target()) {
            ReplicaRecord replica = group.replicas().get(host);
            if (base.isLearner(host) && replica != null && replica.isReported() && leader.followsLog(host)) {
                MembershipEdits request =
                        MembershipEdits.basedOn(base.version()).promote(host).onlyWith(directoryOf(group, host));
                List<NodeId> removable = !abandoned.isEmpty()
                        ? abandoned
                        : group.holds()
                                .removableVoters(
                                        host, voter -> absences.isDead(group.number(), voter), leader::answers);
                int witnesses = base.voters().size() - base.fullVoters().size() + (group.isWitness(host) ? 1 : 0);
                if (witnesses > PlacementSettings.witnessesMax(group.target().size())) {
                    removable = removable.stream().filter(group::isWitness).toList();
                }
                if (base.voters().size() < group.target().size()) {
                    int witnessesMax =
                            PlacementSettings.witnessesMax(base.voters().size() + 1);
                    if (!group.isWitness(host) || witnesses <= witnessesMax) {
                        promotions.add(request);
                    }
                } else if (!removable.isEmpty()) {
                    promotions.add(request.remove(leastNeeded(removable, host, group, placement, leader)));
                }
            }
        }
        return promotions;
    }

    /** The successor takes the vote of its own zone if it can, so the zones stay spread even if the move stalls. */
    private static NodeId leastNeeded(
            List<NodeId> removable, NodeId promoted, GroupRecord group, Placement placement, LeaderView leader) {
        List<PlannedHost> voters = new ArrayList<>(placement.plansOf(group.voters()));
        voters.addAll(placement.plansOf(List.of(promoted)));
        return leader.leastNeeded(placement.plansOf(removable), voters);
    }

    private static MemberId directoryOf(GroupRecord group, NodeId host) {
        return new MemberId(
                host, Objects.requireNonNull(group.replicas().get(host)).incarnation());
    }
}
