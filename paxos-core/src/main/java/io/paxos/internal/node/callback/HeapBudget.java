// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.callback;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Bounds the bytes of one kind of queue, for all nodes, hosts and clients of the process together. Each of them has an
 * {@link Account}. An account may hold three times the free part of the budget. So one stalled owner takes at most
 * three quarters, and leaves space for the others. Bytes that it cannot refuse beyond that are an <em>excess</em>,
 * which takes no space from the others. Thread-safe.
 */
public final class HeapBudget {

    /** The size of each budget: a quarter of the heap. */
    public static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

    /** The queries of open reads, and the queries and answers of watches. */
    public static final HeapBudget QUERIES = new HeapBudget("queries", BYTES_MAX);

    /** The results of commands and the answers of reads, until their callbacks have returned. */
    public static final HeapBudget RESULTS = new HeapBudget("results that wait for callbacks", BYTES_MAX);

    /** The memory of a call's own objects. A query or result up to this size need not be counted besides them. */
    public static final int CALL_BYTES = 256;

    /** An account may always hold this much, so that the library's own small reads pass. */
    private static final long RESERVED_BYTES = 4 << 10;

    private static final int FREE_BYTES_FACTOR = 3;
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final long ALL_WAITS_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

    private final String content;
    private final long bytesMax;

    /** Excludes the excess. */
    private final AtomicLong usedBytes = new AtomicLong();

    private final AtomicLong excessBytes = new AtomicLong();

    HeapBudget(String content, long bytesMax) {
        this.content = content;
        this.bytesMax = bytesMax;
    }

    public Account open() {
        return open(RESERVED_BYTES);
    }

    /** Returns an account that may always hold this many bytes. */
    public Account open(long reservedBytes) {
        return new Account(reservedBytes);
    }

    /** Returns why a call is refused at this budget. */
    public String describeRefusal() {
        return content + " have used up their share of the heap, which is a quarter of -Xmx, or " + bytesMax
                + " bytes for the whole process; try again later, keep fewer calls in flight, or raise -Xmx";
    }

    /**
     * One owner's part of the budget.
     *
     * <pre>
     *   has space ──▶ full: a producer waits ──── too long ────▶ stalled: no producer waits, new calls are refused
     *       ▲                 │                                     │
     *       └─────────────────┴───────────── released ──────────────┘
     * </pre>
     *
     * <p>Results of commands in the log keep arriving at a full account. Their owner drops them once it is
     * {@linkplain #isOverdrawn overdrawn}, and then {@linkplain #mustRefuse refuses} new calls until it has space.
     */
    public final class Account {

        private final long reservedBytes;

        /** How long producers have waited since the account was last empty. */
        private final AtomicLong waitedNanos = new AtomicLong();

        private volatile boolean isStalled;

        // Written with this object's monitor.
        private volatile long heldBytes;
        private long ownExcessBytes;
        private boolean isClosed;

        /** The bytes that dropped results took while they arrived. They shrink as callbacks return. */
        private volatile long droppedBytes;

        /** The least that the account has held since its last drop. */
        private long leastHeldBytes;

        private Account(long reservedBytes) {
            this.reservedBytes = reservedBytes;
        }

        /** Adds the bytes, unless the account is full. One call may thus exceed the bound, and so always fits. */
        public synchronized boolean tryAdd(long bytes) {
            if (isFull() || (usedBytes.get() > bytesMax && heldBytes + bytes > reservedBytes)) {
                return false;
            }
            change(bytes, 0);
            return true;
        }

        /** Adds bytes that cannot be refused. A negative number releases them. */
        public synchronized void add(long bytes) {
            change(bytes, bytes < 0 ? -Math.min(-bytes, ownExcessBytes) : Math.max(0, bytes - spaceBytes()));
        }

        /** Returns how many more bytes would make the account full. */
        private long spaceBytes() {
            return Math.max(
                    0, (FREE_BYTES_FACTOR * (bytesMax - usedBytes.get()) - heldBytes) / (FREE_BYTES_FACTOR + 1));
        }

        /** @param excess the part of the bytes that is excess */
        private synchronized void change(long bytes, long excess) {
            if (!isClosed) {
                heldBytes += bytes;
                usedBytes.addAndGet(bytes - excess);
                if (excess != 0) {
                    ownExcessBytes += excess;
                    excessBytes.addAndGet(excess);
                }
                if (isStalled && !isFull()) {
                    isStalled = false;
                }
                if (droppedBytes > 0) {
                    reduceDroppedBytes();
                }
                if (heldBytes <= reservedBytes && waitedNanos.get() > 0) {
                    waitedNanos.set(0);
                }
            }
        }

        public void release(long bytes) {
            add(-bytes);
        }

        /** Returns a task that runs the callback, and then releases these bytes. */
        public Runnable releaseAfter(Runnable callback, long bytes) {
            if (bytes == 0) {
                return callback;
            }
            return () -> {
                try {
                    callback.run();
                } finally {
                    release(bytes);
                }
            };
        }

        /** Adds the size of a result, and returns a task that runs its callback and then releases it. */
        public Runnable holdDuring(Runnable callback, long bytes) {
            if (bytes <= CALL_BYTES) {
                return callback;
            }
            add(bytes);
            return releaseAfter(callback, bytes);
        }

        /** Returns whether a result of this size fits. If not, the owner must drop it, and the account records that. */
        public boolean tryKeep(long bytes) {
            if (bytes <= CALL_BYTES || !isOverdrawn()) {
                return true;
            }
            recordDrop(bytes);
            return false;
        }

        /** A sender counts a result twice. The bound lets the refusal end while one callback is still stuck. */
        private synchronized void recordDrop(long bytes) {
            droppedBytes = Math.min(droppedBytes + 2 * bytes, bytesMax / 2);
            leastHeldBytes = heldBytes;
        }

        /** The drops shrink in proportion to the backlog. A later result that comes and goes has freed nothing. */
        private synchronized void reduceDroppedBytes() {
            if (!lacksSpaceAfterDrop()) {
                droppedBytes = 0;
            } else if (heldBytes < leastHeldBytes) {
                droppedBytes = (long) (droppedBytes * ((double) heldBytes / leastHeldBytes));
                leastHeldBytes = heldBytes;
            }
        }

        /**
         * Returns whether the owner must refuse new calls. A result in another owner's queue can fill and overdraw the
         * account just while it arrives. So until its callbacks return, it needs space for its dropped results too.
         * Otherwise the owner would accept every call and drop every result.
         */
        public boolean mustRefuse() {
            return (isStalled && isFull()) || lacksSpaceAfterDrop() || isOverdrawn();
        }

        private boolean lacksSpaceAfterDrop() {
            long bytes = droppedBytes;
            return bytes > 0 && isFullWith(bytes);
        }

        public boolean isFull() {
            return isFullWith(0);
        }

        /** Returns whether the account would be full if other owners held this many more bytes. */
        private boolean isFullWith(long otherBytes) {
            long bytes = heldBytes;
            return bytes > reservedBytes && bytes > FREE_BYTES_FACTOR * (bytesMax - usedBytes.get() - otherBytes);
        }

        /** Returns whether the account is full, and the process exceeds the budget by a third. */
        public boolean isOverdrawn() {
            return isFull() && usedBytes.get() + excessBytes.get() > bytesMax + bytesMax / 3;
        }

        /**
         * Slows a producer down to the pace of the callbacks. A wait ends after a second, because they may wait for the
         * producer. All waits for one backlog end after five seconds, because other callers need the producer too.
         */
        public void awaitSpace() {
            if (isStalled || !isFull()) {
                return;
            }
            CallbackDispatcher.beforeBlocking();
            long beganNanos = System.nanoTime();
            while (isFull() && !isStalled) {
                long nanos = System.nanoTime() - beganNanos;
                if (nanos >= WAIT_NANOS_MAX || waitedNanos.get() + nanos >= ALL_WAITS_NANOS_MAX) {
                    isStalled = true;
                } else {
                    LockSupport.parkNanos(POLL_NANOS);
                }
            }
            waitedNanos.addAndGet(System.nanoTime() - beganNanos);
        }

        /** Releases all bytes, and ignores later changes. A stopped owner may never run its queued releases. */
        public synchronized void close() {
            release(heldBytes);
            isClosed = true;
        }
    }
}
