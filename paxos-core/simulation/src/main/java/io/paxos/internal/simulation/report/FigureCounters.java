// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import io.paxos.internal.node.figures.FigureValues;
import io.paxos.internal.node.figures.FigureWindows;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Answer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Passes the events of a simulated run to {@link FigureWindows}, and returns the results as {@link Figures}. */
final class FigureCounters {
    static final long WINDOW_MILLIS = FigureWindows.WINDOW_MILLIS;
    private static final long WINDOW_MICROS = 1_000 * WINDOW_MILLIS;

    private final Map<Long, Long> invokedMicros = new LinkedHashMap<>();
    private final FigureWindows windows = FigureWindows.unbounded(WINDOW_MILLIS);

    void observe(TraceEvent event) {
        long atMicros = event.atMicros();
        windows.advanceTo(atMicros);
        if (event instanceof TraceEvent.MessageDelivered delivered && FigureWindows.isProposal(delivered.message())) {
            windows.recordProposals(atMicros, 1);
        } else if (event instanceof TraceEvent.MessageSent sent && FigureWindows.isRejection(sent.message())) {
            windows.recordRejections(atMicros, 1);
        } else if (event instanceof TraceEvent.ClientInvoked invoked) {
            if (invokedMicros.put(invoked.operation(), atMicros) == null) {
                windows.recordStarts(atMicros, 1);
            }
        } else if (event instanceof TraceEvent.ClientAnswered answered) {
            Long startMicros = invokedMicros.remove(answered.operation());
            if (startMicros == null) {
                windows.recordStarts(atMicros, 1);
            }
            if (answered.answer() == Answer.DONE) {
                windows.recordSuccesses(atMicros, startMicros == null ? 0 : atMicros - startMicros, 1);
            } else {
                windows.recordFailures(atMicros, 1);
            }
        }
    }

    /** Returns the time of the last event. */
    long lastMicros() {
        return windows.nowMicros();
    }

    /** Returns the figures for all events so far. */
    Figures overall() {
        return toFigures(windows.overallFigures());
    }

    /**
     * Splits the run into at most {@code pointsMax} periods, and returns the figures of each. The length of a period is
     * a multiple of {@link #WINDOW_MILLIS}.
     */
    List<Point> curve(int pointsMax) {
        long count = windows.windowCount();
        long windowsPerPoint = (count + pointsMax - 1) / pointsMax;
        List<Point> curve = new ArrayList<>();
        for (long from = 0; from < count; from += windowsPerPoint) {
            long until = Math.min(count, from + windowsPerPoint);
            curve.add(new Point(
                    from * WINDOW_MICROS, until * WINDOW_MICROS, toFigures(windows.figuresBetween(from, until))));
        }
        return curve;
    }

    /** A period of the run, with the figures of the operations that ended in it. */
    record Point(long fromMicros, long untilMicros, Figures figures) {}

    private static Figures toFigures(FigureValues values) {
        return new Figures(
                values.consensusLatencyMillisP50(),
                values.consensusLatencyMillisP99(),
                values.proposalRejectionRate(),
                values.throughputPerSecond(),
                values.availabilityPercent());
    }
}
