// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import java.util.ArrayDeque;

/**
 * Estimates how stale the local state is. A leader with a quorum regularly reports its known-chosen prefix (Raft:
 * commit index), and each report is a <em>sample</em>. Once this node has applied a sample's prefix, its state is at
 * least as recent as that sample.
 */
public final class StalenessTracker {

    /** Maximum number of samples whose prefix is not yet applied. Further samples are dropped. */
    private static final int SAMPLES_MAX = 256;

    private record Sample(long knownChosen, long millis) {}

    private final ArrayDeque<Sample> samples = new ArrayDeque<>(1);
    private long freshMillis = -1;

    /** Records the known-chosen prefix of a leader with a quorum. */
    public void record(long knownChosen, long nowMillis) {
        if (samples.size() < SAMPLES_MAX) {
            samples.addLast(new Sample(knownChosen, nowMillis));
        }
    }

    /** Returns the time of the latest sample whose prefix is applied, or -1. */
    public long freshAsOfMillis(long applied) {
        Sample first = samples.peekFirst();
        while (first != null && first.knownChosen <= applied) {
            freshMillis = first.millis;
            samples.removeFirst();
            first = samples.peekFirst();
        }
        return freshMillis;
    }
}
