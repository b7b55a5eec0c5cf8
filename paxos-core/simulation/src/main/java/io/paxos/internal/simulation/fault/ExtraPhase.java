// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.world.SimulatedCluster;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Drives a phase between a run's random faults and its check of progress. The ordinary clients pause meanwhile.
 *
 * @param runUntil runs the simulation up to a time in microseconds, or up to its first violation
 */
public record ExtraPhase(SimulatedCluster cluster, LongConsumer runUntil) {
    private static final long STEP_MICROS = 5_000;

    public void run(long millis) {
        runUntil.accept(cluster.nowMicros() + 1_000 * millis);
    }

    /** Runs until the condition holds, and returns whether it did so in time. */
    public boolean await(long millisMax, BooleanSupplier condition) {
        long deadlineMicros = cluster.nowMicros() + 1_000 * millisMax;
        while (!condition.getAsBoolean()) {
            if (cluster.nowMicros() >= deadlineMicros || cluster.recorder().hasViolation()) {
                return false;
            }
            runUntil.accept(cluster.nowMicros() + STEP_MICROS);
        }
        return true;
    }
}
