// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.report;

import static io.paxos.examples.bench.report.Figure.grouped;
import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.base.Markup.point;

import io.paxos.internal.base.Markup;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Draws stacked horizontal bars as SVG. */
final class Bars {

    private static final double WIDTH = 520;
    private static final double LEFT = 156;
    private static final double RIGHT = WIDTH - 56;
    private static final double ROW_HEIGHT = 19;
    private static final double BAR_HEIGHT = 12;
    private static final double TOP = 6;

    /** One bar. Its parts are in the order of {@code partNames}, and a part that is NaN is not drawn. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Bar(String name, double total, double[] parts) {}

    private final String title;
    private final List<String> partNames;
    private final List<Bar> bars = new ArrayList<>();

    /** @param partNames the names of each bar's parts */
    Bars(String title, List<String> partNames) {
        this.title = title;
        this.partNames = List.copyOf(partNames);
    }

    /** @param total the label at the end of the bar */
    Bars add(String name, double total, double... parts) {
        checkArgument(parts.length == partNames.size(), parts.length + " parts, not " + partNames);
        bars.add(new Bar(name, total, parts.clone()));
        return this;
    }

    /** Draws the chart, unless it is empty. */
    void draw(Markup out) {
        double largestSum = bars.stream().mapToDouble(Bars::sum).max().orElse(0);
        if (largestSum <= 0) {
            return;
        }
        out.open("figure").element("figcaption", title);
        if (partNames.size() > 1) {
            out.open("p", "class", "legend");
            for (int i = 0; i < partNames.size(); i++) {
                out.open("span", "class", "c" + i)
                        .element("i", "")
                        .text(" " + partNames.get(i))
                        .close();
            }
            out.close();
        }
        double height = TOP + ROW_HEIGHT * bars.size() + 4;
        String box = "0 0 " + point(WIDTH, height);
        out.openSvg("viewBox", box, "role", "img", "aria-label", title);
        for (int i = 0; i < bars.size(); i++) {
            drawBar(out, bars.get(i), TOP + ROW_HEIGHT * i, (RIGHT - LEFT) / largestSum);
        }
        out.close().close().newLine();
    }

    private static double sum(Bar bar) {
        return Arrays.stream(bar.parts).filter(part -> !Double.isNaN(part)).sum();
    }

    private void drawBar(Markup out, Bar bar, double y, double scale) {
        out.element("text", bar.name, "class", "left", "x", LEFT - 8, "y", y + BAR_HEIGHT - 2);
        double x = LEFT;
        for (int i = 0; i < bar.parts.length; i++) {
            double width = Double.isNaN(bar.parts[i]) ? 0 : bar.parts[i] * scale;
            if (width > 0) {
                out.open("g", "class", "c" + i);
                out.element("title", bar.name + ", " + partNames.get(i) + ": " + grouped(bar.parts[i], 1));
                out.leaf("rect", "class", "bar", "x", x, "y", y, "width", width, "height", BAR_HEIGHT);
                out.close();
            }
            x += width;
        }
        out.element("text", grouped(bar.total, 1), "x", x + 6, "y", y + BAR_HEIGHT - 2);
    }
}
