// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.json.JsonSlice;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One field of an index.
 *
 * @param rules how the builds that declare the index normalize a text
 */
public record IndexPart(List<FieldStep> path, IndexKind kind, FieldDefaults defaults, List<TextRule> rules) {
    public IndexPart {
        checkArgument(!path.isEmpty(), "a field of an index needs a path");
    }

    /** Returns the value that a read gives this field, or null. */
    @Nullable
    JsonSlice valueIn(Map<String, JsonSlice> row) {
        Map<String, JsonSlice> parent = parentIn(row);
        return parent == null ? null : defaults.applyTo(path.getLast().valueIn(parent));
    }

    /** Returns whether the row itself has a value other than null. */
    boolean isSetIn(Map<String, JsonSlice> row) {
        Map<String, JsonSlice> parent = parentIn(row);
        JsonSlice value = parent == null ? null : path.getLast().valueIn(parent);
        return value != null && !value.isNull();
    }

    /** Returns a rule that the row's own text breaks. */
    Optional<TextRule> findBrokenRule(Map<String, JsonSlice> row) {
        JsonSlice value = isSetIn(row) ? valueIn(row) : null;
        return rules.stream()
                .filter(rule -> value != null && !rule.holdsFor(value.content()))
                .findFirst();
    }

    private @Nullable Map<String, JsonSlice> parentIn(Map<String, JsonSlice> row) {
        Map<String, JsonSlice> members = row;
        for (int i = 0; i < path.size() - 1; i++) {
            JsonSlice inner = path.get(i).valueIn(members);
            if (inner == null || inner.isNull()) {
                return null;
            }
            members = inner.members();
        }
        return members;
    }
}
