// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.node.runtime.JournalWriter;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LatencyTrackerTest {

    private final LatencyTracker latency = LatencyTracker.assumedSlow(JournalWriter.FAST_FORCE_NANOS_MAX);

    private void took(int times, long nanos) {
        for (int i = 0; i < times; i++) {
            latency.record(nanos);
        }
    }

    @Test
    void diskCountsAsFastOnlyAfterManyFastForces() {
        took(LatencyTracker.FAST_SCORE - 1, JournalWriter.FAST_FORCE_NANOS_MAX);
        assertFalse(latency.isFast());
        latency.record(JournalWriter.FAST_FORCE_NANOS_MAX);
        assertTrue(latency.isFast());
    }

    @Test
    void occasionalSlowForceIsTolerated() {
        took(LatencyTracker.SCORE_MAX, 1);
        for (int i = 0; i < 100; i++) {
            latency.record(2 * JournalWriter.FAST_FORCE_NANOS_MAX);
            took(9, 1);
            assertTrue(latency.isFast());
        }
    }

    @Test
    void oneHangingForceResetsTheScore() {
        took(1_000, 1);
        latency.record(TimeUnit.MILLISECONDS.toNanos(100));
        assertFalse(latency.isFast());
        took(LatencyTracker.FAST_SCORE - 1, 1);
        assertFalse(latency.isFast());
    }

    @Test
    void diskJustAboveTheThresholdNeverCountsAsFast() {
        took(10_000, JournalWriter.FAST_FORCE_NANOS_MAX + 1);
        assertFalse(latency.isFast());
    }
}
