// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import org.jspecify.annotations.Nullable;

/** An invalid flag. The message names the flag, its value and the allowed values. */
public final class BadFlagException extends Exception {
    private static final long serialVersionUID = 1;

    public BadFlagException(@Nullable String message) {
        super(message);
    }

    /** Throws this exception unless the condition holds. */
    public static void checkFlag(boolean condition, String otherwise) throws BadFlagException {
        if (!condition) {
            throw new BadFlagException(otherwise);
        }
    }
}
