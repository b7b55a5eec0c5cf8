// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.node.driver.read.LogVolume;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Counts one log in the {@link Usage} of its volume, until it is closed. Thread-safe. */
public final class VolumeShare implements LogVolume {
    /** The logs of one host, and the bytes that they retain. */
    public static final class Usage {
        private volatile int logs;
        private volatile long retainedBytes;

        private synchronized void add(int moreLogs, long moreBytes) {
            logs += moreLogs;
            retainedBytes += moreBytes;
        }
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
        usage.add(1, 0);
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
        return Math.max(1, usage.logs);
    }

    @Override
    public synchronized long bytesOfOtherLogs() {
        return usage.retainedBytes - ownBytes;
    }

    @Override
    public synchronized void setRetainedBytes(long bytes) {
        if (!isClosed && bytes != ownBytes) {
            usage.add(0, bytes - ownBytes);
            ownBytes = bytes;
        }
    }

    /** Leaves this log's share to the others. */
    public synchronized void close() {
        if (!isClosed) {
            setRetainedBytes(0);
            isClosed = true;
            usage.add(-1, 0);
        }
    }
}
