// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.world.EnvironmentConditions;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.simulation.FaultClass;

/** Picks new random network and disk conditions a few times per run. Some bugs appear only when conditions change. */
public record EnvironmentFaults(SimulatedCluster cluster, FaultScheduler faultScheduler)
        implements FaultScheduler.Fault {

    private static final long CHANGES_EVERY_MILLIS = 1_500;

    @Override
    public void begin() {
        change();
        faultScheduler.repeat(CHANGES_EVERY_MILLIS, this::change);
    }

    private boolean has(FaultClass fault) {
        return cluster.config().has(fault);
    }

    private void change() {
        EnvironmentConditions conditions = cluster.conditions();
        if (has(FaultClass.LOSS)) {
            conditions.setLoss((int) faultScheduler.logUniform(1, 400));
        }
        if (has(FaultClass.DUPLICATION)) {
            conditions.setDuplication((int) faultScheduler.logUniform(1, 500));
        }
        if (has(FaultClass.LATE_REPLAY)) {
            conditions.setReplay((int) faultScheduler.logUniform(1, 200));
        }
        conditions.setReordering(has(FaultClass.REORDERING));
        if (has(FaultClass.DELAY)) {
            long delayMicrosMax = 1_000 * faultScheduler.logUniform(2, 120);
            conditions.setDelay(delayMicrosMax / 4, delayMicrosMax);
            conditions.setStragglers(
                    (int) faultScheduler.logUniform(1, 100), 1_000 * faultScheduler.logUniform(50, 2_000));
        }
        if (has(FaultClass.BANDWIDTH)) {
            conditions.setBandwidth(faultScheduler.logUniform(10, 2_000), faultScheduler.logUniform(2_000, 200_000));
        }
        if (has(FaultClass.SLOW_DISK) && faultScheduler.oneIn(2)) {
            conditions.setForceMax(1_000 * faultScheduler.logUniform(2, 100));
            conditions.setApplyMax(1_000 * faultScheduler.logUniform(1, 50));
        }
    }

    @Override
    public void end() {}
}
