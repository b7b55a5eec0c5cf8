// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Checks that the value of an option is between two bounds, inclusive. */
public final class OptionRange {

    private OptionRange() {}

    /** Checks a value outside a command. The caller reports the exception as a usage error. */
    public static void require(String option, long value, long min, long max) throws BadFlagException {
        if (value < min || value > max) {
            throw new BadFlagException(option + ": " + value + " is outside the allowed range " + min + ".." + max);
        }
    }

    /** Checks a value, and throws a usage error of the command. */
    public static void require(CommandLine command, String option, long value, long min, long max) {
        try {
            require(option, value, min, max);
        } catch (BadFlagException e) {
            throw new ParameterException(command, e.getMessage());
        }
    }
}
