// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.build.RoundTable;
import io.paxos.examples.interfaces.ClosedLoad;
import io.paxos.examples.interfaces.SocketCluster;
import io.paxos.tables.Rows;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.typed.Codec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares transfers in tables with those of a deterministic state machine. Two clusters of three nodes run in this
 * JVM, over sockets and with the default settings. Each round measures a case and its divisor one after the other.
 *
 * <p>The arguments are a new directory, the number of rounds, and any of {@code rate}, {@code contention},
 * {@code latency}, {@code hot} and {@code large}. The default is all of them.
 */
final class TablesBenchmark {
    record Account(long cents) {}

    private static final Codec<Account> BINARY =
            Codec.of(account -> Codec.LONG.encode(account.cents()), bytes -> new Account(Codec.LONG.decode(bytes)));

    private static final Table<Integer, Account> ACCOUNTS = Table.of("accounts", Integer.class, BINARY);
    private static final Table<Integer, Account> IN_JSON = Table.of("in-json", Integer.class, Account.class);
    private static final Table<Integer, Account> LARGE = Table.of("large", Integer.class, BINARY);
    private static final Table<Integer, Account> HOT = Table.of("hot", Integer.class, BINARY);

    private static final int ROWS = 100_000;
    private static final int LARGE_ROWS = 1_000_000;
    private static final int IN_FLIGHT_PER_NODE = 21;
    private static final long ROUND_MILLIS = Long.getLong("round.millis", 1_500);

    /** On two cores, the JIT compiler is busy for the first ten rounds. */
    private static final int WARM_UP_ROUNDS = Integer.getInteger("warm.up.rounds", 12);

    private final List<PaxosNode> plain = new ArrayList<>();
    private final List<PaxosNode> nodes = new ArrayList<>();
    private final List<Tables> tables = new ArrayList<>();
    private final RoundTable results = new RoundTable();

    private boolean isWarm;

    private TablesBenchmark(Path home) {
        start(home.resolve("plain"), TransferMachine::new, plain);
        start(home.resolve("tables"), TableMachine::new, nodes).forEach(machine -> tables.add(machine.tables()));
    }

    public static void main(String[] arguments) throws Exception {
        var benchmark = new TablesBenchmark(Files.createDirectory(Path.of(arguments[0])));
        List<String> parts = arguments.length > 2
                ? List.of(arguments).subList(2, arguments.length)
                : List.of("rate", "contention", "latency", "hot", "large");
        benchmark.run(parts, Integer.parseInt(arguments[1]));
        Stream.concat(benchmark.plain.stream(), benchmark.nodes.stream()).forEach(PaxosNode::close);
    }

    static <M extends StateMachine> List<M> start(Path home, Supplier<M> factory, List<PaxosNode> nodes) {
        var cluster = new SocketCluster<>(home, factory, UnaryOperator.identity(), null);
        nodes.addAll(cluster.nodes());
        return cluster.machines();
    }

    private void run(List<String> parts, int rounds) throws InterruptedException {
        fill(ACCOUNTS, ROWS);
        fill(IN_JSON, ROWS);
        for (int from = 0; from < ROWS; from += 10_000) {
            List<byte[]> commands = IntStream.range(from, from + 10_000)
                    .mapToObj(id -> TransferMachine.transfer(id, id))
                    .toList();
            plain.get(0).submitAll(commands).forEach(CompletableFuture::join);
        }
        for (int round = 0; round < WARM_UP_ROUNDS; round++) {
            measureRates();
        }
        for (String part : parts) {
            if (part.equals("large")) {
                fillLarge();
            }
            for (int round = 0; round <= rounds; round++) {
                isWarm = round > 0;
                switch (part) {
                    case "rate" -> measureRates();
                    case "contention" -> measureContention();
                    case "latency" -> measureLatencies();
                    case "hot" -> measureHotRow();
                    case "large" -> measureLarge();
                    default -> throw new IllegalArgumentException("there is no part '" + part + "'");
                }
            }
        }
        results.printMedians("value", "divisor", "ratio");
    }

    private void fill(Table<Integer, Account> table, int count) {
        for (int from = 0; from < count; from += 4_000) {
            List<Integer> ids = IntStream.range(from, from + 4_000).boxed().toList();
            tables.get(0).update(rows -> {
                ids.forEach(id -> rows.put(table, id, new Account(0)));
                return null;
            });
        }
    }

    private void add(String name, double value, double divisor) {
        if (isWarm) {
            results.add(name, Map.of("value", value, "divisor", divisor, "ratio", value / divisor));
        }
    }

    // ---- loads ----

    private static int draw(int count) {
        return ThreadLocalRandom.current().nextInt(count);
    }

    private static byte[] drawCommand(int accounts) {
        return TransferMachine.transfer(draw(accounts), draw(accounts));
    }

    private static Function<Rows, Account> drawUpdate(Table<Integer, Account> table, int accounts) {
        int from = draw(accounts);
        int to = draw(accounts);
        return rows -> {
            rows.put(table, to, new Account(centsOf(rows, table, to) + 1));
            return rows.put(table, from, new Account(centsOf(rows, table, from) - 1));
        };
    }

    private ClosedLoad commands(int node, int inFlight, int accounts) {
        return ClosedLoad.ofFutures(inFlight, () -> plain.get(node).submit(drawCommand(accounts)));
    }

    private ClosedLoad updates(int node, int inFlight, Table<Integer, Account> table, int accounts) {
        return ClosedLoad.ofFutures(inFlight, () -> tables.get(node).updateAsync(drawUpdate(table, accounts)));
    }

    private static long centsOf(Rows rows, Table<Integer, Account> table, int id) {
        return rows.get(table, id).map(Account::cents).orElse(0L);
    }

    private static List<ClosedLoad> onAllNodes(IntFunction<ClosedLoad> load) {
        return IntStream.range(0, 3).mapToObj(load).toList();
    }

    private List<ClosedLoad> updatesOnAllNodes(Table<Integer, Account> table, int accounts) {
        return onAllNodes(node -> updates(node, IN_FLIGHT_PER_NODE, table, accounts));
    }

    private static List<ClosedLoad> finish(List<ClosedLoad> loads) throws InterruptedException {
        Thread.sleep(ROUND_MILLIS);
        return stop(loads);
    }

    static List<ClosedLoad> stop(List<ClosedLoad> loads) throws InterruptedException {
        loads.forEach(ClosedLoad::stop);
        for (ClosedLoad load : loads) {
            load.awaitEnd();
        }
        return loads;
    }

    static double rateOf(List<ClosedLoad> loads) {
        return loads.stream().mapToDouble(ClosedLoad::perSecond).sum();
    }

    static double worstAt(double percentile, List<ClosedLoad> loads) {
        return loads.stream()
                .mapToDouble(load -> load.millisAt(percentile))
                .max()
                .orElseThrow();
    }

    // ---- parts ----

    private void measureRates() throws InterruptedException {
        double binary = rateOf(finish(updatesOnAllNodes(ACCOUNTS, ROWS)));
        double divisor = rateOf(finish(onAllNodes(node -> commands(node, IN_FLIGHT_PER_NODE, ROWS))));
        add("transfers per second, binary", binary, divisor);
        add("transfers per second, JSON", rateOf(finish(updatesOnAllNodes(IN_JSON, ROWS))), divisor);
    }

    private void measureContention() throws InterruptedException {
        List<ClosedLoad> loads = finish(updatesOnAllNodes(ACCOUNTS, 10));
        List<ClosedLoad> divisor = finish(onAllNodes(node -> commands(node, IN_FLIGHT_PER_NODE, 10)));
        var rates = loads.stream().mapToDouble(ClosedLoad::perSecond).summaryStatistics();
        add("transfers per second, 10 accounts", rateOf(loads), rateOf(divisor));
        add("10 accounts: slowest and fastest node", rates.getMin(), rates.getMax());
        add("10 accounts: longest call in ms", worstAt(100, loads), worstAt(100, divisor));
    }

    private void measureLatencies() throws InterruptedException {
        Tables follower = tables.get(followerIn(nodes));
        PaxosNode plainFollower = plain.get(followerIn(plain));
        Runnable update = () -> follower.update(drawUpdate(ACCOUNTS, ROWS));
        Runnable command = () -> plainFollower.submitAndWait(drawCommand(ROWS), Duration.ofSeconds(10));
        for (int callers : List.of(1, 16)) {
            double millis = worstAt(50, finish(List.of(ClosedLoad.ofThreads(callers, update))));
            double divisor = worstAt(50, finish(List.of(ClosedLoad.ofThreads(callers, command))));
            add("median ms on a follower, callers: " + callers, millis, divisor);
        }
    }

    private static int followerIn(List<PaxosNode> cluster) {
        return cluster.get(0).isLeader() ? 1 : 0;
    }

    private void measureHotRow() throws InterruptedException {
        double alone = rateOf(finish(updatesOnAllNodes(ACCOUNTS, ROWS)));
        List<ClosedLoad> hot = onAllNodes(node -> updates(node, 2, HOT, 1));
        add("transfers per second beside a hot row", rateOf(finish(updatesOnAllNodes(ACCOUNTS, ROWS))), alone);
        stop(hot);
    }

    private void fillLarge() {
        long before = usedHeap();
        fill(LARGE, LARGE_ROWS);
        tables.forEach(each -> each.read(rows -> 0));
        isWarm = true;
        add("heap of a row in bytes; its key and value", (usedHeap() - before) / (3.0 * LARGE_ROWS), 12);
    }

    private static long usedHeap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    private void measureLarge() throws InterruptedException {
        double small = rateOf(finish(updatesOnAllNodes(ACCOUNTS, ROWS)));
        List<ClosedLoad> quiet = finish(updatesOnAllNodes(LARGE, LARGE_ROWS));
        add("transfers per second, 1,000,000 rows", rateOf(quiet), small);
        Runnable snapshot = () -> nodes.get(followerIn(nodes)).snapshot().join();
        add("p99 ms during snapshots", p99During(snapshot), worstAt(99, quiet));
        Runnable scan =
                () -> tables.get(0).read(rows -> rows.scan(LARGE).stream().count());
        add("p99 ms during scans", p99During(scan), worstAt(99, quiet));
    }

    private double p99During(Runnable work) throws InterruptedException {
        List<ClosedLoad> loads = updatesOnAllNodes(LARGE, LARGE_ROWS);
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ROUND_MILLIS);
        do {
            work.run();
        } while (System.nanoTime() < endNanos);
        return worstAt(99, stop(loads));
    }
}
