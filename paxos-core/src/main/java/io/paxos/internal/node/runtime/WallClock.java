// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.node.time.TimeSource;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/** The time of day, for tools and for commit times. */
public final class WallClock {
    /** The clocks of this machine. */
    public static final TimeSource SOURCE = new TimeSource() {
        @Override
        public long epochMicros() {
            Instant now = Instant.now();
            return TimeUnit.SECONDS.toMicros(now.getEpochSecond()) + TimeUnit.NANOSECONDS.toMicros(now.getNano());
        }

        @Override
        public long monotonicMicros() {
            return TimeUnit.NANOSECONDS.toMicros(System.nanoTime());
        }
    };

    private WallClock() {}

    /** Returns the microseconds since 1970. */
    public static long epochMicros() {
        return TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
    }
}
