// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import java.util.concurrent.TimeUnit;

/**
 * Measures the outage after a leader is killed, as the longest gap between two answers to the client. All times are
 * readings of {@link System#nanoTime}. Thread-safe.
 */
public final class Gaps {

    private static final long RECOVERED_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long ANSWER_AGE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    private long observationStart = Long.MAX_VALUE;
    private long lastAnswer;
    private long longestGap;
    private long longestGapEnd;
    private boolean watching;

    /** Starts a new observation. */
    public synchronized void startObservation(long now) {
        observationStart = now;
        lastAnswer = now;
        longestGap = 0;
        longestGapEnd = now;
        watching = true;
    }

    public synchronized void onAnswer(long now) {
        if (watching && now - lastAnswer > 0) {
            if (now - lastAnswer > longestGap) {
                longestGap = now - lastAnswer;
                longestGapEnd = now;
            }
            lastAnswer = now;
        }
    }

    /** Returns whether the outage is over: the longest gap ended at least 500 ms ago, and answers still arrive. */
    public synchronized boolean isOutageOver(long now) {
        return watching && now - longestGapEnd >= RECOVERED_AFTER_NANOS && now - lastAnswer < ANSWER_AGE_NANOS_MAX;
    }

    /** Returns the time from the start of the observation to the end of the longest gap. */
    public synchronized long outageNanos() {
        return longestGapEnd - observationStart;
    }
}
