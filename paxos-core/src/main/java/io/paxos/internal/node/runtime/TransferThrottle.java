// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.node.work.VolumeShare;
import io.paxos.snapshot.WriteThrottle;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Makes the sender or the receiver of a snapshot yield to the logs on its volume. While their forces are slow, the
 * transfer uses the disk a quarter of the time. Otherwise it never pauses. Not thread-safe.
 */
final class TransferThrottle implements WriteThrottle {

    private static final int WORK_PERCENT_MAX = 25;

    /** Shorter pauses are added up, because the timer of a host would extend each of them. */
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    /** After a longer pause, the receiver could take the sender for dead. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private final VolumeShare.Usage volume;
    private final LongSupplier clockNanos;
    private final StopSignal stop;
    private long stepStartNanos;
    private long owedNanos;

    TransferThrottle(VolumeShare.Usage volume, LongSupplier clockNanos, StopSignal stop) {
        this.volume = volume;
        this.clockNanos = clockNanos;
        this.stop = stop;
    }

    void beginStep() {
        stepStartNanos = clockNanos.getAsLong();
    }

    /** Returns the pause that must precede the next step, in nanoseconds. */
    long endStep() {
        long nowNanos = clockNanos.getAsLong();
        long pauseNanos = volume.hasSlowForces(nowNanos)
                ? owedNanos + DutyCycleThrottle.pauseNanos(WORK_PERCENT_MAX, nowNanos - stepStartNanos)
                : 0;
        owedNanos = pauseNanos < PAUSE_NANOS_MIN ? pauseNanos : 0;
        return Math.min(pauseNanos - owedNanos, PAUSE_NANOS_MAX);
    }

    @Override
    public void stepDone() {
        stop.pause(endStep());
        beginStep();
    }
}
