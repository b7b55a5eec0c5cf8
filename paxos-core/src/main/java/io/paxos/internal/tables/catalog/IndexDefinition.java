// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.json.JsonSlice;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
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
     * @param hasNull whether the row has null or nothing in one field. Such values are never duplicates
     */
    @SuppressWarnings("ArrayRecordComponent") // Callers compare the bytes.
    public record Values(byte[] bytes, boolean hasNull) {}

    /** @throws IllegalArgumentException if the index cannot hold a value of the row */
    Values valuesIn(Map<String, JsonSlice> row) {
        var bytes = new ByteArrayOutputStream();
        boolean hasNull = false;
        for (IndexPart part : parts) {
            hasNull |= !part.isSetIn(row);
            part.kind().write(part.valueIn(row), bytes);
        }
        return new Values(bytes.toByteArray(), hasNull);
    }

    /**
     * Returns this definition, unless an existing one differs only in its defaults. A default may come from the clock,
     * and each start would then add an index. So the result counts such a default as computed.
     */
    public IndexDefinition stableAmong(List<IndexDefinition> existing) {
        if (existing.contains(this)) {
            return this;
        }
        IndexDefinition stable = this;
        for (IndexDefinition other : existing) {
            if (other.agreedWith(this).equals(agreedWith(other))) {
                stable = stable.agreedWith(other);
            }
        }
        return stable;
    }

    /** Keeps only the defaults on which the other definition agrees. */
    private IndexDefinition agreedWith(IndexDefinition other) {
        List<IndexPart> agreed = new ArrayList<>(parts);
        for (int i = 0; i < Math.min(parts.size(), other.parts.size()); i++) {
            IndexPart part = parts.get(i);
            agreed.set(
                    i,
                    new IndexPart(
                            part.path(),
                            part.kind(),
                            part.defaults().agreedWith(other.parts.get(i).defaults()),
                            part.rules()));
        }
        return new IndexDefinition(isUnique, agreed);
    }

    public boolean hasConvertedField() {
        return parts.stream().flatMap(part -> part.path().stream()).anyMatch(step -> step.form() > 0);
    }

    public boolean hasTextRules() {
        return parts.stream().anyMatch(part -> !part.rules().isEmpty());
    }

    /** Returns a rule that a text of the row breaks. The index must be able to hold the row. */
    public Optional<TextRule> findBrokenRule(byte[] row) {
        Map<String, JsonSlice> members = JsonSlice.of(row).members();
        return parts.stream()
                .flatMap(part -> part.findBrokenRule(members).stream())
                .findFirst();
    }

    /** Returns the values of a stored row, unless the index cannot hold them. */
    public Optional<Values> findValues(byte[] row) {
        try {
            return Optional.of(valuesIn(JsonSlice.of(row).members()));
        } catch (IllegalArgumentException unfit) {
            return Optional.empty();
        }
    }

    /** Returns whether a build has given one field of a stored row a default that the index does not know. */
    public boolean missesDefault(int part, byte[] row, byte[] rewritten) {
        var alone = new IndexDefinition(false, List.of(parts.get(part)));
        Values before = alone.findValues(row).orElse(null);
        Values after = alone.findValues(rewritten).orElse(null);
        return before != null && before.hasNull && after != null && !Arrays.equals(before.bytes, after.bytes);
    }
}
