// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.json.JsonSlice;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What an index holds. Two builds share an index if their definitions are equal. */
public record IndexDefinition(boolean isUnique, List<IndexPart> parts) {
    public static final int PARTS_MAX = 8;

    public IndexDefinition {
        AllowedRange.require("fields of an index", parts.size(), 1, PARTS_MAX);
    }

    /**
     * The encoded values of one row.
     *
     * @param hasNull whether one of them is null. Such values are never duplicates
     */
    @SuppressWarnings("ArrayRecordComponent") // Callers compare the bytes.
    public record Values(byte[] bytes, boolean hasNull) {}

    /** @throws IllegalArgumentException if the index cannot hold a value of the row */
    Values valuesIn(Map<String, JsonSlice> row) {
        var bytes = new ByteArrayOutputStream();
        boolean hasNull = false;
        for (IndexPart part : parts) {
            JsonSlice value = part.valueIn(row);
            hasNull |= value == null || value.isNull();
            part.kind().write(value, bytes);
        }
        return new Values(bytes.toByteArray(), hasNull);
    }

    /** Returns the values of a stored row, unless the index cannot hold them. */
    public Optional<Values> findValues(byte[] row) {
        try {
            return Optional.of(valuesIn(JsonSlice.of(row).members()));
        } catch (IllegalArgumentException unfit) {
            return Optional.empty();
        }
    }

    /** Returns whether a stored row has each field, so that no default or conversion of the code can replace one. */
    public boolean isCompleteIn(byte[] row) {
        return findValues(row).filter(values -> !values.hasNull()).isPresent()
                && parts.stream()
                        .filter(IndexPart::isPrimitive)
                        .allMatch(part -> new IndexPart(part.path(), part.kind(), false)
                                        .valueIn(JsonSlice.of(row).members())
                                != null);
    }
}
