// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * States a precondition. The caller builds the message even if the condition holds. So frequent calls need a constant
 * message, or an {@code if} of their own.
 */
public final class Checks {

    private Checks() {}

    /** Throws an {@link IllegalArgumentException} unless the condition holds. */
    public static void checkArgument(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** Throws an {@link IllegalStateException} unless the condition holds. */
    public static void checkState(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalStateException(otherwise);
        }
    }

    /** Returns the value, or throws an {@link IllegalStateException} if it is null. */
    public static <T> T checkPresent(@Nullable T value, String otherwise) {
        if (value == null) {
            throw new IllegalStateException(otherwise);
        }
        return value;
    }

    /** Throws an {@link IOException} unless a condition about a file or a reply holds. */
    public static void checkIo(boolean condition, String otherwise) throws IOException {
        if (!condition) {
            throw new IOException(otherwise);
        }
    }
}
