// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.HostLayout;
import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.health.ProblemCode;
import io.paxos.internal.facade.ServerProbes;
import io.paxos.internal.facade.node.NodeProbes;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The probes of a host. */
public final class HostProbes implements ServerProbes {
    private final HostRuntime<?> host;
    private final NodeId self;
    private final Supplier<ClusterLayout> layouts;

    public HostProbes(HostRuntime<?> host, Supplier<ClusterLayout> layouts) {
        this.host = host;
        this.self = host.configuration.node();
        this.layouts = layouts;
    }

    @Override
    public List<Problem> admissionObstacles() {
        ClusterLayout layout = layouts.get();
        List<Problem> obstacles = new ArrayList<>();
        // A replica can lack its vote before the layout shows it, so the replicas are asked too.
        if (NodeProbes.lacksVote(host.placementNode())
                || layout.groups().stream().anyMatch(group -> group.lostVotes().contains(self))
                || !votersWhere(layout, replica -> NodeProbes.lacksVote(replica.node()))
                        .isEmpty()) {
            obstacles.add(ProblemCode.VOTE_LOST.problem("this host waits for host replace or host add"));
        }
        List<Integer> failed = failedWhileOthersWork(layout, self);
        // A readiness probe also removes the host from its service. So one host must stay, whatever has failed.
        if (!failed.isEmpty()
                && layout.hosts().stream()
                        .map(HostLayout::node)
                        .anyMatch(other -> canServe(layout, other)
                                && failedWhileOthersWork(layout, other).isEmpty())) {
            obstacles.add(ProblemCode.REPLICA_FAILED.problem(
                    HostHealth.name(failed) + ": the replica has failed here, so the other hosts must keep running"));
        }
        return obstacles;
    }

    /** Uses only the failures in the placement, so that all hosts judge alike. */
    private List<Integer> failedWhileOthersWork(ClusterLayout layout, NodeId node) {
        return layout.failedGroupsOn(node).stream()
                .flatMap(number -> layout.group(number).stream())
                .filter(group -> group.voters().contains(node) && hasWorkingVoter(layout, group))
                .map(GroupLayout::number)
                .toList();
    }

    private boolean hasWorkingVoter(ClusterLayout layout, GroupLayout group) {
        return group.voters().stream()
                .anyMatch(voter ->
                        canServe(layout, voter) && !layout.failedGroupsOn(voter).contains(group.number()));
    }

    private boolean canServe(ClusterLayout layout, NodeId node) {
        return host.isReachable(node) && !layout.isWitness(node);
    }

    @Override
    public CompletableFuture<List<String>> restartObstacles() {
        List<Integer> impaired = votersWhere(
                layouts.get(), replica -> replica.runtime().serviceState().isImpaired());
        Stream<String> own = impaired.isEmpty()
                ? Stream.empty()
                : Stream.of(HostHealth.name(impaired) + ": the replica on " + self + " does not serve");
        return new NodeProbes(host.placementNode())
                .restartObstacles()
                .thenApply(others -> Stream.concat(own, others.stream()).toList());
    }

    /** Returns the groups whose replica runs here, should vote, and meets the condition. */
    private List<Integer> votersWhere(ClusterLayout layout, Predicate<NodeHandle<?>> condition) {
        return host.replicas().stream()
                .filter(condition)
                .map(NodeHandle::number)
                .filter(number -> layout.group(number)
                        .filter(group -> group.voters().contains(self))
                        .isPresent())
                .toList();
    }
}
