// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.internal.base.AllowedRange;
import java.time.Duration;

/** Checks the durations that an application passes. */
public final class Timeouts {
    private static final Duration DURATION_MIN = Duration.ofMillis(1);
    private static final Duration TIMEOUT_MAX = Duration.ofDays(1);

    private Timeouts() {}

    /** Checks the timeout of a call, and converts it. */
    public static long millisOf(Duration timeout) {
        return require("timeout", timeout).toMillis();
    }

    /** Checks that a timeout is between 1 ms and 1 day. */
    public static Duration require(String field, Duration value) {
        return requireInRange(field, value, TIMEOUT_MAX);
    }

    public static Duration requireInRange(String field, Duration value, Duration max) {
        return AllowedRange.require(field, value, DURATION_MIN, max);
    }
}
