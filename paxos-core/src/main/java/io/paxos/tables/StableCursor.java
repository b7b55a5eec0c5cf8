// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.catalog.IndexedRows;
import io.paxos.internal.tables.catalog.StoredIndex;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.StoredRow;
import org.jspecify.annotations.Nullable;

/**
 * Passes a range while the function writes into it. A cursor that followed those writes would meet a row again at its
 * new place. Adding 10 to all prices below 100 would then turn 5 into 105.
 */
final class StableCursor implements RowSource.Cursor {
    private final RowSource source;
    private final byte[] rowPrefix;
    private final KeySpan span;
    private final RowSource.Cursor frozen;

    /** Null for the order of the keys. */
    private final @Nullable StoredIndex index;

    /** @param prefix the bytes with which the scanned keys begin */
    StableCursor(RowSource source, OpenTable<?, ?> table, ScanRange<?, ?> range, byte[] prefix, boolean isDescending) {
        Index<?, ?> declared = range.index();
        this.source = source;
        this.rowPrefix = table.prefix;
        this.span = range.below(prefix);
        this.frozen = source.scanFrozen(span, isDescending);
        this.index = declared == null ? null : table.fit.storedOf(declared).orElseThrow();
    }

    @Override
    public @Nullable StoredRow next() {
        for (StoredRow former = frozen.next(); former != null; former = frozen.next()) {
            StoredRow present = source.hasWritten(former.key()) ? findPresent(former) : former;
            if (present != null) {
                return present;
            }
        }
        return null;
    }

    /** Returns null if the row has left the range. A former entry of an index still names its row. */
    private @Nullable StoredRow findPresent(StoredRow former) {
        byte[] key = index == null ? former.key() : IndexedRows.rowKeyOf(former, rowPrefix);
        byte[] value = source.get(key);
        if (value == null) {
            return null;
        }
        StoredRow row = new StoredRow(key, value);
        if (index == null) {
            return row;
        }
        byte[] entry = IndexedRows.findEntry(index, row);
        return entry != null && span.contains(entry) ? former : null;
    }
}
