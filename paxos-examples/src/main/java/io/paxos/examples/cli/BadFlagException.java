// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A usage error of the running command. The message names the flag, its value and the allowed values. */
public final class BadFlagException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public BadFlagException(@Nullable String message) {
        super(message);
    }

    /** Throws this exception unless the condition holds. */
    public static void checkFlag(boolean condition, String otherwise) {
        if (!condition) {
            throw new BadFlagException(otherwise);
        }
    }

    /** Returns a value that is derived from flags. An {@link IllegalArgumentException} becomes a usage error. */
    public static <T> T readFlags(Supplier<T> value) {
        return readFlags("", value);
    }

    /** Works like {@link #readFlags(Supplier)}, and puts the prefix before the message. */
    public static <T> T readFlags(String prefix, Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException invalid) {
            throw new BadFlagException(prefix + invalid.getMessage());
        }
    }

    /** Runs a check of flags. An {@link IllegalArgumentException} becomes a usage error. */
    public static void validateFlags(Runnable check) {
        try {
            check.run();
        } catch (IllegalArgumentException invalid) {
            throw new BadFlagException(invalid.getMessage());
        }
    }
}
