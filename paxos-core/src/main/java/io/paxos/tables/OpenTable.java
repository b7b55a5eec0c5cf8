// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.catalog.Catalog;
import io.paxos.internal.tables.catalog.CatalogRow;
import io.paxos.internal.tables.catalog.IndexDefinition;
import io.paxos.internal.tables.catalog.IndexedRows;
import io.paxos.internal.tables.catalog.StoredIndex;
import io.paxos.internal.tables.state.CatalogKeys;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StoredRow;
import io.paxos.internal.tables.state.TableLimits;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** One table in one run of a function, with the catalog that this run sees. */
final class OpenTable<K, V> implements IndexedRows.Refusals {
    final Table<K, V> table;
    final byte[] prefix;
    final TableFit fit;
    final boolean exists;

    private final RowSource source;

    /** @throws TableException if the table is being dropped, or its key or record does not fit the stored rows */
    OpenTable(Table<K, V> table, RowSource source) {
        this.table = table;
        this.source = source;
        if (source.isRemote()) {
            source.expect(KeySpan.of(CatalogKeys.catalogOf(table.lastPrefix())));
            source.expect(KeySpan.of(RowKeys.declarationOf(table.lastPrefix())));
        }
        CatalogRow row = CatalogRow.peek(source, table.prefix);
        this.prefix = row.prefix();
        try {
            this.fit = table.fitOf(row);
        } catch (IllegalArgumentException misfit) {
            confirmCatalog(source, table);
            throw new TableException(
                    TableException.Reason.INCOMPATIBLE, "the table " + table + ": " + misfit.getMessage(), misfit);
        }
        if (fit.stored.isDropping()) {
            confirmCatalog(source, table);
            throw new TableException("the table " + table + " is being dropped", TableJob.cleaning(table.name()));
        }
        byte[] key = RowKeys.declarationOf(prefix);
        byte[] declaration = source.peek(key);
        this.exists = declaration != null;
        if (!Arrays.equals(declaration, fit.declarationBytes)) {
            declaration = source.get(key);
        }
        if (declaration != null && !Arrays.equals(declaration, fit.declarationBytes)) {
            throw new TableException(
                    TableException.Reason.INCOMPATIBLE,
                    "the code declares " + fit.declaration + ", but the cluster has " + new String(declaration, UTF_8)
                            + "; use the old key, or a table with a new name. Tables.drop frees this name, and deletes"
                            + " any rows");
        }
    }

    /** A refusal must come from a current state, although the update may use no key of the table. */
    private static void confirmCatalog(RowSource source, Table<?, ?> table) {
        var _ = CatalogRow.read(source, table.prefix);
    }

    byte[] keyOf(K key) {
        return RowKeys.concat(prefix, table.encodeKey(key));
    }

    /** Returns null if no row can have so long a key. */
    byte @Nullable [] findKeyOf(K key) {
        byte[] encoded = table.keys.encode(key);
        return encoded.length > TableLimits.KEY_BYTES_MAX ? null : RowKeys.concat(prefix, encoded);
    }

    /** @param keepsAllFields whether a row with a field that this code would lose is refused */
    V decode(StoredRow row, boolean keepsAllFields) {
        return table.decodeValue(row, fit::toCode, keepsAllFields);
    }

    byte[] toStored(byte[] value) {
        return table.requireValueSize(fit.toStored(value));
    }

    /**
     * Returns the row with the indexed values that this code reads in it. The stored ones can differ: in the format of
     * library 0.6.0, before a conversion, or if a constructor changes them. Another row may lack unknown fields.
     */
    byte[] asWrittenToday(IndexDefinition index, StoredRow row) {
        byte[] rewritten = toStored(table.encodeValue(decode(row, false)));
        byte[] before =
                index.findValues(row.value()).map(IndexDefinition.Values::bytes).orElse(null);
        byte[] after =
                index.findValues(rewritten).map(IndexDefinition.Values::bytes).orElse(null);
        return Arrays.equals(before, after) ? row.value() : rewritten;
    }

    IndexedRows writer(UpdateAttempt update) {
        return new IndexedRows(update, fit.stored, this);
    }

    /**
     * Returns whether this build converts an indexed field, and no migration has begun that. Each writer computes the
     * entries from the stored JSON, so the new index needs all rows converted, and old code could use none of them.
     */
    boolean awaitsMigration() {
        return exists && !fit.converted.isEmpty();
    }

    /** @throws TableException if only a migration may add this build's declarations to the catalog */
    void requireWritable() {
        if (awaitsMigration()) {
            confirmCatalog(source, table);
            throw new TableException(
                    TableException.Reason.INCOMPATIBLE,
                    "this code converts a field of " + fit.planned.describe(fit.converted.getFirst())
                            + ", which takes the whole table from old code. To accept that, call Tables.migrate with a"
                            + " new name and this table at the start. To keep old code serving, add a field with the"
                            + " new type, write both, and then remove the former one");
        }
    }

    /** Creates the table, and adds this build's fields and indexes to its catalog. Returns whether it has written. */
    boolean record(UpdateAttempt update) {
        requireWritable();
        return recordWithConversions(update);
    }

    /** Like {@link #record}, and also begins the conversion of an indexed field. */
    boolean recordWithConversions(UpdateAttempt update) {
        boolean writesCatalog = !fit.isRecorded() && FunctionScope.usesNewFormats();
        if (writesCatalog) {
            CatalogRow.write(update, withDeclaredIndexes());
        } else if (!fit.isRecorded()) {
            requireNoCatalog();
        }
        if (!exists) {
            update.put(RowKeys.declarationOf(prefix), fit.declarationBytes.clone());
        }
        return writesCatalog || !exists;
    }

    private Catalog withDeclaredIndexes() {
        Catalog catalog = fit.planned;
        boolean isCovered = fit.missing.isEmpty() || isEmpty();
        try {
            for (IndexDefinition index : fit.missing) {
                catalog = catalog.withIndex(index, isCovered ? StoredIndex.State.READY : StoredIndex.State.BUILDING);
            }
        } catch (IllegalArgumentException full) {
            throw new TableException(TableException.Reason.INCOMPATIBLE, table + ": " + full.getMessage(), full);
        }
        return catalog;
    }

    /** A member of library 0.6.0 would neither keep values unique, nor refuse a converted row. */
    private void requireNoCatalog() {
        if (!table.changes.conversions().isEmpty() || table.indexes.stream().anyMatch(Index::isUnique)) {
            throw TableJob.beforeSwitch("a write with a unique index or a conversion of " + table);
        }
    }

    private boolean isEmpty() {
        return source.scan(KeySpan.startingWith(prefix), false).next() == null;
    }

    /**
     * Returns the bytes with which the entries of a complete index begin, or null if the table has no row to index.
     *
     * @throws TableException if the index would lack a row
     */
    byte @Nullable [] entriesOf(Index<K, V> index) {
        if (fit.isReady(index)) {
            return CatalogKeys.entriesOf(
                    prefix, fit.storedOf(index).orElseThrow().id());
        }
        confirmCatalog(source, table);
        requireCurrent(index);
        requireWritable();
        if (isEmpty()) {
            return null;
        }
        throw TableJob.notBuilt(index);
    }

    void requireCurrent(Index<K, V> index) {
        if (fit.isSuperseded(index)) {
            throw new TableException(
                    TableException.Reason.INCOMPATIBLE,
                    "newer code has converted a field of " + index + "; run that code");
        }
    }

    @Override
    public String describe(byte[] rowKey) {
        return table.describe(rowKey);
    }

    @Override
    public RuntimeException duplicate(String index, byte[] rowKey, byte[] otherKey) {
        return new TableException(
                TableException.Reason.DUPLICATE,
                describe(rowKey) + " and " + describe(otherKey) + " have the same values in " + index);
    }

    @Override
    public RuntimeException unfit(String index, byte[] rowKey, IllegalArgumentException cause) {
        return new TableException(
                TableException.Reason.INCOMPATIBLE,
                index + " cannot hold " + describe(rowKey) + ": " + cause.getMessage(),
                cause);
    }
}
