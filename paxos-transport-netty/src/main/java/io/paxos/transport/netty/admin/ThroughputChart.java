// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.transport.netty.admin.ActivityHistory.ActivityPoint;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/** Draws the throughput as SVG. The labels are HTML, so that they keep their size when the drawing stretches. */
final class ThroughputChart {
    private ThroughputChart() {}

    /** @param scope names the writes that the points count */
    static String html(List<ActivityPoint> points, String scope) {
        if (points.size() < 2) {
            return "<p class=note>No measurements yet.</p>";
        }
        double first = points.get(0).uptimeSeconds();
        double last = points.get(points.size() - 1).uptimeSeconds();
        int minutes = (int) Math.max(1, Math.ceil((last - first) / 60));
        long top = axisEnd(points.stream()
                .mapToDouble(ActivityPoint::commandsPerSecond)
                .max()
                .orElse(0));
        double firstX = 100 - 100 * (last - first) / (60 * minutes);
        double previousX = firstX;
        StringJoiner line = new StringJoiner(" ");
        StringBuilder notReady = new StringBuilder();
        StringBuilder elections = new StringBuilder();
        for (ActivityPoint point : points) {
            double x = 100 - 100 * (last - point.uptimeSeconds()) / (60 * minutes);
            line.add(String.format(Locale.ROOT, "%.2f,%.1f", x, 100 - 100 * point.commandsPerSecond() / top));
            if (!point.ready()) {
                notReady.append(String.format(Locale.ROOT, "M%.2f,0V100H%.2fV0Z", previousX, x));
            }
            if (point.hasNewLeader()) {
                elections.append(String.format(Locale.ROOT, "M%.2f,0V100", x));
            }
            previousX = x;
        }
        return String.format(Locale.ROOT, """
                <div class=chart><div class=y><span>%,d</span><span>%,d</span><span>0</span></div>
                <svg viewBox="0 0 100 100" preserveAspectRatio=none role=img aria-label="Writes per second">
                <path class=outage d="%s"/><path class=grid d="M0,0H100M0,50H100M0,100H100"/>
                <polygon points="%.2f,100 %s 100,100"/><polyline points="%s"/><path class=election d="%s"/></svg>
                <div class=x><span>%d min ago</span><span>now</span></div></div>
                <p class="note legend"><span><i class=rate></i>writes per second, %s</span>
                <span><i class=election></i>election</span> <span><i class=outage></i>not ready</span></p>
                """, top, top / 2, notReady, firstX, line, line, elections, minutes, scope);
    }

    /** Returns a round, even number that is at least the given value. */
    private static long axisEnd(double highest) {
        long step = 2 * (long) Math.pow(10, Math.floor(Math.log10(Math.max(1, highest))));
        return Math.max(10, step * (long) Math.ceil(highest / step));
    }
}
