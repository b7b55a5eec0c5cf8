// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.wallclock;

/**
 * Replaces the JDK's clock methods with ones that run ahead of real time. An agent redirects calls to the methods of
 * the same name in this class. The agent puts it on the boot class path, so it must use only {@code java.base}.
 */
public final class ShiftedClock {

    private static final long NANOS_PER_MILLI = 1_000_000;

    private static volatile long shiftMillis;

    private ShiftedClock() {}

    /** Sets how far this clock is ahead of real time. */
    public static void setShiftMillis(long millis) {
        shiftMillis = millis;
    }

    /** Replaces {@link System#currentTimeMillis}. */
    public static long currentTimeMillis() {
        return System.currentTimeMillis() + shiftMillis;
    }

    /** Replaces {@link System#nanoTime}. */
    public static long nanoTime() {
        return System.nanoTime() + shiftMillis * NANOS_PER_MILLI;
    }

    /** Replaces the internal method behind {@code Instant.now}. Returns the nanoseconds since the given second. */
    public static long getNanoTimeAdjustment(long epochSecond) {
        return (currentTimeMillis() - 1_000 * epochSecond) * NANOS_PER_MILLI;
    }
}
