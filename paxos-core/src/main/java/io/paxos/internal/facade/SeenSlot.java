// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The highest slot of one log that a caller has seen in a result or an answer. No later read of the present may return
 * a lower one. Thread-safe.
 *
 * <p>A write is <em>unplaced</em> if the caller knows that it took effect, but not its slot. Transactions are an
 * example. Reads must then be linearizable, until one that began after the write has its answer.
 */
public final class SeenSlot {
    private final AtomicLong slot = new AtomicLong();
    private final AtomicLong lastUnplaced = new AtomicLong();
    private final AtomicLong lastPlaced = new AtomicLong();

    /** Returns the slot, or 0. A read calls {@link #unplacedWrite} first, because an answer may place that write. */
    public long slot() {
        return slot.get();
    }

    public void observe(long seen) {
        raise(slot, seen);
    }

    public void onUnplacedWrite() {
        lastUnplaced.incrementAndGet();
    }

    /** Returns the number of the latest unplaced write, or 0 if {@link #slot} includes all writes. */
    public long unplacedWrite() {
        long last = lastUnplaced.get();
        return last > lastPlaced.get() ? last : 0;
    }

    /** Records that {@link #slot} includes this result of {@link #unplacedWrite}, and all earlier writes. */
    public void onPlaced(long write) {
        raise(lastPlaced, write);
    }

    /** Forgets the slot, because a restored cluster has created the log again. */
    public void forget() {
        slot.set(0);
    }

    /** Reads first, because even an update without effect contends for the cache line. */
    private static void raise(AtomicLong value, long candidate) {
        if (candidate > value.get()) {
            value.accumulateAndGet(candidate, Math::max);
        }
    }
}
