// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.health;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds the oldest open call among those of many threads. All calls that begin in one second share a counter, so a call
 * allocates nothing and takes no lock. Thread-safe.
 */
public final class CallTimer {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The open calls that began in one period. */
    public static final class Calls {
        private final long endNanos;
        private final AtomicInteger open = new AtomicInteger();

        private Calls(long endNanos) {
            this.endNanos = endNanos;
        }

        /** Ends the caller's call. Call it exactly once. */
        public void end() {
            open.decrementAndGet();
        }
    }

    private volatile Calls current = new Calls(Long.MIN_VALUE);

    /** Earlier periods that may have open calls, oldest first. Guarded by this object. */
    private final List<Calls> earlier = new ArrayList<>(0);

    CallTimer() {}

    @SuppressWarnings("ReferenceEquality") // each period is one object
    Calls begin(long nowNanos) {
        while (true) {
            Calls calls = nowNanos < current.endNanos ? current : beginPeriod(nowNanos);
            calls.open.incrementAndGet();
            if (calls == current) { // Otherwise the period may have been dropped as empty.
                return calls;
            }
            calls.end();
        }
    }

    private synchronized Calls beginPeriod(long nowNanos) {
        if (nowNanos >= current.endNanos) {
            earlier.add(current);
            current = new Calls(nowNanos + PERIOD_NANOS);
            earlier.removeIf(calls -> calls.open.get() == 0);
        }
        return current;
    }

    /** Returns the age of the oldest open call, or up to a second less. Returns 0 if no call is open. */
    synchronized long oldestNanos(long nowNanos) {
        Calls oldest = earlier.stream()
                .filter(calls -> calls.open.get() > 0)
                .findFirst()
                .orElse(current);
        return oldest.open.get() == 0 || nowNanos < oldest.endNanos ? 0 : nowNanos - oldest.endNanos;
    }
}
