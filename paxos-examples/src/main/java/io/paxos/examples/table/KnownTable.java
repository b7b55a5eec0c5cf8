// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.catalog.Catalog;
import io.paxos.internal.tables.catalog.CatalogRow;
import io.paxos.internal.tables.catalog.IndexDefinition;
import io.paxos.internal.tables.catalog.IndexedRows;
import io.paxos.internal.tables.catalog.StoredIndex;
import io.paxos.internal.tables.catalog.TextRule;
import io.paxos.internal.tables.state.CatalogKeys;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StoredRow;
import io.paxos.internal.tables.state.TableLimits;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One table, as the cluster describes it. */
@SuppressWarnings("ArrayRecordComponent") // Tables are not compared.
record KnownTable(byte[] prefix, KeyText keys, Catalog catalog) implements IndexedRows.Refusals {
    /** Separates the first name and the type of the keys in a declaration. */
    private static final String WITH_KEY = " with the key ";

    /** A row would have the values of another one in a unique index. */
    static final class DuplicateValues extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        final byte[] rowKey;

        DuplicateValues(byte[] rowKey, String message) {
            super(message);
            this.rowKey = rowKey;
        }
    }

    /** Returns the table with this present or former name. */
    static Optional<KnownTable> find(RowSource rows, String name) {
        byte[] prefix = RowKeys.prefixOf(name);
        rows.expect(KeySpan.of(RowKeys.declarationOf(prefix)));
        return at(rows, CatalogRow.read(rows, prefix).prefix());
    }

    /** @throws IllegalArgumentException if there is no such table */
    static KnownTable require(RowSource rows, String name) {
        KeyText.requireDecoded(name);
        return find(rows, name)
                .orElseThrow(() -> new IllegalArgumentException("there is no table " + name + "; the tables are "
                        + all(rows).stream().map(KnownTable::name).toList()));
    }

    /** Returns the table whose rows have this prefix. One that is being dropped lacks some rows, and does not count. */
    static Optional<KnownTable> at(RowSource rows, byte[] prefix) {
        rows.expect(KeySpan.of(CatalogKeys.catalogOf(prefix)));
        byte[] stored = rows.get(RowKeys.declarationOf(prefix));
        String declaration = stored == null ? "" : new String(stored, UTF_8);
        int nameEnd = declaration.lastIndexOf(WITH_KEY);
        if (nameEnd < 0) {
            return Optional.empty();
        }
        Catalog catalog = CatalogRow.read(rows, prefix).decode(declaration.substring(0, nameEnd));
        return catalog.isDropping()
                ? Optional.empty()
                : Optional.of(new KnownTable(
                        prefix, KeyText.of(declaration.substring(nameEnd + WITH_KEY.length())), catalog));
    }

    static List<KnownTable> all(RowSource rows) {
        List<byte[]> prefixes = new ArrayList<>();
        RowSource.Cursor declarations = rows.scan(RowKeys.allDeclarations(), false);
        for (StoredRow each = declarations.next(); each != null; each = declarations.next()) {
            prefixes.add(RowKeys.prefixIn(each.key()));
            rows.expect(KeySpan.of(CatalogKeys.catalogOf(each.key())));
        }
        return prefixes.stream()
                .flatMap(prefix -> at(rows, prefix).stream())
                .sorted(Comparator.comparing(KnownTable::name))
                .toList();
    }

    /** Returns an empty table with this name, and with the key, the fields and the indexes of another one. */
    static KnownTable like(String name, KeyText keys, Catalog other) {
        Catalog catalog = new Catalog(
                        List.of(name),
                        name,
                        false,
                        other.keyConstants(),
                        other.row(),
                        other.retired(),
                        other.indexes().stream()
                                .filter(StoredIndex::isMaintained)
                                .toList())
                .withState(_ -> true, StoredIndex.State.READY);
        return new KnownTable(catalog.prefix(), keys, catalog);
    }

    void create(UpdateAttempt update) {
        update.put(RowKeys.declarationOf(prefix), (name() + WITH_KEY + keys.type()).getBytes(UTF_8));
        CatalogRow.write(update, catalog);
    }

    String name() {
        return catalog.name();
    }

    /** Returns false if the values have a codec of the application, or no write since library 0.6.0. */
    boolean hasSchema() {
        return !catalog.row().types().isEmpty();
    }

    List<StoredIndex> indexes() {
        return catalog.indexes().stream().filter(StoredIndex::isMaintained).toList();
    }

    /** Returns the whole key of a row, from the command line. */
    byte[] keyOf(String argument) {
        return keyWith(keys.parse(argument, catalog.keyConstants()));
    }

    byte[] keyWith(byte[] encoded) {
        AllowedRange.require("size of the key", encoded.length, 0, TableLimits.KEY_BYTES_MAX);
        return RowKeys.concat(prefix, encoded);
    }

    /** @throws IllegalArgumentException if a row is too large, or an index could not hold it */
    void requireStorable(byte[] key, byte[] value) {
        AllowedRange.require("size of the value", value.length, 0, TableLimits.VALUE_BYTES_MAX);
        for (StoredIndex index : indexes()) {
            IndexDefinition definition = index.definition();
            if (IndexedRows.findEntry(index, new StoredRow(key, value)) == null) {
                throw new IllegalArgumentException(catalog.describe(definition)
                        + " cannot hold the row, because a field is missing, too long, or not converted");
            }
            TextRule broken =
                    definition.hasTextRules() ? definition.findBrokenRule(value).orElse(null) : null;
            if (broken != null) {
                throw new IllegalArgumentException(
                        catalog.describe(definition) + " holds only texts " + broken.description());
            }
        }
    }

    /** Returns, for each unique index, the entries that another row with these values would have. */
    Map<StoredIndex, KeySpan> uniqueSpansOf(byte[] value) {
        Map<StoredIndex, KeySpan> spans = new LinkedHashMap<>();
        for (StoredIndex index : catalog.indexes()) {
            if (index.isMaintained() && index.definition().isUnique()) {
                index.definition()
                        .findValues(value)
                        .filter(values -> !values.hasNull())
                        .map(values -> RowKeys.concat(CatalogKeys.entriesOf(prefix, index.id()), values.bytes()))
                        .ifPresent(start -> spans.put(index, KeySpan.startingWith(start)));
            }
        }
        return spans;
    }

    /** Writes or deletes a row, together with its entries in all indexes. */
    void write(UpdateAttempt update, Write row) {
        new IndexedRows(update, catalog, this).write(row.key(), row.value());
    }

    @Override
    public String describe(byte[] rowKey) {
        return "the row " + keys.format(rowKey) + " of " + name();
    }

    @Override
    public RuntimeException duplicate(String index, byte[] rowKey, byte[] otherKey) {
        return new DuplicateValues(
                rowKey, describe(rowKey) + " and " + describe(otherKey) + " would have the same values in " + index);
    }

    @Override
    public RuntimeException unfit(String index, byte[] rowKey, IllegalArgumentException cause) {
        return new IllegalArgumentException(
                index + " cannot hold " + describe(rowKey) + ": " + cause.getMessage(), cause);
    }
}
