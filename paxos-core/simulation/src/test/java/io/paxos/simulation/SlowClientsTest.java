// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationOptions;
import org.junit.jupiter.api.Test;

/** Runs with few operations, in which the clients pause for a long time. */
class SlowClientsTest {

    @Test
    void aPauseThatOutlastsTheFaultsIsNoLackOfProgress() {
        var simulation = TestRuns.ofKind(
                "plain",
                SimulationOptions.DEFAULT.withNodes(3, 3).withLoad(1, 5_000).withFaults(FaultPlan.none()));
        for (long seed = 1; seed <= 5; seed++) {
            RunResult result = simulation.run(seed);
            assertTrue(result.isGood(), result::summary);
        }
    }
}
