// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.node.figures.FigureValues;
import io.paxos.internal.node.figures.FigureWindows;
import org.junit.jupiter.api.Test;

class RecentFiguresTest {
    private long nowNanos;
    private final RecentFigures recent = new RecentFigures(() -> counts(0, 0, 0));

    private NodeCounts counts(long millis, long unknown, long waiting) {
        nowNanos = millis * 1_000_000;
        return new NodeCounts(nowNanos, 0, 0, 0, unknown, waiting, 0, 0, 0);
    }

    private void answer(long millis, long latencyMillis) {
        nowNanos = millis * 1_000_000;
        recent.answered(nowNanos, latencyMillis * 1_000_000, 1);
    }

    @Test
    void aNodeAndTheSimulatorAgreeOnTheSameHistory() {
        FigureWindows simulated = FigureWindows.unbounded(FigureWindows.WINDOW_MILLIS);
        simulated.recordStarts(10_000, 2);
        simulated.recordSuccesses(395_000, 385_000, 1);
        simulated.recordFailures(550_000, 1);
        simulated.recordStarts(790_000, 1);
        simulated.recordSuccesses(805_000, 15_000, 1);
        simulated.advanceTo(1_000_000);

        recent.sampled(counts(20, 0, 2));
        answer(395, 385);
        recent.sampled(counts(560, 1, 0));
        answer(805, 15);

        assertEquals(new FigureValues(385, 385, Double.NaN, 2, 50), simulated.overallFigures());
        assertEquals(simulated.overallFigures(), recent.values(counts(1_000, 1, 0)));
    }

    @Test
    void aSampleThatStillCountsAnAnsweredCommandCostsNoAvailability() {
        answer(98, 1);
        recent.sampled(counts(99, 0, 1));
        recent.sampled(counts(119, 0, 0));

        assertEquals(100, recent.values(counts(500, 0, 0)).availabilityPercent());
    }

    @Test
    void availabilityFallsWhileTheCoreDeliversNoSamples() {
        assertEquals(100, recent.values(counts(50, 0, 1)).availabilityPercent());
        assertEquals(20, recent.values(counts(950, 0, 1)).availabilityPercent());
    }
}
