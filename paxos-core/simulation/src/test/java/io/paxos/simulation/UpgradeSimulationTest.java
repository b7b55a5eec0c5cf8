// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@link RollingUpgrades} under all faults. The planted bugs run further seeds with one log. */
@Tag("simulation")
class UpgradeSimulationTest {

    @ParameterizedTest
    @CsvSource({"upgrades, 4", "transaction-upgrades, 1"})
    void theFirstSeedsApplyNoCommandOfALaterRelease(String kind, int seeds) {
        assertGood(kind, seeds);
    }

    @ParameterizedTest
    @Tag("thorough")
    @CsvSource({"upgrades, 40", "host-upgrades, 4", "transaction-upgrades, 4"})
    void noReplicaAppliesACommandOfALaterRelease(String kind, int seeds) {
        assertGood(kind, seeds);
    }

    private static void assertGood(String kind, int seeds) {
        for (long seed = 1; seed <= seeds; seed++) {
            RunResult result = TestRuns.ofKind(kind, SimulationOptions.DEFAULT).run(seed);
            assertTrue(result.isGood(), result::summary);
        }
    }
}
