// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.snapshot.WriteThrottle;
import java.util.concurrent.TimeUnit;

/**
 * Pauses after each step of writing a snapshot, so that the journal usually finds the disk idle. The pause is
 * proportional to the step's duration, so a slow disk gets longer pauses. A stop of the node ends the pause. Not
 * thread-safe.
 */
final class DutyCycleThrottle implements WriteThrottle {

    /** Maximum duration that counts for one step. A longer step was probably delayed by something else. */
    private static final long STEP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private final int workPercentMax;
    private final StopSignal stop;
    private long stepStartNanos = System.nanoTime();

    /** @param workPercentMax the maximum share of working time, 1 to 100 */
    DutyCycleThrottle(int workPercentMax, StopSignal stop) {
        this.workPercentMax = workPercentMax;
        this.stop = stop;
    }

    /** Marks the start of a step. */
    void begin() {
        stepStartNanos = System.nanoTime();
    }

    @Override
    public void stepDone() {
        stop.pause(pauseNanos(workPercentMax, System.nanoTime() - stepStartNanos));
        begin();
    }

    /** Returns the pause after a step of the given duration. */
    static long pauseNanos(int percent, long workedNanos) {
        long countedNanos = Math.max(0, Math.min(workedNanos, STEP_NANOS_MAX));
        return countedNanos * (100 - percent) / percent;
    }
}
