// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.internal.base.Checks.checkState;

import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Knows whether the current thread runs the function of an update or a read. */
final class FunctionScope {
    /** Asks the function's node whether it uses the new formats. Null outside a function. */
    private static final ThreadLocal<@Nullable BooleanSupplier> NEW_FORMATS = new ThreadLocal<>();

    private FunctionScope() {}

    /** The log would not validate what an inner call has read, and a repeated function would repeat that call. */
    static void requireOutside() {
        checkState(
                NEW_FORMATS.get() == null, "a function of tables must not call Tables again; pass its rows on instead");
    }

    /** The application's codecs may call {@link Tables#json} at any depth, so the thread holds this answer. */
    static boolean usesNewFormats() {
        BooleanSupplier ofNode = NEW_FORMATS.get();
        return ofNode == null || ofNode.getAsBoolean();
    }

    /** Runs the function, and then closes its rows. */
    static <R extends @Nullable Object> R run(Function<Rows, R> function, Rows rows, BooleanSupplier usesNewFormats) {
        NEW_FORMATS.set(usesNewFormats);
        try {
            return function.apply(rows);
        } finally {
            NEW_FORMATS.set(null);
            rows.close();
        }
    }
}
