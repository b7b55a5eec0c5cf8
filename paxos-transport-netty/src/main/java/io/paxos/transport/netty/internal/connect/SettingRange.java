// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import io.paxos.internal.base.AllowedRange;
import java.time.Duration;

/** Checks the range of a setting. The {@link IllegalArgumentException} names the setting, its value and the range. */
public final class SettingRange {
    private SettingRange() {}

    /** Checks that a duration is between both bounds, inclusive, and returns it in milliseconds. */
    public static int requireMillis(String setting, Duration value, Duration min, Duration max) {
        return Math.toIntExact(AllowedRange.require(setting, value, min, max).toMillis());
    }
}
