// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.NodeStatus;
import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.health.ProblemCode;
import io.paxos.internal.facade.ServerProbes;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The probes of a node with one log. */
public final class NodeProbes implements ServerProbes {
    private final LocalNode node;

    public NodeProbes(LocalNode node) {
        this.node = node;
    }

    public static boolean lacksVote(LocalNode replica) {
        return replica.status().role() == NodeStatus.Role.FOLLOWER_WITHOUT_VOTE;
    }

    @Override
    public List<Problem> admissionObstacles() {
        return lacksVote(node)
                ? List.of(ProblemCode.VOTE_LOST.problem(
                        node.configuration().joinsAutomatically()
                                ? "this node has no vote yet"
                                : "this node waits for member replace or member add"))
                : List.of();
    }

    @Override
    public CompletableFuture<List<String>> restartObstacles() {
        return node.runtime().surveyVoters().thenApply(voters -> voters.stream()
                .map(voter -> "the voter " + voter + " is connected, but could not take over: see its health")
                .toList());
    }
}
