// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

/**
 * Tracks whether an operation, such as an fsync, has been fast recently. The operation needs many fast samples to count
 * as fast. One very slow sample reverses that. Not thread-safe.
 */
final class Quickness {

    static final int GIVEN = 32;
    static final int MOST = 64;

    private final long quickNanos;
    private long score;

    private Quickness(long quickNanos, long score) {
        this.quickNanos = quickNanos;
        this.score = score;
    }

    /** Creates a tracker that initially considers the operation slow. */
    static Quickness unknown(long quickNanos) {
        return new Quickness(quickNanos, 0);
    }

    /** Creates a tracker that initially considers the operation fast. */
    static Quickness believed(long quickNanos) {
        return new Quickness(quickNanos, MOST);
    }

    /** Records a duration. A sample that takes n times the limit cancels n fast samples. */
    void took(long nanos) {
        score = nanos <= quickNanos ? Math.min(MOST, score + 1) : Math.max(0, score - nanos / quickNanos);
    }

    boolean isGiven() {
        return score >= GIVEN;
    }
}
