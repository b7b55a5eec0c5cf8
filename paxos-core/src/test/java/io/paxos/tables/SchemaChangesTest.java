// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.tables.SwitchedCluster.assertRefused;
import static io.paxos.tables.SwitchedCluster.countKeys;
import static io.paxos.tables.SwitchedCluster.fill;
import static io.paxos.tables.TableException.Reason.DUPLICATE;
import static io.paxos.tables.TableException.Reason.FULL;
import static io.paxos.tables.TableException.Reason.INCOMPATIBLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.paxos.internal.tables.catalog.CatalogChanges;
import io.paxos.internal.tables.state.CatalogKeys;
import io.paxos.testing.TableCheck;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.annotation.JsonNaming;

/** Builds with different records share one table. Each call of {@link #table} stands for another build. */
class SchemaChangesTest {
    record Job(String note, long due) {}

    record Commented(String comment, long due) {}

    record Timed(String note, Instant due) {}

    record Wider(String note, double due) {}

    record Priced(String note, BigDecimal due) {}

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

    private Table<Integer, Timed> timed() {
        return table(Timed.class).converting("due", Long.class, Instant::ofEpochMilli);
    }

    private static Job job(int key) {
        return new Job("n" + key, key);
    }

    private static <V> V get(Table<Integer, V> table, int key) {
        return on(2).read(rows -> rows.get(table, key)).orElseThrow();
    }

    private static <V> void put(Table<Integer, V> table, int key, V value) {
        on(1).update(rows -> rows.put(table, key, value));
    }

    private String stored(int key) {
        return get(Table.of(name, Integer.class, Codec.STRING), key);
    }

    @Test
    void aRenameInAnIdeAndAnotherTypeAreRefusedWithTheField() {
        put(table(Job.class), 0, job(0));

        assertRefused(
                INCOMPATIBLE,
                "lacks the stored fields [note], and has the new fields [comment]",
                () -> get(table(Commented.class), 0));
        assertRefused(
                INCOMPATIBLE,
                "the field due is stored as long, but this code has Instant",
                () -> put(table(Timed.class), 1, new Timed("", Instant.EPOCH)));
        assertRefused(INCOMPATIBLE, "its rows are stored as object", () -> get(table(Long.class), 0));
        assertRefused(
                INCOMPATIBLE, "nte, but lacks it", () -> get(table(Job.class).renamed("a", "nte"), 0));
    }

    @Test
    void aRenamedConstantIsRefusedAndANewOneIsNot() {
        enum Old {
            NEW
        }
        enum More {
            NEW,
            PAID
        }
        enum Renamed {
            OPEN,
            PAID
        }
        record First(Old status) {}
        record Second(More status) {}
        record Third(Renamed status) {}
        put(table(First.class), 0, new First(Old.NEW));
        put(table(Second.class), 1, new Second(More.PAID));

        assertRefused(INCOMPATIBLE, "lacks the stored constants [status.NEW]", () -> get(table(Third.class), 1));
        assertEquals(new Third(Renamed.PAID), get(table(Third.class).dropping("status.NEW"), 1));
        assertEquals(new First(Old.NEW), get(table(First.class), 0));
    }

    @Test
    void aRenameThatCouldNotReachEachOccurrenceIsRefused() {
        record Tree(String title, List<Tree> children) {}
        record Box(Commented job) {}
        record OpenBox(Object job) {}
        put(table(Box.class).renamed("job.note", "comment"), 0, new Box(new Commented("a", 0)));

        assertRefused(INCOMPATIBLE, "the field job has renamed", () -> get(table(OpenBox.class), 0));
        assertRefused(
                INCOMPATIBLE, "can contain itself", () -> get(table(Tree.class).renamed("name", "title"), 0));
    }

    @Test
    void aWiderTypeIsAcceptedAndOldCodeRefusesOnlyAValueThatItWouldChange() {
        put(table(Job.class), 0, job(0));
        fill(on(1), table(Wider.class), 2, key -> new Wider("a", 5 + key / 2.0));

        assertEquals(new Job("a", 5), get(table(Job.class), 0));
        assertRefused(INCOMPATIBLE, "due", () -> get(table(Job.class), 1));
    }

    @Test
    void aRenamedFieldIsSharedByOldNewAndLaterBuildsAndKeepsItsIndex() {
        Table<Integer, Job> old = table(Job.class);
        var _ = old.unique("note");
        Table<Integer, Commented> renamed = table(Commented.class).renamed("note", "comment");
        Index<Integer, Commented> byComment = renamed.unique("comment");
        put(old, 0, job(0));

        put(renamed, 1, new Commented("b", 1));

        assertEquals(new Job("b", 1), get(old, 1));
        assertEquals(new Commented("n0", 0), get(table(Commented.class), 0));
        assertEquals("{\"note\":\"b\",\"due\":1}", stored(1));
        assertEquals(
                List.of(1, 0),
                on(3).updateAsync(rows -> rows.scan(byComment).keys()).join());
        assertRefused(DUPLICATE, "on comment", () -> put(old, 2, new Job("b", 2)));
        record Both(String note, String comment, long due) {}
        assertRefused(INCOMPATIBLE, "belong to one renamed field", () -> get(table(Both.class), 0));
    }

    @Test
    void anAliasIsARenameAndJacksonNamesTheFields() {
        record Aliased(@JsonAlias("note") String comment, long due) {}
        record Annotated(@JsonProperty("note") String text, long due) {}
        @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
        record Snake(String note, long due, String lastError) {}
        put(table(Job.class), 0, job(0));

        put(table(Aliased.class), 1, new Aliased("a", 1));
        Table<Integer, Snake> snakes = table(Snake.class);
        Index<Integer, Snake> byError = snakes.unique("last_error");
        put(snakes, 2, new Snake("s", 2, "e"));

        assertEquals(new Annotated("a", 1), get(table(Annotated.class), 1));
        assertEquals(Optional.of(new Snake("s", 2, "e")), on(1).read(rows -> rows.get(byError, "e")));
    }

    @Test
    void aDroppedFieldIsRememberedAndOldCodeStillFits() {
        record Later(String comment, long due, String owner) {}
        put(table(Job.class), 0, job(0));

        put(table(Commented.class).dropping("note"), 0, new Commented("a", 0));

        assertEquals(new Later("a", 0, null), get(table(Later.class), 0));
        assertEquals(new Job(null, 0), get(table(Job.class), 0));
    }

    sealed interface Line {}

    record Item(String sku, int cents) implements Line {}

    sealed interface NewLine {}

    @JsonTypeName("Item")
    record NewItem(String article, BigDecimal price) implements NewLine {}

    @Test
    void fieldsInsideListsMapsAndSealedTypesAreRenamedAndConverted() {
        record Cart(Map<String, List<Line>> lines) {}
        record NewCart(Map<String, List<NewLine>> lines) {}
        put(table(Cart.class), 0, new Cart(Map.of("sku", List.of(new Item("a", 150)))));
        assertRefused(INCOMPATIBLE, "[lines.sku, lines.cents]", () -> get(table(NewCart.class), 0));
        Table<Integer, NewCart> carts = table(NewCart.class)
                .renamed("lines.sku", "article")
                .renamed("lines.cents", "price")
                .converting("lines.price", Integer.class, cents -> BigDecimal.valueOf(cents, 2));

        on(1).migrate("euros", carts);

        assertEquals(
                new NewCart(Map.of("sku", List.of(new NewItem("a", new BigDecimal("1.50"))))),
                get(table(NewCart.class), 0));
    }

    @Test
    void oldCodeRefusesAConvertedRowAndChangesNothing() {
        Table<Integer, Job> old = table(Job.class);
        Table<Integer, Priced> euros =
                table(Priced.class).converting("due", Long.class, cents -> BigDecimal.valueOf(cents, 2));
        fill(on(1), old, 2, key -> new Job("a", 500));

        put(euros, 0, new Priced("b", BigDecimal.valueOf(7)));
        put(old, 1, new Job("a", 600));

        String refusal = "newer code has converted the field due";
        assertRefused(INCOMPATIBLE, refusal, () -> get(old, 0));
        assertRefused(INCOMPATIBLE, refusal, () -> put(old, 0, job(0)));
        assertEquals("{\"note\":\"b\",\"due@2\":7}", stored(0));
        assertEquals(new Priced("a", new BigDecimal("6.00")), get(euros, 1));
        assertRefused(INCOMPATIBLE, "the field due still has the type long", () -> get(table(Priced.class), 1));
        on(3).migrate("euros", euros);
        assertEquals(new Priced("a", new BigDecimal("6.00")), get(table(Priced.class), 1));
    }

    @Test
    void conversionsFormAChainAndMustChangeTheType() {
        record Day(String note, LocalDate due) {}
        put(table(Job.class), 0, new Job("a", 86_400_000));
        put(timed(), 1, new Timed("b", Instant.EPOCH));
        Table<Integer, Day> days = table(Day.class)
                .converting("due", Long.class, Instant::ofEpochMilli)
                .converting("due", Instant.class, time -> LocalDate.ofInstant(time, ZoneOffset.UTC));

        assertEquals(
                List.of(new Day("a", LocalDate.ofEpochDay(1)), new Day("b", LocalDate.EPOCH)),
                on(1).read(rows -> rows.scan(days).values()));
        assertRefused(
                INCOMPATIBLE,
                "to the same type",
                () -> get(table(Job.class).converting("due", Long.class, due -> due), 0));
    }

    @Test
    void aConversionIsNotAppliedToATableThatHasAlwaysHadTheNewType() {
        put(table(Priced.class), 0, new Priced("a", BigDecimal.TEN));

        assertEquals(
                new Priced("a", BigDecimal.TEN),
                get(table(Priced.class).converting("due", Long.class, cents -> BigDecimal.valueOf(cents, 2)), 0));
    }

    @Test
    void aConversionReplacesTheIndexOfItsField() {
        Table<Integer, Job> old = table(Job.class);
        Index<Integer, Job> byMillis = old.index("due");
        fill(on(1), old, 3, key -> job(-key));
        Index<Integer, Timed> byTime = timed().index("due");

        on(2).migrate("due", byTime.table);
        on(2).awaitIndex(byTime);

        assertEquals(
                List.of(2, 1),
                on(2).read(rows -> rows.scan(byTime).before(Instant.EPOCH).keys()));

        assertRefused(
                INCOMPATIBLE,
                "has converted a field",
                () -> on(1).read(rows -> rows.scan(byMillis).keys()));
        assertRefused(INCOMPATIBLE, "from before a conversion", () -> put(old, 9, job(9)));
        cluster.await("the old entries are deleted", () -> countKeys(on(1), CatalogKeys.entriesOf(old.prefix)) == 3);
    }

    @Test
    void theIndexOfAConvertedFieldRefusesAnEarlierCursor() {
        Table<Integer, Job> old = table(Job.class);
        Index<Integer, Job> byMillis = old.index("due");
        fill(on(1), old, 3, key -> job(key));
        String earlier = on(1).read(rows -> rows.scan(byMillis).page(null, 1)).next();
        Index<Integer, Timed> byTime = timed().index("due");

        on(2).migrate("due", byTime.table);
        on(2).awaitIndex(byTime);

        assertThrows(
                IllegalArgumentException.class,
                () -> on(2).read(rows -> rows.scan(byTime).page(earlier, 1)));
        String later = on(2).read(rows -> rows.scan(byTime).page(null, 1)).next();
        assertEquals(
                2, on(3).read(rows -> rows.scan(byTime).page(later, 5)).items().size());
    }

    @Test
    void aMigrationVisitsEachRowOnceThroughAFailureAndOnAllNodesAtOnce() {
        Table<Integer, Job> jobs = table(Job.class);
        fill(on(1), jobs, 350, key -> new Job("", 0));
        BiConsumer<Rows, Map.Entry<Integer, Job>> count = (rows, row) ->
                rows.put(jobs, row.getKey(), new Job("", row.getValue().due() + 1));

        assertThrows(
                ArithmeticException.class,
                () -> on(1).migrate("count", jobs, count.andThen((rows, row) -> {
                    if (row.getKey() == 150) {
                        throw new ArithmeticException();
                    }
                })));
        assertEquals(List.of(1L, 0L), List.of(get(jobs, 0).due(), get(jobs, 150).due()));
        IntStream.rangeClosed(1, 3)
                .mapToObj(node -> CompletableFuture.runAsync(
                        () -> on(node).migrate("count", jobs, count), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        on(2).migrate("count", jobs, count);

        assertEquals(
                Collections.nCopies(350, new Job("", 1)),
                on(3).read(rows -> rows.scan(jobs).values()));
    }

    @Test
    void aMigrationShrinksPagesThatAreTooLarge() {
        Table<Integer, Job> jobs = table(Job.class);
        fill(on(1), jobs, 30, SchemaChangesTest::job);

        on(1).migrate("grow", jobs, (rows, row) -> rows.put(jobs, row.getKey(), new Job("x".repeat(40_000), 0)));

        assertEquals(40_000, get(jobs, 29).note().length());
    }

    @Test
    void bothNamesOfARenamedTableShareItsRowsIndexesAndWatches() {
        Table<Integer, Job> old = table(Job.class);
        Table<Integer, Job> renamed = Table.of(name + " new", Integer.class, Job.class);
        Index<Integer, Job> byNote = renamed.unique("note");
        put(old, 0, job(0));

        assertTrue(on(1).rename(name, renamed.name()));
        assertFalse(on(2).rename(name, renamed.name()));

        var seen = new AtomicLong();
        try (var _ = on(2).watch(renamed, rows -> seen.set(rows.scan(renamed).count()))) {
            assertEquals(Optional.of(job(0)), on(3).read(rows -> rows.get(byNote, "n0")));
            cluster.await("the first view", () -> seen.get() == 1);
            put(old, 1, job(1));
            cluster.await("the watch sees the old name's write", () -> seen.get() == 2);
        }
        put(renamed, 2, job(2));
        assertEquals(job(2), get(old, 2));
        assertThrows(IllegalArgumentException.class, () -> on(1).drop("first", name));
        put(Table.of(name + " other", Integer.class, Job.class), 0, job(0));
        assertThrows(IllegalArgumentException.class, () -> on(1).rename(name + " other", renamed.name()));
    }

    @Test
    void aDroppedTableLeavesNothingAndItsNamesTakeAnotherKey() {
        Table<Integer, Job> jobs = table(Job.class);
        var _ = jobs.index("due");
        fill(on(1), jobs, 150, SchemaChangesTest::job);
        on(1).migrate("rewrite", jobs);
        on(1).rename(name, name + " new");

        assertTrue(on(2).drop("first", name + " new"));

        assertFalse(on(3).drop("first", name + " new"));
        for (byte[] prefix :
                List.of(jobs.prefix, CatalogKeys.entriesOf(jobs.prefix), CatalogKeys.progressOf(jobs.prefix))) {
            assertEquals(0, countKeys(on(1), prefix));
        }
        on(1).update(rows -> rows.put(Table.of(name, String.class, Long.class), "a", 1L)
                + rows.put(Table.of(name + " new", Long.class, Integer.class), 1L, 1));
    }

    @Test
    void theNextUseFinishesADropWhoseCallerHasCrashed() {
        Table<Integer, Job> jobs = table(Job.class);
        fill(on(1), jobs, 150, SchemaChangesTest::job);

        on(1).update(rows -> CatalogChanges.beginDrop(rows.requireUpdate(), "first", name));

        assertEquals(List.of(), on(2).read(rows -> rows.scan(jobs).keys()));
    }

    @Test
    void aFullQuotaStopsNeitherANewFieldNorADrop() {
        record Owned(String note, long due, String owner) {}
        try (var small = SwitchedCluster.start(1, () -> new TableMachine().bytesMax(2_000))) {
            Tables tables = small.machine(small.node(1)).tables();
            Table<Integer, Job> jobs = table(Job.class);
            tables.update(rows -> rows.put(jobs, 0, new Job("x".repeat(1_650), 0)));
            assertRefused(FULL, "quota", () -> tables.update(rows -> rows.put(jobs, 1, job(1))));

            tables.update(rows -> rows.put(table(Owned.class), 0, new Owned("x".repeat(1_637), 0, null)));

            assertTrue(tables.drop("first", name));
        }
    }

    @Test
    void theCheckOfABackupTellsAMisspelledTableFromANewOrEmptyOne(@TempDir Path home) throws Exception {
        Table<Integer, Job> emptied = table(Job.class);
        put(emptied, 0, job(0));
        on(1).update(rows -> rows.delete(emptied, 0));
        cluster.node(1).backup(home.resolve("backup"));
        Table<Integer, Job> other = Table.of(name + "s", Integer.class, Job.class);

        try (var check = TableCheck.of(home.resolve("backup"))) {
            String missing = assertThrows(AssertionError.class, () -> check.assertFits(other))
                    .getMessage();
            assertTrue(missing.startsWith("the backup has no table " + other), missing);
            check.assertNew(other);
            assertEquals(0, check.assertFits(emptied));
            assertThrows(AssertionError.class, () -> check.assertNew(emptied));

            check.tables().rename(name, other.name());
            assertEquals(0, check.assertFits(other));
        }
    }

    @Test
    void aTestChecksANewBuildAgainstABackup(@TempDir Path home) throws Exception {
        record Narrow(String note, byte due) {}
        fill(on(1), table(Job.class), 3, key -> new Job("same", 100L * key));
        cluster.node(1).backup(home.resolve("backup"));
        Table<Integer, Job> unique = table(Job.class);
        var _ = unique.unique("note");

        try (var check = TableCheck.of(home.resolve("backup"))) {
            assertEquals(6, check.assertFits(timed(), table(Commented.class).renamed("note", "comment")));
            List<String> problems = assertThrows(
                            AssertionError.class,
                            () -> check.assertFits(table(Commented.class), table(Narrow.class), unique))
                    .getMessage()
                    .lines()
                    .toList();

            assertEquals(3, problems.size(), problems::toString);
            assertTrue(problems.get(0).contains("[note]"), problems::toString);
            assertTrue(problems.get(1).matches("the row 2 of .*due.*"), problems::toString);
            assertTrue(problems.get(2).contains("the row 1 of " + name + " and the row 0 of"), problems::toString);
        }
    }
}
