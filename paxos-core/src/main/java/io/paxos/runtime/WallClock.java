// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import java.util.concurrent.TimeUnit;

/** The time of day, for tools. A running node never depends on it. */
public final class WallClock {
    private WallClock() {}

    /** Returns the microseconds since 1970. */
    public static long epochMicros() {
        return TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
    }
}
