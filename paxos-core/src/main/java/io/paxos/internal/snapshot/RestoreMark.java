// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Value;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An entry in the log of a restored snapshot that changes the tables. Only a state machine can read the tables in a
 * store, so the first start makes the change. Earlier releases refuse the entry as a batch of an unknown format level.
 * Internal: applications must not depend on this class.
 *
 * @param time its meaning depends on the kind
 */
public record RestoreMark(Kind kind, long time) {
    private static final int BYTES = Batch.HEADER_BYTES + Long.BYTES;

    /** The changes. */
    public enum Kind {
        /** Lowers the commit time to at most this one, in microseconds since 1970. */
        RESET_COMMIT_TIME(0xFFFF),

        /** Postpones the expiry of all open client sessions by this number of milliseconds. */
        EXTEND_SESSIONS(0xFFFE);

        private final short formatLevel;

        Kind(int formatLevel) {
            this.formatLevel = (short) formatLevel;
        }
    }

    /** Returns the mark, or null for any other entry. */
    public static @Nullable RestoreMark decode(Value value) {
        if (value.length() == BYTES) {
            for (Kind kind : Kind.values()) {
                if (value.buffer().getShort(0) == kind.formatLevel) {
                    return new RestoreMark(kind, value.buffer().getLong(Batch.HEADER_BYTES));
                }
            }
        }
        return null;
    }

    public Value encode() {
        return Value.of(ByteBuffer.allocate(BYTES)
                .putShort(kind.formatLevel)
                .putLong(Batch.HEADER_BYTES, time)
                .array());
    }
}
