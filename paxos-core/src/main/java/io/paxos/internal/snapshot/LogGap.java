// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.Value;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Marks missing slots in the log of a restored snapshot. It is stored as the value of the last missing slot, and is
 * shorter than any batch. Internal: applications must not depend on this class.
 *
 * @param lastDependentSlot the log up to this slot must be left out, unless the store includes the missing slots
 */
public record LogGap(long lastDependentSlot) {

    /** Returns the gap, or null if the value is a batch. */
    public static @Nullable LogGap decode(Value value) {
        return value.length() == Long.BYTES ? new LogGap(value.buffer().getLong(0)) : null;
    }

    public Value encode() {
        return Value.of(
                ByteBuffer.allocate(Long.BYTES).putLong(lastDependentSlot).array());
    }
}
