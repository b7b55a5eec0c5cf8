// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

/** Bounds the warnings of one kind in each ten seconds. Thread-safe. */
final class WarningAllowance {
    private static final long PERIOD_MICROS = 10_000_000;

    private final int countMax;
    private long periodEndMicros = Long.MIN_VALUE;
    private int left;

    WarningAllowance(int countMax) {
        this.countMax = countMax;
    }

    /** Returns whether the caller may log a warning at this time of a steady clock. */
    synchronized boolean tryTake(long nowMicros) {
        if (nowMicros >= periodEndMicros) {
            periodEndMicros = nowMicros + PERIOD_MICROS;
            left = countMax;
        }
        if (left == 0) {
            return false;
        }
        left--;
        return true;
    }
}
