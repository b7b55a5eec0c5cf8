// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.NodeStatus;
import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.health.ProblemCode;
import io.paxos.internal.facade.ServerProbes;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.member.MembersView;
import io.paxos.model.MemberId;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The probes of a node with one log. */
public final class NodeProbes implements ServerProbes {
    private final RunningNode node;

    public NodeProbes(RunningNode node) {
        this.node = node;
    }

    public static boolean lacksVote(RunningNode replica) {
        return replica.status().role() == NodeStatus.Role.FOLLOWER_WITHOUT_VOTE;
    }

    @Override
    public List<Problem> admissionObstacles() {
        if (lacksVote(node) || awaitsPromotion()) {
            return List.of(ProblemCode.VOTE_LOST.problem(
                    node.configuration().joinsAutomatically()
                            ? "this node has no vote yet"
                            : "this node waits for member replace or member add"));
        }
        DriverStatus status = node.runtime().status();
        MembersView members = status.cluster().members();
        return members != null && isVoteIncomplete(members.history(), status.self())
                ? List.of(
                        ProblemCode.CHANGE_PENDING.problem("the change that gives this node its vote is not complete"))
                : List.of();
    }

    /** An automatic join first makes a new node a learner, which can replace no voter. */
    private boolean awaitsPromotion() {
        CheckedConfiguration configuration = node.configuration();
        return configuration.joinsAutomatically()
                && node.status().role() == NodeStatus.Role.LEARNER
                && configuration.settings().plan().voters().contains(configuration.node());
    }

    /** Until a change is complete, the cluster needs a quorum of the old voters. A new voter replaces none. */
    static boolean isVoteIncomplete(MembershipHistory history, MemberId self) {
        Membership previous = history.previous();
        return previous != null && history.current().isVoter(self) && !previous.isVoter(self);
    }

    @Override
    public CompletableFuture<List<String>> restartObstacles() {
        MembersView members = node.runtime().status().cluster().members();
        if (members != null && !members.history().isComplete()) {
            return CompletableFuture.completedFuture(List.of("a change of the members is not complete"));
        }
        return node.runtime()
                .surveyVoters()
                .thenApply(voters -> voters.stream()
                        .map(voter -> "the voter " + voter + " is connected, but could not take over: see its health")
                        .toList());
    }
}
