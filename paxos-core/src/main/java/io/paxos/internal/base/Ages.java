// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import java.time.Duration;

/** Describes the age of a file for an operator. */
public final class Ages {
    private Ages() {}

    /** Returns a predicate such as {@code is 2 h 5 min old}, with the two largest units. */
    public static String describe(Duration age) {
        Duration length = age.abs();
        String amount = length.toDays() > 0
                ? length.toDays() + " d " + length.toHoursPart() + " h"
                : length.toHours() > 0
                        ? length.toHours() + " h " + length.toMinutesPart() + " min"
                        : length.toMinutes() > 0
                                ? length.toMinutes() + " min " + length.toSecondsPart() + " s"
                                : length.toSeconds() + " s";
        return age.isNegative() && length.toSeconds() > 0
                ? "is dated " + amount + " in the future"
                : "is " + amount + " old";
    }
}
