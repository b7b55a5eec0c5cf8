// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.report;

import io.paxos.examples.bench.Measurement;
import io.paxos.examples.bench.PathLimit;
import io.paxos.examples.bench.RawLimits;
import io.paxos.examples.bench.load.LoadSpec;
import io.paxos.internal.base.TextTable;
import java.util.ArrayList;
import java.util.List;

/** Formats results for the terminal: one line per load, with the medians of all rounds. */
public final class ResultTable {

    private static final double OTHER_CPU_PERCENT_MAX = 10;

    private ResultTable() {}

    public static List<String> lines(List<Measurement> all, int nodes, RawLimits raw) {
        List<List<String>> table = new ArrayList<>();
        List<Figure> figures = Figures.ALL.stream().filter(Figure::inTable).toList();
        List<String> units = new ArrayList<>(List.of("", "", ""));
        List<String> titles = new ArrayList<>(List.of("op", "size", "load"));
        for (Figure figure : figures) {
            units.add(unit(figure));
            titles.add(figure.title());
        }
        boolean prefilled = all.stream().anyMatch(each -> each.prefill() > 0);
        if (prefilled) {
            titles.add("in log");
            units.add("");
        }
        table.add(titles);
        table.add(units);
        List<List<Measurement>> groups = Medians.groups(all);
        for (List<Measurement> group : groups) {
            LoadSpec spec = group.get(0).spec();
            List<String> row =
                    new ArrayList<>(List.of(group.get(0).operationLabel(), "" + spec.sizeBytes(), spec.loadLabel()));
            for (Figure figure : figures) {
                row.add(figure.formatForTable(Medians.of(group, figure.extractor())));
            }
            if (prefilled) {
                row.add(formatInteger(Medians.of(group, Measurement::appliedBefore)));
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
                "  TCP round trip of 256 B   " + formatMicros(raw.roundTripMicros()) + " us ("
                        + formatMicros(RawLimits.percentileMicros(raw.roundTrips(), 99)) + ")",
                "  force of 256 B            " + formatMicros(raw.forceMicros()) + " us ("
                        + formatMicros(RawLimits.percentileMicros(raw.forces(), 99)) + "), "
                        + formatInteger(raw.forcesPerSecond())
                        + "/s",
                "  " + raw.files() + " files at once           " + formatMicros(raw.concurrentForceMicros()) + " us ("
                        + formatMicros(RawLimits.percentileMicros(raw.concurrentForces(), 99)) + "), "
                        + formatInteger(raw.concurrentForcesPerSecond()) + "/s each",
                "  CRC32C of 4 KiB           " + Figure.formatNumber(raw.crcBytesPerSecond() / 1e9, 1, false)
                        + " GB/s");
    }

    private static String formatMicros(double value) {
        return Figure.formatNumber(value, value < 100 ? 1 : 0, false);
    }

    private static String formatInteger(double value) {
        return Figure.formatNumber(value, 0, true);
    }

    /** For each load with one operation in flight, compares the median latency with its {@link PathLimit}. */
    static List<String> describeLatencyRatios(List<List<Measurement>> groups, int nodes) {
        List<String> lines = new ArrayList<>();
        for (List<Measurement> group : groups) {
            Measurement first = group.get(0);
            double multiple = Medians.of(group, Measurement::latencyToLimitRatio);
            if (!Double.isNaN(multiple)) {
                String formula = PathLimit.of(first.spec().operation(), first.place(), nodes)
                        .formula(nodes);
                lines.add(first.title() + ": p50 "
                        + formatMicros(Medians.of(group, Figures.P50.extractor())) + " us = "
                        + Figure.formatNumber(multiple, 2, false) + " x (" + formula + " = "
                        + formatMicros(Medians.of(group, Measurement::limitMicros)) + " us)");
            }
        }
        return lines;
    }

    /** If a load ran at several log lengths, compares its throughput at the shortest and the longest one. */
    public static List<String> describeLogGrowth(List<List<Measurement>> groups) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            for (int j = groups.size() - 1; j > i; j--) {
                Measurement shortestLog = groups.get(i).get(0);
                Measurement longestLog = groups.get(j).get(0);
                boolean isFirst = groups.subList(0, i).stream()
                        .noneMatch(each -> each.get(0).title().equals(shortestLog.title()));
                if (isFirst && shortestLog.title().equals(longestLog.title())) {
                    double ratio = Medians.of(groups.get(j), Figures.RATE.extractor())
                            / Medians.of(groups.get(i), Figures.RATE.extractor());
                    lines.add(shortestLog.title() + ": with "
                            + formatInteger(Medians.of(groups.get(j), Measurement::appliedBefore))
                            + " commands in the log "
                            + Figure.formatNumber(100 * ratio, 1, false) + " % of the throughput with "
                            + formatInteger(Medians.of(groups.get(i), Measurement::appliedBefore)));
                    break;
                }
            }
        }
        return lines;
    }

    /** Compares each load under member TLS or the defaults with the same load in the previous group. */
    static List<String> describeVariants(List<List<Measurement>> groups) {
        List<String> lines = new ArrayList<>();
        for (int i = 1; i < groups.size(); i++) {
            List<Measurement> base = groups.get(i - 1);
            List<Measurement> variant = groups.get(i);
            if (base.get(0).loadIndex() == variant.get(0).loadIndex()) {
                boolean addsTls = base.get(0).memberTls() != variant.get(0).memberTls();
                double ratio =
                        Medians.of(variant, Figures.RATE.extractor()) / Medians.of(base, Figures.RATE.extractor());
                lines.add(base.get(0).title() + (addsTls ? ": TLS has " : ": the defaults have ")
                        + Figure.formatNumber(100 * ratio, 1, false) + " % of the " + (addsTls ? "plain" : "tuned")
                        + " throughput; p50 " + formatMicros(Medians.of(variant, Figures.P50.extractor()))
                        + " us instead of " + formatMicros(Medians.of(base, Figures.P50.extractor())) + " us");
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
