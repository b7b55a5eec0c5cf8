// SPDX-License-Identifier: Apache-2.0
package io.paxos.snapshot;

import io.paxos.model.Batch;
import io.paxos.model.Internal;
import io.paxos.model.Value;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Lowers the commit time in the log of a restored snapshot. Only a state machine can rewrite the time in a store, so
 * the first start does that. Earlier releases refuse the entry as a batch of an unknown format level. Internal:
 * applications must not depend on this class.
 *
 * @param micros the highest commit time with which the log continues
 */
@Internal
public record CommitTimeReset(long micros) {
    private static final short FORMAT_LEVEL = (short) 0xFFFF;
    private static final int BYTES = Batch.HEADER_BYTES + Long.BYTES;

    /** Returns the reset, or null for any other entry. */
    public static @Nullable CommitTimeReset decode(Value value) {
        return value.length() == BYTES && value.buffer().getShort(0) == FORMAT_LEVEL
                ? new CommitTimeReset(value.buffer().getLong(Batch.HEADER_BYTES))
                : null;
    }

    public Value encode() {
        return Value.of(ByteBuffer.allocate(BYTES)
                .putShort(FORMAT_LEVEL)
                .putLong(Batch.HEADER_BYTES, micros)
                .array());
    }
}
