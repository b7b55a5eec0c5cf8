// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.node.work.VolumeShare;
import io.paxos.internal.snapshot.WriteThrottle;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Pauses after each step of writing, sending or receiving a snapshot, so that the journal usually finds the disk idle.
 * The pause is proportional to the step's duration, so a slow disk gets longer pauses. A stop of the node ends the
 * pause. Not thread-safe.
 */
final class DutyCycleThrottle implements WriteThrottle {

    /** Maximum duration that counts for one step. A longer step was probably delayed by something else. */
    private static final long STEP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int TRANSFER_PERCENT_MAX = 25;

    /** A transfer adds up shorter pauses, because the timer of a host would extend each of them. */
    private static final long TRANSFER_PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    /** After a longer pause, the receiver could take the sender for dead. */
    private static final long TRANSFER_PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private final int workPercentMax;

    /** The volume whose logs a transfer yields to. Null for a write, which pauses after every step. */
    private final VolumeShare.@Nullable Usage volume;

    private final LongSupplier clockNanos;
    private final StopSignal stop;
    private long stepStartNanos;
    private long owedNanos;

    /** @param workPercentMax the maximum share of working time, 1 to 100 */
    DutyCycleThrottle(int workPercentMax, StopSignal stop) {
        this(workPercentMax, null, System::nanoTime, stop);
    }

    private DutyCycleThrottle(
            int workPercentMax, VolumeShare.@Nullable Usage volume, LongSupplier clockNanos, StopSignal stop) {
        this.workPercentMax = workPercentMax;
        this.volume = volume;
        this.clockNanos = clockNanos;
        this.stop = stop;
        this.stepStartNanos = clockNanos.getAsLong();
    }

    /** Returns a throttle that pauses only while the forces of the volume's logs are slower than usual. */
    static DutyCycleThrottle forTransfers(VolumeShare.Usage volume, LongSupplier clockNanos, StopSignal stop) {
        return new DutyCycleThrottle(TRANSFER_PERCENT_MAX, volume, clockNanos, stop);
    }

    void beginStep() {
        stepStartNanos = clockNanos.getAsLong();
    }

    /** Returns the pause that must precede the next step, in nanoseconds. */
    long endStep() {
        long nowNanos = clockNanos.getAsLong();
        long earnedNanos = pauseNanos(workPercentMax, nowNanos - stepStartNanos);
        if (volume == null) {
            return earnedNanos;
        }
        volume.onTransferStep(nowNanos);
        long dueNanos = volume.hasSlowForces(nowNanos) ? owedNanos + earnedNanos : 0;
        owedNanos = dueNanos < TRANSFER_PAUSE_NANOS_MIN ? dueNanos : 0;
        return Math.min(dueNanos - owedNanos, TRANSFER_PAUSE_NANOS_MAX);
    }

    @Override
    public void stepDone() {
        stop.pause(endStep());
        beginStep();
    }

    /** Returns the pause after a step of the given duration. */
    static long pauseNanos(int percent, long workedNanos) {
        long countedNanos = Math.max(0, Math.min(workedNanos, STEP_NANOS_MAX));
        return countedNanos * (100 - percent) / percent;
    }
}
