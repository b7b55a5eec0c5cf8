// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.CommandTooLargeException;
import io.paxos.Metric;
import io.paxos.PaxosNode;
import io.paxos.internal.tables.runtime.QueueRunner;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** The contracts of a {@link WorkQueue}, on real nodes. Each test has a queue of its own. */
@Timeout(120)
@SuppressWarnings("try") // Most tests only close their workers.
class WorkQueueTest {
    record Mail(String to) {}

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static TestCluster<TableMachine> cluster;

    private final String name = UUID.randomUUID().toString();

    /** The lease outlasts any pause of a busy machine. */
    private final WorkQueue<Long> numbers = WorkQueue.of(name, Codec.LONG).lease(Duration.ofHours(1));

    @BeforeAll
    static void start() {
        cluster = TestCluster.builder(TableMachine::new)
                .configure(builder -> builder.submitTimeout(TIMEOUT))
                .start();
    }

    @AfterAll
    static void stop() {
        try {
            cluster.awaitEqualState();
        } finally {
            cluster.close();
        }
    }

    private static Tables on(int node) {
        return cluster.machine(cluster.node(node)).tables();
    }

    private static void awaitEmpty(WorkQueue<?> queue) {
        cluster.await(
                "no item is pending",
                () -> on(1).read(rows -> rows.pending(queue, 1)).isEmpty());
    }

    private double metric(String metricName, String state) {
        return cluster.node(3).metrics().all().stream()
                .filter(each -> each.name().equals(metricName)
                        && name.equals(each.tags().get("queue"))
                        && state.equals(each.tags().getOrDefault("state", "")))
                .mapToDouble(Metric::value)
                .findFirst()
                .orElse(Double.NaN);
    }

    @Test
    void workersOnAllNodesHandleEachCommittedItemOnce() {
        List<Long> handled = new CopyOnWriteArrayList<>();
        List<QueueWorkers> workers = IntStream.rangeClosed(1, 3)
                .mapToObj(node -> on(node).work(numbers, 3, item -> handled.add(item.value())))
                .toList();

        assertThrows(
                ArithmeticException.class,
                () -> on(1).update(rows -> {
                    rows.enqueue(numbers, -1L);
                    throw new ArithmeticException();
                }));
        LongStream.range(0, 500)
                .mapToObj(number -> on(1 + (int) number % 3).updateAsync(rows -> rows.enqueue(numbers, number)))
                .toList()
                .forEach(CompletableFuture::join);
        awaitEmpty(numbers);
        workers.forEach(QueueWorkers::close);

        assertEquals(
                LongStream.range(0, 500).boxed().toList(),
                handled.stream().sorted().toList());
    }

    @Test
    void anIdMovesOrCancelsATimer() throws Exception {
        BlockingQueue<String> fired = new LinkedBlockingQueue<>();
        on(1).update(rows ->
                rows.enqueue(numbers, "moved", 1L, Instant.MAX) + rows.enqueue(numbers, "cancelled", 2L, Instant.MAX));
        Instant due = Instant.now().plusMillis(300);
        try (var workers = on(2).work(numbers, 1, item -> {
            fired.add(item.id() + " " + item.value() + " " + Instant.now().isBefore(item.due()));
        })) {
            on(3).update(rows -> rows.enqueue(numbers, "moved", 3L, due));
            assertTrue(on(1).<Boolean>update(rows -> rows.cancel(numbers, "cancelled")));

            assertEquals("moved 3 false", fired.take());
            awaitEmpty(numbers);
            assertFalse(on(1).<Boolean>update(rows -> rows.cancel(numbers, "moved")));
            assertEquals(0, fired.size());
        }
    }

    @Test
    void aFailingItemBlocksNoOtherAndIsSetAsideUntilItIsRetriedOrDropped() {
        WorkQueue<Long> queue = numbers.attempts(3).pauses(Duration.ofMillis(1), Duration.ofMillis(5));
        var isBroken = new AtomicBoolean(true);
        List<String> calls = new CopyOnWriteArrayList<>();
        Set<UUID> keys = ConcurrentHashMap.newKeySet();
        on(1).update(rows -> LongStream.range(0, 3)
                .mapToObj(number -> rows.enqueue(queue, "i" + number, number, Instant.EPOCH))
                .toList());
        try (var workers = on(2).work(queue, 1, item -> {
            calls.add(item.id() + "/" + item.attempts());
            keys.add(item.idempotencyKey());
            if (item.value() < 2 && isBroken.get()) {
                throw new IOException("no\nroute");
            }
        })) {
            awaitEmpty(queue);
            assertEquals(
                    "[i0/1, i0/2, i0/3, i1/1, i1/2, i1/3, i2/1]",
                    calls.stream().sorted().toList().toString());
            QueueItem<Long> failed = on(3).read(rows -> rows.failed(queue, 1)).getFirst();
            assertEquals(Optional.of("java.io.IOException: no route"), failed.failure());
            assertEquals(3, failed.attempts());
            cluster.await("the metric", () -> metric("paxos.queue.items", "failed") == 2);

            isBroken.set(false);
            assertTrue(on(1).<Boolean>update(rows -> rows.retry(queue, "i0") && rows.cancel(queue, "i1")));

            awaitEmpty(queue);
            assertEquals(List.of("i0/1"), calls.subList(7, calls.size()));
            assertEquals(List.of(), on(3).read(rows -> rows.failed(queue, 10)));
            assertEquals(3, keys.size());
        }
    }

    @Test
    void eachItemThatIsSetAsideHasOneLineInTheLog() {
        WorkQueue<Long> queue = numbers.attempts(2).pauses(Duration.ofMillis(1), Duration.ofMillis(1));
        var log = (Logger) LoggerFactory.getLogger(QueueRunner.class);
        Level level = log.getLevel();
        var lines = new ListAppender<ILoggingEvent>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        log.addAppender(lines);
        log.setLevel(Level.WARN);
        on(1).update(rows -> rows.enqueue(queue, "a", 1L, Instant.EPOCH) + rows.enqueue(queue, "b", 2L, Instant.EPOCH));
        try (var workers = on(2).work(queue, 1, item -> {
            throw new IOException("no route");
        })) {
            awaitEmpty(queue);
        } finally {
            log.detachAppender(lines);
            log.setLevel(level);
        }

        String start = "the queue " + name + " has set aside the item ";
        String end = " after attempt 2, until it is retried or cancelled: java.io.IOException: no route";
        assertEquals(
                List.of(start + "a" + end, start + "b" + end),
                lines.list.stream()
                        .map(ILoggingEvent::getFormattedMessage)
                        .filter(line -> line.startsWith(start))
                        .sorted()
                        .toList());
    }

    @Test
    void theMetricsShowAQueueWithoutWorkers() {
        on(1).update(rows -> rows.enqueue(numbers, 1L, Instant.now().minusSeconds(600))
                + rows.enqueue(numbers, 2L)
                + rows.enqueue(numbers, 3L, Instant.MAX));

        cluster.await(
                "the metrics",
                () -> metric("paxos.queue.items", "due") == 2
                        && metric("paxos.queue.items", "later") == 1
                        && metric("paxos.queue.items", "running") == 0
                        && metric("paxos.queue.delay", "") >= 600);
    }

    @Test
    void finishTakesEffectOnceAndNotForAReplacedItem() {
        on(1).update(rows -> rows.enqueue(numbers, "timer", 1L, Instant.EPOCH));
        QueueItem<Long> old = on(2).read(rows -> rows.pending(numbers, 1)).getFirst();
        on(1).update(rows -> rows.enqueue(numbers, "timer", 2L, Instant.EPOCH));
        QueueItem<Long> current = on(2).read(rows -> rows.pending(numbers, 1)).getFirst();

        assertNotEquals(old.idempotencyKey(), current.idempotencyKey());
        assertEquals(
                List.of(false, true, false),
                on(3).update(rows -> List.of(rows.finish(old), rows.finish(current), rows.finish(current))));
    }

    @Test
    void aValueThatThisCodeCannotDecodeIsSetAsideUnchanged() {
        WorkQueue<Mail> mails = WorkQueue.of(name, Mail.class);
        on(1).update(rows -> rows.enqueue(mails, new Mail("ann")));

        try (var workers = on(2).work(numbers.attempts(1), 1, QueueItem::value)) {
            awaitEmpty(mails);
        }

        QueueItem<Mail> failed = on(3).read(rows -> rows.failed(mails, 1)).getFirst();
        assertEquals(new Mail("ann"), failed.value());
        assertTrue(failed.failure().orElseThrow().contains("an item of the queue " + name));
    }

    @Test
    void aRepeatingJobRunsEachTimeOnceAlsoAfterAFailure() {
        WorkQueue<Instant> job = WorkQueue.repeating(name, after -> after.plusMillis(20))
                .lease(Duration.ofHours(1))
                .attempts(1);
        List<Instant> runs = new CopyOnWriteArrayList<>();
        QueueWorkers.ItemHandler<Instant> handler = item -> {
            runs.add(item.value());
            if (runs.size() == 2) {
                throw new IOException();
            }
        };

        try (var first = on(1).work(job, 2, handler);
                var second = on(2).work(job, 2, handler)) {
            cluster.await("five runs", () -> runs.size() >= 5);
        }

        assertEquals(runs.stream().distinct().sorted().toList(), runs);
        assertEquals(1, on(3).read(rows -> rows.pending(job, 10)).size());
        assertEquals(
                runs.get(1), on(3).read(rows -> rows.failed(job, 10)).getFirst().value());
    }

    @Test
    void anEarlierScheduleReplacesThePlannedRunAndAWrongOneIsReported() throws Exception {
        WorkQueue<Instant> yearly = WorkQueue.repeating(name, after -> after.plus(Duration.ofDays(365)));
        try (var workers = on(1).work(yearly, 1, item -> {})) {
            cluster.await(
                    "a planned run",
                    () -> on(1).read(rows -> rows.pending(yearly, 1)).size() == 1);
        }
        try (var workers = on(1).work(WorkQueue.repeating(name, after -> after), 1, item -> {})) {
            cluster.await(
                    "the health", () -> cluster.node(1).health().toString().contains("the queue " + name));
        }

        var ran = new CompletableFuture<Boolean>();
        try (var workers =
                on(2).work(WorkQueue.repeating(name, after -> after.plusMillis(50)), 1, item -> ran.complete(true))) {
            assertTrue(ran.get());
        }
    }

    @Test
    void eachLimitIsRefusedByName() {
        WorkQueue<byte[]> blobs = WorkQueue.of(name, Codec.BYTES);

        var value = assertThrows(
                CommandTooLargeException.class, () -> on(1).update(rows -> rows.enqueue(blobs, new byte[261_121])));
        var id = assertThrows(
                CommandTooLargeException.class, () -> on(1).update(rows -> rows.cancel(blobs, "i".repeat(257))));

        assertTrue(value.getMessage().contains("has 261121 bytes, but the limit is 261120"), value.getMessage());
        assertTrue(id.getMessage().contains("the id of an item has 257 bytes"), id.getMessage());
        assertThrows(IllegalArgumentException.class, () -> WorkQueue.of("two words", Mail.class));
        assertThrows(IllegalArgumentException.class, () -> on(1).work(blobs, 0, item -> {}));
        assertThrows(IllegalStateException.class, () -> on(1).read(rows -> rows.enqueue(numbers, 1L)));
    }

    @Test
    void anotherNodeTakesTheItemOfAKilledOne() throws Exception {
        WorkQueue<Long> queue = numbers.lease(Duration.ofSeconds(1));
        var first = new CompletableFuture<UUID>();
        var second = new CompletableFuture<UUID>();
        try (var own = TestCluster.of(3, TableMachine::new)) {
            PaxosNode doomed = own.followers().getFirst();
            Tables survivor =
                    own.machine(own.node(doomed.node().number() % 3 + 1)).tables();
            own.machine(doomed).tables().work(queue, 1, item -> {
                first.complete(item.idempotencyKey());
                second.join();
            });
            survivor.withTimeout(TIMEOUT).update(rows -> rows.enqueue(queue, 7L));
            first.get();

            own.kill(doomed);
            survivor.work(queue, 1, item -> second.complete(item.idempotencyKey()));

            assertEquals(first.get(), second.get());
        }
    }

    @Test
    void workersDrainAQueueWhoseQuotaIsFull() {
        WorkQueue<Long> queue = numbers.attempts(1);
        try (var own = TestCluster.of(1, () -> new TableMachine().bytesMax(10_000))) {
            Tables tables = own.machine(own.node(1)).tables().withTimeout(TIMEOUT);
            var full = assertThrows(
                    TableException.class,
                    () -> LongStream.range(0, 100)
                            .forEach(number -> tables.update(rows -> rows.enqueue(queue, number))));
            assertEquals(TableException.Reason.FULL, full.reason());
            int count = tables.read(rows -> rows.pending(queue, 100)).size();

            tables.work(queue, 4, item -> {
                throw new IOException("x".repeat(1_000));
            });

            own.await(
                    "all items are set aside",
                    () -> tables.read(rows -> rows.failed(queue, 100)).size() == count);
        }
    }

    @Test
    void theMetricsShowAHandlerThatHangs() {
        var end = new CompletableFuture<Boolean>();
        on(1).update(rows -> rows.enqueue(numbers, 1L));

        try (var workers = on(2).work(numbers, 1, item -> end.join())) {
            cluster.await("the metric", () -> metric("paxos.queue.held", "") > 0);
            end.complete(true);
        }
    }
}
