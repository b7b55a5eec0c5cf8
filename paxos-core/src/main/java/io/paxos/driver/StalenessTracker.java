// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import java.util.ArrayDeque;

/**
 * Estimates the staleness of the local state. Tracks the latest time at which a leader with a quorum reported a prefix
 * that this node has applied.
 */
final class StalenessTracker {

    /** Maximum number of samples whose prefix is not yet applied. Further samples are dropped. */
    private static final int SAMPLES_MAX = 256;

    private record Sample(long knownChosen, long millis) {}

    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private long freshMillis = -1;

    /** Records the known-chosen prefix of a leader with a quorum. */
    void record(long knownChosen, long nowMillis) {
        if (samples.size() < SAMPLES_MAX) {
            samples.addLast(new Sample(knownChosen, nowMillis));
        }
    }

    /** Returns the time of the latest sample whose prefix is applied, or -1. */
    long freshAsOfMillis(long applied) {
        Sample first = samples.peekFirst();
        while (first != null && first.knownChosen <= applied) {
            freshMillis = first.millis;
            samples.removeFirst();
            first = samples.peekFirst();
        }
        return freshMillis;
    }
}
