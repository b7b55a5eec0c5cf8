// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import io.paxos.PaxosNode;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.transport.netty.NettyTransport;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/** The work of {@link JsonRowsBenchmark} on one node. It uses only the API of 0.6.0, so that each build can load it. */
public final class JsonRows {
    private static final int ROWS = 256;

    record Quota(long left, Instant changed) {}

    enum Status {
        NEW,
        PAID
    }

    record Line(String item, int count, BigDecimal price) {}

    record Order(UUID id, Status status, Instant created, List<Line> lines, Set<String> tags) {}

    @SuppressWarnings("ArrayRecordComponent") // Applications have such records.
    record Series(Map<String, Long> totals, double[] samples, long[] times, String text) {}

    @SuppressWarnings("UnusedVariable") // Jackson reads the fields.
    static final class Customer {
        private String name = "Ann Example";
        private long cents = 12_345;
        private List<String> mails = List.of("ann@example.org");
    }

    private JsonRows() {}

    /** Starts a node that runs until the process ends. Each case does some work, and returns the number of its rows. */
    public static Map<String, IntSupplier> start(Path directory, int port) {
        var machine = new TableMachine();
        PaxosNode.builder()
                .cluster("rows")
                .node("n1")
                .voters("n1")
                .directory(directory)
                .formatIfEmpty(true)
                .transport(
                        NettyTransport.builder().peers("n1=127.0.0.1:" + port).build())
                .stateMachine(machine)
                .start()
                .awaitReady(Duration.ofMinutes(1));
        Map<String, IntSupplier> cases = new LinkedHashMap<>();
        add(cases, machine.tables(), Quota.class, key -> new Quota(key, Instant.now()));
        add(cases, machine.tables(), Order.class, JsonRows::order);
        add(cases, machine.tables(), Series.class, JsonRows::series);
        add(cases, machine.tables(), Customer.class, key -> new Customer());
        return cases;
    }

    private static Order order(int key) {
        List<Line> lines = IntStream.range(0, 8)
                .mapToObj(i -> new Line("item " + i, i, BigDecimal.valueOf(key + i, 2)))
                .toList();
        return new Order(new UUID(key, key), Status.PAID, Instant.now(), lines, Set.of("gift", "express", "web"));
    }

    private static Series series(int key) {
        Map<String, Long> totals = new HashMap<>();
        IntStream.range(0, 200).forEach(i -> totals.put("counter " + i, 31L * i + key));
        return new Series(
                totals,
                IntStream.range(0, 200).mapToDouble(i -> Math.sqrt(i + key)).toArray(),
                IntStream.range(0, 200).mapToLong(i -> 1_800_000_000_000L + i).toArray(),
                "a line of text. ".repeat(300));
    }

    private static <V> void add(Map<String, IntSupplier> cases, Tables tables, Class<V> type, IntFunction<V> values) {
        Table<Integer, V> table = Table.of(type.getSimpleName(), Integer.class, type);
        IntStream.range(0, ROWS).forEach(key -> tables.update(rows -> rows.put(table, key, values.apply(key))));
        cases.put(table + ", updates", () -> {
            List<CompletableFuture<V>> updates = IntStream.range(0, ROWS)
                    .mapToObj(key -> tables.updateAsync(
                            rows -> rows.put(table, key, rows.get(table, key).orElseThrow())))
                    .toList();
            updates.forEach(CompletableFuture::join);
            return ROWS;
        });
        cases.put(
                table + ", scanned rows",
                () -> tables.read(rows -> rows.scan(table).values().size()));
    }
}
