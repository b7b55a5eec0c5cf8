// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.simulation.FaultClass;
import io.paxos.simulation.FaultPlan;
import io.paxos.simulation.KeyValueWorkload;
import io.paxos.simulation.Simulation;
import io.paxos.simulation.SimulationOptions;
import org.junit.jupiter.api.Test;

class FencingTokensTest {

    /** In this run, new voters elect a leader whose ballot is lower than that of the old voters' last leader. */
    @Test
    void tokensRiseWhenNewVotersUseALowerBallot() {
        FaultPlan faults = FaultPlan.drawn().with(FaultClass.SNAPSHOTS).with(FaultClass.LOG_READERS);

        Simulation.of(new KeyValueWorkload(4))
                .with(SimulationOptions.DEFAULT.withFaults(faults))
                .run(1297)
                .assertGood();
    }
}
