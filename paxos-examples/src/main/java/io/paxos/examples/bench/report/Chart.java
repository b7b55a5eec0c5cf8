// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.report;

import static io.paxos.internal.base.Markup.number;
import static io.paxos.internal.base.Markup.point;

import io.paxos.internal.base.Markup;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Draws a line chart as SVG. Lines differ in marker as well as in colour. */
final class Chart {

    private static final double WIDTH = 520;
    private static final double HEIGHT = 320;
    private static final double LEFT = 58;
    private static final double RIGHT = WIDTH - 16;
    private static final double TOP = 26;
    private static final double BOTTOM = HEIGHT - 44;
    private static final double MARKER_RADIUS = 4;
    private static final int COLOURS = 6;
    private static final double LABEL_WIDTH = 42;

    /** A data point. Its title is the tooltip. */
    record Point(double x, double y, String title) {}

    /**
     * A data series.
     *
     * @param points ascending by x
     * @param isMarked whether each point has a marker
     */
    record Line(String name, List<Point> points, boolean isMarked) {
        Line {
            points = points.stream()
                    .filter(point -> Double.isFinite(point.x) && Double.isFinite(point.y))
                    .toList();
        }
    }

    private final String title;
    private final String xName;
    private final boolean isLogX;
    private final boolean isLogY;
    private final List<Line> lines = new ArrayList<>();

    /** @param title names the y axis and its unit */
    Chart(String title, String xName, boolean isLogX, boolean isLogY) {
        this.title = title;
        this.xName = xName;
        this.isLogX = isLogX;
        this.isLogY = isLogY;
    }

    Chart add(Line line) {
        if (!line.points.isEmpty()) {
            lines.add(line);
        }
        return this;
    }

    /** Draws the chart, unless it is empty. */
    void draw(Markup out) {
        if (lines.isEmpty()) {
            return;
        }
        Axis x = Axis.of(values(Point::x), isLogX);
        Axis y = Axis.of(values(Point::y), isLogY);
        out.open("figure");
        out.element("figcaption", title);
        drawLegend(out);
        String box = "0 0 " + point(WIDTH, HEIGHT);
        out.openSvg("viewBox", box, "role", "img", "aria-label", title);
        drawGrid(out, x, y);
        for (int i = 0; i < lines.size(); i++) {
            drawLine(out, lines.get(i), i, x, y);
        }
        out.close().close().newLine();
    }

    private List<Double> values(Function<Point, Double> coordinate) {
        return lines.stream()
                .flatMap(line -> line.points.stream())
                .map(coordinate)
                .toList();
    }

    private void drawLegend(Markup out) {
        if (lines.size() < 2) {
            return;
        }
        out.open("p", "class", "legend");
        for (int i = 0; i < lines.size(); i++) {
            out.open("span");
            out.openSvg("width", "22", "height", "12", "class", colour(i));
            out.path("line", "M0 6 H22");
            if (lines.get(i).isMarked) {
                drawMarker(out, i, 11, 6);
            }
            out.close().text(" " + lines.get(i).name).close();
        }
        out.close();
    }

    private static String colour(int index) {
        return "c" + index % COLOURS;
    }

    private void drawGrid(Markup out, Axis x, Axis y) {
        for (double tick : y.ticks()) {
            double at = pixelY(y, tick);
            out.path("grid", "M" + point(LEFT, at) + " H" + number(RIGHT));
            out.element("text", Axis.label(tick), "class", "left", "x", LEFT - 7, "y", at + 4);
        }
        double lastLabelX = Double.NEGATIVE_INFINITY;
        for (double tick : x.ticks()) {
            double at = pixelX(x, tick);
            out.path("grid", "M" + point(at, TOP) + " V" + number(BOTTOM));
            if (at - lastLabelX >= LABEL_WIDTH) {
                out.element("text", Axis.label(tick), "class", "below", "x", at, "y", BOTTOM + 17);
                lastLabelX = at;
            }
        }
        out.element("text", xName, "class", "below", "x", (LEFT + RIGHT) / 2, "y", HEIGHT - 8);
    }

    private static void drawLine(Markup out, Line line, int index, Axis x, Axis y) {
        StringBuilder path = new StringBuilder();
        for (Point point : line.points) {
            path.append(path.isEmpty() ? "M" : " L");
            path.append(point(pixelX(x, point.x), pixelY(y, point.y)));
        }
        out.open("g", "class", colour(index));
        out.path("line", path.toString());
        for (Point point : line.isMarked ? line.points : List.<Point>of()) {
            out.open("g").element("title", point.title);
            drawMarker(out, index, pixelX(x, point.x), pixelY(y, point.y));
            out.close();
        }
        out.close();
    }

    private static double pixelX(Axis x, double value) {
        return LEFT + (RIGHT - LEFT) * x.positionOf(value);
    }

    private static double pixelY(Axis y, double value) {
        return BOTTOM - (BOTTOM - TOP) * y.positionOf(value);
    }

    private static void drawMarker(Markup out, int index, double x, double y) {
        String from = "M" + number(x - MARKER_RADIUS) + " ";
        String pathData = switch (index % 4) {
            case 0 -> "";
            case 1 ->
                from + number(y - MARKER_RADIUS) + " h" + 2 * MARKER_RADIUS + " v" + 2 * MARKER_RADIUS + " h-"
                        + 2 * MARKER_RADIUS + " z";
            case 2 ->
                from + number(y + MARKER_RADIUS) + " h" + 2 * MARKER_RADIUS + " L" + point(x, y - MARKER_RADIUS) + " z";
            default ->
                from + number(y) + " L" + point(x, y - MARKER_RADIUS) + " L" + point(x + MARKER_RADIUS, y) + " L"
                        + point(x, y + MARKER_RADIUS) + " z";
        };
        if (pathData.isEmpty()) {
            out.leaf("circle", "class", "mark", "cx", x, "cy", y, "r", MARKER_RADIUS);
        } else {
            out.path("mark", pathData);
        }
    }
}
