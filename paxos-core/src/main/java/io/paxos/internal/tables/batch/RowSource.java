// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.StateView;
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

        static Cursor over(StateView state, KeySpan span, boolean isDescending) {
            return new Cursor() {
                private KeySpan rest = span;

                @Override
                public @Nullable StoredRow next() {
                    StoredRow row = state.first(rest, isDescending);
                    rest = row == null ? rest : rest.beyond(row.key(), isDescending);
                    return row;
                }
            };
        }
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

    /** Returns whether a read can cost a round trip. Only then is it useful to call {@link #expect}. */
    default boolean isRemote() {
        return false;
    }

    /** Announces a read, so that it can share the next round trip. This is no read itself. */
    default void expect(KeySpan span) {}
}
