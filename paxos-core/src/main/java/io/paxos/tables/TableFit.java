// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.tables.catalog.Catalog;
import io.paxos.internal.tables.catalog.CatalogRow;
import io.paxos.internal.tables.catalog.IndexDefinition;
import io.paxos.internal.tables.catalog.SchemaFit;
import io.paxos.internal.tables.catalog.StoredIndex;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The result of comparing one {@link Table} with one state of its catalog. Immutable. */
final class TableFit {
    /** The bytes with which the rows begin. */
    final byte[] prefix;

    /** The catalog that the cluster has. */
    final Catalog stored;

    /** That catalog with the fields of this build, but without its new indexes. */
    final Catalog planned;

    /** The name and the shape of the keys, as the table stores them. */
    final String declaration;

    final byte[] declarationBytes;

    /** The declared indexes that the catalog lacks. */
    final List<IndexDefinition> missing;

    /** The indexes of other builds that normalize a text. This build's constructor may not do so. */
    final List<IndexDefinition> normalizedByOthers;

    /** The background work that this table needs. */
    final List<TableJob> jobs = new ArrayList<>();

    /** The indexes on the fields that this build is the first to convert. Old code then cannot use the table. */
    final List<IndexDefinition> converted;

    private final byte @Nullable [] bytes;
    private final Map<Index<?, ?>, IndexDefinition> definitions = new LinkedHashMap<>();
    private final Map<Index<?, ?>, StoredIndex> storedIndexes = new HashMap<>();
    private final @Nullable SchemaFit schema;
    private final boolean isRecorded;

    /** @throws IllegalArgumentException if the table's record does not fit the catalog */
    TableFit(Table<?, ?> table, CatalogRow row) {
        this.prefix = row.prefix();
        this.bytes = row.bytes();
        this.stored = row.decode(table.name());
        this.declaration = stored.names().getFirst() + " with the key " + table.keys.name();
        this.declarationBytes = declaration.getBytes(UTF_8);
        Catalog keyed = stored.isDropping() ? stored : stored.withKeyConstants(table.keys.constants());
        SchemaFit fields = table.isJson() && !stored.isDropping()
                ? new SchemaFit(table.json().outline(), table.changes, keyed)
                : null;
        this.schema = fields;
        this.planned = fields == null ? keyed : fields.catalog();
        if (fields != null) {
            List<IndexDefinition> existing = planned.indexes().stream()
                    .filter(StoredIndex::isMaintained)
                    .map(StoredIndex::definition)
                    .toList();
            table.indexes.forEach(index -> add(index, index.definitionIn(fields).stableAmong(existing)));
        }
        this.missing = definitions.values().stream()
                .filter(definition -> planned.indexOf(definition).isEmpty() && !planned.isSuperseded(definition))
                .distinct()
                .toList();
        this.normalizedByOthers = stored.indexes().stream()
                .filter(StoredIndex::isMaintained)
                .map(StoredIndex::definition)
                .filter(definition -> definition.hasTextRules() && !definitions.containsValue(definition))
                .toList();
        this.converted = planned.row().countConversions() > stored.row().countConversions()
                ? findConverted(stored, planned, missing)
                : List.of();
        this.isRecorded = missing.isEmpty() && planned.equals(stored);
        if (!stored.indexes().stream().allMatch(StoredIndex::isMaintained)) {
            jobs.add(TableJob.cleaning(table.name()));
        }
    }

    private static List<IndexDefinition> findConverted(Catalog stored, Catalog planned, List<IndexDefinition> missing) {
        Stream<IndexDefinition> ending = stored.indexes().stream()
                .filter(StoredIndex::isMaintained)
                .map(StoredIndex::definition)
                .filter(planned::isSuperseded);
        return Stream.concat(ending, missing.stream().filter(IndexDefinition::hasConvertedField))
                .toList();
    }

    private void add(Index<?, ?> index, IndexDefinition definition) {
        definitions.put(index, definition);
        stored.indexOf(definition).ifPresent(found -> storedIndexes.put(index, found));
        if (!isReady(index) && !isSuperseded(index)) {
            jobs.add(TableJob.building(index));
        }
    }

    boolean isFor(CatalogRow row, int indexCount) {
        return hasIndexes(indexCount) && Arrays.equals(bytes, row.bytes());
    }

    /** A class can declare a further index at any time. */
    boolean hasIndexes(int count) {
        return definitions.size() == count;
    }

    /** Returns whether the catalog already has all that this build declares. */
    boolean isRecorded() {
        return isRecorded;
    }

    boolean declares(IndexDefinition definition) {
        return definitions.containsValue(definition);
    }

    Optional<StoredIndex> storedOf(Index<?, ?> index) {
        return Optional.ofNullable(storedIndexes.get(index));
    }

    boolean isReady(Index<?, ?> index) {
        return storedOf(index)
                .filter(found -> found.state() == StoredIndex.State.READY)
                .isPresent();
    }

    boolean isSuperseded(Index<?, ?> index) {
        return planned.isSuperseded(Objects.requireNonNull(definitions.get(index)));
    }

    byte[] toCode(byte[] row) {
        return schema == null ? row : schema.translation().toCode(row);
    }

    byte[] toStored(byte[] row) {
        return schema == null ? row : schema.translation().toStored(row);
    }
}
