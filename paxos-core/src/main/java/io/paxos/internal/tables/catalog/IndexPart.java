// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.json.JsonSlice;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One field of an index. */
public record IndexPart(List<FieldStep> path, IndexKind kind, FieldDefaults defaults) {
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
