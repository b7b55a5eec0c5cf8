// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An unchanging state of all tables, in this process or in a member. */
public interface StateView {
    /** Returns a copy of the value, or null. */
    byte @Nullable [] get(byte[] key);

    /** Returns the first row that a scan of the span meets, or null. */
    @Nullable
    StoredRow first(KeySpan span, boolean isDescending);

    /** Passes each row of the span to the visitor, in ascending order. Returns their number. */
    default long visit(KeySpan span, Consumer<StoredRow> visitor) {
        long count = 0;
        for (StoredRow row = first(span, false); row != null; row = first(span.after(row.key()), false)) {
            visitor.accept(row);
            count++;
        }
        return count;
    }

    /** Returns the number of rows in the span. */
    default long count(KeySpan span) {
        return visit(span, _ -> {});
    }

    /** Returns whether a read can cost a round trip. */
    default boolean isRemote() {
        return false;
    }

    /** Announces a read, so that it can share the next round trip. */
    default void expect(KeySpan span) {}
}
