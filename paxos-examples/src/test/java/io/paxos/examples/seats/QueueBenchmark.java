// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import io.paxos.PaxosNode;
import io.paxos.Watch;
import io.paxos.build.RoundTable;
import io.paxos.examples.interfaces.ClosedLoad;
import io.paxos.tables.QueueWorkers;
import io.paxos.tables.Rows;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.tables.WorkQueue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Measures a queue, a busy row, and an update next to slow listeners. Three nodes run in this JVM, over sockets and
 * with the default settings. Each round measures a case and its divisor one after the other.
 *
 * <p>The arguments are a new directory, the number of rounds, and any of {@code rate}, {@code idle}, {@code row} and
 * {@code listeners}. The default is all of them.
 */
final class QueueBenchmark {
    record Mail(String to, long number) {}

    private static final Table<Integer, Mail> PLAIN = Table.of("plain", Integer.class, Mail.class);
    private static final Table<Integer, String> TEXTS = Table.of("texts", Integer.class, String.class);
    private static final WorkQueue<Mail> MAILS = WorkQueue.of("mails", Mail.class);

    private static final int IN_FLIGHT_PER_NODE = 21;
    private static final long ROUND_MILLIS = Long.getLong("round.millis", 1_500);
    private static final int WARM_UP_ROUNDS = Integer.getInteger("warm.up.rounds", 8);

    private final List<PaxosNode> nodes = new ArrayList<>();
    private final List<Tables> tables;
    private final RoundTable results = new RoundTable();

    private boolean isWarm;

    private QueueBenchmark(Path home) {
        tables = TablesBenchmark.start(home, TableMachine::new, nodes).stream()
                .map(TableMachine::tables)
                .toList();
    }

    public static void main(String[] arguments) throws Exception {
        var benchmark = new QueueBenchmark(Files.createDirectory(Path.of(arguments[0])));
        List<String> parts = arguments.length > 2
                ? List.of(arguments).subList(2, arguments.length)
                : List.of("rate", "idle", "row", "listeners");
        benchmark.run(parts, Integer.parseInt(arguments[1]));
        benchmark.nodes.forEach(PaxosNode::close);
    }

    private void run(List<String> parts, int rounds) throws InterruptedException {
        for (int round = 0; round < WARM_UP_ROUNDS; round++) {
            measureRate();
        }
        isWarm = true;
        for (String part : parts) {
            for (int round = 0; round < rounds; round++) {
                switch (part) {
                    case "rate" -> measureRate();
                    case "idle" -> measureIdle();
                    case "row" -> List.of(10, 10_000).forEach(this::measureBusyRow);
                    case "listeners" -> measureListeners();
                    default -> throw new IllegalArgumentException("there is no part '" + part + "'");
                }
            }
        }
        results.printMedians("value", "divisor", "ratio");
    }

    private void add(String name, double value, double divisor) {
        if (isWarm) {
            results.add(name, Map.of("value", value, "divisor", divisor, "ratio", value / divisor));
        }
    }

    private static List<ClosedLoad> finish(List<ClosedLoad> loads) {
        try {
            Thread.sleep(ROUND_MILLIS);
            return TablesBenchmark.stop(loads);
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    private double rateOf(Function<Rows, Object> update) {
        return TablesBenchmark.rateOf(finish(tables.stream()
                .map(each -> ClosedLoad.ofFutures(IN_FLIGHT_PER_NODE, () -> each.updateAsync(update)))
                .toList()));
    }

    private List<QueueWorkers> workOnAllNodes(int threads, QueueWorkers.ItemHandler<Mail> handler) {
        return tables.stream().map(each -> each.work(MAILS, threads, handler)).toList();
    }

    private static Object putPlain(Rows rows) {
        return rows.put(PLAIN, ThreadLocalRandom.current().nextInt(100_000), new Mail("ann", 1));
    }

    /** Each item is enqueued by an update of its own. The time ends when the queue is empty. */
    private void measureRate() throws InterruptedException {
        double plain = rateOf(QueueBenchmark::putPlain);
        var handled = new LongAdder();
        List<QueueWorkers> workers = workOnAllNodes(4, item -> handled.increment());
        long begunNanos = System.nanoTime();
        rateOf(rows -> rows.enqueue(MAILS, new Mail("ann", 1)));
        while (!tables.getFirst().read(rows -> rows.pending(MAILS, 1)).isEmpty()) {
            Thread.sleep(5);
        }
        add("items per second; plain updates", handled.sum() * 1e9 / (System.nanoTime() - begunNanos), plain);
        workers.forEach(QueueWorkers::close);
    }

    private void measureIdle() throws InterruptedException {
        BlockingQueue<Duration> delays = new LinkedBlockingQueue<>();
        List<QueueWorkers> workers = workOnAllNodes(1, item -> delays.add(Duration.between(item.due(), Instant.now())));
        for (int i = 0; i < 5; i++) {
            Thread.sleep(100);
            tables.get(i % 3).update(rows -> rows.enqueue(MAILS, new Mail("ann", 1)));
            add("ms until a new item begins", delays.take().toNanos() / 1e6, 1);
            tables.get(i % 3)
                    .update(rows -> rows.enqueue(
                            MAILS, new Mail("ann", 1), Instant.now().plusMillis(100)));
            add("ms until a due timer begins", delays.take().toNanos() / 1e6, 1);
        }
        Thread.sleep(300);
        long slot = tables.getFirst().read(Rows::slot);
        Thread.sleep(ROUND_MILLIS);
        long slots = tables.getFirst().<Long>read(Rows::slot) - slot;
        add("slots of an idle queue; seconds", (double) slots, ROUND_MILLIS / 1e3);
        workers.forEach(QueueWorkers::close);
    }

    private void measureBusyRow(int chars) {
        var runs = new LongAdder();
        var commits = new LongAdder();
        String text = "x".repeat(chars);
        finish(List.of(ClosedLoad.ofThreads(200, () -> {
            tables.getFirst().update(rows -> {
                runs.increment();
                return rows.put(TEXTS, chars, rows.get(TEXTS, chars).orElse(text));
            });
            commits.increment();
        })));
        add("200 callers of a row of " + chars + " bytes: runs; commits", runs.doubleValue(), commits.doubleValue());
    }

    private void measureListeners() throws InterruptedException {
        Tables node = tables.getFirst();
        ClosedLoad changes = ClosedLoad.ofThreads(1, () -> node.update(rows -> rows.put(TEXTS, 0, "changed")));
        double without = medianMillisOn(node);
        List<Watch> watches = IntStream.range(0, 30)
                .mapToObj(i -> node.watch(TEXTS, rows -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10))))
                .toList();
        add("ms of an update with 30 listeners; without", medianMillisOn(node), without);
        watches.forEach(Watch::close);
        TablesBenchmark.stop(List.of(changes));
    }

    private static double medianMillisOn(Tables node) {
        return finish(List.of(ClosedLoad.ofThreads(1, () -> node.update(QueueBenchmark::putPlain))))
                .getFirst()
                .millisAt(50);
    }
}
