// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.report;

import static io.paxos.examples.bench.report.Figure.grouped;

import io.paxos.examples.bench.Measurement;
import io.paxos.examples.bench.RawLimits;
import io.paxos.examples.bench.load.LoadSpec;
import io.paxos.internal.base.Markup;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** Plots throughput and latency by load, latency by percentile, and CPU time by process. */
record LoadPlots(List<Rounds> groups) {

    private static final double[] PERCENTILES = {
        0, 25, 50, 75, 90, 95, 97.5, 99, 99.5, 99.75, 99.9, 99.95, 99.975, 99.99, 99.995, 99.999
    };

    void draw(Markup out) {
        chartByLoad("Operations per second", Figures.RATE).draw(out);
        chartByLoad("Median latency, µs", Figures.P50).draw(out);
        chartByLoad("Latency at the 99th percentile, µs", Figures.P99).draw(out);
        chartByLoad("CPU per operation, of all processes, µs", Figures.ALL_CPU).draw(out);
        cpuBars().draw(out);
        groupIntoSeries().forEach((name, loads) -> percentileChart(name, loads).draw(out));
    }

    /** Groups the loads that differ only in concurrency or rate. */
    private Map<String, List<Rounds>> groupIntoSeries() {
        Map<String, List<Rounds>> series = new LinkedHashMap<>();
        for (Rounds group : groups) {
            Measurement first = group.first();
            String name = first.operationLabel() + " " + first.spec().sizeBytes() + " B"
                    + (first.prefill() > 0 ? ", " + Axis.label((double) first.prefill()) + " in the log" : "");
            series.computeIfAbsent(name, _ -> new ArrayList<>()).add(group);
        }
        return series;
    }

    private Chart chartByLoad(String title, Figure figure) {
        boolean isOpen = groups.get(0).first().spec().isOpenLoop();
        Chart chart = new Chart(title, isOpen ? "requested operations per second" : "operations in flight", true, true);
        groupIntoSeries().forEach((name, loads) -> {
            List<Chart.Point> points = new ArrayList<>();
            for (Rounds group : loads) {
                LoadSpec spec = group.first().spec();
                double value = group.median(figure);
                points.add(new Chart.Point(
                        isOpen ? spec.ratePerSecond() : spec.outstanding(),
                        value,
                        group.first().title() + ": " + figure.formatForTable(value)));
            }
            points.sort((one, other) -> Double.compare(one.x(), other.x()));
            chart.add(new Chart.Line(name, points, true));
        });
        return chart;
    }

    private static Chart percentileChart(String name, List<Rounds> loads) {
        Chart chart = new Chart("Latency of " + name + ", µs", "N, where 1 in N operations is slower", true, true);
        for (Rounds group : loads) {
            Histogram all = group.first().result().latencies().copy();
            group.measurements().stream()
                    .skip(1)
                    .forEach(each -> all.add(each.result().latencies()));
            List<Chart.Point> points = new ArrayList<>();
            for (double percentile : PERCENTILES) {
                double oneIn = 100 / (100 - percentile);
                if (oneIn <= all.getTotalCount()) {
                    double micros = RawLimits.percentileMicros(all, percentile);
                    points.add(new Chart.Point(oneIn, micros, percentile + " %: " + grouped(micros, 0)));
                }
            }
            chart.add(new Chart.Line(group.first().spec().loadLabel(), points, false));
        }
        return chart;
    }

    private Bars cpuBars() {
        Bars bars = new Bars(
                "CPU share by process, % (total in µs per operation)", List.of("leader", "followers", "client"));
        for (Rounds group : groups) {
            LoadSpec spec = group.first().spec();
            double leader = group.median(Figures.LEADER_CPU);
            double client = group.median(Figures.CLIENT_CPU);
            double all = group.median(Figures.ALL_CPU);
            double followers = Math.max(0, all - leader - (Double.isNaN(client) ? 0 : client));
            bars.add(
                    group.first().operationLabel() + " " + spec.sizeBytes() + " B, " + spec.loadLabel(),
                    all,
                    100 * leader / all,
                    100 * followers / all,
                    100 * client / all);
        }
        return bars;
    }
}
