// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.report;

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
final class LoadPlots {

    private static final double[] PERCENTILES = {
        0, 25, 50, 75, 90, 95, 97.5, 99, 99.5, 99.75, 99.9, 99.95, 99.975, 99.99, 99.995, 99.999
    };

    private final List<List<Measurement>> groups;

    /** @param groups each holds the rounds of one load */
    LoadPlots(List<List<Measurement>> groups) {
        this.groups = List.copyOf(groups);
    }

    void draw(Markup out) {
        chartByLoad("Operations per second", Figures.RATE).draw(out);
        chartByLoad("Median latency, µs", Figures.P50).draw(out);
        chartByLoad("Latency at the 99th percentile, µs", Figures.P99).draw(out);
        chartByLoad("CPU per operation, of all processes, µs", Figures.ALL_CPU).draw(out);
        cpuBars().draw(out);
        groupIntoSeries().forEach((name, loads) -> percentileChart(name, loads).draw(out));
    }

    /** Groups the loads that differ only in concurrency or rate. */
    private Map<String, List<List<Measurement>>> groupIntoSeries() {
        Map<String, List<List<Measurement>>> series = new LinkedHashMap<>();
        for (List<Measurement> group : groups) {
            Measurement first = group.get(0);
            String name = first.operationLabel() + " " + first.spec().sizeBytes() + " B"
                    + (first.prefill() > 0 ? ", " + Axis.label((double) first.prefill()) + " in the log" : "");
            series.computeIfAbsent(name, unused -> new ArrayList<>()).add(group);
        }
        return series;
    }

    private Chart chartByLoad(String title, Figure figure) {
        boolean isOpen = groups.get(0).get(0).spec().isOpenLoop();
        Chart chart = new Chart(title, isOpen ? "requested operations per second" : "operations in flight", true, true);
        groupIntoSeries().forEach((name, loads) -> {
            List<Chart.Point> points = new ArrayList<>();
            for (List<Measurement> group : loads) {
                LoadSpec spec = group.get(0).spec();
                double value = Medians.of(group, figure.extractor());
                points.add(new Chart.Point(
                        isOpen ? spec.ratePerSecond() : spec.outstanding(),
                        value,
                        group.get(0).title() + ": " + figure.formatForTable(value)));
            }
            points.sort((one, other) -> Double.compare(one.x(), other.x()));
            chart.add(new Chart.Line(name, points, true));
        });
        return chart;
    }

    private static Chart percentileChart(String name, List<List<Measurement>> loads) {
        Chart chart = new Chart("Latency of " + name + ", µs", "N, where 1 in N operations is slower", true, true);
        for (List<Measurement> group : loads) {
            Histogram all = group.get(0).result().latencies().copy();
            for (Measurement each : group.subList(1, group.size())) {
                all.add(each.result().latencies());
            }
            List<Chart.Point> points = new ArrayList<>();
            for (double percentile : PERCENTILES) {
                double oneIn = 100 / (100 - percentile);
                if (oneIn <= all.getTotalCount()) {
                    double micros = RawLimits.percentileMicros(all, percentile);
                    points.add(
                            new Chart.Point(oneIn, micros, percentile + " %: " + Figure.formatNumber(micros, 0, true)));
                }
            }
            chart.add(new Chart.Line(group.get(0).spec().loadLabel(), points, false));
        }
        return chart;
    }

    private Bars cpuBars() {
        Bars bars = new Bars(
                "CPU share by process, % (total in µs per operation)", List.of("leader", "followers", "client"));
        for (List<Measurement> group : groups) {
            LoadSpec spec = group.get(0).spec();
            double leader = Medians.of(group, Figures.LEADER_CPU.extractor());
            double client = Medians.of(group, Figures.CLIENT_CPU.extractor());
            double all = Medians.of(group, Figures.ALL_CPU.extractor());
            double followers = Math.max(0, all - leader - (Double.isNaN(client) ? 0 : client));
            bars.add(
                    group.get(0).operationLabel() + " " + spec.sizeBytes() + " B, " + spec.loadLabel(),
                    all,
                    100 * leader / all,
                    100 * followers / all,
                    100 * client / all);
        }
        return bars;
    }
}
