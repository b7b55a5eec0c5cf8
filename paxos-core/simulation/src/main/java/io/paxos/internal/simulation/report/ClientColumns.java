// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import io.paxos.internal.base.Markup;
import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Draws each client operation as a vertical bar to the right of the nodes, coloured by outcome. Concurrent operations
 * of one client get separate columns.
 */
final class ClientColumns {

    private static final int COLUMNS_MAX = 60;

    /** An operation with its column; -1 if it does not fit. */
    private record Placed(EventTimeline.Request request, int column) {}

    private final List<Placed> placements = new ArrayList<>();
    private final Map<Integer, Integer> firstColumns = new TreeMap<>();
    final int count;
    private int omittedCount;

    ClientColumns(List<EventTimeline.Request> requests, long lastMicros) {
        Map<Integer, List<EventTimeline.Request>> byClient = requests.stream()
                .collect(Collectors.groupingBy(each -> each.invoked().client(), TreeMap::new, Collectors.toList()));
        int nextColumn = 0;
        for (Map.Entry<Integer, List<EventTimeline.Request>> client : byClient.entrySet()) {
            if (nextColumn < COLUMNS_MAX) {
                firstColumns.put(client.getKey(), nextColumn);
            }
            nextColumn += place(client.getValue(), nextColumn, lastMicros);
        }
        this.count = Math.min(nextColumn, COLUMNS_MAX);
    }

    /** Assigns each operation to its client's first free column. Returns the number of columns used. */
    private int place(List<EventTimeline.Request> requests, int firstColumn, long lastMicros) {
        List<Long> busyUntil = new ArrayList<>();
        for (EventTimeline.Request request : requests) {
            TraceEvent.ClientAnswered answered = request.answered();
            long endMicros = answered == null ? lastMicros : answered.atMicros();
            int column = 0;
            while (column < busyUntil.size()
                    && busyUntil.get(column) > request.invoked().atMicros()) {
                column++;
            }
            if (column == busyUntil.size()) {
                busyUntil.add(endMicros);
            } else {
                busyUntil.set(column, endMicros);
            }
            boolean fits = firstColumn + column < COLUMNS_MAX;
            omittedCount += fits ? 0 : 1;
            placements.add(new Placed(request, fits ? firstColumn + column : -1));
        }
        return busyUntil.size();
    }

    void drawHeader(PageLayout page, Markup head) {
        firstColumns.forEach(
                (client, column) -> head.label("c" + client, "col", page.columnX(column) + 5.5, 17, "middle"));
    }

    void draw(PageLayout page, TimeScale scale, Markup out) {
        for (Placed each : placements) {
            if (each.column >= 0) {
                drawBar(each.request, page.columnX(each.column), scale, out);
            }
        }
        if (omittedCount > 0) {
            String notice = omittedCount + " operations do not fit";
            out.element("text", notice, "class", "notice", "x", page.columnX(0), "y", "10");
        }
    }

    private static void drawBar(EventTimeline.Request request, double x, TimeScale scale, Markup out) {
        TraceEvent.ClientAnswered answered = request.answered();
        TraceEvent.Executed execution = request.execution();
        double top = scale.y(request.invoked().atMicros());
        double bottom = answered == null ? scale.bottom : scale.y(answered.atMicros());
        String outcome = answered == null
                ? "open"
                : switch (answered.answer()) {
                    case DONE -> "done";
                    case REFUSED -> "failed";
                    case UNKNOWN -> "unknown";
                };
        String eventClasses = "e-CLIENT_INVOKED" + (answered == null ? "" : " e-CLIENT_ANSWERED")
                + (execution == null ? "" : " e-EXECUTED");
        out.openGroup("op " + outcome + " " + eventClasses, "operations " + outcome, Tooltips.of(request));
        out.rect(x, top, 11, Math.max(2, bottom - top), "rx", "2");
        if (execution != null) {
            out.leaf("circle", "cx", x + 5.5, "cy", scale.y(execution.atMicros()), "r", "2.2");
        }
        out.close().newLine();
    }
}
