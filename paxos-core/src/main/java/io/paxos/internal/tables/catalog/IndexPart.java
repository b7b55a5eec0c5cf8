// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import static io.paxos.internal.base.Checks.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.json.JsonSlice;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One field of an index.
 *
 * @param isPrimitive whether a missing field counts as 0 or false, as it does in a read
 */
public record IndexPart(List<FieldStep> path, IndexKind kind, boolean isPrimitive) {
    private static final JsonSlice ZERO = JsonSlice.of("0".getBytes(UTF_8));
    private static final JsonSlice FALSE = JsonSlice.of("false".getBytes(UTF_8));

    public IndexPart {
        checkArgument(!path.isEmpty(), "a field of an index needs a path");
    }

    /** Returns this field's value among those of a row, or null. */
    @Nullable
    JsonSlice valueIn(Map<String, JsonSlice> row) {
        Map<String, JsonSlice> members = row;
        for (int i = 0; i < path.size() - 1; i++) {
            JsonSlice inner = path.get(i).valueIn(members);
            if (inner == null || inner.isNull()) {
                return null;
            }
            members = inner.members();
        }
        JsonSlice value = path.getLast().valueIn(members);
        return value != null || !isPrimitive ? value : kind == IndexKind.BOOLEAN ? FALSE : ZERO;
    }
}
