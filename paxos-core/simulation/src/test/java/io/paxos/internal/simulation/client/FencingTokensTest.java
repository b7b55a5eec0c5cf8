// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import org.junit.jupiter.api.Test;

class FencingTokensTest {

    /** In this run, new voters elect a leader whose ballot is lower than that of the old voters' last leader. */
    @Test
    void tokensRiseWhenNewVotersUseALowerBallot() {
        FaultPlan faults = FaultPlan.drawn().with(FaultClass.SNAPSHOTS).with(FaultClass.LOG_READERS);

        Simulator.of(new KeyValueWorkload(4))
                .with(SimulationOptions.DEFAULT.withFaults(faults))
                .asRecorded()
                .run(1297)
                .assertGood();
    }
}
