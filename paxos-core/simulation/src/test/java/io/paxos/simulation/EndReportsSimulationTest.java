// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.simulation.proof.FollowsModel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs in which the transports report ended processes: truly, falsely, late or not at all. */
@Tag("simulation")
class EndReportsSimulationTest {

    private static void assertGood(String kind, SimulationOptions options, int seeds) {
        FaultPlan faults = options.faults().with(FaultClass.END_REPORTS).with(FaultClass.KILLS);
        Simulator<?, ?, ?> simulation = TestRuns.ofKind(kind, options.withFaults(faults));
        for (long seed = 1; seed <= seeds; seed++) {
            (kind.equals("plain") ? FollowsModel.addTo(simulation) : simulation)
                    .run(seed)
                    .assertGood();
        }
    }

    @Test
    void leasesStillBind() {
        assertGood("plain", TestRuns.LOCAL_READERS, 10);
    }

    @Test
    void witnessesTakePart() {
        assertGood("plain", TestRuns.WITNESS, 10);
    }

    /** In this run, n2 learns of its removal between its canvass and the repetition. */
    @Test
    void aRemovedVoterDoesNotRepeatItsCanvass() {
        TestRuns.ofKind("hosts", SimulationOptions.DEFAULT)
                .asRecorded()
                .run(2_264)
                .assertGood();
    }

    @Test
    void hostsElectForAllTheirGroups() {
        assertGood("hosts", TestRuns.HOSTS, 3);
    }
}
