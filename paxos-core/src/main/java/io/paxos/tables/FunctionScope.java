// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.internal.base.Checks.checkState;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Knows whether the current thread runs the function of an update or a read. */
final class FunctionScope {
    private static final ThreadLocal<Boolean> IS_INSIDE = ThreadLocal.withInitial(() -> false);

    private FunctionScope() {}

    /** The log would not validate what an inner call has read, and a repeated function would repeat that call. */
    static void requireOutside() {
        checkState(!IS_INSIDE.get(), "a function of tables must not call Tables again; pass its rows on instead");
    }

    /** Runs the function, and then closes its rows. */
    static <R extends @Nullable Object> R run(Function<Rows, R> function, Rows rows) {
        IS_INSIDE.set(true);
        try {
            return function.apply(rows);
        } finally {
            IS_INSIDE.set(false);
            rows.close();
        }
    }
}
