// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.world.SimulatedCluster;

/** Picks new random network and disk conditions a few times per run. Some bugs appear only when conditions change. */
public record EnvironmentFaults(SimulatedCluster cluster, FaultScheduler faultScheduler)
        implements FaultScheduler.Fault {

    private static final long CHANGES_EVERY_MILLIS = 1_500;

    @Override
    public void begin() {
        change();
        faultScheduler.repeat(CHANGES_EVERY_MILLIS, this::change);
    }

    private void change() {
        cluster.conditions().draw(cluster.config(), faultScheduler);
    }
}
