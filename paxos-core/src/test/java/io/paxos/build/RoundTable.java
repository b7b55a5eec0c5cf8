// SPDX-License-Identifier: Apache-2.0
package io.paxos.build;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Collects the figures of a benchmark by case. It prints each round, and finally the medians. */
public class RoundTable {
    private final Map<String, List<Map<String, Double>>> roundsByCase = new LinkedHashMap<>();

    /** Adds the next round of a case, with a figure for each column. */
    public final void add(String name, Map<String, Double> row) {
        List<Map<String, Double>> rounds = roundsByCase.computeIfAbsent(name, _ -> new ArrayList<>());
        rounds.add(Map.copyOf(row));
        StringBuilder line = new StringBuilder(name + " round=" + rounds.size());
        new TreeMap<>(row).forEach((column, value) -> line.append(" " + column + "=" + format(value)));
        System.out.println(line);
    }

    /** Returns a figure of the latest round, or NaN if that round lacks it. */
    public final double latest(String name, String column) {
        List<Map<String, Double>> rounds = roundsByCase.get(name);
        return rounds.get(rounds.size() - 1).getOrDefault(column, Double.NaN);
    }

    public final double median(String name, String column) {
        return medianOf(sorted(name, column));
    }

    /** Prints a Markdown table, with the range of the rounds in brackets. */
    public final void printMedians(String... columns) {
        System.out.println("\n| case | " + String.join(" | ", columns) + " |");
        System.out.println("|---".repeat(columns.length + 1) + "|");
        for (String name : roundsByCase.keySet()) {
            List<String> cells =
                    Stream.of(columns).map(column -> summarize(name, column)).toList();
            System.out.println("| " + name + " | " + String.join(" | ", cells) + " |");
        }
    }

    private String summarize(String name, String column) {
        double[] values = sorted(name, column);
        int last = values.length - 1;
        String median = format(medianOf(values));
        return values[0] < values[last] ? median + " (" + format(values[0]) + "-" + format(values[last]) + ")" : median;
    }

    private double[] sorted(String name, String column) {
        return roundsByCase.get(name).stream()
                .mapToDouble(row -> row.getOrDefault(column, Double.NaN))
                .sorted()
                .toArray();
    }

    private static double medianOf(double[] sorted) {
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    private static String format(double value) {
        double size = Math.abs(value);
        int digits = size >= 100 || value == Math.rint(value) ? 0 : size >= 10 ? 1 : size >= 1 ? 2 : 3;
        return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, "%." + digits + "f", value);
    }
}
