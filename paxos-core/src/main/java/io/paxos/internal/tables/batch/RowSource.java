// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.StoredRow;
import org.jspecify.annotations.Nullable;

/** The encoded rows that one function can read. */
public interface RowSource {
    /** One pass over a range. */
    @FunctionalInterface
    interface Cursor {
        /** Returns the next row, or null at the end. */
        @Nullable
        StoredRow next();
    }

    /** Returns a copy of the value, or null. */
    byte @Nullable [] get(byte[] key);

    /** Like {@link #get}, but may record no read. Use it for a row that changes only together with its catalog. */
    byte @Nullable [] peek(byte[] key);

    /** Returns a cursor that also meets the rows which the function writes ahead of it. */
    Cursor scan(KeySpan span, boolean isDescending);

    /** Like {@link #scan}, but ignores all that the function writes from now on. */
    default Cursor scanFrozen(KeySpan span, boolean isDescending) {
        return scan(span, isDescending);
    }

    /** Returns whether the function has put or deleted this key. */
    default boolean hasWritten(byte[] key) {
        return false;
    }
}
