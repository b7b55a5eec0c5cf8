// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory budget for the unsent replies of one connection. Without it, a pipeline of large reads fills the heap.
 *
 * <p>The size of a reply is known only when the read runs on the apply thread. That thread must not wait for a client.
 * A read that finds the budget used up therefore <em>closes</em> the budget. This read and all later ones are
 * <em>deferred</em>: they return without a result. The connection reopens the budget when replies have been sent, and
 * repeats those reads in order. No request overtakes a deferred read.
 *
 * <p>The budget is thread-safe.
 */
final class ReplyBudget {

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean closed;

    ReplyBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns whether another reply fits. If not, it closes the budget. */
    boolean admitOrClose() {
        if (!closed && bytes.get() >= bytesMax) {
            closed = true;
        }
        return !closed;
    }

    /** Closes the budget, because a request was deferred for lack of memory for all clients. */
    void close() {
        closed = true;
    }

    /** Charges bytes to the budget. A negative number releases bytes. */
    void charge(long delta) {
        bytes.addAndGet(delta);
    }

    long bytes() {
        return bytes.get();
    }

    boolean isOpen() {
        return !closed;
    }

    /** Reopens the budget. No read may be in flight. */
    void open() {
        closed = false;
    }
}
