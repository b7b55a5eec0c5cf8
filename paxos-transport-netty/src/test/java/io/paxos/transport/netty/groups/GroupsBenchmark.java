// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.groups;

import io.paxos.build.RoundTable;
import io.paxos.transport.netty.client.PaxosClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Measures hosts in real processes.
 *
 * <p>Usage: {@code paxos-examples/benchmark GroupsBenchmark NEW_DIR PART...}. The parts are {@code scaling},
 * {@code growth} and {@code failover}.
 *
 * <p>One machine cannot run many busy hosts. So in {@code scaling} and {@code growth}, each host applies one command at
 * a time, in 10 ms, without using a processor. If the hosts still use all cores, the machine limits the result.
 */
public final class GroupsBenchmark {
    private static final int GROUPS = 24;
    private static final int APPLY_MILLIS = 10;
    private static final int ROUNDS = 3;
    private static final int KILLS = 5;
    private static final Duration ROUND = Duration.ofSeconds(3);
    private static final Duration SCALING_WARM_UP = Duration.ofSeconds(30);
    private static final List<String> SMALL_JVM = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    /** Each new replica first replays a log. On saturated hosts, that outlasts several timeouts. */
    private static final int SETTLE_ATTEMPTS_MAX = 5;

    private GroupsBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        Path directory = Files.createDirectory(Path.of(arguments[0]));
        for (String part : Arrays.asList(arguments).subList(1, arguments.length)) {
            switch (part) {
                case "scaling" -> measureScaling(directory);
                case "growth" -> measureGrowth(directory.resolve(part));
                case "failover" -> measureFailover(directory.resolve(part));
                default -> throw new IllegalArgumentException(part + " is none of scaling, growth, failover");
            }
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // Its annotation would need another dependency.
    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }

    /** Adds the rounds to the table, and returns their median in commands per second. */
    private static double measureRate(CountingLoad load, RoundTable table, String name) throws InterruptedException {
        var unusedWarmUp = load.answersPerSecond(ROUND);
        for (int round = 0; round < ROUNDS; round++) {
            table.add(name, Map.of("ops_s", load.answersPerSecond(ROUND)));
        }
        return table.median(name, "ops_s");
    }

    private static void measureScaling(Path directory) throws Exception {
        RoundTable table = new RoundTable();
        double firstPerHost = 0;
        for (int count : new int[] {3, 6, 12}) {
            var settings = new HostProcesses.Settings(count, 2 * count, 50, APPLY_MILLIS, SMALL_JVM);
            try (HostProcesses hosts = new HostProcesses(directory.resolve("scaling-" + count), settings)) {
                hosts.startAll();
                hosts.awaitSpread(1);
                try (PaxosClient client = hosts.connect()) {
                    CountingLoad load = new CountingLoad(client, settings.groups(), 4, 0);
                    var unusedWarmUp = load.answersPerSecond(SCALING_WARM_UP);
                    double perHost = measureRate(load, table, "hosts=" + count) / count;
                    double cores = hosts.measureBusyCores(hosts.hosts(), ROUND);
                    load.stopAndVerify();
                    firstPerHost = firstPerHost == 0 ? perHost : firstPerHost;
                    print("%d hosts: %.2f of linear, on %.1f cores", count, perHost / firstPerHost, cores);
                }
            }
        }
        table.printMedians("ops_s");
    }

    private static void measureGrowth(Path directory) throws Exception {
        var settings = new HostProcesses.Settings(3, 12, 50, APPLY_MILLIS, SMALL_JVM);
        try (HostProcesses hosts = new HostProcesses(directory, settings)) {
            hosts.startAll();
            hosts.awaitSpread(1);
            try (PaxosClient client = hosts.connect()) {
                CountingLoad load = new CountingLoad(client, settings.groups(), 4, 0);
                RoundTable table = new RoundTable();
                double before = measureRate(load, table, "hosts=3");
                long pauseBeforeMillis = load.takeLongestGapMillis();
                long answersBefore = load.answers();
                long startNanos = System.nanoTime();
                for (int added = 4; added <= 6; added++) {
                    hosts.start(added);
                    hosts.run(1, "add n" + added);
                }
                awaitMoves(hosts);
                double seconds = (System.nanoTime() - startNanos) / 1e9;
                double meanwhile = (load.answers() - answersBefore) / seconds;
                long pauseMillis = load.takeLongestGapMillis();
                double after = measureRate(load, table, "hosts=6");
                load.stopAndVerify();
                print(
                        "from 3 to 6 hosts in %.0f s, without a failed write: %.2f times the throughput",
                        seconds, after / before);
                print(
                        "meanwhile: %.2f times the throughput, and a group's longest pause was %d ms (before: %d ms)",
                        meanwhile / before, pauseMillis, pauseBeforeMillis);
            }
        }
    }

    /** Does not wait for the intended leaders. On saturated hosts they may lag, and then get no leadership. */
    private static void awaitMoves(HostProcesses hosts) throws IOException {
        for (int attempt = 1; attempt < SETTLE_ATTEMPTS_MAX; attempt++) {
            if (hosts.ask(1, "settle").equals("ok")) {
                return;
            }
        }
        hosts.run(1, "settle");
    }

    private static void measureFailover(Path directory) throws Exception {
        try (HostProcesses hosts =
                new HostProcesses(directory, new HostProcesses.Settings(3, GROUPS, 50, 0, SMALL_JVM))) {
            hosts.startAll();
            try (PaxosClient client = hosts.connect()) {
                CountingLoad load = new CountingLoad(client, GROUPS, 1, 10);
                RoundTable table = new RoundTable();
                for (int kill = 0; kill < KILLS; kill++) {
                    int victim = 1 + kill % 3;
                    hosts.awaitSpread(victim);
                    var unusedWarmUp = load.answersPerSecond(ROUND);
                    var unusedGap = load.takeLongestGapMillis();
                    hosts.kill(victim);
                    var unusedRate = load.answersPerSecond(ROUND);
                    table.add("the slowest of " + GROUPS + " groups after a kill", Map.of("pause_ms", (double)
                            load.takeLongestGapMillis()));
                    hosts.start(victim);
                    hosts.run(victim, "ready");
                }
                load.stopAndVerify();
                table.printMedians("pause_ms");
            }
        }
    }
}
