// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.model.NodeId;
import java.util.Locale;

/** Counts the capacity that is left on one host, while a caller tries out where replicas could go. */
final class HostSpace {
    /** A state may exceed its limit by 1/20, as commands in flight cause. A full host can thus be replaced. */
    private static final int TOLERANCE_DIVISOR = 20;

    /** A new replica needs disk space for the state that it fetches, and for its next snapshot or copy. */
    private static final int DISK_COPIES = 2;

    private final HostUsage usage;
    private long stateBytes;
    private long arrivingBytes;

    HostSpace(HostUsage usage) {
        this.usage = usage;
    }

    /**
     * Adds a replica, or removes it if the size is negative.
     *
     * @param isArriving whether the host must still copy it, so that its free disk space does not include it yet
     */
    void add(long bytes, boolean isArriving) {
        stateBytes += bytes;
        arrivingBytes += isArriving ? bytes : 0;
    }

    /** Returns whether a further replica of this size can arrive. */
    boolean fits(long bytes) {
        return fitsLimit(bytes) && DISK_COPIES * (arrivingBytes + bytes) <= usage.diskFreeBytes();
    }

    private boolean fitsLimit(long bytes) {
        return stateBytes + bytes <= usage.stateBytesMax() + usage.stateBytesMax() / TOLERANCE_DIVISOR;
    }

    /** Explains why a replica of this size does not {@link #fits fit}. */
    String describeShortage(NodeId host, long bytes) {
        return fitsLimit(bytes)
                ? String.format(
                        Locale.ROOT,
                        "%s needs %,d bytes of disk space for new replicas, but has %,d",
                        host,
                        DISK_COPIES * (arrivingBytes + bytes),
                        usage.diskFreeBytes())
                : String.format(
                        Locale.ROOT,
                        "%s would hold %,d bytes of state, but its limit is %,d (stateBytesMax, --store-bytes-max)",
                        host,
                        stateBytes + bytes,
                        usage.stateBytesMax());
    }
}
