// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import java.util.SplittableRandom;
import java.util.function.LongUnaryOperator;

/**
 * A retry delay that doubles up to a maximum. Each delay is shortened by up to a half at random, so that several
 * callers do not retry at the same moment. Not thread-safe.
 */
public final class RetryBackoff {

    private final long firstMillis;
    private final long maxMillis;
    private final LongUnaryOperator randomBelow;
    private long delayMillis;

    /** Creates a backoff whose delays follow from the seed. */
    public RetryBackoff(long firstMillis, long maxMillis, long seed) {
        this(firstMillis, maxMillis, new SplittableRandom(seed)::nextLong);
    }

    RetryBackoff(long firstMillis, long maxMillis, LongUnaryOperator randomBelow) {
        this.firstMillis = firstMillis;
        this.maxMillis = maxMillis;
        this.randomBelow = randomBelow;
        this.delayMillis = firstMillis;
    }

    /** Returns the next delay, at least 1 ms, and doubles the following one. */
    public long nextMillis() {
        long delay = delayMillis / 2 + randomBelow.applyAsLong(delayMillis / 2 + 1);
        delayMillis = Math.min(maxMillis, delayMillis * 2);
        return Math.max(1, delay);
    }

    /** Returns the upper bound of the first delay. */
    public long firstMillis() {
        return firstMillis;
    }

    /** Returns to the shortest delay. */
    public void reset() {
        delayMillis = firstMillis;
    }
}
