// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.report;

import static io.paxos.examples.bench.report.Figure.grouped;
import static io.paxos.examples.bench.report.Figure.plain;

import io.paxos.examples.bench.Measurement;
import io.paxos.examples.bench.PathLimit;
import io.paxos.examples.bench.RawLimits;
import io.paxos.internal.base.TextTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/** Formats results for the terminal: one line per load, with the medians of all rounds. */
public final class ResultTable {

    private static final double OTHER_CPU_PERCENT_MAX = 10;

    private ResultTable() {}

    public static List<String> lines(List<Measurement> all, int nodes, RawLimits raw) {
        List<String> titles = new ArrayList<>(List.of("op", "size", "load"));
        List<String> units = new ArrayList<>(List.of("", "", ""));
        for (Figure figure : Figures.IN_TABLE) {
            titles.add(figure.title());
            units.add(unit(figure));
        }
        boolean prefilled = all.stream().anyMatch(each -> each.prefill() > 0);
        if (prefilled) {
            titles.add("in log");
            units.add("");
        }
        List<List<String>> table = new ArrayList<>(List.of(titles, units));
        List<Rounds> groups = Rounds.of(all);
        for (Rounds group : groups) {
            List<String> row = group.cells();
            if (prefilled) {
                row.add(commandsInLog(group));
            }
            table.add(row);
        }
        List<String> lines = new ArrayList<>(TextTable.align(table, column -> column > 0));
        lines.add("");
        lines.addAll(describeLimits(raw));
        lines.addAll(describeLatencyRatios(groups, nodes));
        lines.addAll(describeLogGrowth(groups));
        lines.addAll(describeVariants(groups));
        lines.addAll(warnings(all));
        return lines;
    }

    static String unit(Figure figure) {
        String key = figure.key();
        return key.endsWith("cpu_us") ? "cpu us" : key.endsWith("_us") ? "us" : key.endsWith("mib") ? "MiB" : "";
    }

    public static List<String> describeLimits(RawLimits raw) {
        return List.of(
                "raw limits, of this run, at the median (p99):",
                "  TCP round trip of 256 B   " + describe(raw.roundTrips()),
                "  force of 256 B            " + describe(raw.forces()) + ", " + grouped(raw.forcesPerSecond(), 0)
                        + "/s",
                "  " + raw.files() + " files at once           " + describe(raw.concurrentForces()) + ", "
                        + grouped(raw.concurrentForcesPerSecond(), 0) + "/s each",
                "  CRC32C of 4 KiB           " + plain(raw.crcBytesPerSecond() / 1e9, 1) + " GB/s");
    }

    private static String describe(Histogram latencies) {
        return formatMicros(RawLimits.percentileMicros(latencies, 50)) + " us ("
                + formatMicros(RawLimits.percentileMicros(latencies, 99)) + ")";
    }

    private static String formatMicros(double value) {
        return plain(value, value < 100 ? 1 : 0);
    }

    private static String commandsInLog(Rounds group) {
        return grouped(Medians.of(group.measurements(), Measurement::appliedBefore), 0);
    }

    private static String throughputPercent(Rounds part, Rounds whole) {
        return plain(100 * (part.median(Figures.RATE) / whole.median(Figures.RATE)), 1);
    }

    /** For each load with one operation in flight, compares the median latency with its {@link PathLimit}. */
    static List<String> describeLatencyRatios(List<Rounds> groups, int nodes) {
        List<String> lines = new ArrayList<>();
        for (Rounds group : groups) {
            Measurement first = group.first();
            double multiple = group.median(Figures.LIMIT_RATIO);
            if (!Double.isNaN(multiple)) {
                String formula = PathLimit.of(first.spec().operation(), first.place(), nodes)
                        .formula(nodes);
                lines.add(first.title() + ": p50 "
                        + formatMicros(group.median(Figures.P50)) + " us = "
                        + plain(multiple, 2) + " x (" + formula + " = "
                        + formatMicros(Medians.of(group.measurements(), Measurement::limitMicros)) + " us)");
            }
        }
        return lines;
    }

    /** If a load ran at several log lengths, compares its throughput at the shortest and the longest one. */
    public static List<String> describeLogGrowth(List<Rounds> groups) {
        Map<String, List<Rounds>> byTitle = groups.stream()
                .collect(
                        Collectors.groupingBy(group -> group.first().title(), LinkedHashMap::new, Collectors.toList()));
        List<String> lines = new ArrayList<>();
        byTitle.forEach((title, logs) -> {
            if (logs.size() > 1) {
                Rounds shortest = logs.get(0);
                Rounds longest = logs.get(logs.size() - 1);
                lines.add(title + ": with " + commandsInLog(longest) + " commands in the log "
                        + throughputPercent(longest, shortest) + " % of the throughput with "
                        + commandsInLog(shortest));
            }
        });
        return lines;
    }

    /** Compares each load under member TLS or the defaults with the same load in the previous group. */
    static List<String> describeVariants(List<Rounds> groups) {
        List<String> lines = new ArrayList<>();
        for (int i = 1; i < groups.size(); i++) {
            Rounds base = groups.get(i - 1);
            Rounds variant = groups.get(i);
            if (base.first().loadIndex() == variant.first().loadIndex()) {
                boolean addsTls = base.first().memberTls() != variant.first().memberTls();

                lines.add(base.first().title() + (addsTls ? ": TLS has " : ": the defaults have ")
                        + throughputPercent(variant, base) + " % of the " + (addsTls ? "plain" : "tuned")
                        + " throughput; p50 " + formatMicros(variant.median(Figures.P50))
                        + " us instead of " + formatMicros(base.median(Figures.P50)) + " us");
            }
        }
        return lines;
    }

    /** Lists the disturbances that make results unreliable. */
    public static List<String> warnings(List<Measurement> all) {
        List<String> lines = new ArrayList<>();
        for (Measurement each : all) {
            String prefix = "round " + each.round() + ", " + each.title() + ": ";
            if (each.result().failures() > 0) {
                lines.add(prefix + each.result().failures() + " operations failed, the last one: "
                        + each.result().lastFailure());
            }
            if (each.leaderChanged()) {
                lines.add(prefix + "the leader changed meanwhile");
            }
        }
        double otherCpuPercent = all.stream()
                .mapToDouble(each -> each.costs().otherCpuPercent())
                .filter(percent -> percent > OTHER_CPU_PERCENT_MAX)
                .max()
                .orElse(0);
        if (otherCpuPercent > 0) {
            lines.add("up to " + Math.round(otherCpuPercent)
                    + " % of the machine's CPU went to other processes:"
                    + " see other_cpu_pct in the TSV");
        }
        return lines;
    }
}
