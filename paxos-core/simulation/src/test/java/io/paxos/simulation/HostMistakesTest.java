// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.nodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementPlanner;
import io.paxos.internal.host.placement.Plan;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.host.HostCluster;
import io.paxos.internal.simulation.host.SimulatedGroup;
import io.paxos.internal.simulation.host.SimulatedHostStorage;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** One mistake or failure hits a simulated cluster without other faults. All properties must hold. */
class HostMistakesTest {
    private static final int GROUP = 1;
    private static final long SLICE_MICROS = 10_000;
    private static final int SLICES_MAX = 3_000;
    private static final long HANG_MICROS = 3_600_000_000L;
    private static final int COMMAND_BYTES = 100;

    private HostCluster cluster;

    private static <S, I, O> HostCluster newCluster(long seed, Workload<S, I, O> workload) {
        return Simulator.of(workload)
                .with(SimulationOptions.DEFAULT.withLoad(5, 0).withFaults(FaultPlan.none()))
                .newHostRun(seed, workload::newStateMachine)
                .cluster();
    }

    private Placement latest() {
        return cluster.checks().latest();
    }

    private void runUntil(BooleanSupplier condition) {
        for (int slice = 0; slice < SLICES_MAX && !condition.getAsBoolean(); slice++) {
            long endMicros = cluster.nowMicros() + SLICE_MICROS;
            boolean hasMore = true;
            while (hasMore) {
                hasMore = cluster.scheduler().runNext(endMicros);
            }
            assertNull(cluster.checks().violation());
        }
        assertTrue(condition.getAsBoolean());
    }

    private void order(NodeId through, Function<PlacementPlanner, Plan> command) {
        long version = latest().planVersion();
        var _ = cluster.submit(cluster.host(through), command.apply(new PlacementPlanner(latest())));
        runUntil(() -> latest().planVersion() > version);
    }

    private void start(Predicate<HostCluster> isSuitable) {
        cluster = LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> newCluster(seed, new KeyValueWorkload(1)))
                .filter(drawn ->
                        drawn.settings().replicas() == 3 && drawn.hosts().size() >= 6)
                .filter(isSuitable)
                .findFirst()
                .orElseThrow();
        cluster.endFaults();
        cluster.begin();
        runUntil(() -> latest().settings() != null
                && latest().groups().values().stream()
                        .allMatch(group ->
                                group.log() != null && !group.log().leader().isNone()));
    }

    @Test
    void abandonedHostThatStillRunsKeepsItsReplicaOfARestoredGroup() {
        start(drawn -> true);
        GroupRecord group = latest().groups().get(GROUP);
        NodeId operator = group.voters().get(0);
        NodeId survivor = group.voters().get(1);
        SimulatedHostStorage disk = cluster.host(survivor).storage();
        runUntil(() -> cluster.replicasOn(survivor).stream().anyMatch(SimulatedNode::isUp));

        // One plan does both, so the group has no time to move away, as if it had lost its majority.
        order(operator, planner -> {
            Plan abandon = planner.drainHost(survivor, true);
            return new Plan(
                    abandon.baseVersion(),
                    null,
                    abandon.hosts(),
                    List.of(),
                    Stream.concat(abandon.edits().stream(), planner.stopGroup(GROUP).edits().stream())
                            .toList(),
                    false);
        });
        runUntil(() -> !disk.list().contains("1-1"));
        assertEquals(
                List.of("1-1.kept"),
                disk.list().stream().filter(name -> name.startsWith("1-")).toList());
    }

    @Test
    void aHangingReplicaAboveTheHostsBacklogRefusesCommandsWhileAnotherGroupServes() {
        start(drawn -> drawn.settings().groups() == 2
                && drawn.hostSettings().backlogBytesMax() < drawn.config().submittedBytesMax / 100
                && drawn.config().submittedCommandsMax > 100);
        move(1, nodes(1, 2, 3));
        move(2, nodes(1, 2, 3));
        replica(1, 1).process().stallStateMachine(HANG_MICROS);
        for (long bytes = 0; bytes <= cluster.hostSettings().backlogBytesMax(); bytes += COMMAND_BYTES) {
            assertEquals(List.of(), submit(1, 1));
        }
        long measuredMicros =
                cluster.nowMicros() + 1_000 * cluster.hostSettings().heartbeatMillis();
        runUntil(() -> cluster.nowMicros() >= measuredMicros);
        assertEquals(List.of(false), submit(1, 1));
        assertServes(2, 1);
    }

    @Test
    void aHangingGroupKeepsNoOtherFromMovingToTheSameHost() {
        start(drawn -> drawn.settings().groups() == 2);
        move(1, nodes(1, 2, 3));
        move(2, nodes(1, 2, 3));
        List.of(1, 2, 3).forEach(host -> replica(1, host).process().stallStateMachine(HANG_MICROS));
        List<Boolean> hanging = submit(1, 1);
        order(n(1), planner -> planner.pinGroup(1, nodes(1, 2, 4)));
        move(2, nodes(1, 2, 4));
        assertServes(2, 4);
        assertFalse(hanging.contains(true));
    }

    @Test
    void aRestartedHostServesAlthoughOneGroupHasLostItsMajority() {
        start(drawn -> drawn.settings().groups() == 2 && drawn.hosts().size() >= 7);
        move(1, nodes(1, 2, 3));
        move(2, nodes(1, 4, 5));
        nodes(1, 4, 5).forEach(host -> cluster.host(host).placementNode().crash(true));
        cluster.host(n(1)).placementNode().start();
        assertServes(1, 1);
        assertNull(group(2).cluster().leaderExcept(null));
    }

    private void move(int group, List<NodeId> hosts) {
        order(n(1), planner -> planner.pinGroup(group, hosts));
        runUntil(() -> latest().groups().get(group).isAtTarget());
        assertServes(group, 1);
    }

    private SimulatedGroup<?, ?, ?> group(int number) {
        return cluster.checks().groups().stream()
                .filter(each -> each.group() == number)
                .findFirst()
                .orElseThrow();
    }

    private SimulatedNode replica(int group, int host) {
        return group(group).cluster().node(n(host));
    }

    /** The result receives whether the command was applied. */
    private List<Boolean> submit(int group, int host) {
        List<Boolean> outcome = new ArrayList<>();
        group(group).clients().submitExtra(replica(group, host), COMMAND_BYTES, outcome::add);
        return outcome;
    }

    private void assertServes(int group, int host) {
        SimulatedNode replica = replica(group, host);
        runUntil(() -> replica.isUp() && replica.process().status().ready());
        List<Boolean> outcome = submit(group, host);
        runUntil(() -> outcome.contains(true));
    }
}
