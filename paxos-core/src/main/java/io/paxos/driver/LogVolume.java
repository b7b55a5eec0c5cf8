// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** One log's view of the volume that holds it, and of the other logs there. Thread-safe, and does no I/O. */
public final class LogVolume {
    /** Counts the logs of one host, and the bytes that they retain beyond the needs of their snapshots. */
    public static final class Usage {
        private final AtomicInteger logs = new AtomicInteger();
        private final AtomicLong retainedBytes = new AtomicLong();
    }

    private final long totalBytes;
    private final Supplier<OptionalLong> freeBytes;
    private final Usage usage;
    private long ownBytes;
    private boolean isClosed;

    /**
     * Counts this log until {@link #close}.
     *
     * @param totalBytes the size of the volume, or 0 if it is unknown
     * @param freeBytes returns a recent measurement at once
     */
    public LogVolume(long totalBytes, Supplier<OptionalLong> freeBytes, Usage usage) {
        this.totalBytes = totalBytes;
        this.freeBytes = freeBytes;
        this.usage = usage;
        usage.logs.incrementAndGet();
    }

    /** Returns the given bytes, or a fraction of the volume if that is less. */
    long limit(long bytes, int volumeDivisor) {
        return totalBytes > 0 ? Math.min(bytes, totalBytes / volumeDivisor) : bytes;
    }

    /** Returns the free bytes, or {@link Long#MAX_VALUE} if they are unknown. */
    long freeBytes() {
        return totalBytes > 0 ? freeBytes.get().orElse(Long.MAX_VALUE) : Long.MAX_VALUE;
    }

    long equalShareOf(long bytes) {
        return bytes / Math.max(1, usage.logs.get());
    }

    /** Returns the part of a budget that the other logs do not use, but at least an equal share. */
    synchronized long availableOf(long budgetBytes) {
        return Math.max(equalShareOf(budgetBytes), budgetBytes - (usage.retainedBytes.get() - ownBytes));
    }

    synchronized void setRetainedBytes(long bytes) {
        if (!isClosed) {
            usage.retainedBytes.addAndGet(bytes - ownBytes);
            ownBytes = bytes;
        }
    }

    /** Leaves this log's share to the others. */
    public synchronized void close() {
        if (!isClosed) {
            setRetainedBytes(0);
            isClosed = true;
            usage.logs.decrementAndGet();
        }
    }
}
