// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

/**
 * A token bucket that limits retries. Each resent command or read costs one token. Answers refill the bucket, and so
 * does time, slowly. A cluster that has stopped answering therefore receives few retries, and can recover. Not
 * thread-safe.
 */
public final class RetryBudget {
    private final double capacity;
    private final double perAnswer;
    private final double perMilli;
    private double tokens;
    private long lastRefillMillis;

    /**
     * Creates a full bucket.
     *
     * @param capacity maximum number of tokens
     * @param perAnswer tokens that each answer adds
     * @param perSecond tokens that each second adds
     */
    public RetryBudget(double capacity, double perAnswer, double perSecond, long nowMillis) {
        this.capacity = capacity;
        this.perAnswer = perAnswer;
        this.perMilli = perSecond / 1_000;
        this.tokens = capacity;
        this.lastRefillMillis = nowMillis;
    }

    /** Takes one token, if there is one. */
    public boolean take(long nowMillis) {
        refill(nowMillis);
        if (tokens < 1) {
            return false;
        }
        tokens -= 1;
        return true;
    }

    /** Adds the tokens for one answer. */
    public void onAnswer() {
        tokens = Math.min(capacity, tokens + perAnswer);
    }

    private void refill(long nowMillis) {
        long elapsedMillis = nowMillis - lastRefillMillis;
        if (elapsedMillis > 0) {
            tokens = Math.min(capacity, tokens + elapsedMillis * perMilli);
            lastRefillMillis = nowMillis;
        }
    }
}
