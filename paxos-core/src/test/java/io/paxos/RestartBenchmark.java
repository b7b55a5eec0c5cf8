// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Compares the restart after 1,000,000 commands with that after 1,000, with the default settings and a small state.
 *
 * <p>A process with one voter takes the commands. It then closes, or is killed. The restart is the time from the launch
 * of a new process to its first result. The table shows medians, also of the part after the JVM has reached
 * {@code main}. Each round adds some commands, so that the kills hit different moments between two snapshots.
 */
public final class RestartBenchmark {
    private static final Codecs<String, Long, String, Long> CODECS = Codecs.of(Codec.STRING, Codec.LONG);
    private static final int ITEMS = 100;
    private static final int IN_FLIGHT = 500;
    private static final String RESULT = "result ";
    private static long calls;

    private RestartBenchmark() {}

    public static void main(String[] args) throws Exception {
        if (args[0].equals("--node")) {
            runNode(Path.of(args[1]), Integer.parseInt(args[2]), Boolean.parseBoolean(args[3]));
            return;
        }
        Path home = Files.createDirectory(Path.of(args[0]));
        int rounds = Integer.parseInt(args[1]);
        System.out.println("end        commands  restart_ms  after_main_ms  replayed  writes/s  ratio");
        for (boolean isKilled : new boolean[] {false, true}) {
            long baseMillis = 0;
            for (int commands : new int[] {1_000, 1_000_000}) {
                long[][] rows = new long[rounds][];
                for (int round = 0; round < rounds; round++) {
                    Path directory = home.resolve((isKilled ? "killed-" : "closed-") + commands + "-" + round);
                    rows[round] = measure(directory, commands + round * (commands / 40), isKilled);
                }
                baseMillis = baseMillis == 0 ? median(rows, 0) : baseMillis;
                System.out.printf(
                        Locale.ROOT,
                        "%-8s %10d %11d %14d %9d %9d %6.2f%n",
                        isKilled ? "kill -9" : "close",
                        commands,
                        median(rows, 0),
                        median(rows, 1),
                        median(rows, 2),
                        median(rows, 3),
                        (double) median(rows, 0) / baseMillis);
            }
        }
    }

    private static long median(long[][] rows, int column) {
        return Arrays.stream(rows).mapToLong(row -> row[column]).sorted().toArray()[rows.length / 2];
    }

    /** Returns the columns of the table from {@code restart_ms} to {@code writes/s}. */
    private static long[] measure(Path directory, int commands, boolean isKilled) throws Exception {
        long[] load = run(directory, commands, isKilled);
        long[] restart = run(directory, 1, true);
        return new long[] {restart[0], restart[1], restart[2] - 1, load[3]};
    }

    /** Returns the time from the launch to the process's report, and then the numbers of that report. */
    private static long[] run(Path directory, int commands, boolean isKilled) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        long begin = System.nanoTime();
        Process process = new ProcessBuilder(
                        java,
                        "-cp",
                        System.getProperty("java.class.path"),
                        RestartBenchmark.class.getName(),
                        "--node",
                        directory.toString(),
                        "" + commands,
                        "" + isKilled)
                .redirectErrorStream(true)
                .start();
        try (BufferedReader out = process.inputReader()) {
            List<String> lines = new ArrayList<>();
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                if (line.startsWith(RESULT)) {
                    String numbers = (System.nanoTime() - begin) / 1_000_000 + " " + line.substring(RESULT.length());
                    return Arrays.stream(numbers.split(" "))
                            .mapToLong(Long::parseLong)
                            .toArray();
                }
                lines.add(line);
            }
            throw new IOException("the node has ended without a result: " + String.join("\n", lines));
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static void runNode(Path directory, int commands, boolean isKilled) throws IOException {
        long begin = System.nanoTime();
        PaxosNode node = PaxosNode.builder()
                .cluster("restarts")
                .node("n1")
                .voters("n1")
                .directory(directory)
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(new NodeId(1)))
                .stateMachine(machine())
                .start();
        node.awaitReady(Duration.ofMinutes(10));
        long ready = System.nanoTime();
        for (int sent = 0; sent < commands; ) {
            List<String> items = new ArrayList<>();
            while (sent < commands && items.size() < IN_FLIGHT) {
                items.add("item" + sent++ % ITEMS);
            }
            CODECS.on(node).submitAll(items).forEach(CompletableFuture::join);
        }
        long end = System.nanoTime();
        if (!isKilled) {
            node.close();
        }
        System.out.println(
                RESULT + (end - begin) / 1_000_000 + " " + calls + " " + commands * 1_000_000_000L / (end - ready));
        var _ = System.in.read(); // Waits for the kill.
    }

    private static StateMachine machine() {
        Codec<SortedMap<String, Long>> levels = Codec.of(RestartBenchmark::encode, RestartBenchmark::decode);
        return ValueMachine.of(CODECS, new TreeMap<>(), levels, (before, item) -> {
            calls++;
            var after = new TreeMap<>(before);
            return new Transition<>(after, after.merge(item, 1L, Long::sum));
        });
    }

    private static byte[] encode(SortedMap<String, Long> levels) {
        var text = new StringBuilder();
        levels.forEach(
                (item, level) -> text.append(item).append(' ').append(level).append('\n'));
        return Codec.STRING.encode(text.toString());
    }

    private static SortedMap<String, Long> decode(byte[] bytes) {
        var levels = new TreeMap<String, Long>();
        Codec.STRING
                .decode(bytes)
                .lines()
                .map(line -> line.split(" ", 2))
                .forEach(pair -> levels.put(pair[0], Long.valueOf(pair[1])));
        return levels;
    }
}
