// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import java.time.Duration;

/** Checks the range of a number. The {@link IllegalArgumentException} names the field, its value and the range. */
public final class AllowedRange {

    private AllowedRange() {}

    /** Checks that a number is between both bounds, inclusive, and returns it. */
    public static long require(String field, long value, long min, long max) {
        return require(field, value, "", min, max);
    }

    /** Checks and returns a number whose unit the message names, such as {@code ms}. */
    public static long require(String field, long value, String unit, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(field + ": " + value + (unit.isEmpty() ? "" : " " + unit)
                    + " is outside the allowed range " + min + ".." + max);
        }
        return value;
    }

    /** Checks that a duration is between both bounds, inclusive, and returns it. */
    public static Duration require(String field, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException(
                    field + ": " + value + " is outside the allowed range " + min + ".." + max);
        }
        return value;
    }
}
