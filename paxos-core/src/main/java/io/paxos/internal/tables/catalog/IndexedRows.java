// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import io.paxos.Outcome;
import io.paxos.internal.json.JsonSlice;
import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.catalog.IndexDefinition.Values;
import io.paxos.internal.tables.state.CatalogKeys;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StoredRow;
import io.paxos.internal.tables.state.TableLimits;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of one table together with their entries in all indexes of the catalog. It needs only their JSON, so
 * a build also maintains an index that it does not declare.
 *
 * <p>The key of an entry ends with that of its row, so equal values do not collide. Its value is that end's length.
 */
public final class IndexedRows {
    /** Creates the exceptions, because only the caller can name a row. */
    public interface Refusals {
        RuntimeException duplicate(String index, byte[] rowKey, byte[] otherKey);

        RuntimeException unfit(String index, byte[] rowKey, IllegalArgumentException cause);

        /** Names a row for a message. */
        String describe(byte[] rowKey);
    }

    private final UpdateAttempt update;
    private final Catalog catalog;
    private final Refusals refusals;

    public IndexedRows(UpdateAttempt update, Catalog catalog, Refusals refusals) {
        this.update = update;
        this.catalog = catalog;
        this.refusals = refusals;
    }

    /**
     * Writes a row and its entries, or throws and writes nothing.
     *
     * @param value null to delete the row
     */
    public void write(byte[] key, byte @Nullable [] value) {
        if (catalog.indexes().isEmpty()) {
            update.put(key, value);
            return;
        }
        Map<String, JsonSlice> before = findMembers(update.get(key));
        Map<String, JsonSlice> after = findMembers(value);
        List<Write> writes = new ArrayList<>();
        for (StoredIndex index : catalog.indexes()) {
            if (!index.isMaintained()) {
                continue;
            }
            byte[] oldEntry = before == null ? null : findEntry(index, key, before);
            Values values = value == null ? null : requireValues(index, key, after);
            byte[] newEntry = values == null ? null : entryOf(index, key, values);
            if (Arrays.equals(oldEntry, newEntry)) {
                continue;
            }
            if (oldEntry != null) {
                writes.add(new Write(oldEntry, null));
            }
            if (values != null) {
                writes.add(insertion(index, key, values));
            }
        }
        writes.add(new Write(key, value));
        update.putAll(writes);
    }

    /** Adds a row to an index that is being built. A writer may have added it before. */
    public void cover(StoredIndex index, byte[] key, byte[] value) {
        Write entry = insertion(index, key, requireValues(index, key, findMembers(value)));
        update.put(entry.key(), entry.value());
    }

    /** Returns whether this is an entry from which {@link #rowKeyOf} can take a key. */
    public static boolean isEntry(StoredRow row) {
        if (!CatalogKeys.isEntry(row.key()) || row.value().length != Short.BYTES) {
            return false;
        }
        int length = ByteBuffer.wrap(row.value()).getShort();
        return length >= 0 && length <= row.key().length - CatalogKeys.INDEX_PREFIX_BYTES;
    }

    /** Returns the key of an entry's row. */
    public static byte[] rowKeyOf(StoredRow entry, byte[] prefix) {
        int length = ByteBuffer.wrap(entry.value()).getShort();
        return RowKeys.concat(prefix, Arrays.copyOfRange(entry.key(), entry.key().length - length, entry.key().length));
    }

    /** Returns the key of a row's entry, or null if the index cannot hold that row. */
    public static byte @Nullable [] findEntry(StoredIndex index, StoredRow row) {
        Map<String, JsonSlice> members = findMembers(row.value());
        return members == null ? null : findEntry(index, row.key(), members);
    }

    private static @Nullable Map<String, JsonSlice> findMembers(byte @Nullable [] row) {
        try {
            return row == null ? null : JsonSlice.of(row).members();
        } catch (IllegalArgumentException noObject) {
            return null;
        }
    }

    /** An older row that the index cannot hold has no entry. Its replacement or deletion lets the build continue. */
    private static byte @Nullable [] findEntry(StoredIndex index, byte[] key, Map<String, JsonSlice> row) {
        try {
            Values values = index.definition().valuesIn(row);
            return sizeOf(key, values) <= TableLimits.KEY_BYTES_MAX ? entryOf(index, key, values) : null;
        } catch (IllegalArgumentException unfit) {
            return null;
        }
    }

    private Values requireValues(StoredIndex index, byte[] key, @Nullable Map<String, JsonSlice> row) {
        Values values;
        try {
            if (row == null) {
                throw new IllegalArgumentException("it is no object of JSON");
            }
            values = index.definition().valuesIn(row);
        } catch (IllegalArgumentException unfit) {
            throw refusals.unfit(catalog.describe(index.definition()), key, unfit);
        }
        if (sizeOf(key, values) > TableLimits.KEY_BYTES_MAX) {
            throw CallFailures.refusal(
                    Outcome.Reason.TOO_LARGE,
                    refusals.describe(key) + " has " + sizeOf(key, values) + " bytes in "
                            + catalog.describe(index.definition()) + ", but the limit is " + TableLimits.KEY_BYTES_MAX);
        }
        return values;
    }

    private static int sizeOf(byte[] key, Values values) {
        return values.bytes().length + key.length - RowKeys.PREFIX_BYTES;
    }

    private static byte[] entryOf(StoredIndex index, byte[] key, Values values) {
        return ByteBuffer.allocate(CatalogKeys.INDEX_PREFIX_BYTES + sizeOf(key, values))
                .put(CatalogKeys.entriesOf(key, index.id()))
                .put(values.bytes())
                .put(key, RowKeys.PREFIX_BYTES, key.length - RowKeys.PREFIX_BYTES)
                .array();
    }

    private Write insertion(StoredIndex index, byte[] key, Values values) {
        byte[] entry = entryOf(index, key, values);
        if (index.definition().isUnique() && !values.hasNull()) {
            requireAlone(index, key, Arrays.copyOf(entry, CatalogKeys.INDEX_PREFIX_BYTES + values.bytes().length));
        }
        short keyBytes = (short) (key.length - RowKeys.PREFIX_BYTES);
        return new Write(
                entry, ByteBuffer.allocate(Short.BYTES).putShort(keyBytes).array());
    }

    /** The scan is a read of an absence. So of two updates that insert the same values, one loses. */
    private void requireAlone(StoredIndex index, byte[] key, byte[] values) {
        RowSource.Cursor equal = update.scan(KeySpan.startingWith(values), false);
        for (StoredRow entry = equal.next(); entry != null; entry = equal.next()) {
            byte[] other = rowKeyOf(entry, Arrays.copyOf(key, RowKeys.PREFIX_BYTES));
            if (!Arrays.equals(other, key)) {
                throw refusals.duplicate(catalog.describe(index.definition()), key, other);
            }
        }
    }
}
