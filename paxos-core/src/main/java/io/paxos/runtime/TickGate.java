// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

/**
 * Lets an idle core skip the ticks of its host's timer. The core closes the gate until a deadline, and each input opens
 * it. All times are values of {@link System#nanoTime}. Thread-safe.
 */
final class TickGate {
    private volatile boolean isClosed;
    private volatile long deadlineNanos;
    private volatile long lastSkippedNanos = System.nanoTime();

    void closeUntil(long nanos) {
        deadlineNanos = nanos;
        isClosed = true;
    }

    void open() {
        if (isClosed) {
            isClosed = false;
        }
    }

    /** Returns whether the core was idle in its last iteration, and has received no input since. */
    boolean isClosed() {
        return isClosed;
    }

    /** Skips the tick at this time if the gate is closed and the deadline is later. Returns whether it did. */
    boolean trySkip(long tickNanos) {
        if (!isClosed || tickNanos - deadlineNanos >= 0) {
            return false;
        }
        lastSkippedNanos = tickNanos;
        return true;
    }

    /** Returns the time of the last skipped tick, or of this gate's creation. No input waited then. */
    long lastSkippedNanos() {
        return lastSkippedNanos;
    }
}
