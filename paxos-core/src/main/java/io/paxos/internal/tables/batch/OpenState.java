// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.StateView;
import org.jspecify.annotations.Nullable;

/** The state of one read. It keeps replaced rows in the heap of a member until it is closed. */
public interface OpenState extends RowSource, StateView, AutoCloseable {
    /** Returns the last slot that this state includes, or -1 if that is unknown. */
    long slot();

    @Override
    default byte @Nullable [] peek(byte[] key) {
        return get(key);
    }

    @Override
    default Cursor scan(KeySpan span, boolean isDescending) {
        return Cursor.over(this, span, isDescending);
    }

    @Override
    default boolean isRemote() {
        return false;
    }

    @Override
    default void expect(KeySpan span) {}

    @Override
    void close();
}
