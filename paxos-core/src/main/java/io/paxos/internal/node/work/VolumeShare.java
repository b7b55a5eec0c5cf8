// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.node.driver.read.LogVolume;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Counts one log in the {@link Usage} of its volume, until it is closed. Thread-safe. */
public final class VolumeShare implements LogVolume {
    /** The logs of one host, the bytes that they retain, and the latency of their forces. */
    public static final class Usage {
        private static final long SLOW_FORCE_NANOS = 10_000_000;
        private static final long SLOW_PERIOD_NANOS = 1_000_000_000;

        /** When the last slow force ended, or null. */
        private volatile @Nullable Long slowForceEndNanos;

        private volatile int logs;
        private volatile long retainedBytes;

        private synchronized void add(int moreLogs, long moreBytes) {
            logs += moreLogs;
            retainedBytes += moreBytes;
        }

        /** Records a force of a log. All callers must use the same clock. */
        public void onForce(long durationNanos, long nowNanos) {
            if (durationNanos > SLOW_FORCE_NANOS) {
                slowForceEndNanos = nowNanos;
            }
        }

        /** Returns whether a force has taken over 10 ms within the last second. */
        public boolean hasSlowForces(long nowNanos) {
            Long endNanos = slowForceEndNanos;
            return endNanos != null && nowNanos - endNanos < SLOW_PERIOD_NANOS;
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
