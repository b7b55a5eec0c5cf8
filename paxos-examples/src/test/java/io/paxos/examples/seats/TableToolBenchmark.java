// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.PaxosNode;
import io.paxos.build.RoundTable;
import io.paxos.examples.kv.Main;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.transport.netty.admin.AdminServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Measures {@code table export} and {@code table import}, each as a JVM of its own, against three nodes in this JVM.
 * The export has a heap of 128 MiB. The times include the start of the tool.
 *
 * <p>The arguments are a new directory, the number of rounds, and the rows of the large table. The small table has a
 * tenth of them.
 */
final class TableToolBenchmark {
    record Purchase(String customer, String status, long cents) {}

    private static final Table<Integer, Purchase> SMALL = Table.of("small", Integer.class, Purchase.class);
    private static final Table<Integer, Purchase> LARGE = Table.of("large", Integer.class, Purchase.class);
    private static final String SECRET = "the-secret-of-this-benchmark";
    private static final int FILL_ROWS = 2_000;
    private static final int WARM_UP_PAUSES = 6;
    private static final Duration IDLE_TIME = Duration.ofSeconds(5);

    private final Path home;
    private final Tables tables;
    private final int port;
    private final int largeRows;

    private TableToolBenchmark(Path home, Tables tables, int port, int largeRows) {
        this.home = home;
        this.tables = tables;
        this.port = port;
        this.largeRows = largeRows;
    }

    public static void main(String[] arguments) throws IOException {
        Path home = Files.createDirectory(Path.of(arguments[0]));
        List<PaxosNode> nodes = new ArrayList<>();
        Tables tables =
                TablesBenchmark.start(home, TableMachine::new, nodes).getFirst().tables();
        try (AdminServer admin = AdminServer.on("127.0.0.1", 0)
                .server(nodes.getFirst())
                .secret(SECRET)
                .start()) {
            int port = admin.localAddress().getPort();
            int rows = Integer.parseInt(arguments[2]);
            new TableToolBenchmark(home, tables.withTimeout(Duration.ofMinutes(1)), port, rows)
                    .run(nodes, Integer.parseInt(arguments[1]));
        } finally {
            nodes.forEach(PaxosNode::close);
        }
    }

    private void run(List<PaxosNode> nodes, int rounds) throws IOException {
        fill(SMALL, largeRows / 10);
        fill(LARGE, largeRows);
        nodes.stream().map(PaxosNode::snapshot).toList().forEach(CompletableFuture::join); // None is due afterwards.
        for (int i = 0; i < WARM_UP_PAUSES; i++) {
            var _ = p99MillisDuring(pause());
        }
        var results = new RoundTable();
        // These rounds come first, because the snapshots after an import would raise their divisors.
        for (int round = 0; round < rounds; round++) {
            double without = p99MillisDuring(pause());
            results.add("p99 of updates, ms", ratioOf(p99MillisDuring(startExport(LARGE)), without));
        }
        for (int round = 0; round < rounds; round++) {
            results.add("export, s", ratioOf(secondsOf(startExport(LARGE)), secondsOf(startExport(SMALL))));
            results.add("import, s", ratioOf(secondsOf(startImport(LARGE)), secondsOf(startImport(SMALL))));
        }
        results.printMedians("measured", "divisor", "ratio");
    }

    private static Map<String, Double> ratioOf(double measured, double divisor) {
        return Map.of("measured", measured, "divisor", divisor, "ratio", measured / divisor);
    }

    private void fill(Table<Integer, Purchase> table, int count) {
        for (int from = 0; from < count; from += FILL_ROWS) {
            int[] ids = IntStream.range(from, Math.min(count, from + FILL_ROWS)).toArray();
            tables.update(rows -> {
                Arrays.stream(ids).forEach(id -> rows.put(table, id, new Purchase("customer " + id, "OPEN", id)));
                return true;
            });
        }
    }

    private static CompletableFuture<?> pause() {
        return new CompletableFuture<Boolean>().completeOnTimeout(true, IDLE_TIME.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Updates random rows of the large table, one after the other, until the work ends. */
    private double p99MillisDuring(CompletableFuture<?> work) {
        LongStream.Builder nanos = LongStream.builder();
        do {
            int id = ThreadLocalRandom.current().nextInt(largeRows);
            long start = System.nanoTime();
            tables.update(rows -> {
                Purchase old = rows.get(LARGE, id).orElseThrow();
                return rows.put(LARGE, id, new Purchase(old.customer(), old.status(), old.cents() + 1));
            });
            nanos.add(System.nanoTime() - start);
        } while (!work.isDone());
        var _ = work.join();
        long[] sorted = nanos.build().sorted().toArray();
        return sorted[(int) (sorted.length * 0.99)] / 1e6;
    }

    private static double secondsOf(CompletableFuture<?> work) {
        long start = System.nanoTime();
        var _ = work.join();
        return (System.nanoTime() - start) / 1e9;
    }

    private CompletableFuture<?> startExport(Table<?, ?> table) throws IOException {
        return start(tool("-Xmx128m", "export", table.name())
                .redirectOutput(fileOf(table).toFile()));
    }

    private CompletableFuture<?> startImport(Table<?, ?> table) throws IOException {
        return start(tool("-Xmx512m", "import", table.name(), fileOf(table).toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD));
    }

    private Path fileOf(Table<?, ?> table) {
        return home.resolve(table.name() + ".jsonl");
    }

    private ProcessBuilder tool(String heap, String... arguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = new ArrayList<>(List.of(java, heap, "-Dlogback.configurationFile=logback.xml"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName(), "table"));
        command.addAll(List.of(arguments));
        command.add("--server=http://127.0.0.1:" + port);
        var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("PAXOS_ADMIN_SECRET", SECRET);
        return builder;
    }

    private static CompletableFuture<?> start(ProcessBuilder tool) throws IOException {
        return tool.start().onExit().thenAccept(ended -> assertEquals(0, ended.exitValue(), "the tool has failed"));
    }
}
