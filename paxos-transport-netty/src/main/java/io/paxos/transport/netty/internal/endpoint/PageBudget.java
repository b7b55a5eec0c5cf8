// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits the pages of the log that all connections hold together. A page counts from before its read until the socket
 * has accepted it. Pages get half of the memory for all clients, so readers alone never make writers wait.
 *
 * <p>Connections wait in the order of their arrival. One page is always allowed. Thread-safe.
 */
final class PageBudget {

    /** Maximum number of reads in progress at the node. */
    static final int READS_MAX = 8;

    /** A node stops adding slots to a page at this size. */
    private static final int NODE_PAGE_BYTES = 1 << 20;

    private final long bytesMax;

    /** The size of the largest page. Each read reserves it. */
    final int reservationBytes;

    // Guarded by this.
    private final Set<Runnable> waiters = new LinkedHashSet<>();
    private long bytes;
    private int reads;

    PageBudget(long memoryBytesMax, int slotBytesMax) {
        this.bytesMax = memoryBytesMax / 2;
        this.reservationBytes = NODE_PAGE_BYTES + slotBytesMax;
    }

    /**
     * Reserves a read and its memory, or queues the waiter and returns false.
     *
     * @param waiter runs on any thread once it has the reservation, and must not block
     */
    synchronized boolean reserve(Runnable waiter) {
        if (waiters.isEmpty() && tryReserve()) {
            return true;
        }
        waiters.add(waiter);
        return false;
    }

    private boolean tryReserve() {
        if (reads == READS_MAX || (bytes > 0 && bytes + reservationBytes > bytesMax)) {
            return false;
        }
        reads++;
        bytes += reservationBytes;
        return true;
    }

    synchronized void cancel(Runnable waiter) {
        waiters.remove(waiter);
    }

    synchronized boolean hasWaiters() {
        return !waiters.isEmpty();
    }

    /** Ends a reservation. The given bytes of the page count until {@link #release}. */
    void endRead(long pageBytes) {
        synchronized (this) {
            reads--;
            bytes += pageBytes;
        }
        release(reservationBytes);
    }

    void release(long releasedBytes) {
        List<Runnable> served = new ArrayList<>();
        synchronized (this) {
            bytes -= releasedBytes;
            for (Iterator<Runnable> each = waiters.iterator(); each.hasNext() && tryReserve(); each.remove()) {
                served.add(each.next());
            }
        }
        served.forEach(Runnable::run);
    }
}
