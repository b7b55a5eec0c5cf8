// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Reports an {@link IllegalArgumentException} as a usage error of a command, with the same message. */
public final class UsageErrors {

    private UsageErrors() {}

    /** Returns a value that is derived from the command's arguments. */
    public static <T> T read(CommandLine command, Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(command, String.valueOf(invalid.getMessage()));
        }
    }

    /** Runs a check of the command's arguments. */
    public static void check(CommandLine command, Runnable check) {
        try {
            check.run();
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(command, String.valueOf(invalid.getMessage()));
        }
    }

    /** Reports a usage error unless the condition holds. */
    public static void checkUsage(CommandLine command, boolean condition, String otherwise) {
        if (!condition) {
            throw new ParameterException(command, otherwise);
        }
    }
}
