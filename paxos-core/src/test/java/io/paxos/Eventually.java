// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.fail;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Polls a condition until it holds or a deadline passes. The pauses grow, so that a long wait costs little. */
public final class Eventually {

    /** Limit of each wait for something that must happen. */
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(25);

    private Eventually() {}

    /** Returns once the condition holds; fails after {@link #TIMEOUT}. */
    public static void eventually(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        long pauseNanos = PAUSE_NANOS_MIN;
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                fail("not within " + TIMEOUT.toSeconds() + " s: " + what);
            }
            LockSupport.parkNanos(pauseNanos);
            pauseNanos = Math.min(pauseNanos + pauseNanos / 10, PAUSE_NANOS_MAX);
        }
    }
}
