// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

/** Picks new random network and disk conditions a few times per run. Some bugs appear only when conditions change. */
final class EnvironmentFaults implements FaultScheduler.Fault {

    private static final long CHANGES_EVERY_MILLIS = 1_500;

    private final SimulatedCluster cluster;
    private final FaultScheduler faultScheduler;

    EnvironmentFaults(SimulatedCluster cluster, FaultScheduler faultScheduler) {
        this.cluster = cluster;
        this.faultScheduler = faultScheduler;
    }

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
            conditions.lossPerMille = (int) faultScheduler.logUniform(1, 400);
        }
        if (has(FaultClass.DUPLICATION)) {
            conditions.duplicatePerMille = (int) faultScheduler.logUniform(1, 500);
        }
        if (has(FaultClass.LATE_REPLAY)) {
            conditions.replayPerMille = (int) faultScheduler.logUniform(1, 200);
        }
        conditions.reorders = has(FaultClass.REORDERING);
        if (has(FaultClass.DELAY)) {
            conditions.delayMicrosMax = 1_000 * faultScheduler.logUniform(2, 120);
            conditions.delayMicrosMin = conditions.delayMicrosMax / 4;
            conditions.stragglersPerMille = (int) faultScheduler.logUniform(1, 100);
            conditions.stragglerMicros = 1_000 * faultScheduler.logUniform(50, 2_000);
        }
        if (has(FaultClass.BANDWIDTH)) {
            conditions.bytesPerMilli = faultScheduler.logUniform(10, 2_000);
            conditions.linkQueueBytesMax = faultScheduler.logUniform(2_000, 200_000);
        }
        if (has(FaultClass.SLOW_DISK) && faultScheduler.oneIn(2)) {
            conditions.forceMicrosMax = 1_000 * faultScheduler.logUniform(2, 100);
            conditions.applyMicrosMax = 1_000 * faultScheduler.logUniform(1, 50);
        }
    }

    @Override
    public void end() {}
}
