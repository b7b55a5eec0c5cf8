// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.catalog.IndexDefinition;
import io.paxos.internal.tables.catalog.IndexDefinition.Values;
import io.paxos.internal.tables.catalog.IndexedRows;
import io.paxos.internal.tables.catalog.RowPages;
import io.paxos.internal.tables.catalog.StoredIndex;
import io.paxos.internal.tables.runtime.PagedRuns;
import io.paxos.internal.tables.state.CatalogKeys;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StoredRow;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Guards a declared unique index that is being built. It lacks some rows, so it cannot tell whether new values are
 * free. A build without the declaration does not wait, because it neither relies on the index, nor can finish it.
 */
final class UnfinishedUnique {
    private UnfinishedUnique() {}

    /** @throws TableException unless the put keeps the row's values, has a null, or repairs a duplicate */
    static void requireDecidable(OpenTable<?, ?> open, Index<?, ?> index, UpdateAttempt update, StoredRow put) {
        StoredIndex stored = open.fit.storedOf(index).orElse(null);
        Values after = stored == null
                ? null
                : stored.definition().findValues(put.value()).orElse(null);
        if (stored == null || after == null || after.hasNull()) {
            return;
        }
        byte[] present = update.get(put.key());
        Values before = present == null ? null : valuesOf(open, stored, new StoredRow(put.key(), present));
        if (before == null
                || !(Arrays.equals(before.bytes(), after.bytes())
                        || stopsBuilding(open, stored, update, put.key(), before))) {
            throw TableJob.notBuilt(index);
        }
    }

    /** The other row of a reported duplicate has an entry, or is in the page that has failed. */
    private static boolean stopsBuilding(
            OpenTable<?, ?> open, StoredIndex index, UpdateAttempt update, byte[] key, Values values) {
        if (values.hasNull()) {
            return false;
        }
        byte[] equal = RowKeys.concat(CatalogKeys.entriesOf(open.prefix, index.id()), values.bytes());
        RowSource.Cursor entries = update.scan(KeySpan.startingWith(equal), false);
        for (StoredRow entry = entries.next(); entry != null; entry = entries.next()) {
            if (!Arrays.equals(IndexedRows.rowKeyOf(entry, open.prefix), key)) {
                return true;
            }
        }
        byte[] progress = update.get(CatalogKeys.buildOf(open.prefix, index.id()));
        RowSource.Cursor page = RowPages.rowsAfter(update, open.prefix, progress);
        for (int count = 0; count < PagedRuns.URGENT_ROWS_MAX; count++) {
            StoredRow row = page.next();
            if (row == null) {
                break;
            }
            Values other = Arrays.equals(row.key(), key) ? null : valuesOf(open, index, row);
            if (other != null && Arrays.equals(other.bytes(), values.bytes())) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable Values valuesOf(OpenTable<?, ?> open, StoredIndex index, StoredRow row) {
        IndexDefinition definition = index.definition();
        return definition.findValues(open.asWrittenToday(definition, row)).orElse(null);
    }
}
