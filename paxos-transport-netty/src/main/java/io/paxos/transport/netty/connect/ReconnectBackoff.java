// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.connect;

import java.util.function.LongUnaryOperator;

/**
 * Exponential backoff with jitter. Each delay is between half and all of the current limit, so that callers do not
 * retry in step. Not thread-safe.
 */
public final class ReconnectBackoff {
    private final int millisMin;
    private final int millisMax;
    private final LongUnaryOperator randomBelow;
    private int limitMillis;

    /** @param randomBelow returns a random number from 0 (inclusive) to its argument (exclusive) */
    public ReconnectBackoff(int millisMin, int millisMax, LongUnaryOperator randomBelow) {
        this.millisMin = millisMin;
        this.millisMax = millisMax;
        this.randomBelow = randomBelow;
        this.limitMillis = millisMin;
    }

    /** Returns the next delay, and doubles the limit up to its maximum. */
    public long nextMillis() {
        long half = limitMillis / 2;
        long millis = half + randomBelow.applyAsLong(limitMillis - half + 1);
        limitMillis = (int) Math.min(millisMax, 2L * limitMillis);
        return millis;
    }

    /** Returns to the shortest delay. */
    public void reset() {
        limitMillis = millisMin;
    }
}
