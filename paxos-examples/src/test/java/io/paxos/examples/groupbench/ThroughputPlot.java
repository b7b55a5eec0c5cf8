// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleBiFunction;

/** Draws one panel of bars for each load. Each panel has its own linear scale. */
final class ThroughputPlot {
    private static final int NAMES_WIDTH = 190;
    private static final int PANEL_WIDTH = 220;
    private static final int BAR_WIDTH_MAX = 150;
    private static final int ROW_HEIGHT = 24;
    private static final int TOP = 60;

    private static final Map<String, String> TITLES = Map.of(
            "paxos", "This library",
            "ratis", "Apache Ratis",
            "jraft", "SOFAJRaft",
            "aeron", "Aeron Cluster",
            "paxos-local", "This library, in the leader",
            "jgroups", "jgroups-raft, in the leader");

    private ThroughputPlot() {}

    static String svg(List<String> systems, List<Integer> loads, ToDoubleBiFunction<String, Integer> rates) {
        int width = NAMES_WIDTH + PANEL_WIDTH * loads.size();
        int height = TOP + ROW_HEIGHT * systems.size() + 10;
        var svg = new StringBuilder("<svg xmlns='http://www.w3.org/2000/svg' width='" + width + "' height='" + height
                + "' font-family='sans-serif' font-size='13'>\n");
        svg.append(rectangle(0, 0, width, height, "#fff"))
                .append(text(10, 8, "Durable commands per second, with three replicas"));
        for (int row = 0; row < systems.size(); row++) {
            svg.append(text(10, TOP + ROW_HEIGHT * row, TITLES.get(systems.get(row))));
        }
        for (int panel = 0; panel < loads.size(); panel++) {
            int load = loads.get(panel);
            int left = NAMES_WIDTH + PANEL_WIDTH * panel;
            double highest = systems.stream()
                    .mapToDouble(system -> rates.applyAsDouble(system, load))
                    .max()
                    .orElseThrow();
            svg.append(text(left, TOP - ROW_HEIGHT, load + " in flight"));
            for (int row = 0; row < systems.size(); row++) {
                double rate = rates.applyAsDouble(systems.get(row), load);
                int length = (int) Math.ceil(BAR_WIDTH_MAX * rate / highest);
                int top = TOP + ROW_HEIGHT * row;
                svg.append(
                        rectangle(left, top, length, 16, systems.get(row).startsWith("paxos") ? "#1a73e8" : "#9aa0a6"));
                svg.append(text(left + length + 5, top, String.format(Locale.ROOT, "%,.0f", rate)));
            }
        }
        return svg.append("</svg>\n").toString();
    }

    private static String rectangle(int left, int top, int width, int height, String colour) {
        return String.format(
                Locale.ROOT,
                "<rect x='%d' y='%d' width='%d' height='%d' fill='%s'/>%n",
                left,
                top,
                width,
                height,
                colour);
    }

    private static String text(int left, int top, String content) {
        return "<text x='" + left + "' y='" + (top + 13) + "'>" + content + "</text>\n";
    }
}
