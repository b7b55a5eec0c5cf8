// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

/** Draws new network and disk conditions a few times per run, because changes expose bugs too. */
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
        faultScheduler.often(CHANGES_EVERY_MILLIS, this::change);
    }

    private boolean has(FaultClass fault) {
        return cluster.config().has(fault);
    }

    private void change() {
        EnvironmentConditions weather = cluster.conditions();
        if (has(FaultClass.LOSS)) {
            weather.lossPerMille = (int) faultScheduler.spread(1, 400);
        }
        if (has(FaultClass.DUPLICATION)) {
            weather.duplicatePerMille = (int) faultScheduler.spread(1, 500);
        }
        if (has(FaultClass.LATE_REPLAY)) {
            weather.replayPerMille = (int) faultScheduler.spread(1, 200);
        }
        weather.reorders = has(FaultClass.REORDERING);
        if (has(FaultClass.DELAY)) {
            weather.delayMostMicros = 1_000 * faultScheduler.spread(2, 120);
            weather.delayLeastMicros = weather.delayMostMicros / 4;
            weather.stragglersPerMille = (int) faultScheduler.spread(1, 100);
            weather.stragglerMicros = 1_000 * faultScheduler.spread(50, 2_000);
        }
        if (has(FaultClass.BANDWIDTH)) {
            weather.bytesPerMilli = faultScheduler.spread(10, 2_000);
            weather.linkQueueBytesMax = faultScheduler.spread(2_000, 200_000);
        }
        if (has(FaultClass.SLOW_DISK) && faultScheduler.oneIn(2)) {
            weather.forceMostMicros = 1_000 * faultScheduler.spread(2, 100);
            weather.applyMostMicros = 1_000 * faultScheduler.spread(1, 50);
        }
    }

    @Override
    public void end() {}
}
