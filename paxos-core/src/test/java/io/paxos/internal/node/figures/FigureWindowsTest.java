// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.figures;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class FigureWindowsTest {
    private static final long SECOND = 1_000_000;

    private static void serve(FigureWindows windows, long atMicros, long latencyMicros) {
        windows.recordStarts(atMicros, 1);
        windows.recordSuccesses(atMicros, latencyMicros, 1);
    }

    @Test
    void anOperationThatNeverEndsMakesEveryFinishedWindowUnavailable() {
        FigureWindows windows = FigureWindows.bounded(10, 4);
        windows.recordStarts(50_000, 1);
        windows.advanceTo(450_000);
        assertEquals(40, windows.overallFigures().availabilityPercent());

        windows.advanceTo(3_650 * 86_400 * SECOND);
        assertEquals(10, windows.overallFigures().availabilityPercent());
    }

    @Test
    void oldWindowsAreForgotten() {
        FigureWindows windows = FigureWindows.bounded(11, 4);
        windows.recordStarts(0, 1);
        windows.recordFailures(0, 1);
        windows.recordRejections(0, 1);
        serve(windows, 150_000, 90_000);
        serve(windows, SECOND, 2_000);
        windows.recordProposals(2 * SECOND, 1);

        assertEquals(new FigureValues(2, 2, 0, 1, 100), windows.overallFigures());
        windows.advanceTo(4 * SECOND);
        assertEquals(new FigureValues(Double.NaN, Double.NaN, Double.NaN, 0, Double.NaN), windows.overallFigures());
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

        assertEquals(1.005, exact.overallFigures().consensusLatencyMillisP50());
        assertEquals(1.005, sampled.overallFigures().consensusLatencyMillisP50(), 0.05);
        assertEquals(1.989, sampled.overallFigures().consensusLatencyMillisP99(), 0.05);
        assertEquals(
                exact.overallFigures().throughputPerSecond(),
                sampled.overallFigures().throughputPerSecond());
    }

    @Test
    void aCopyIgnoresLaterEvents() {
        FigureWindows windows = FigureWindows.bounded(3, 4);
        serve(windows, SECOND, 500);
        windows.recordProposals(SECOND, 1);
        FigureValues expected = windows.overallFigures();
        FigureWindows copy = windows.copy();
        serve(windows, 2 * SECOND, 9_000);

        assertEquals(expected, copy.overallFigures());
    }
}
