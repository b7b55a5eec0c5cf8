// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.driver.MembershipEdits;
import io.paxos.model.MemberId;
import io.paxos.model.Membership;
import io.paxos.model.NodeId;
import io.paxos.placement.GroupRecord;
import io.paxos.placement.Placement;
import io.paxos.placement.ReplicaRecord;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next membership change that brings a group closer to its target. Each change creates exactly one
 * version. The group keeps all its voters until a new one has caught up.
 */
final class MoveSteps {
    private MoveSteps() {}

    /**
     * Returns the change, or null if none is due.
     *
     * <p>The change is based on the version <em>in the placement</em>. A host deletes a replica only after that version
     * has risen, and the rise ends the change. With its own version, a leader with an old target could promote D while
     * D deletes its replica.
     */
    static @Nullable MembershipEdits next(
            Placement placement, GroupRecord group, LeaderView leader, HostAbsences absences) {
        Membership base = Objects.requireNonNull(group.log()).settled();
        if (base.version() != leader.history().current().version()) {
            return null;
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
            return request;
        }
        MembershipEdits promotion = promotion(group, base, voters, leader, absences);
        MembershipEdits replacement = replacement(placement, group, base, leader);
        return replacement != null ? replacement : promotion;
    }

    private static @Nullable MembershipEdits replacement(
            Placement placement, GroupRecord group, Membership base, LeaderView leader) {
        for (NodeId host : group.replicas().keySet()) {
            if (placement.isBeingReplaced(host)
                    && group.hasLostVote(host)
                    && leader.isReachable().test(host)) {
                return MembershipEdits.basedOn(base.version()).replace(host).onlyWith(directoryOf(group, host));
            }
        }
        return null;
    }

    private static @Nullable MembershipEdits promotion(
            GroupRecord group, Membership base, List<NodeId> voters, LeaderView leader, HostAbsences absences) {
        for (NodeId host : group.target()) {
            ReplicaRecord replica = group.replicas().get(host);
            if (base.isLearner(host) && replica != null && replica.isReported() && leader.followsLog(host)) {
                MembershipEdits request =
                        MembershipEdits.basedOn(base.version()).promote(host).onlyWith(directoryOf(group, host));
                if (voters.size() < group.target().size()) {
                    return request;
                }
                List<NodeId> removable = group.holds()
                        .removableVoters(host, voter -> absences.isDead(group.number(), voter), leader::answers);
                if (!removable.isEmpty()) {
                    return request.remove(leader.leastNeeded(removable));
                }
            }
        }
        return null;
    }

    private static MemberId directoryOf(GroupRecord group, NodeId host) {
        return new MemberId(
                host, Objects.requireNonNull(group.replicas().get(host)).incarnation());
    }
}
