// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.tables.SwitchedCluster.assertRefused;
import static io.paxos.tables.SwitchedCluster.countKeys;
import static io.paxos.tables.SwitchedCluster.fill;
import static io.paxos.tables.TableException.Reason.DUPLICATE;
import static io.paxos.tables.TableException.Reason.INCOMPATIBLE;
import static io.paxos.tables.TableException.Reason.NOT_READY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonValue;
import io.paxos.CommandTooLargeException;
import io.paxos.internal.tables.codec.PageCursor;
import io.paxos.internal.tables.state.CatalogKeys;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Indexes, bounds and pages on three nodes. Each call of {@link #table} stands for another build. */
class IndexesTest {
    enum Status {
        PAID,
        NEW
    }

    record Order(Status status, Instant created, String email) {}

    record Seat(Status status, LocalDate day, boolean isFront) {}

    private static TestCluster<TableMachine> cluster;

    private final String name = UUID.randomUUID().toString();

    @BeforeAll
    static void start() {
        cluster = SwitchedCluster.start(3, TableMachine::new);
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

    private <V> Table<Integer, V> table(Class<V> type) {
        return Table.of(name, Integer.class, type);
    }

    /** Higher keys are older, and the even ones are new. */
    private static Order order(int key) {
        return new Order(key % 2 == 0 ? Status.NEW : Status.PAID, time(-key), key + "@example.org");
    }

    private static Instant time(long millis) {
        return Instant.ofEpochMilli(millis);
    }

    private static Order withEmail(String email) {
        return new Order(Status.NEW, Instant.EPOCH, email);
    }

    private static <K> List<K> keysOf(Index<K, ?> index) {
        return on(3).read(rows -> rows.scan(index).keys());
    }

    @Test
    void aKeyHoldsEnumsDatesAndBooleansAndABoundNeedsOnlyItsFirstParts() {
        Table<Seat, Long> seats = Table.of(name, Seat.class, Long.class);
        LocalDate day = LocalDate.of(1970, 1, 1);
        on(1).update(rows -> List.of(
                rows.put(seats, new Seat(Status.PAID, day, false), 4L),
                rows.put(seats, new Seat(Status.NEW, day, true), 3L),
                rows.put(seats, new Seat(Status.NEW, day, false), 2L),
                rows.put(seats, new Seat(Status.NEW, day.minusDays(1), true), 1L)));

        List<Object> found = on(2).read(rows -> {
            Scan<Seat, Long> all = rows.scan(seats);
            return List.of(
                    all.values(),
                    all.prefix(Status.NEW).before(day).values(),
                    all.from(Status.NEW, day).values(),
                    all.after(Status.NEW).values(),
                    all.prefix(Status.NEW)
                            .after(new Seat(Status.NEW, day, false))
                            .values(),
                    all.prefix(Status.NEW).count(),
                    all.descending().first().orElseThrow(),
                    all.after(Status.PAID).first());
        });

        assertEquals(
                "[[1, 2, 3, 4], [1], [2, 3, 4], [4], [3], 3, Seat[status=PAID, day=1970-01-01, isFront=false]=4,"
                        + " Optional.empty]",
                found.toString());
    }

    @Test
    void aBuildWithoutTheDeclarationMaintainsTheIndex() {
        Table<Integer, Order> orders = table(Order.class);
        Index<Integer, Order> byStatus = orders.index("status", "created");
        Table<Integer, Order> old = table(Order.class);
        fill(on(1), orders, 6, IndexesTest::order);

        on(2).update(rows -> List.of(rows.delete(old, 0), rows.put(old, 1, order(8)), rows.put(old, 7, order(4))));

        assertEquals(List.of(1, 4, 7, 2, 5, 3), keysOf(byStatus));
        assertEquals(
                List.of(order(8), order(4), order(4)),
                on(1).update(rows ->
                        rows.scan(byStatus).prefix(Status.NEW).before(time(-2)).values()));
        assertEquals(
                List.of(2),
                on(1).read(rows ->
                        rows.scan(byStatus).prefix(Status.NEW).after(time(-4)).keys()));
    }

    @Test
    void aNewIndexIsBuiltWhileAnOldBuildWritesAndNoScanSeesAPart() {
        Table<Integer, Order> old = table(Order.class);
        fill(on(1), old, 450, IndexesTest::order);
        Index<Integer, Order> byTime = table(Order.class).index("created");

        Object early = on(2).updateAsync(rows -> rows.scan(byTime).count())
                .handle((count, thrown) -> thrown == null ? count : ((TableException) thrown).reason())
                .join();
        List<CompletableFuture<Order>> writes = IntStream.range(0, 45)
                .mapToObj(i -> on(1).updateAsync(rows -> rows.put(old, 10 * i, order(1_000 + i))))
                .toList();

        assertTrue(Set.of(NOT_READY, 450L).contains(early), early::toString);
        assertEquals(450, keysOf(byTime).size());
        writes.forEach(CompletableFuture::join);
        assertEquals(
                on(3).<List<Order>>read(rows -> rows.scan(old).values().stream()
                        .sorted(Comparator.comparing(Order::created))
                        .toList()),
                on(3).read(rows -> rows.scan(byTime).values()));
    }

    @Test
    void ofManyCallersOnAllNodesOneGetsAUniqueValue() {
        Table<Integer, Order> orders = table(Order.class);
        Index<Integer, Order> byEmail = orders.unique("email");

        List<CompletableFuture<Object>> calls = IntStream.range(0, 12)
                .mapToObj(key -> on(1 + key % 3)
                        .updateAsync(rows -> rows.put(orders, key, withEmail("ann")))
                        .<Object>handle((row, thrown) -> thrown == null ? "won" : ((TableException) thrown).reason()))
                .toList();

        List<Object> ends = calls.stream().map(CompletableFuture::join).toList();
        assertEquals(11, Collections.frequency(ends, DUPLICATE), ends::toString);
        assertEquals(List.of(ends.indexOf("won")), keysOf(byEmail));
        assertEquals(Optional.of(withEmail("ann")), on(1).read(rows -> rows.get(byEmail, "ann")));
        assertEquals(Optional.empty(), on(1).read(rows -> rows.get(byEmail, "an")));
    }

    @Test
    void aRefusedPutWritesNothingAlsoIfItsFunctionContinues() {
        Table<Integer, Order> orders = table(Order.class);
        Index<Integer, Order> byTime = orders.index("created");
        Index<Integer, Order> byEmail = orders.unique("email");
        fill(on(1), orders, 2, IndexesTest::order);

        on(2).update(rows -> {
            assertRefused(DUPLICATE, "and the row 0 of", () -> rows.put(orders, 1, withEmail(order(0).email())));
            String message = assertThrows(
                            CommandTooLargeException.class, () -> rows.put(orders, 1, withEmail("x".repeat(1_024))))
                    .getMessage();
            assertTrue(message.contains("on email, but the limit is 1024"), message);
            assertThrows(CommandTooLargeException.class, () -> {
                for (int key = 100; key < 10_100; key++) {
                    var _ = rows.get(orders, key);
                }
            });
            return assertThrows(CommandTooLargeException.class, () -> rows.put(orders, 1, order(-5)));
        });

        assertEquals(List.of(1, 0), keysOf(byTime));
        assertEquals(List.of(0, 1), keysOf(byEmail));
    }

    @Test
    void duplicatesStopTheBuildUntilOneOfTheTwoNamedRowsHasChanged() {
        Table<Integer, Order> old = table(Order.class);
        fill(on(1), old, 150, key -> order(key == 140 ? 3 : key));
        Index<Integer, Order> byEmail = table(Order.class).unique("email");
        BooleanSupplier isReported = () -> cluster.node(2).health().toString().contains(byEmail + " has failed");

        assertRefused(DUPLICATE, "the row 140 of " + name + " and the row 3 of", () -> on(2).awaitIndex(byEmail));
        assertRefused(
                NOT_READY, "the row 140 of", () -> on(2).update(rows -> rows.put(byEmail.table, 200, order(200))));
        cluster.await("the health names the index", isReported);
        on(1).update(rows -> rows.put(old, 140, order(140)));

        cluster.await("the index is built", () -> isBuilt(byEmail));
        assertEquals(150, keysOf(byEmail).size());
        cluster.await("the health has recovered", () -> !isReported.getAsBoolean());
    }

    @Test
    void aDuplicateCanBeRepairedIfBothRowsAreAtTheEndsOfTheLargestPage() {
        fill(on(1), table(Order.class), 50, key -> order(key == 49 ? 0 : key));
        Index<Integer, Order> byEmail = table(Order.class).unique("email");

        // This is one update, so the building has not begun.
        on(2).updateAsync(rows -> rows.put(byEmail.table, 0, order(1_000))).join();

        cluster.await("the index is built", () -> isBuilt(byEmail));
        assertEquals(50, keysOf(byEmail).size());
    }

    @Test
    void aCallThatWaitsForAnIndexMakesItsBuildingUrgent() {
        fill(on(1), table(Order.class), 2, key -> order(0));
        Index<Integer, Order> byEmail = table(Order.class).unique("email");
        BooleanSupplier isUrgent =
                () -> on(2).runtime().jobs().isUrgent(TableJob.building(byEmail).name());

        assertRefused(DUPLICATE, "the row 1 of", () -> on(2).awaitIndex(byEmail));
        assertFalse(isUrgent.getAsBoolean());
        assertRefused(NOT_READY, "the row 1 of", () -> on(2).update(rows -> rows.put(byEmail.table, 2, order(2))));
        assertTrue(isUrgent.getAsBoolean());

        on(2).update(rows -> rows.delete(byEmail.table, 1));
        cluster.await("the index is built", () -> isBuilt(byEmail));
    }

    /** An attempt that has begun before the repair can still fail. */
    private static boolean isBuilt(Index<?, ?> index) {
        try {
            on(2).awaitIndex(index);
            return true;
        } catch (TableException refused) {
            assertEquals(DUPLICATE, refused.reason());
            return false;
        }
    }

    @Test
    void nullComesFirstIsNoDuplicateAndIsBeforeNoValue() {
        Table<Integer, Order> orders = table(Order.class);
        Index<Integer, Order> byEmail = orders.unique("email");
        fill(on(1), orders, 3, key -> withEmail(key == 0 ? "a" : null));

        assertEquals(List.of(1, 2, 0), keysOf(byEmail));
        assertEquals(
                List.of(0), on(2).read(rows -> rows.scan(byEmail).before("b").keys()));
        assertEquals(
                List.of(1, 2),
                on(2).read(rows -> rows.scan(byEmail).prefix((Object) null).keys()));
    }

    record Email(@JsonValue String text) {}

    record Address(Email email, Optional<BigDecimal> fee) {}

    record Customer(Address address, List<Address> former) {}

    @Test
    void anIndexHoldsNestedFieldsAndWrappedValues() {
        Table<Integer, Customer> customers = table(Customer.class);
        Index<Integer, Customer> index = customers.index("address.email", "address.fee");
        List<String> fees = List.of("10", "9.50", "-1");
        fill(
                on(1),
                customers,
                3,
                key -> new Customer(
                        new Address(new Email("a"), Optional.of(new BigDecimal(fees.get(key)))), List.of()));

        assertEquals(
                List.of(1, 0),
                on(2).read(rows ->
                        rows.scan(index).prefix(new Email("a")).from(9.5).keys()));
        for (String field : List.of("adress", "address", "former.email")) {
            String message = assertThrows(IllegalArgumentException.class, () -> customers.index(field))
                    .getMessage();
            assertTrue(message.contains(" " + field), message);
        }
        assertThrows(
                IllegalArgumentException.class,
                () -> on(2).read(rows -> rows.scan(index).prefix(7)));
    }

    record Bare(String email) {}

    record Ranked(String email, int rank, Status status) {
        Ranked {
            status = status == null ? Status.NEW : status;
        }
    }

    @Test
    void anOlderRowIsIndexedWithTheValuesThatAReadGives() {
        fill(on(1), table(Bare.class), 2, key -> new Bare("a"));
        Table<Integer, Ranked> ranked = table(Ranked.class);
        Index<Integer, Ranked> byRank = ranked.index("rank");
        Index<Integer, Ranked> byStatus = ranked.index("status");

        assertEquals(
                List.of(0, 1), on(2).read(rows -> rows.scan(byRank).prefix(0).keys()));
        assertEquals(
                List.of(0, 1),
                on(2).read(rows -> rows.scan(byStatus).prefix(Status.NEW).keys()));
    }

    @Test
    void aWriterWithItsOwnCodecMaintainsTheIndexOrIsRefused() {
        Table<Integer, Order> orders = table(Order.class);
        Index<Integer, Order> byTime = orders.index("created");
        Table<Integer, String> raw = Table.of(name, Integer.class, Codec.STRING);
        fill(on(1), orders, 1, IndexesTest::order);

        on(2).update(rows -> rows.put(raw, 1, "{ \"created\" : \"1969-01-01T00:00:00Z\" }"));

        assertEquals(List.of(1, 0), keysOf(byTime));
        assertRefused(INCOMPATIBLE, "no instant", () -> on(2).update(rows -> rows.put(raw, 2, "{\"created\":5}")));
    }

    @Test
    void anIndexStaysUntilABuildWithoutItDropsIt() {
        Table<Integer, Order> orders = table(Order.class);
        var _ = orders.unique("email");
        Table<Integer, Order> later = table(Order.class);
        fill(on(1), orders, 150, IndexesTest::order);

        assertFalse(on(1).dropIndex(orders, "email"));
        assertRefused(DUPLICATE, "on email", () -> on(2).update(rows -> rows.put(later, 1, order(0))));
        assertTrue(on(2).dropIndex(later, "email"));

        assertEquals(0, countKeys(on(3), CatalogKeys.entriesOf(orders.prefix)));
        assertEquals(order(0), on(2).update(rows -> rows.put(later, 1, order(0))));
    }

    @Test
    void pagesCoverEachRowOnceAndACursorCannotLeaveItsScan() {
        Table<Integer, Order> orders = table(Order.class);
        Index<Integer, Order> byStatus = orders.index("status");
        fill(on(1), orders, 8, IndexesTest::order);
        Function<Rows, Scan<Integer, Order>> paid = rows -> rows.scan(byStatus).prefix(Status.PAID);

        Page<Order> first = on(1).read(rows -> paid.apply(rows).descending().page(null, 2));
        on(1).update(rows -> rows.delete(orders, 5));
        Page<Order> second = on(2).read(rows -> paid.apply(rows).descending().page(first.next(), 2));
        String ofOthers = on(1).read(
                        rows -> rows.scan(byStatus).prefix(Status.NEW).page("", 1))
                .next();

        assertEquals(List.of(order(7), order(5)), first.items());
        assertEquals(new Page<>(List.of(order(3), order(1)), null), second);
        String forged = on(1).read(rows -> PageCursor.encode(paid.apply(rows).order(), new byte[1]));
        assertEquals(
                List.of(Map.entry(1, order(1))),
                on(3).read(rows -> paid.apply(rows).pageWithKeys(forged, 1)).items());
        assertThrows(
                IllegalArgumentException.class,
                () -> on(3).read(rows -> paid.apply(rows).page(ofOthers, 1)));
        assertThrows(
                IllegalArgumentException.class,
                () -> on(1).read(rows -> paid.apply(rows).page(first.next(), 1)));
        assertThrows(
                IllegalArgumentException.class,
                () -> on(1).read(rows -> rows.scan(orders).page(ofOthers, 1)));
    }

    @Test
    void aTextThatIsTooLongForAnyRowFindsNothing() {
        Table<String, Order> orders = Table.of(name, String.class, Order.class);
        Index<String, Order> byEmail = orders.unique("email");
        String text = "x".repeat(1_024);
        on(1).update(rows -> rows.put(orders, "a", order(0)));

        assertEquals(Optional.empty(), on(1).read(rows -> rows.get(orders, text)));
        assertEquals(Optional.empty(), on(1).update(rows -> rows.get(byEmail, text)));
        assertFalse(on(1).<Boolean>update(rows -> rows.delete(orders, text)));
    }

    @Test
    void aWatchRunsOnceItsIndexIsBuilt() {
        fill(on(1), table(Order.class), 3, IndexesTest::order);
        Table<Integer, Order> orders = table(Order.class);
        Index<Integer, Order> byTime = orders.index("created");
        var seen = new AtomicReference<List<Integer>>();

        try (var _ = on(2).watch(orders, rows -> seen.set(rows.scan(byTime).keys()))) {
            cluster.await("the watch has the rows", () -> seen.get() != null);
        }

        assertEquals(List.of(2, 1, 0), seen.get());
    }

    record Typed(String email) {}

    record Lowered(String email) {
        Lowered {
            email = email.toLowerCase(Locale.ROOT);
        }
    }

    @Test
    void anIndexHasTheValuesThatAConstructorNormalizes() {
        Table<Integer, Typed> old = table(Typed.class);
        on(1).update(rows -> rows.put(old, 1, new Typed("Ann@x")));
        Index<Integer, Lowered> byEmail = table(Lowered.class).unique("email");
        assertEquals(
                List.of(1),
                on(1).read(rows -> rows.scan(byEmail).prefix("ann@x").keys()));
    }

    @Test
    void aBoundOfAnEnumMustBeOneOfItsConstants() {
        Index<Integer, Order> byStatus = table(Order.class).index("status", "created");
        Index<Integer, Order> byEmail = table(Order.class).index("email");
        fill(on(1), byStatus.table, 2, IndexesTest::order);

        for (Function<Rows, Scan<Integer, Order>> wrong : List.<Function<Rows, Scan<Integer, Order>>>of(
                rows -> rows.scan(byStatus).before(Instant.EPOCH),
                rows -> rows.scan(byStatus).prefix("new"),
                rows -> rows.scan(byEmail).after(Instant.EPOCH))) {
            assertThrows(
                    IllegalArgumentException.class,
                    () -> on(1).read(rows -> wrong.apply(rows).keys()));
        }
    }
}
