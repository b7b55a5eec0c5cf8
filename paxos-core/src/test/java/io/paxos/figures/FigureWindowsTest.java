// SPDX-License-Identifier: Apache-2.0
package io.paxos.figures;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class FigureWindowsTest {
    private static final long SECOND = 1_000_000;

    private static void serve(FigureWindows windows, long atMicros, long latencyMicros) {
        windows.began(atMicros, 1);
        windows.succeeded(atMicros, latencyMicros, 1);
    }

    @Test
    void anOperationThatNeverEndsMakesEveryFinishedWindowUnavailable() {
        FigureWindows windows = FigureWindows.bounded(10, 4);
        windows.began(50_000, 1);
        windows.advanceTo(450_000);
        assertEquals(40, windows.whole().availabilityPercent());

        windows.advanceTo(3_650 * 86_400 * SECOND);
        assertEquals(10, windows.whole().availabilityPercent());
    }

    @Test
    void oldWindowsAreForgotten() {
        FigureWindows windows = FigureWindows.bounded(11, 4);
        windows.began(0, 1);
        windows.failed(0, 1);
        windows.rejected(0, 1);
        serve(windows, 150_000, 90_000);
        serve(windows, SECOND, 2_000);
        windows.proposed(2 * SECOND, 1);

        assertEquals(new FigureValues(2, 2, 0, 1, 100), windows.whole());
        windows.advanceTo(4 * SECOND);
        assertEquals(new FigureValues(Double.NaN, Double.NaN, Double.NaN, 0, Double.NaN), windows.whole());
    }

    @Test
    void sampledPercentilesWeighBusyWindowsByTheirOperations() {
        FigureWindows exact = FigureWindows.unbounded(100);
        FigureWindows sampled = FigureWindows.bounded(600, 64);
        for (int window = 0; window < 100; window++) {
            boolean busy = window % 2 == 0;
            for (int i = 0; i < (busy ? 2_000 : 10); i++) {
                serve(exact, window * 100_000L + i, busy ? i : 80_000);
                serve(sampled, window * 100_000L + i, busy ? i : 80_000);
            }
        }

        assertEquals(1.005, exact.whole().consensusLatencyMillisP50());
        assertEquals(1.005, sampled.whole().consensusLatencyMillisP50(), 0.05);
        assertEquals(1.989, sampled.whole().consensusLatencyMillisP99(), 0.05);
        assertEquals(exact.whole().throughputPerSecond(), sampled.whole().throughputPerSecond());
    }

    @Test
    void aCopyIgnoresLaterEvents() {
        FigureWindows windows = FigureWindows.bounded(3, 4);
        serve(windows, SECOND, 500);
        windows.proposed(SECOND, 1);
        FigureValues expected = windows.whole();
        FigureWindows copy = windows.copy();
        serve(windows, 2 * SECOND, 9_000);

        assertEquals(expected, copy.whole());
    }
}
