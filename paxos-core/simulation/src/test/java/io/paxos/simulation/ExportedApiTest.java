// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.ExportedApi;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.workload.CounterWorkload;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ExportedApiTest {
    @Test
    void theListHasTheApi() throws IOException, ClassNotFoundException {
        ExportedApi.assertListed();
    }

    @Test
    void aSimulationRunsTheSeedThatTheSimulatorRuns() {
        SimulationResult result =
                Simulation.of(new CounterWorkload()).withCommitTime().run(3);

        assertTrue(result.isGood(), result.summary());
        assertEquals(Simulator.of(new CounterWorkload()).withCommitTime().run(3).summary(), result.summary());
    }

    @Test
    void aBadResultFailsWithItsSummary() {
        var bad = new SimulationResult(1, false, "seed 1 violates Agreement");
        assertEquals(
                bad.summary(),
                assertThrows(AssertionError.class, bad::assertGood).getMessage());
    }

    @Test
    void aCoreOfAnotherVersionIsRefused() {
        assertEquals(
                "paxos-simulation 0.7.1 cannot run paxos-core 0.7.0; give both dependencies the same version",
                assertThrows(IllegalStateException.class, () -> CoreVersion.requireSame("0.7.1", "0.7.0"))
                        .getMessage());
    }

    @Test
    void noSignatureNamesAnInternalType() throws IOException, ClassNotFoundException {
        ExportedApi.assertNoInternalType();
    }
}
