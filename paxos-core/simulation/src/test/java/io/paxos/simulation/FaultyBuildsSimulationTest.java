// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs seeds with state machines that throw. {@link SimulationSpeed} runs long searches of the same kinds. */
@Tag("simulation")
class FaultyBuildsSimulationTest {

    private static final SimulationOptions OF_NAMED_SEEDS =
            SimulationOptions.DEFAULT.withFaults(FaultPlan.drawn().without(FaultClass.END_REPORTS));

    private static void assertGoodWithSkips(String kind, SimulationOptions options, int seeds) {
        long skipsBefore = FaultyBuilds.SKIPS.sum();
        for (long seed = 1; seed <= seeds; seed++) {
            RunResult result = TestRuns.ofKind(kind, options).run(seed);
            assertTrue(result.isGood(), result::summary);
        }
        assertTrue(FaultyBuilds.SKIPS.sum() > skipsBefore, "no run has skipped a command");
    }

    @Test
    void oneLogGetsPastFailedCommandsUnderAllFaults() {
        assertGoodWithSkips("mistakes", SimulationOptions.DEFAULT, 12);
    }

    @Test
    void oneLogGetsPastFailedCommandsWhileItsReleaseChanges() {
        assertGoodWithSkips("upgrade-mistakes", SimulationOptions.DEFAULT, 24);
    }

    @Test
    void noMinorityStopsTheGoodCommands() {
        for (long seed = 1; seed <= 24; seed++) {
            TestRuns.ofKind("minority", TestRuns.MINORITY).run(seed).assertGood();
        }
        assertTrue(MinorityDown.SKIPS.sum() > 0, "no run has skipped a command");
    }

    /** In this run, n2 restarts at a failed command, and is removed before it can announce its retry. */
    @Test
    void aNodeThatIsRemovedWhileItWaitsAnswersItsCallersAtOnce() {
        TestRuns.ofKind("upgrade-mistakes", OF_NAMED_SEEDS)
                .asRecorded()
                .run(1_620)
                .assertGood();
    }

    /** In this run, four nodes pause at three commands in a row. Each time, only an operator can help. */
    @Test
    void aPauseThatNoSkipCanEndIsReportedAtOnce() {
        TestRuns.ofKind("upgrade-mistakes", OF_NAMED_SEEDS)
                .asRecorded()
                .run(6_315)
                .assertGood();
    }

    @Test
    void groupsGetPastFailedCommandsBetweenSplitsAndTransactions() {
        assertGoodWithSkips("transaction-mistakes", TestRuns.TRANSACTIONS, 3);
    }
}
