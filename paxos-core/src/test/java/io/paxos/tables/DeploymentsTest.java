// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.tables.SwitchedCluster.assertRefused;
import static io.paxos.tables.SwitchedCluster.countKeys;
import static io.paxos.tables.SwitchedCluster.fill;
import static io.paxos.tables.TableException.Reason.DUPLICATE;
import static io.paxos.tables.TableException.Reason.FULL;
import static io.paxos.tables.TableException.Reason.INCOMPATIBLE;
import static io.paxos.tables.TableException.Reason.NOT_READY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import io.paxos.internal.tables.catalog.PageEnd;
import io.paxos.internal.tables.catalog.PageStart;
import io.paxos.internal.tables.state.CatalogKeys;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deployments that could lose data without an error. Each call of {@link #table} stands for another build. */
@Timeout(300)
class DeploymentsTest {
    enum Status {
        NEW,
        PAID
    }

    record Bare(String email) {}

    record Job(long due) {}

    record Timed(Instant due) {}

    record Order(String email, Status status) {
        Order {
            Objects.requireNonNull(email);
            status = status == null ? Status.NEW : status;
        }
    }

    record Sized(String email, Integer size) {
        Sized {
            size = size == null ? email.length() : size;
        }
    }

    record Strict(String email, Status status) {
        Strict {
            checkArgument(email.endsWith("@acme"), "a foreign address");
            status = status == null ? Status.NEW : status;
        }
    }

    record Lowered(String email) {
        Lowered {
            email = email.toLowerCase(Locale.ROOT);
        }
    }

    private static TestCluster<TableMachine> cluster;

    private final String name = UUID.randomUUID().toString();
    private final Tables tables = cluster.machine(cluster.node(1)).tables();

    @BeforeAll
    static void start() {
        cluster = SwitchedCluster.start(1, TableMachine::new);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private <V> Table<Integer, V> table(Class<V> type) {
        return Table.of(name, Integer.class, type);
    }

    private Table<Integer, Timed> timed() {
        return table(Timed.class).converting("due", Long.class, Instant::ofEpochMilli);
    }

    private <K, V> void put(Table<K, V> table, K key, V value) {
        tables.update(rows -> rows.put(table, key, value));
    }

    private <K, V> V get(Table<K, V> table, K key) {
        return tables.read(rows -> rows.get(table, key)).orElseThrow();
    }

    /** Commits an update that starts no job, and returns its result or the reason of its refusal. */
    private Object withoutJobs(Function<Rows, Object> function) {
        try {
            return tables.updateAsync(
                            outer -> function.apply(new Rows(new TableDeclarations(_ -> {}), outer.source(), _ -> {})))
                    .join();
        } catch (CompletionException failed) {
            return assertInstanceOf(TableException.class, failed.getCause()).reason();
        }
    }

    private Object buildPage(Index<?, ?> index, int rowsMax) {
        return withoutJobs(rows -> TableJob.building(index)
                .page()
                .apply(rows, new PageStart(null, rowsMax))
                .kind());
    }

    @Test
    void aRepeatedDropSparesTheTableThatHasTakenItsName() {
        put(table(Job.class), 0, new Job(0));
        put(Table.of(name + "2", Integer.class, Bare.class), 0, new Bare("live"));

        for (int start = 0; start < 2; start++) {
            assertEquals(start == 0, tables.drop("new key", name));
            tables.rename(name + "2", name);
            assertEquals(new Bare("live"), get(table(Bare.class), 0));
        }
        assertTrue(tables.drop("later", name));
    }

    @Test
    void aDropThatHasFoundNoTableIsDoneToo() {
        assertFalse(tables.drop("trial", name));
        put(table(Job.class), 0, new Job(0));

        assertFalse(tables.drop("trial", name));
        assertEquals(new Job(0), get(table(Job.class), 0));
    }

    @Test
    void anIndexKnowsAConstantDefaultAndOldCodeKeepsItsRows() {
        record Open(String email, Status status) {}
        Table<Integer, Bare> old = table(Bare.class);
        Index<Integer, Order> byStatus = table(Order.class).index("status");
        put(old, 0, new Bare("a"));
        tables.awaitIndex(byStatus);

        put(old, 0, new Bare("b"));
        put(old, 1, new Bare("c"));
        put(table(Open.class), 2, new Open("d", null));

        assertEquals(
                List.of(0, 1, 2),
                tables.read(rows -> rows.scan(byStatus).prefix(Status.NEW).keys()));
    }

    @Test
    void anIndexOnAComputedDefaultRefusesARowWithoutTheField() {
        Index<Integer, Sized> bySize = table(Sized.class).index("size");
        put(table(Bare.class), 0, new Bare("ann"));

        assertEquals(List.of(0), tables.read(rows -> rows.scan(bySize).prefix(3).keys()));
        assertRefused(INCOMPATIBLE, "only newer code can compute", () -> put(table(Bare.class), 1, new Bare("bo")));
    }

    @Test
    void anIndexOnAComputedDefaultRefusesANull() {
        record Unsized(String email, Integer size) {}
        Index<Integer, Sized> bySize = table(Sized.class).index("size");
        put(table(Unsized.class), 0, new Unsized("ann", null));

        assertEquals(List.of(0), tables.read(rows -> rows.scan(bySize).prefix(3).keys()));
        assertRefused(
                INCOMPATIBLE,
                "only newer code can compute",
                () -> put(table(Unsized.class), 1, new Unsized("bo", null)));
    }

    private record Stamped(String email, Long created) {
        private static final AtomicLong CLOCK = new AtomicLong();

        Stamped {
            created = created == null ? CLOCK.get() : created;
        }
    }

    @Test
    void aDefaultFromTheClockAddsNoIndexAtEachStart() {
        for (int start = 1; start <= 20; start++) {
            Stamped.CLOCK.set(start);
            Table<Integer, Stamped> table = table(Stamped.class);
            Index<Integer, Stamped> byCreation = table.index("created");
            put(table, start, new Stamped("ann", null));

            long count = tables.read(rows -> rows.scan(byCreation).count());
            assertEquals(start, count);
        }
    }

    @Test
    void aDefaultThatNoProbeFindsStopsTheBuilding() {
        put(table(Bare.class), 0, new Bare("ann@acme"));

        assertRefused(
                INCOMPATIBLE,
                "call Tables.migrate",
                () -> tables.awaitIndex(table(Strict.class).index("status")));
    }

    @Test
    void theBuildingKeepsTheFieldsThatItsCodeLacks() {
        record Wide(String email, String note) {}
        put(table(Wide.class), 0, new Wide("Ann", "keep"));

        assertRefused(
                INCOMPATIBLE,
                "would lose",
                () -> tables.awaitIndex(table(Lowered.class).index("email")));
        assertEquals(new Wide("Ann", "keep"), get(table(Wide.class), 0));
    }

    @Test
    void rowsOfOldCodeAreNoDuplicatesInANewPrimitiveField() {
        record Numbered(String email, long number) {}
        Table<Integer, Numbered> numbered = table(Numbered.class);
        Index<Integer, Numbered> byNumber = numbered.unique("number");
        put(numbered, 0, new Numbered("a", 7));

        put(table(Bare.class), 1, new Bare("b"));
        put(table(Bare.class), 2, new Bare("c"));

        assertEquals(List.of(1, 2, 0), tables.read(rows -> rows.scan(byNumber).keys()));
        assertRefused(DUPLICATE, "on number", () -> put(numbered, 3, new Numbered("d", 7)));
    }

    @Test
    void aConversionDoesNotSuspendUniqueness() {
        Table<Integer, Job> old = table(Job.class);
        var _ = old.unique("due");
        Table<Integer, Timed> timed = timed();
        var _ = timed.unique("due");
        put(old, 0, new Job(5));
        assertEquals(true, withoutJobs(rows -> TableJob.beginConversion(rows, "due", timed)));

        assertRefused(DUPLICATE, "on due", () -> put(timed, 1, new Timed(Instant.ofEpochMilli(5))));
    }

    @Test
    void onlyNewValuesWaitForAUniqueIndexThatIsBeingBuilt() {
        List<String> emails = List.of("a", "b", "c", "a", "d", "d");
        fill(tables, table(Bare.class), emails.size(), key -> new Bare(emails.get(key)));
        Table<Integer, Bare> users = table(Bare.class);
        Index<Integer, Bare> byEmail = users.unique("email");
        assertEquals(PageEnd.Kind.ADVANCED, buildPage(byEmail, 1));
        assertEquals(DUPLICATE, buildPage(byEmail, 50));

        assertEquals(NOT_READY, withoutJobs(rows -> rows.put(users, 9, new Bare("c"))));
        assertEquals(NOT_READY, withoutJobs(rows -> rows.put(users, 1, new Bare("c"))));
        Map.of(1, new Bare("b"), 3, new Bare("e"), 4, new Bare("f"), 9, new Bare(null))
                .forEach((key, row) -> assertEquals(row, withoutJobs(rows -> rows.put(users, key, row))));
        assertEquals(true, withoutJobs(rows -> rows.delete(users, 2)));
        assertEquals(PageEnd.Kind.DONE, buildPage(byEmail, 50));
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void onlyItsMigrationBeginsTheConversionOfAnIndexedField(boolean isOldIndexed, boolean isNewIndexed) {
        Table<Integer, Job> old = table(Job.class);
        Index<Integer, Job> byMillis = isOldIndexed ? old.index("due") : null;
        put(old, 0, new Job(5));
        tables.migrate("earlier", old);
        Table<Integer, Timed> timed = timed();
        Index<Integer, Timed> byTime = isNewIndexed ? timed.index("due") : null;
        Set<String> jobs = ConcurrentHashMap.newKeySet();
        var declarations = new TableDeclarations(job -> jobs.add(job.name()));
        String refusal = "converts a field of the index of " + name + " on due";

        tables.read(rows -> new Rows(declarations, rows.source(), _ -> {}).get(timed, 0));
        tables.migrate("earlier", timed);
        assertEquals(Set.of(), jobs);
        assertRefused(INCOMPATIBLE, refusal, () -> put(timed, 1, new Timed(Instant.EPOCH)));
        assertRefused(INCOMPATIBLE, refusal, () -> tables.check(timed));
        if (byTime != null) {
            assertRefused(INCOMPATIBLE, refusal, () -> tables.awaitIndex(byTime));
            assertRefused(
                    INCOMPATIBLE,
                    refusal,
                    () -> tables.read(rows -> rows.scan(byTime).keys()));
            assertRefused(
                    INCOMPATIBLE,
                    refusal,
                    () -> tables.update(rows -> rows.scan(byTime).keys()));
        }
        put(old, 1, new Job(4));
        assertEquals(new Job(5), get(old, 0));
        if (byMillis != null) {
            assertEquals(List.of(1, 0), tables.read(rows -> rows.scan(byMillis).keys()));
        }

        tables.migrate("due", timed);

        put(timed, 2, new Timed(Instant.EPOCH));
        assertEquals(3, tables.check(timed));
        if (byTime != null) {
            assertEquals(List.of(2, 1, 0), tables.read(rows -> rows.scan(byTime).keys()));
        }
    }

    @Test
    void aNewTableNeedsNoMigrationForItsConversion() {
        Table<Integer, Timed> timed = timed();
        Index<Integer, Timed> byTime = timed.index("due");

        put(timed, 0, new Timed(Instant.EPOCH));

        assertEquals(List.of(0), tables.read(rows -> rows.scan(byTime).keys()));
    }

    @Test
    void aMigrationBeginsTheConversionOfATableWithoutRows() {
        put(table(Job.class), 0, new Job(5));
        tables.update(rows -> rows.delete(table(Job.class), 0));
        Table<Integer, Timed> timed = timed();
        var _ = timed.index("due");

        tables.migrate("due", timed);

        put(timed, 0, new Timed(Instant.EPOCH));
    }

    @Test
    void aDroppedNameExcusesNoLaterRenameOfAnotherField() {
        record Author(String name) {}
        record Renamed(String fullName) {}
        record First(String name, Author author) {}
        record Second(Author author) {}
        record Third(Renamed author) {}
        put(table(First.class), 0, new First("n", new Author("ann")));
        put(table(Second.class).dropping("name"), 1, new Second(null));

        assertRefused(INCOMPATIBLE, "[author.name]", () -> get(table(Third.class), 0));
        assertRefused(
                INCOMPATIBLE, "[author.name]", () -> get(table(Third.class).dropping("name"), 0));
        assertEquals(new Third(null), get(table(Third.class).dropping("author.name"), 1));
    }

    @Test
    void aRenamedConstantOfAKeyIsRefusedAndANewOneIsNot() {
        enum Renamed {
            OPEN,
            PAID
        }
        enum More {
            NEW,
            PAID,
            SENT
        }
        record Key(Status status) {}
        record RenamedKey(Renamed status) {}
        record WiderKey(More status) {}
        put(Table.of(name, Key.class, Codec.LONG), new Key(Status.NEW), 1L);
        put(Table.of(name, WiderKey.class, Codec.LONG), new WiderKey(More.SENT), 2L);

        assertEquals(1L, get(Table.of(name, Key.class, Codec.LONG), new Key(Status.NEW)));
        assertRefused(
                INCOMPATIBLE,
                "the new constant status.OPEN",
                () -> put(Table.of(name, RenamedKey.class, Codec.LONG), new RenamedKey(Renamed.OPEN), 3L));
    }

    private <T> T firstItemAs(Class<T> type) {
        return tables.read(rows -> rows.pending(WorkQueue.of(name, type), 1))
                .getFirst()
                .value();
    }

    @Test
    void anItemWithARenamedFieldIsRefusedAndOneWithANewOrRemovedFieldIsNot() {
        record Mail(String text, List<Bare> to) {}
        record Address(String address) {}
        record Aliased(@JsonAlias("email") String address) {}
        record Renamed(String text, List<Address> to) {}
        record Shorter(List<Aliased> to) {}
        record Longer(String text, List<Bare> to, String subject) {}
        tables.update(rows -> rows.enqueue(WorkQueue.of(name, Mail.class), new Mail("hi", List.of(new Bare("ann")))));

        assertRefused(INCOMPATIBLE, "[email], and lacks the fields [address]", () -> firstItemAs(Renamed.class));
        assertEquals(new Shorter(List.of(new Aliased("ann"))), firstItemAs(Shorter.class));
        assertEquals(new Longer("hi", List.of(new Bare("ann")), null), firstItemAs(Longer.class));
    }

    @Test
    void oneNodeRefusesASecondClassOfItemsForAQueue() {
        WorkQueue<Job> second = WorkQueue.of(name, Job.class);
        tables.update(rows -> rows.enqueue(WorkQueue.of(name, Bare.class), new Bare("ann")));

        var refused = assertThrows(IllegalArgumentException.class, () -> tables.work(second, 1, _ -> {}));
        assertThrows(IllegalArgumentException.class, () -> tables.update(rows -> rows.enqueue(second, new Job(0))));

        assertTrue(refused.getMessage().matches(".*" + name + ".*Bare.*Job.*"), refused.getMessage());
        tables.update(rows -> rows.enqueue(WorkQueue.of(name, Bare.class).attempts(3), new Bare("bo")));
    }

    @Test
    void anIndexThatIsDroppedWhileItIsBuiltLeavesNoProgress() {
        Table<Integer, Job> plain = table(Job.class);
        fill(tables, plain, 3, Job::new);
        assertEquals(PageEnd.Kind.ADVANCED, buildPage(table(Job.class).index("due"), 2));

        assertTrue(tables.dropIndex(plain, "due"));

        assertEquals(0, countKeys(tables, CatalogKeys.progressOf(plain.prefix)));
    }

    @Test
    void anOlderRowThatIsTooLargeForANewIndexCanBeDeleted() {
        Table<Integer, Bare> plain = table(Bare.class);
        fill(tables, plain, 2, key -> new Bare("x".repeat(2_000 * key)));
        Index<Integer, Bare> byEmail = table(Bare.class).index("email");
        assertEquals(PageEnd.Kind.ADVANCED, buildPage(byEmail, 1));

        assertTrue(tables.<Boolean>update(rows -> rows.delete(plain, 1)));

        assertEquals(List.of(0), tables.read(rows -> rows.scan(byEmail).keys()));
    }

    @Test
    void theBuildingLeavesTheLastTenthOfTheQuotaToOtherWrites() {
        try (var small = SwitchedCluster.start(1, () -> new TableMachine().bytesMax(100_000))) {
            Tables own = small.machine(small.node(1)).tables();
            Table<Integer, Job> plain = table(Job.class);
            Table<Integer, Bare> ballast = Table.of("ballast", Integer.class, Bare.class);
            fill(own, plain, 10, Job::new);
            own.update(rows -> rows.put(ballast, 0, new Bare("x".repeat(91_000))));
            Index<Integer, Job> byDue = table(Job.class).index("due");

            assertRefused(FULL, "is paused", () -> own.awaitIndex(byDue));
            small.await("the health", () -> small.node(1).health().toString().contains(byDue + " is paused"));
            own.update(rows -> rows.put(plain, 10, new Job(10)));
            own.update(rows -> rows.delete(ballast, 0));

            small.await(
                    "the building continues",
                    () -> own.read(rows -> rows.use(byDue.table).fit.isReady(byDue)));
        }
    }
}
