// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

/**
 * Tracks whether an operation, such as an fsync, has been fast recently. The operation needs many fast samples to count
 * as fast. One very slow sample reverses that. Not thread-safe.
 */
public final class LatencyTracker {

    public static final int FAST_SCORE = 32;
    public static final int SCORE_MAX = 64;

    private final long fastNanos;
    private long score;

    private LatencyTracker(long fastNanos, long score) {
        this.fastNanos = fastNanos;
        this.score = score;
    }

    /** Creates a tracker that initially considers the operation slow. */
    public static LatencyTracker assumedSlow(long thresholdNanos) {
        return new LatencyTracker(thresholdNanos, 0);
    }

    /** Creates a tracker that initially considers the operation fast. */
    public static LatencyTracker assumedFast(long thresholdNanos) {
        return new LatencyTracker(thresholdNanos, SCORE_MAX);
    }

    /** Records a duration. A slow sample that takes n times the threshold cancels n fast samples. */
    public void record(long nanos) {
        score = nanos <= fastNanos ? Math.min(SCORE_MAX, score + 1) : Math.max(0, score - nanos / fastNanos);
    }

    public boolean isFast() {
        return score >= FAST_SCORE;
    }
}
