// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import java.util.concurrent.TimeUnit;

/** Tracks the longest gap between answers. Thread-safe. */
final class Gaps {

    private static final long CALM_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long FLOWING_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private long since = Long.MAX_VALUE;
    private long lastAnswer;
    private long longest;
    private long longestEnd;
    private boolean watching;

    /** Starts a new observation. */
    synchronized void watch(long now) {
        since = now;
        lastAnswer = now;
        longest = 0;
        longestEnd = now;
        watching = true;
    }

    synchronized void answered(long now) {
        if (watching && now - lastAnswer > 0) {
            if (now - lastAnswer > longest) {
                longest = now - lastAnswer;
                longestEnd = now;
            }
            lastAnswer = now;
        }
    }

    /** Returns whether answers have been steady since the longest gap. */
    synchronized boolean isOver(long now) {
        return watching && now - longestEnd >= CALM_NANOS && now - lastAnswer < FLOWING_NANOS;
    }

    /** Returns the time from the start of the observation to the end of the longest gap. */
    synchronized long untilAnsweredNanos() {
        return longestEnd - since;
    }
}
