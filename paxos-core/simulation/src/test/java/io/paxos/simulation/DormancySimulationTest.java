// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.host.DormancyScenes;
import io.paxos.internal.simulation.host.HostRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs hosts whose replicas become dormant. {@link SimulationSpeed} runs the long search. */
@Tag("simulation")
class DormancySimulationTest {

    private static void assertKeepsAllProperties(String kind, SimulationOptions options, long seed) {
        HostRun<?, ?, ?> run = TestRuns.newHostRun(TestRuns.ofKind(kind, options), seed);
        DormancyScenes scenes = new DormancyScenes(run, false);

        run.execute().assertGood();
        assertTrue(scenes.hasPlayedScene(), "no group became dormant");
    }

    @Test
    void dormantGroupsMeetCrashesAndMoves() {
        assertKeepsAllProperties("hosts", TestRuns.HOSTS, 1);
    }

    @Test
    void dormantGroupsMeetAllFaults() {
        assertKeepsAllProperties("hosts", SimulationOptions.DEFAULT, 2);
    }

    /** This seed has four groups, and its faults begin before the founding. */
    @Test
    void aFoundingInBulkMeetsCrashesAndMoves() {
        HostRun<?, ?, ?> run = TestRuns.newHostRun(TestRuns.ofKind("hosts", TestRuns.HOSTS), 176);
        DormancyScenes scenes = new DormancyScenes(run, true);

        run.execute().assertGood();
        assertTrue(scenes.hasSeenReservation(), "no replica was reserved");
    }

    @Test
    void groupsBecomeDormantAfterTransactionsAndSplits() {
        assertKeepsAllProperties("transactions", TestRuns.TRANSACTIONS, 1);
    }

    /** In this seed, the first replica of a host has coordinated transactions with dormant groups. */
    @Test
    void aReplayOfFinishedTransactionsStartsNoDormantGroup() {
        assertKeepsAllProperties("transactions", TestRuns.TRANSACTIONS, 23);
    }
}
