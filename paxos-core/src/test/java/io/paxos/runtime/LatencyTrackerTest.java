// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LatencyTrackerTest {

    private final LatencyTracker quickness = LatencyTracker.assumedSlow(JournalWriter.FAST_NANOS);

    private void took(int times, long nanos) {
        for (int i = 0; i < times; i++) {
            quickness.record(nanos);
        }
    }

    @Test
    void itTakesManyQuickForcesToEarnIt() {
        took(LatencyTracker.FAST_SCORE - 1, JournalWriter.FAST_NANOS);
        assertFalse(quickness.isFast());
        quickness.record(JournalWriter.FAST_NANOS);
        assertTrue(quickness.isFast());
    }

    @Test
    void aSlowOneNowAndThenIsForgiven() {
        took(LatencyTracker.SCORE_MAX, 1);
        for (int i = 0; i < 100; i++) {
            quickness.record(2 * JournalWriter.FAST_NANOS);
            took(9, 1);
            assertTrue(quickness.isFast());
        }
    }

    @Test
    void oneThatHangsCostsItAtOnce() {
        took(1_000, 1);
        quickness.record(TimeUnit.MILLISECONDS.toNanos(100));
        assertFalse(quickness.isFast());
        took(LatencyTracker.FAST_SCORE - 1, 1);
        assertFalse(quickness.isFast());
    }

    @Test
    void aDiskThatIsJustNotQuickNeverEarnsIt() {
        took(10_000, JournalWriter.FAST_NANOS + 1);
        assertFalse(quickness.isFast());
    }
}
