// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory budget for the unsent replies of one connection. Without it, a pipeline of large reads fills the heap.
 *
 * <p>The size of a reply is known only on the apply thread, which must not wait. So the first read that finds the
 * budget spent closes it, and all later reads are deferred. The connection reopens the budget when replies have left,
 * and repeats those reads in order. No request overtakes a deferred read.
 *
 * <p>The budget is thread-safe.
 */
final class ReplyRoom {

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean shut;

    ReplyRoom(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns whether another reply fits. If not, it closes the budget. */
    boolean admits() {
        if (!shut && bytes.get() >= bytesMax) {
            shut = true;
        }
        return !shut;
    }

    /** Takes bytes from the budget. A negative number returns bytes. */
    void take(long more) {
        bytes.addAndGet(more);
    }

    /** Returns the bytes of a sent reply to the budget. */
    void give(long left) {
        bytes.addAndGet(-left);
    }

    long bytes() {
        return bytes.get();
    }

    boolean isShut() {
        return shut;
    }

    boolean isOpen() {
        return !shut;
    }

    /** Reopens the budget. No read may be in flight. */
    void open() {
        shut = false;
    }
}
