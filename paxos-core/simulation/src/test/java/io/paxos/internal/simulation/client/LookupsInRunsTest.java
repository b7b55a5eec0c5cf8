// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.workload.CounterWorkload;
import io.paxos.simulation.Scene;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients ask for the outcomes of operations that timed out, and {@link SimulatedLookups} checks the answers. */
@Tag("simulation")
class LookupsInRunsTest {

    private static final SimulationOptions OPTIONS =
            SimulationOptions.DEFAULT.withNodes(3, 3).withLoad(60, 2_000).withFaults(FaultPlan.none());
    private static final int SEEDS_MAX = 40;

    @Test
    void lookupsReturnBothResultsAndLosses() {
        long results = 0;
        long losses = 0;
        for (long seed = 1; results == 0 || losses == 0; seed++) {
            assertTrue(seed <= SEEDS_MAX, results + " results and " + losses + " losses");
            Scene scene = new Scene(seed, OPTIONS, new CounterWorkload());
            scene.runMillis(700);
            scene.node(2).crash(false);
            scene.node(3).crash(false);
            scene.runMillis(800);
            if (seed % 2 == 0) {
                scene.node(1).close(); // its commands in flight end as unknown, and the next process replaces them
            }
            assertEquals("", scene.endedBy(20_000), "seed " + seed);
            results += scene.clients.lookups.resultCount();
            losses += scene.clients.lookups.lostCount();
        }
    }
}
