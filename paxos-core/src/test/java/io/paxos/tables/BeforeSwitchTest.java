// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.tables.TableException.Reason.NOT_READY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.internal.tables.state.CatalogKeys;
import io.paxos.typed.Codec;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** While a member may run library 0.6.0, no function writes a key or a row that such a member would not understand. */
class BeforeSwitchTest {
    record Job(String note, long due) {}

    record Commented(String comment, long due) {}

    record Timed(String note, Instant due) {}

    private static <V> Table<Integer, V> table(Class<V> type) {
        return Table.of("jobs", Integer.class, type);
    }

    /** Commits an update as a node does before the switch. */
    private static <R> R beforeSwitch(Tables tables, Function<Rows, R> function) {
        var declarations = new TableDeclarations(job -> {});
        return tables.updateAsync(outer ->
                        FunctionScope.run(function, new Rows(declarations, outer.source(), table -> {}), () -> false))
                .join();
    }

    private static void assertWaits(Executable call) {
        Throwable cause = assertThrows(CompletionException.class, call).getCause();
        assertEquals(NOT_READY, assertInstanceOf(TableException.class, cause).reason());
    }

    enum Status {
        SENT;

        @Override
        public String toString() {
            return "In the post";
        }
    }

    record Parcel(Status status) {}

    @Test
    void anIndexFindsARowWhoseOldFormatHasAnotherSpelling() {
        try (var cluster = SwitchedCluster.start(1, TableMachine::new)) {
            Tables tables = cluster.machine(cluster.node(1)).tables();
            Table<Integer, Parcel> parcels = table(Parcel.class);
            Table<Integer, String> raw = Table.of(parcels.name(), Integer.class, Codec.STRING);
            Index<Integer, Parcel> byStatus = parcels.index("status");
            beforeSwitch(tables, rows -> rows.put(parcels, 0, new Parcel(Status.SENT)));
            assertEquals(Optional.of("{\"status\":\"In the post\"}"), tables.read(rows -> rows.get(raw, 0)));

            assertEquals(
                    List.of(0),
                    tables.read(rows -> rows.scan(byStatus).prefix(Status.SENT).keys()));
        }
    }

    @Test
    void rowsKeepTheirOldFormAndTheFirstWriteAfterTheSwitchAddsTheCatalog() {
        try (var cluster = SwitchedCluster.start(1, TableMachine::new)) {
            Tables tables = cluster.machine(cluster.node(1)).tables();
            Table<Integer, Commented> renamed = table(Commented.class).renamed("note", "comment");
            Index<Integer, Commented> byDue = renamed.index("due");
            Table<Integer, Job> unique = table(Job.class);
            var _ = unique.unique("note");
            Table<Integer, Timed> timed = table(Timed.class).converting("due", Long.class, Instant::ofEpochMilli);

            beforeSwitch(tables, rows -> rows.put(renamed, 0, new Commented("a", 0)));

            assertWaits(() -> beforeSwitch(tables, rows -> rows.scan(byDue).keys()));
            assertWaits(() -> beforeSwitch(tables, rows -> rows.put(unique, 1, new Job("a", 1))));
            assertWaits(() -> beforeSwitch(tables, rows -> rows.put(timed, 0, new Timed("a", Instant.EPOCH))));
            assertEquals(Optional.of(new Timed("a", Instant.EPOCH)), beforeSwitch(tables, rows -> rows.get(timed, 0)));
            assertEquals(0, SwitchedCluster.countKeys(tables, CatalogKeys.catalogOf(renamed.prefix)));
            assertEquals(0, SwitchedCluster.countKeys(tables, CatalogKeys.entriesOf(renamed.prefix)));

            assertEquals(
                    List.of(new Commented("a", 0)),
                    tables.read(rows -> rows.scan(byDue).values()));
        }
    }
}
