// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import java.time.Duration;

/** Checks the range of a setting. The {@link IllegalArgumentException} names the setting, its value and the range. */
public final class SettingRange {
    private SettingRange() {}

    /** Checks that a number is between both bounds, inclusive. */
    public static void require(String setting, long value, long min, long max) {
        if (value < min || value > max) {
            throw outOfRangeException(setting, value, min, max);
        }
    }

    /** Checks that a duration is between both bounds, inclusive, and returns it in milliseconds. */
    public static int requireMillis(String setting, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw outOfRangeException(setting, value, min, max);
        }
        return Math.toIntExact(value.toMillis());
    }

    private static IllegalArgumentException outOfRangeException(String setting, Object value, Object min, Object max) {
        return new IllegalArgumentException(
                setting + ": " + value + " is outside the allowed range " + min + ".." + max);
    }
}
