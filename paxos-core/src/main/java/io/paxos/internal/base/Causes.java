// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import org.jspecify.annotations.Nullable;

/** Searches the causes of an exception. */
public final class Causes {
    /** Bounds the search, because causes can form a cycle. */
    private static final int CAUSES_MAX = 16;

    private Causes() {}

    /** Returns the exception itself or its first cause with this type, or null. The search ends at an error. */
    public static <T extends Exception> @Nullable T find(Throwable thrown, Class<T> type) {
        Throwable cause = thrown;
        for (int i = 0; i < CAUSES_MAX && cause instanceof Exception; i++) {
            if (type.isInstance(cause)) {
                return type.cast(cause);
            }
            cause = cause.getCause();
        }
        return null;
    }
}
