// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import static io.paxos.examples.groupbench.MeasuredSystem.SERVERS;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Prints each round, and finally the medians. These figures show whether a round was disturbed:
 *
 * <pre>
 * elections   leader changes that a server saw; should be 0
 * jit_pct     share of the time in which a server's compilers worked; above 10, the JVM was not warm
 * steal_pct   share of the machine that the hypervisor took
 * free_pct    share that was unused
 * other_pct   share that other processes used
 * </pre>
 */
final class RoundTable {
    private final Map<String, List<Measures>> roundsByCase = new LinkedHashMap<>();

    static double compilerPercent(Measures used) {
        return used.get("jit_ms") / 10 / used.get("seconds") / SERVERS;
    }

    void add(String name, Measures row, Measures used) {
        double percent = used.get("machine_us") / 100;
        double known = used.get("free_us") + used.get("steal_us") + used.get("host_us") + used.get("client_us");
        row.add("elections", used.get("elections") / SERVERS)
                .add("jit_pct", compilerPercent(used))
                .add("steal_pct", used.get("steal_us") / percent)
                .add("free_pct", used.get("free_us") / percent)
                .add("other_pct", 100 - known / percent);
        add(name, row);
    }

    void add(String name, Measures row) {
        List<Measures> rounds = roundsByCase.computeIfAbsent(name, unused -> new ArrayList<>());
        rounds.add(row);
        System.out.println(name + " round=" + rounds.size() + " " + row);
    }

    /** Divides the latest rounds of two systems. The name of each case is its system, followed by the load. */
    void addRatios(String system, String peer, String load) {
        Measures ratios = new Measures();
        for (String name : List.of("ops_s", "p50_ms", "p99_ms", "host_us")) {
            ratios.add(
                    name, latest(system + load).get(name) / latest(peer + load).get(name));
        }
        add(system + "/" + peer + load, ratios);
    }

    Measures latest(String name) {
        List<Measures> rounds = roundsByCase.get(name);
        return rounds.get(rounds.size() - 1);
    }

    /** Prints a Markdown table, with the range of the rounds in brackets. */
    void printMedians(String... columns) {
        System.out.println("\n| case | " + String.join(" | ", columns) + " |");
        System.out.println("|---".repeat(columns.length + 1) + "|");
        roundsByCase.forEach((name, rounds) -> {
            List<String> cells =
                    Stream.of(columns).map(column -> summarize(rounds, column)).toList();
            System.out.println("| " + name + " | " + String.join(" | ", cells) + " |");
        });
    }

    double median(String name, String column) {
        return medianOf(sorted(roundsByCase.get(name), column));
    }

    private static double[] sorted(List<Measures> rounds, String column) {
        return rounds.stream().mapToDouble(row -> row.get(column)).sorted().toArray();
    }

    private static double medianOf(double[] sorted) {
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    private static String summarize(List<Measures> rounds, String column) {
        double[] values = sorted(rounds, column);
        int last = values.length - 1;
        String median = Measures.format(medianOf(values));
        return values[0] < values[last]
                ? median + " (" + Measures.format(values[0]) + "-" + Measures.format(values[last]) + ")"
                : median;
    }
}
