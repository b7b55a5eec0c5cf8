// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.driver.LogVolume;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Counts one log in the {@link Usage} of its volume, until it is closed. Thread-safe. */
public final class VolumeShare implements LogVolume {
    /** The logs of one host, and the bytes that they retain. */
    public static final class Usage {
        private final AtomicInteger logs = new AtomicInteger();
        private final AtomicLong retainedBytes = new AtomicLong();
    }

    private final long totalBytes;
    private final Supplier<OptionalLong> freeBytes;
    private final Usage usage;
    private long ownBytes;
    private boolean isClosed;

    public VolumeShare(long totalBytes, Supplier<OptionalLong> freeBytes, Usage usage) {
        this.totalBytes = totalBytes;
        this.freeBytes = freeBytes;
        this.usage = usage;
        usage.logs.incrementAndGet();
    }

    @Override
    public long totalBytes() {
        return totalBytes;
    }

    @Override
    public OptionalLong freeBytes() {
        return freeBytes.get();
    }

    @Override
    public int logs() {
        return Math.max(1, usage.logs.get());
    }

    @Override
    public synchronized long bytesOfOtherLogs() {
        return usage.retainedBytes.get() - ownBytes;
    }

    @Override
    public synchronized void setRetainedBytes(long bytes) {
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
