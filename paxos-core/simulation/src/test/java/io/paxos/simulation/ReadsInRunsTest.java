// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.Effort;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.Split;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Reads are never stale while clocks stay within the declared drift. Beyond that drift, the checks must find a stale
 * read.
 */
@Tag("simulation")
class ReadsInRunsTest {

    private static final int SEEDS_MAX = 300;

    /** Isolates the nodes one after another, so that the leader is isolated too. */
    private static List<Split> eachInTurn() {
        List<Split> splits = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            List<NodeId> others = new ArrayList<>(List.of(new NodeId(1), new NodeId(2), new NodeId(3)));
            NodeId alone = others.remove(i % 3);
            splits.add(new Split(1_200 + i * 1_300L, 2_100 + i * 1_300L, List.of(List.of(alone), others)));
        }
        return splits;
    }

    private static SimulationOptions cutOff(FaultClass... faults) {
        return SimulationOptions.DEFAULT
                .withNodes(3, 3)
                .withLoad(800, 9_000)
                .withFaults(FaultPlan.only(faults).withSplits(eachInTurn()));
    }

    @Test
    void withinTheDeclaredDriftNoReadIsOldThoughLeadersAreCutOffAndStandStill() {
        for (long seed = 1; seed <= Effort.of(6, 12); seed++) {
            Simulator.of(new KeyValueWorkload(4))
                    .with(cutOff(FaultClass.CLOCK_DRIFT, FaultClass.PAUSES))
                    .run(seed)
                    .assertGood();
        }
    }

    @Test
    void boundedReadsMissNoOlderWriteDespitePartitionsPausesAndDrift() {
        for (long seed = 1; seed <= Effort.of(4, 40); seed++) {
            Simulator.of(new KeyValueWorkload(4))
                    .with(cutOff(FaultClass.BOUNDED_READS, FaultClass.CLOCK_DRIFT, FaultClass.PAUSES))
                    .run(seed)
                    .assertGood();
        }
    }

    /** Shows that the checks can detect a stale read. */
    @Test
    void beyondTheDeclaredDriftALeasedReadIsOldSoonerOrLater() {
        for (long seed = 1; seed <= SEEDS_MAX; seed++) {
            RunResult result = Simulator.of(new KeyValueWorkload(4))
                    .with(cutOff(FaultClass.CLOCKS_OUT_OF_BOUND))
                    .run(seed);
            var violation = result.violation();
            if (violation != null && violation.property().equals("ReadsAreNotOld")) {
                assertTrue(violation.explanation().startsWith("a LEASED read"), violation.explanation());
                return;
            }
        }
        throw new AssertionError("no stale read in " + SEEDS_MAX + " runs with clocks that drift beyond all bounds");
    }
}
