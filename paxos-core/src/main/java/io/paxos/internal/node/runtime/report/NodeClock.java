// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** A monotonic clock that counts from the start of the node. Thread-safe. */
public final class NodeClock {

    private final LongSupplier nanos;
    private final long originNanos;

    public NodeClock() {
        this(System::nanoTime);
    }

    NodeClock(LongSupplier nanos) {
        this.nanos = nanos;
        this.originNanos = nanos.getAsLong();
    }

    public long nowNanos() {
        return nanos.getAsLong() - originNanos;
    }

    public long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos());
    }

    /** Returns the value that the underlying clock had at this clock's time 0. */
    public long originNanos() {
        return originNanos;
    }
}
