// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.CommandTooLargeException;
import io.paxos.InvalidCommandException;
import io.paxos.ReadLevel;
import io.paxos.ResultGoneException;
import io.paxos.Watch;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The contracts of {@link Tables}, on three nodes. Each test uses tables of its own. */
class TablesTest {
    record Account(long cents) {}

    record OrderKey(String customer, Instant time) {}

    private static TestCluster<TableMachine> cluster;

    private final String name = UUID.randomUUID().toString();
    private final Table<String, Long> numbers = Table.of(name, String.class, Codec.LONG);

    @BeforeAll
    static void start() {
        cluster = TestCluster.builder(TableMachine::new)
                .configure(builder -> builder.submitTimeout(Duration.ofSeconds(60)))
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

    private long increment(Rows rows, String key) {
        return rows.put(numbers, key, rows.get(numbers, key).orElse(0L) + 1);
    }

    private Optional<Long> valueOf(String key) {
        return on(3).read(rows -> rows.get(numbers, key));
    }

    @Test
    void eachIncrementOfAHotRowFromAllNodesCountsOnce() {
        List<CompletableFuture<Long>> futures = IntStream.range(0, 300)
                .mapToObj(i -> on(1 + i % 3).updateAsync(rows -> increment(rows, "hot")))
                .toList();

        assertEquals(
                LongStream.rangeClosed(1, 300).boxed().toList(),
                futures.stream().map(CompletableFuture::join).sorted().toList());
        assertEquals(Optional.of(300L), valueOf("hot"));
    }

    @Test
    void anExceptionDiscardsTheWritesAndReachesTheCallerUnchanged() {
        var thrown = new CompletionException(new ArithmeticException());
        Function<Rows, Long> failing = rows -> {
            increment(rows, "a");
            throw thrown;
        };

        assertSame(thrown, assertThrows(CompletionException.class, () -> on(1).update(failing)));
        assertSame(
                thrown,
                on(2).updateAsync(failing).handle((result, failure) -> failure).join());
        assertEquals(Optional.empty(), valueOf("a"));
    }

    @Test
    void aTestClusterRunsEachFunctionTwice() {
        on(1).update(rows -> increment(rows, "a"));
        var runs = new AtomicInteger();

        on(1).update(rows -> runs.incrementAndGet() + increment(rows, "a"));

        assertEquals(2, runs.get());
        assertEquals(Optional.of(2L), valueOf("a"));
    }

    @Test
    void scansSeeOwnWritesInBothDirections() {
        on(1).update(rows ->
                Stream.of("a", "ab", "b", "c").map(key -> increment(rows, key)).toList());

        List<List<String>> keys = on(2).update(rows -> {
            rows.delete(numbers, "b");
            increment(rows, "aa");
            Scan<String, Long> all = rows.scan(numbers);
            return List.of(
                    all.keys(),
                    all.descending().limit(2).keys(),
                    all.prefix("a").keys(),
                    all.after("a").before("c").descending().keys(),
                    all.from("c").before("a").keys());
        });

        assertEquals("[[a, aa, ab, c], [c, ab], [a, aa, ab], [ab, aa], []]", keys.toString());
    }

    @Test
    void aPrefixOfARecordMatchesWholeComponents() {
        Table<OrderKey, Long> orders = Table.of(name, OrderKey.class, Codec.LONG);
        on(1).update(rows -> rows.put(orders, new OrderKey("ann", Instant.MAX), 2L)
                + rows.put(orders, new OrderKey("ann", Instant.MIN), 1L)
                + rows.put(orders, new OrderKey("anna", Instant.EPOCH), 3L));

        assertEquals(
                List.of(1L, 2L),
                on(2).read(rows -> rows.scan(orders).prefix("ann").values()));
        assertThrows(
                IllegalArgumentException.class,
                () -> on(2).read(rows -> rows.scan(orders).prefix(7)));
    }

    @Test
    void aTableRefusesAnotherKey() {
        on(1).update(rows -> increment(rows, "a"));
        Table<Long, Long> changed = Table.of(name, Long.class, Codec.LONG);

        var refused = assertThrows(TableException.class, () -> on(2).update(rows -> rows.put(changed, 1L, 1L)));

        assertEquals(TableException.Reason.INCOMPATIBLE, refused.reason());
        assertTrue(refused.getMessage().contains("the cluster has " + name + " with the key text"));
        assertThrows(
                TableException.class,
                () -> on(3).read(rows -> rows.scan(changed).keys()));
    }

    @Test
    void aRepeatedRequestGetsTheFirstResultOnAnyNode() {
        List<CompletableFuture<Long>> futures = IntStream.range(0, 9)
                .mapToObj(i -> on(1 + i % 3).updateOnceAsync(name, "body", Codec.LONG, rows -> increment(rows, "a")))
                .toList();

        assertEquals(Set.of(1L), futures.stream().map(CompletableFuture::join).collect(Collectors.toSet()));
        var reused = assertThrows(
                TableException.class, () -> on(1).updateOnce(name, "other", Long.class, rows -> increment(rows, "a")));
        assertEquals(TableException.Reason.REQUEST_ID_REUSED, reused.reason());
        assertEquals(Optional.of(1L), valueOf("a"));
    }

    @Test
    void aRequestIsFoundInEitherFormat() {
        for (boolean isCompact : List.of(false, true)) {
            var request = new StoredRequest<>(name + isCompact, "body", Codec.LONG);
            BiFunction<Long, Boolean, Long> call = (result, format) -> on(1).update(
                            rows -> request.around(inner -> result, (UpdateAttempt) rows.source(), format)
                                    .apply(rows));

            assertEquals(List.of(1L, 1L), List.of(call.apply(1L, isCompact), call.apply(2L, !isCompact)));
        }
    }

    @Test
    void aRequestStoresANullResultButNoException() {
        assertThrows(
                ArithmeticException.class,
                () -> on(1).updateOnce(name, "", Account.class, rows -> {
                    throw new ArithmeticException();
                }));

        assertNull(on(2).updateOnce(name, "", Account.class, rows -> null));
        assertNull(on(3).updateOnce(name, "", Account.class, rows -> new Account(1)));
    }

    @Test
    void aWatchGetsTheRowsAtOnceAndAfterChangesOfItsTable() throws Exception {
        BlockingQueue<List<Long>> views = new LinkedBlockingQueue<>();
        Table<String, Long> other = Table.of(name + " other", String.class, Codec.LONG);
        try (Watch watch =
                on(2).watch(numbers, rows -> views.add(rows.scan(numbers).values()))) {
            assertEquals(List.of(), views.take());
            on(2).update(rows -> rows.put(other, "a", 1L));
            on(1).update(rows -> increment(rows, "a"));
            assertEquals(List.of(1L), views.take());
            on(1).update(rows -> rows.delete(numbers, "a"));
            assertEquals(List.of(), views.take());
            assertFalse(watch.ended().isDone());
        }
    }

    @Test
    void aLongReadKeepsItsStateAndDelaysNoUpdate() {
        on(1).update(rows -> increment(rows, "a"));

        long seen = on(1).read(rows -> {
            CompletableFuture.supplyAsync(
                            () -> on(1).update(inner -> increment(inner, "a")), task -> new Thread(task).start())
                    .join();
            return rows.get(numbers, "a").orElseThrow();
        });

        assertEquals(1, seen);
        for (ReadLevel level : List.of(
                ReadLevel.atLeast(on(1).<Long>read(ReadLevel.LOCAL, Rows::slot)), ReadLevel.LEASED, ReadLevel.LOCAL)) {
            assertEquals(Optional.of(2L), on(2).read(level, rows -> rows.get(numbers, "a")));
        }
        assertThrows(IllegalArgumentException.class, () -> on(1).read(ReadLevel.at(Instant.now()), rows -> 0));
    }

    @Test
    void misplacedCallsFailAtOnce() {
        Tables tables = on(1);
        Scan<String, Long> scan = tables.read(rows -> rows.scan(numbers));
        Rows escaped = tables.update(rows -> rows);

        List<Runnable> mistakes = List.of(
                scan::keys,
                () -> increment(escaped, "a"),
                () -> tables.update(rows -> tables.read(inner -> 0)),
                () -> tables.update(rows -> tables.updateAsync(inner -> 0)),
                () -> tables.read(rows -> tables.update(inner -> 0)),
                () -> tables.read(rows -> increment(rows, "a")),
                () -> new TableMachine().tables(),
                () -> cluster.machine(cluster.node(1)).bytesMax(1 << 20));

        mistakes.forEach(mistake -> assertThrows(IllegalStateException.class, mistake::run));
    }

    @Test
    void eachLimitIsRefusedByName() {
        Table<Integer, byte[]> blobs = Table.of(name + " blobs", Integer.class, Codec.BYTES);
        Map<String, Function<Rows, Object>> functions = Map.of(
                "a key of " + name + " has 1025 bytes, but the limit is 1024",
                rows -> rows.put(numbers, "k".repeat(1_024), 0L),
                "has 262145 bytes, but the limit is 262144",
                rows -> rows.put(blobs, 0, new byte[262_145]),
                "at most 10000 rows",
                rows -> IntStream.range(0, 10_000)
                        .mapToObj(i -> rows.get(blobs, i))
                        .toList(),
                "the keys, values and events of an update may have at most",
                rows -> IntStream.range(0, 5)
                        .mapToObj(i -> rows.put(blobs, i, new byte[262_144]))
                        .toList());

        functions.forEach((limit, function) -> {
            String message = assertThrows(CommandTooLargeException.class, () -> on(1).update(function))
                    .getMessage();
            assertTrue(message.contains(limit), message);
        });
        assertThrows(
                CommandTooLargeException.class, () -> on(1).updateOnce("i".repeat(1_025), "", Codec.LONG, rows -> 0L));
    }

    @Test
    void aSlowFunctionDelaysNoOtherUpdateAndStillCommits() throws Exception {
        on(1).update(rows -> increment(rows, "quick"));
        var entered = new Semaphore(0);
        var gate = new CompletableFuture<Void>();
        CompletableFuture<Long> slow = on(1).updateAsync(rows -> {
            entered.release();
            gate.join();
            return increment(rows, "slow");
        });
        entered.acquire();

        assertEquals(2, on(1).<Long>update(rows -> increment(rows, "quick")));
        gate.complete(null);

        assertEquals(1, slow.join());
    }

    @Test
    void aFunctionSeesOneStateWhileOthersCommit() {
        on(1).update(rows -> increment(rows, "a"));
        var entered = new CompletableFuture<Boolean>();
        var gate = new CompletableFuture<Void>();
        var differences = new AtomicLong();
        CompletableFuture<Long> reader = on(1).updateAsync(rows -> {
            long before = rows.get(numbers, "a").orElseThrow();
            entered.complete(true);
            gate.join();
            return differences.addAndGet(rows.get(numbers, "a").orElseThrow() - before);
        });
        entered.join();

        on(2).update(rows -> increment(rows, "a"));
        cluster.node(1).catchUp().join();
        gate.complete(null);

        assertEquals(0, reader.join());
    }

    @Test
    void aTableThatAFailedUpdateHasCreatedDoesNotExist() {
        assertThrows(
                ArithmeticException.class,
                () -> on(1).update(rows -> {
                    increment(rows, "a");
                    increment(rows, "a");
                    throw new ArithmeticException();
                }));
        on(2).update(rows -> rows.put(Table.of(name, Long.class, Codec.LONG), 1L, 1L));

        assertThrows(TableException.class, () -> on(1).update(rows -> increment(rows, "a")));
    }

    @Test
    void aMessageSurvivesAKeyThatCannotBePrinted() {
        record Unprintable(int number) {
            @Override
            public String toString() {
                throw new UnsupportedOperationException();
            }
        }
        Table<Unprintable, Long> table = Table.of("t", Unprintable.class, Codec.LONG);

        assertEquals(
                "some rows of t", table.describe(RowKeys.concat(table.prefix, table.encodeKey(new Unprintable(1)))));
        assertEquals(
                "the row a b of " + name, numbers.describe(RowKeys.concat(numbers.prefix, numbers.encodeKey("a\nb"))));
    }

    @Test
    void aSlowFunctionWinsAgainstQuickOnesOfItsOwnNode() {
        var isOver = new AtomicBoolean();
        var quick = CompletableFuture.runAsync(
                () -> {
                    while (!isOver.get()) {
                        on(1).update(rows -> increment(rows, "a"));
                    }
                },
                task -> new Thread(task).start());
        try {
            on(1).update(rows -> {
                long before = rows.get(numbers, "a").orElse(0L);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(250));
                return rows.put(numbers, "a", before + 1_000_000_000);
            });
        } finally {
            isOver.set(true);
        }

        quick.join();
        assertEquals(1, valueOf("a").orElseThrow() / 1_000_000_000);
    }

    @Test
    void aWatchSurvivesAnExceptionAndTheHealthNamesIt() {
        var seen = new AtomicLong();
        BooleanSupplier isReported =
                () -> cluster.node(2).health().toString().contains("the watch of the table " + name);
        Watch watch =
                on(2).watch(numbers, rows -> seen.set(rows.get(numbers, "a").orElseThrow()));
        cluster.await("the health names the watch", isReported);

        on(1).update(rows -> increment(rows, "a"));

        cluster.await("the watch has recovered", () -> seen.get() == 1 && !isReported.getAsBoolean());
        watch.close();
    }

    @Test
    void aWatchSurvivesAnError() {
        var seen = new AtomicLong();
        try (Watch watch = on(2).watch(numbers, rows -> {
            seen.set(rows.get(numbers, "a").orElseThrow(AssertionError::new));
        })) {
            cluster.await(
                    "the health names the error",
                    () -> cluster.node(2)
                            .health()
                            .toString()
                            .contains(name + " has thrown a java.lang.AssertionError"));

            on(1).update(rows -> increment(rows, "a"));

            cluster.await("the watch has continued", () -> seen.get() == 1 && watch.isConnected());
        }
    }

    @Test
    void anExceptionOfAFunctionShowsItsCallerOnce() {
        var thrown = new ArithmeticException();
        for (int i = 0; i < 2; i++) {
            assertThrows(
                    ArithmeticException.class,
                    () -> on(1).update(rows -> {
                        throw thrown;
                    }));
        }

        assertEquals(1, thrown.getSuppressed().length);
        assertTrue(Stream.of(thrown.getSuppressed()[0].getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("anExceptionOfAFunctionShowsItsCallerOnce")));
    }

    @Test
    void aStoredResultOfAnotherTypeIsReportedAsCommitted() {
        on(1).updateOnce(name, "", Long.class, rows -> 5L);

        var gone = assertThrows(
                ResultGoneException.class, () -> on(2).updateOnce(name, "", Account.class, rows -> new Account(1)));

        assertInstanceOf(IllegalArgumentException.class, gone.getCause());
        assertTrue(gone.getMessage().matches(".*cannot decode its stored result.*Account.*"), gone.getMessage());
    }

    @Test
    void aStoredResultOfAnotherRecordIsNotReadAsNulls() {
        record Receipt(String number) {}
        record Refund(String reason) {}
        on(1).updateOnce(name, "", Receipt.class, rows -> new Receipt("7"));

        var gone = assertThrows(
                ResultGoneException.class, () -> on(2).updateOnce(name, "", Refund.class, rows -> new Refund("a")));

        assertTrue(gone.getMessage().contains("[number]"), gone.getMessage());
    }

    @Test
    void aFunctionThatOutlastsItsTimeoutOrItsCallerHasNoEffect() {
        var gate = new CompletableFuture<Void>();
        Function<Rows, Long> hanging = rows -> {
            gate.join();
            return increment(rows, "a");
        };

        var late = assertThrows(
                TableException.class,
                () -> on(1).withTimeout(Duration.ofMillis(50)).update(hanging));
        Thread.currentThread().interrupt();
        var interrupted = assertThrows(TableException.class, () -> on(1).update(hanging));
        assertTrue(Thread.interrupted());
        gate.complete(null);

        assertEquals(TableException.Reason.TIMEOUT, late.reason());
        assertTrue(interrupted.getMessage().contains("the caller was interrupted"), interrupted.getMessage());
        assertEquals(1, on(1).<Long>update(rows -> increment(rows, "a")));
    }

    @Test
    void aCommandOfTheApplicationIsRefused() {
        var refused = assertThrows(
                InvalidCommandException.class,
                () -> cluster.node(1).submitAndWait(new byte[50], Duration.ofMinutes(1)));

        assertTrue(refused.getMessage().contains("only the commands that the class Tables sends"));
    }
}
