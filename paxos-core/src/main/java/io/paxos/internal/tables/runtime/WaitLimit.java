// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import java.time.Duration;

/** The end of a wait, which begins with this object. */
public final class WaitLimit {
    private final long endNanos;

    public WaitLimit(Duration timeout) {
        this.endNanos = System.nanoTime() + timeout.toNanos();
    }

    /** Returns 0 or less once the time has passed. */
    public long nanosLeft() {
        return endNanos - System.nanoTime();
    }
}
