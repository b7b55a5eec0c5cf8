// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.catalog.CatalogChanges;
import io.paxos.internal.tables.catalog.CatalogRow;
import io.paxos.internal.tables.catalog.IndexDefinition;
import io.paxos.internal.tables.catalog.IndexedRows;
import io.paxos.internal.tables.catalog.PageEnd;
import io.paxos.internal.tables.catalog.PageStart;
import io.paxos.internal.tables.catalog.RowPages;
import io.paxos.internal.tables.catalog.StoredIndex;
import io.paxos.internal.tables.codec.OrderedText;
import io.paxos.internal.tables.state.CatalogKeys;
import io.paxos.internal.tables.state.StoredRow;
import io.paxos.internal.tables.state.TableLimits;
import java.util.Arrays;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Work that takes many updates. Any node can run any page of it, at any time.
 *
 * @param name describes the work, and identifies it on one node
 * @param index the index that it builds, or null
 * @param page the function of one update
 */
record TableJob(String name, @Nullable Index<?, ?> index, BiFunction<Rows, PageStart, PageEnd> page) {
    static final String SWITCH_ADVICE = " must wait until all members run library 0.7.0 or later";

    /** Has no page. A caller that waits for it only waits until the log uses the formats of version 0.7. */
    static final TableJob SWITCH = new TableJob("the switch of formats", null, (_, _) -> PageEnd.DONE);

    static TableException beforeSwitch(String subject) {
        return new TableException(subject + SWITCH_ADVICE, SWITCH);
    }

    static TableException notBuilt(Index<?, ?> index) {
        return new TableException(index + " is not built yet", building(index));
    }

    /** Deletes a table that is being dropped, or its dropped indexes. */
    static TableJob cleaning(String table) {
        return new TableJob(
                "deleting the dropped data of " + table,
                null,
                (rows, start) -> CatalogChanges.clean(rows.requireUpdate(), table, start.rowsMax()));
    }

    static <K, V> TableJob migrating(String name, Table<K, V> table, BiConsumer<Rows, Map.Entry<K, V>> function) {
        byte[] encoded = encodeMigration(name);
        return new TableJob("the migration " + name, null, (rows, start) -> {
            OpenTable<K, V> open = rows.use(table);
            return RowPages.visit(
                    rows.requireUpdate(),
                    open.prefix,
                    CatalogKeys.migrationOf(open.prefix, encoded),
                    start,
                    row -> function.accept(rows, Map.entry(table.decodeKey(row.key()), rows.decode(open, row))));
        });
    }

    private static byte[] encodeMigration(String name) {
        checkArgument(!name.isBlank(), "the name of a migration is blank");
        return CallFailures.requireSize("the name of a migration", OrderedText.encode(name), TableLimits.KEY_BYTES_MAX);
    }

    /**
     * Begins the conversion of an indexed field, and returns whether it has written. A finished migration begins none,
     * because its call stays in the code of later builds.
     */
    static boolean beginConversion(Rows rows, String migration, Table<?, ?> table) {
        UpdateAttempt update = rows.requireUpdate();
        var _ = CatalogRow.read(update, table.prefix);
        OpenTable<?, ?> open = rows.use(table);
        return open.awaitsMigration()
                && !RowPages.isFinished(update, CatalogKeys.migrationOf(open.prefix, encodeMigration(migration)))
                && open.recordWithConversions(update);
    }

    static <K, V> TableJob building(Index<K, V> index) {
        return new TableJob("building " + index, index, (rows, start) -> build(rows, index, start));
    }

    /** Writers maintain the index from its first page on, so the pages need to cover only the older rows. */
    private static <K, V> PageEnd build(Rows rows, Index<K, V> index, PageStart start) {
        UpdateAttempt update = rows.requireUpdate();
        var _ = CatalogRow.read(update, index.table.prefix);
        if (!rows.use(index.table).exists) {
            return PageEnd.DONE;
        }
        OpenTable<K, V> open = rows.useForWrite(index.table);
        if (open.fit.isReady(index) || open.fit.isSuperseded(index)) {
            return PageEnd.DONE;
        }
        StoredIndex stored = open.fit.storedOf(index).orElseThrow(() -> beforeSwitch(index.toString()));
        IndexedRows writer = open.writer(update);
        byte[] progressKey = CatalogKeys.buildOf(open.prefix, stored.id());
        PageEnd end = RowPages.visit(update, open.prefix, progressKey, start, row -> {
            byte[] value = open.asWrittenToday(stored.definition(), row);
            if (!Arrays.equals(value, row.value())) {
                requireKnownDefaults(index, stored.definition(), row, value);
                var _ = open.decode(row, true);
                writer.write(row.key(), value);
            }
            writer.cover(stored, row.key(), value);
        });
        if (end.isDone()) {
            update.put(progressKey, null);
            CatalogRow.write(update, open.fit.stored.withState(stored::equals, StoredIndex.State.READY));
        }
        return end;
    }

    /** Old code could insert further rows without the field, and the index would have them in a wrong place. */
    private static void requireKnownDefaults(Index<?, ?> index, IndexDefinition stored, StoredRow row, byte[] today) {
        for (int i = 0; i < index.fields.size(); i++) {
            if (stored.missesDefault(i, row.value(), today)) {
                throw new TableException(
                        TableException.Reason.INCOMPATIBLE,
                        index.table.describe(row.key()) + " has no value under " + index.fields.get(i)
                                + ", but this code reads one. When no old code runs, call Tables.migrate to store it");
            }
        }
    }
}
