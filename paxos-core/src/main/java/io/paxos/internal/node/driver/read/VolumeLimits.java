// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import io.paxos.internal.node.apply.LogIndex;

/**
 * Adapts a {@link LogRetention} to the volume. Its defaults follow the volume's size, and hold for all logs together.
 * If the free space falls below a reserve, the retained log gives way by the missing bytes, once a second.
 */
public final class VolumeLimits {
    /** How far the free space has fallen below the reserve. */
    public enum Shortage {
        NONE,

        /** The log that is retained by size or age gives way, unless it is the state. */
        MILD,

        /** Half of the reserve is used. Holds, copies and the log for fetching members give way too. */
        SEVERE
    }

    private static final long POLL_MILLIS = 1_000;

    /** All sleeping replicas of a host together poll at most 50 times a second. */
    private static final long SLEEPER_POLL_MILLIS_PER_LOG = 20;

    private static final long RESERVE_BYTES_MAX = 1L << 30;

    // Each of these is at most this fraction of the volume.
    private static final int RESERVE_DIVISOR = 4;
    private static final int DEFAULT_SIZE_DIVISOR = 8;
    private static final int DEFAULT_BOUND_DIVISOR = 4;

    /** A smaller log never gives way, because trimming it would free almost nothing. */
    private static final long KEPT_BYTES_MIN = 1 << 20;

    private final LogRetention configured;
    private final LogVolume volume;
    private LogRetention retention;
    private Shortage shortage = Shortage.NONE;
    private long freeBytes;

    /** The size to which the log must shrink during a shortage. */
    private long targetBytes;

    private long pollDueMillis = Long.MIN_VALUE;

    VolumeLimits(LogRetention configured, LogVolume volume) {
        this.configured = configured;
        this.volume = volume;
        this.retention = adapted();
    }

    private LogRetention adapted() {
        long bytes = configured.bytes();
        if (configured.hasDefaultSize() && bytes > 0) {
            bytes = Math.max(1, limit(bytes, DEFAULT_SIZE_DIVISOR) / volume.logs());
        }
        // Without a state machine, the log is the only copy of the data.
        long bytesMax = configured.hasDefaultBound() && !configured.isLogTheState()
                ? availableOf(limit(LogRetention.DEFAULT.bytesMax(), DEFAULT_BOUND_DIVISOR))
                : configured.bytesMax();
        return new LogRetention(bytes, configured.ageMillis(), Math.max(bytes, bytesMax), configured.isLogTheState());
    }

    /** Returns the given bytes, or a fraction of the volume if that is less. */
    private long limit(long bytes, int volumeDivisor) {
        return volume.totalBytes() > 0 ? Math.min(bytes, volume.totalBytes() / volumeDivisor) : bytes;
    }

    /** Returns the part of a budget that the other logs do not use, but at least an equal share. */
    long availableOf(long budgetBytes) {
        return Math.max(budgetBytes / volume.logs(), budgetBytes - volume.bytesOfOtherLogs());
    }

    long sleeperPollMillis() {
        return pollDueMillis + volume.logs() * SLEEPER_POLL_MILLIS_PER_LOG;
    }

    boolean isPollDue(long nowMillis) {
        return nowMillis >= pollDueMillis;
    }

    /**
     * Checks the volume. Returns whether the log may have to shrink before the next snapshot.
     *
     * @param logBytes the size of the log up to the newest snapshot
     * @param snapshotBytes the space that the next snapshot needs besides the reserve
     */
    boolean poll(long nowMillis, long logBytes, long snapshotBytes) {
        pollDueMillis = nowMillis + POLL_MILLIS;
        LogRetention earlier = retention;
        retention = adapted();
        freeBytes = volume.totalBytes() > 0 ? volume.freeBytes().orElse(Long.MAX_VALUE) : Long.MAX_VALUE;
        long reserveBytes = limit(RESERVE_BYTES_MAX, RESERVE_DIVISOR);
        long missingBytes = reserveBytes + snapshotBytes - freeBytes;
        shortage =
                missingBytes <= 0 ? Shortage.NONE : missingBytes <= reserveBytes / 2 ? Shortage.MILD : Shortage.SEVERE;
        targetBytes = Math.max(KEPT_BYTES_MIN, logBytes - ownShareOf(Math.max(0, missingBytes), logBytes));
        return shortage != Shortage.NONE
                || retention.bytes() < earlier.bytes()
                || retention.bytesMax() < Math.min(earlier.bytesMax(), logBytes);
    }

    /** All logs of the volume see the same shortage, so each gives way in proportion to its size. */
    private long ownShareOf(long missingBytes, long logBytes) {
        long allBytes = logBytes + volume.bytesOfOtherLogs();
        return allBytes == 0 ? 0 : (long) Math.ceil((double) missingBytes * logBytes / allBytes);
    }

    /** Returns whether this floor trims entries that are younger than the configured age. */
    boolean trimsYoungEntries(LogIndex index, long floor) {
        return index.newestSample().agreedTimeMillis() - index.sampleUpTo(floor).agreedTimeMillis()
                < retention.ageMillis();
    }

    long bytesMax() {
        return retention.bytesMax();
    }

    /** See {@link LogRetention#floorOf}. */
    long floorOf(LogIndex index, long heldSlot) {
        return retention.floorOf(index, heldSlot);
    }

    /** Returns the slot up to which the shortage requires trimming, or 0. */
    long forcedFloorOf(LogIndex index, long heldSlot) {
        if (shortage == Shortage.NONE) {
            return 0;
        }
        long floor = 0;
        for (LogIndex.Sample sample : index.samples()) {
            if (shortage == Shortage.MILD && sample.slot() >= heldSlot) {
                break;
            }
            floor = sample.slot();
            if (index.newestSample().bytes() - sample.bytes() <= targetBytes) {
                break;
            }
        }
        return retention.isLogTheState() ? Math.min(floor, retention.floorOf(index, Long.MAX_VALUE)) : floor;
    }

    void setRetainedBytes(long bytes) {
        volume.setRetainedBytes(bytes);
    }

    Shortage shortage() {
        return shortage;
    }

    /** Returns the free bytes at the last poll. */
    long freeBytes() {
        return freeBytes;
    }
}
