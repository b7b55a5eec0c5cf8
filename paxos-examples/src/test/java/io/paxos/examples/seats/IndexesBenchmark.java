// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import io.paxos.PaxosNode;
import io.paxos.build.RoundTable;
import io.paxos.examples.interfaces.ClosedLoad;
import io.paxos.tables.Index;
import io.paxos.tables.Rows;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Measures what indexes cost. Three nodes run in this JVM, over sockets and with the default settings. Each round
 * measures a case and its divisor one after the other.
 *
 * <p>The arguments are a new directory, the number of rounds, and any of {@code rate} and {@code build}. The default is
 * both. {@code build} needs a heap of 3 GiB.
 */
final class IndexesBenchmark {
    enum Status {
        NEW,
        PAID,
        SENT
    }

    record Order(String customer, Status status, Instant changed, long cents) {}

    record ByCustomer(String customer, Instant changed, int id) {}

    record ByStatus(Status status, Instant changed, int id) {}

    private static final Table<Integer, Order> DECLARED = Table.of("declared", Integer.class, Order.class);
    private static final Table<Integer, Order> BY_HAND = Table.of("by-hand", Integer.class, Order.class);
    private static final Table<ByCustomer, Boolean> BY_CUSTOMER =
            Table.of("by-customer", ByCustomer.class, Boolean.class);
    private static final Table<ByStatus, Boolean> BY_STATUS = Table.of("by-status", ByStatus.class, Boolean.class);
    private static final Table<Integer, Order> LARGE = Table.of("large", Integer.class, Order.class);

    private static final int ROWS = Integer.getInteger("rows", 50_000);
    private static final int LARGE_ROWS = Integer.getInteger("large.rows", 500_000);
    private static final int IN_FLIGHT_PER_NODE = 21;
    private static final long ROUND_MILLIS = Long.getLong("round.millis", 1_500);

    /** On two cores, the JIT compiler is busy for the first ten rounds. */
    private static final int WARM_UP_ROUNDS = Integer.getInteger("warm.up.rounds", 12);

    private final List<PaxosNode> nodes = new ArrayList<>();
    private final List<Tables> tables = new ArrayList<>();
    private final RoundTable results = new RoundTable();

    private IndexesBenchmark(Path home) {
        TablesBenchmark.start(home, TableMachine::new, nodes)
                .forEach(machine -> tables.add(machine.tables().withTimeout(Duration.ofMinutes(5))));
    }

    public static void main(String[] arguments) throws Exception {
        var benchmark = new IndexesBenchmark(Files.createDirectory(Path.of(arguments[0])));
        List<String> parts =
                arguments.length > 2 ? List.of(arguments).subList(2, arguments.length) : List.of("rate", "build");
        for (String part : parts) {
            switch (part) {
                case "rate" -> benchmark.measureRates(Integer.parseInt(arguments[1]));
                case "build" -> benchmark.measureBuilds(Integer.parseInt(arguments[1]));
                default -> throw new IllegalArgumentException("there is no part '" + part + "'");
            }
        }
        benchmark.results.printMedians("value", "divisor", "ratio");
        benchmark.nodes.forEach(PaxosNode::close);
    }

    private void add(String name, double value, double divisor) {
        results.add(name, Map.of("value", value, "divisor", divisor, "ratio", value / divisor));
    }

    private static Order drawOrder() {
        var random = ThreadLocalRandom.current();
        return new Order("customer " + random.nextInt(5_000), Status.values()[random.nextInt(3)], Instant.now(), 1);
    }

    private static void save(Rows rows, Table<Integer, Order> table, int id) {
        var _ = rows.get(table, id);
        rows.put(table, id, drawOrder());
    }

    private static void saveDeclared(Rows rows, int id) {
        save(rows, DECLARED, id);
    }

    private static void saveLarge(Rows rows, int id) {
        save(rows, LARGE, id);
    }

    private static void saveByHand(Rows rows, int id) {
        rows.get(BY_HAND, id).ifPresent(old -> {
            rows.delete(BY_CUSTOMER, new ByCustomer(old.customer, old.changed, id));
            rows.delete(BY_STATUS, new ByStatus(old.status, old.changed, id));
        });
        Order order = rows.put(BY_HAND, id, drawOrder());
        rows.put(BY_CUSTOMER, new ByCustomer(order.customer, order.changed, id), true);
        rows.put(BY_STATUS, new ByStatus(order.status, order.changed, id), true);
    }

    private void fill(int count, BiConsumer<Rows, Integer> save) {
        for (int from = 0; from < count; from += 1_000) {
            int first = from;
            tables.get(0).update(rows -> {
                IntStream.range(first, first + 1_000).forEach(id -> save.accept(rows, id));
                return null;
            });
        }
    }

    /** Runs a load on all nodes while the work runs. */
    private List<ClosedLoad> during(Runnable work, int count, BiConsumer<Rows, Integer> save)
            throws InterruptedException {
        List<ClosedLoad> loads = tables.stream()
                .map(each -> ClosedLoad.ofFutures(IN_FLIGHT_PER_NODE, () -> {
                    int id = ThreadLocalRandom.current().nextInt(count);
                    return each.updateAsync(rows -> {
                        save.accept(rows, id);
                        return null;
                    });
                }))
                .toList();
        work.run();
        return TablesBenchmark.stop(loads);
    }

    private static void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ROUND_MILLIS));
    }

    private void measureRates(int rounds) throws InterruptedException {
        var _ = DECLARED.index("customer", "changed");
        var _ = DECLARED.index("status", "changed");
        fill(ROWS, IndexesBenchmark::saveDeclared);
        fill(ROWS, IndexesBenchmark::saveByHand);
        var _ = tables.get(0).check(DECLARED);
        for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
            double declared =
                    TablesBenchmark.rateOf(during(IndexesBenchmark::pause, ROWS, IndexesBenchmark::saveDeclared));
            double byHand = TablesBenchmark.rateOf(during(IndexesBenchmark::pause, ROWS, IndexesBenchmark::saveByHand));
            if (round >= 0) {
                add("updates per second with two indexes, declared and by hand", declared, byHand);
            }
        }
    }

    private void measureBuilds(int rounds) throws InterruptedException {
        fill(LARGE_ROWS, IndexesBenchmark::saveLarge);
        for (int round = 0; round < WARM_UP_ROUNDS; round++) {
            during(IndexesBenchmark::pause, LARGE_ROWS, IndexesBenchmark::saveLarge);
        }
        for (int round = 0; round < rounds; round++) {
            List<ClosedLoad> before = during(IndexesBenchmark::pause, LARGE_ROWS, IndexesBenchmark::saveLarge);
            Index<Integer, Order> index =
                    Table.of(LARGE.name(), Integer.class, Order.class).index("status", "changed");
            long startNanos = System.nanoTime();
            List<ClosedLoad> building =
                    during(() -> tables.get(0).awaitIndex(index), LARGE_ROWS, IndexesBenchmark::saveLarge);
            add(
                    "p99 ms while an index is built, and before",
                    TablesBenchmark.worstAt(99, building),
                    TablesBenchmark.worstAt(99, before));
            add("rows of the index, and seconds to build it", LARGE_ROWS, (System.nanoTime() - startNanos) / 1e9);
            tables.get(0).dropIndex(LARGE, "status", "changed");
        }
    }
}
