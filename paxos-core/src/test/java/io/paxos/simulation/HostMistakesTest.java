// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.NodeId;
import io.paxos.placement.GroupRecord;
import io.paxos.placement.Placement;
import io.paxos.placement.PlacementPlanner;
import io.paxos.placement.Plan;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An operator makes a mistake in a simulated cluster without other faults. All properties must hold. */
class HostMistakesTest {
    private static final int GROUP = 1;
    private static final long SLICE_MICROS = 10_000;
    private static final int SLICES_MAX = 3_000;

    private final HostCluster cluster = LongStream.iterate(1, seed -> seed + 1)
            .mapToObj(seed -> newCluster(seed, new KeyValueWorkload(1)))
            .filter(drawn -> drawn.settings().replicas() == 3 && drawn.hosts().size() >= 6)
            .findFirst()
            .orElseThrow();

    private static <S, I, O> HostCluster newCluster(long seed, Workload<S, I, O> workload) {
        return Simulation.of(workload)
                .with(SimulationOptions.DEFAULT.withLoad(5, 0).withFaults(FaultPlan.none()))
                .newHostRun(seed, workload)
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
        var unused = cluster.submit(cluster.host(through), command.apply(new PlacementPlanner(latest())));
        runUntil(() -> latest().planVersion() > version);
    }

    @Test
    void abandonedHostThatStillRunsKeepsItsReplicaOfARestoredGroup() {
        cluster.endFaults();
        cluster.begin();
        runUntil(() -> latest().settings() != null
                && latest().groups().values().stream()
                        .allMatch(group ->
                                group.log() != null && !group.log().leader().isNone()));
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
                            .toList());
        });
        runUntil(() -> !disk.list().contains("1-1"));
        assertEquals(
                List.of("1-1.kept"),
                disk.list().stream().filter(name -> name.startsWith("1-")).toList());
    }
}
