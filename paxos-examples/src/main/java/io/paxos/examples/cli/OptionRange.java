// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import org.jspecify.annotations.Nullable;

/** Checks that the value of an option is between two bounds, inclusive. */
public final class OptionRange {

    private OptionRange() {}

    /** Throws a {@link BadFlagException} if the value is out of range. */
    public static void require(String option, long value, long min, long max) {
        if (value < min || value > max) {
            throw new BadFlagException(option + ": " + value + " is outside the allowed range " + min + ".." + max);
        }
    }

    /** Checks an option that may be absent. */
    public static void requireIfSet(String option, @Nullable Number value, long min, long max) {
        if (value != null) {
            require(option, value.longValue(), min, max);
        }
    }
}
