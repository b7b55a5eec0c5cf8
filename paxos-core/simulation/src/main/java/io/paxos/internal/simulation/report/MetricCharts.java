// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import static io.paxos.internal.base.Markup.number;
import static io.paxos.internal.base.Markup.point;

import io.paxos.internal.base.Markup;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Charts latency, rejection rate, throughput and availability over the whole run. Each chart shades the period that the
 * {@link SpaceTimeDiagram} shows.
 */
final class MetricCharts {

    private static final int POINTS_MAX = 120;
    private static final double WIDTH = 460;
    private static final double HEIGHT = 128;
    private static final double LEFT = 52;
    private static final double RIGHT = WIDTH - 16;
    private static final double TOP = 22;
    private static final double BOTTOM = HEIGHT - 20;

    /** One line of a chart. */
    private record Line(String name, String colour, ToDoubleFunction<Figures> value) {}

    private final List<FigureCounters.Point> points;
    private final long lastMicros;
    private final EventTimeline timeline;

    MetricCharts(FigureCounters counters, EventTimeline timeline) {
        this.points = counters.curve(POINTS_MAX);
        this.lastMicros = Math.max(1, counters.lastMicros());
        this.timeline = timeline;
    }

    void draw(Markup out) {
        out.open("div", "class", "curves");
        drawChart(
                out,
                "consensus_latency_ms",
                Double.NaN,
                new Line("p99", "#d45f00", Figures::consensusLatencyMillisP99),
                new Line("p50", "#1452c8", Figures::consensusLatencyMillisP50));
        drawChart(out, "proposal_rejection_rate", Double.NaN, new Line("", "#d01030", Figures::proposalRejectionRate));
        drawChart(out, "throughput_rps", Double.NaN, new Line("", "#1e8e3e", Figures::throughputPerSecond));
        drawChart(out, "availability_pct", 100, new Line("", "#8e24aa", Figures::availabilityPercent));
        out.close().newLine();
    }

    /** @param fixedMax the top of the vertical axis, or NaN to derive it from the values */
    private void drawChart(Markup out, String title, double fixedMax, Line... lines) {
        double axisMax = Double.isNaN(fixedMax) ? roundUp(highestValue(List.of(lines))) : fixedMax;
        String box = "0 0 " + point(WIDTH, HEIGHT);
        out.openSvg("class", "curve", "width", WIDTH, "height", HEIGHT, "viewBox", box);
        out.element("text", title, "class", "title", "x", LEFT, "y", "13");
        drawBackground(out, axisMax);
        double legendX = RIGHT;
        for (Line line : lines) {
            out.open("g", "stroke", line.colour, "fill", line.colour);
            for (String path : paths(line, axisMax)) {
                out.path("plot", path);
            }
            out.element("text", line.name, "x", legendX, "y", "13", "text-anchor", "end", "stroke", "none");
            legendX -= 30;
            out.close();
        }
        out.close().newLine();
    }

    private double highestValue(List<Line> lines) {
        return lines.stream()
                .flatMapToDouble(line ->
                        points.stream().map(FigureCounters.Point::figures).mapToDouble(line.value))
                .filter(value -> !Double.isNaN(value))
                .reduce(0, Math::max);
    }

    private void drawBackground(Markup out, double axisMax) {
        double from = x(timeline.firstMicros);
        double width = Math.max(1, x(timeline.lastMicros) - from);
        out.leaf("rect", "class", "drawn", "x", from, "y", TOP, "width", width, "height", BOTTOM - TOP);
        for (int i = 0; i <= 2; i++) {
            double y = BOTTOM - i * (BOTTOM - TOP) / 2;
            out.path("grid", "M" + point(LEFT, y) + " H" + number(RIGHT));
            out.element("text", label(axisMax * i / 2), "class", "axis", "x", LEFT - 5, "y", y + 3.5);
        }
        long step = Math.max(1, Math.round(roundUp(lastMicros / 6.5e6) * 1e6));
        for (long micros = 0; micros <= lastMicros; micros += step) {
            String text = label(micros / 1e6) + " s";
            out.label(text, x(micros), HEIGHT - 6, "middle");
        }
    }

    /** Returns one path per period that has values, so that gaps stay visible. */
    private List<String> paths(Line line, double axisMax) {
        List<String> paths = new ArrayList<>();
        StringBuilder path = new StringBuilder();
        for (FigureCounters.Point point : points) {
            double value = line.value.applyAsDouble(point.figures());
            if (Double.isNaN(value)) {
                paths.add(path.toString());
                path = new StringBuilder();
                continue;
            }
            double y = BOTTOM - (BOTTOM - TOP) * Math.min(1, value / axisMax);
            long until = Math.min(point.untilMicros(), lastMicros);
            path.append(path.isEmpty() ? "M" : " L").append(point(x(point.fromMicros()), y));
            path.append(" H").append(number(x(until)));
        }
        paths.add(path.toString());
        paths.removeIf(String::isEmpty);
        return paths;
    }

    private double x(long micros) {
        return LEFT + (RIGHT - LEFT) * Math.min(micros, lastMicros) / lastMicros;
    }

    /** Rounds up to 1, 2 or 5 times a power of ten. */
    private static double roundUp(double value) {
        double step = 0.001;
        while (true) {
            for (double factor : new double[] {1, 2, 5}) {
                if (factor * step >= value) {
                    return factor * step;
                }
            }
            step *= 10;
        }
    }

    private static String label(double value) {
        return Figures.format(value, 4).replaceFirst("\\.?0*$", "");
    }
}
