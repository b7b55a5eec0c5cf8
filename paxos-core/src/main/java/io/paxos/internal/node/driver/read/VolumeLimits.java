// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import io.paxos.internal.node.apply.LogIndex;

/**
 * Adapts a {@link LogRetention} to the volume. Its defaults follow the volume's size, and hold for all logs together.
 * If the free space falls below a reserve, the retained log gives way by the missing bytes, once a second.
 *
 * <p>The logs of dormant replicas count too. Their host starts them when they must give way.
 */
public final class VolumeLimits {
    /** How far the free space has fallen below the reserve. */
    public enum Shortage {
        NONE,

        /** The log that is retained by size or age gives way, unless it is the state. */
        MILD,

        /**
         * Half of the reserve is used, and dormant logs cannot free enough. Holds, copies and the log for fetching
         * members give way too.
         */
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
    private static final int OLDER_SNAPSHOTS_DIVISOR = 8;
    private static final int KEPT_DIVISOR = 512;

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
            bytes = Math.max(1, limit(bytes, volume.totalBytes(), DEFAULT_SIZE_DIVISOR) / volume.logs());
        }
        long bytesMax = sharesBound() ? availableOf(sharedBoundBytes(volume.totalBytes())) : configured.bytesMax();
        return new LogRetention(bytes, configured.ageMillis(), Math.max(bytes, bytesMax), configured.isLogTheState());
    }

    /** Without a state machine, the log is the only copy of the data. */
    private boolean sharesBound() {
        return configured.hasDefaultBound() && !configured.isLogTheState();
    }

    /** Returns the given bytes, or a fraction of the volume if that is less. */
    private static long limit(long bytes, long volumeBytes, int volumeDivisor) {
        return volumeBytes > 0 ? Math.min(bytes, volumeBytes / volumeDivisor) : bytes;
    }

    /** Returns the default bound for all logs together, on a volume of this size. A size of 0 is unknown. */
    public static long sharedBoundBytes(long volumeBytes) {
        return limit(LogRetention.DEFAULT.bytesMax(), volumeBytes, DEFAULT_BOUND_DIVISOR);
    }

    /** Returns the free space below which the logs give way, on a volume of this size. */
    public static long reserveBytes(long volumeBytes) {
        return limit(RESERVE_BYTES_MAX, volumeBytes, RESERVE_DIVISOR);
    }

    /** Returns the size up to which a log never gives way, on a volume of this size. */
    public static long keptBytes(long volumeBytes) {
        return limit(KEPT_BYTES_MIN, volumeBytes, KEPT_DIVISOR);
    }

    /** Returns the part of a budget that the other logs do not use, but at least an equal share. */
    public static long availableOf(long budgetBytes, int logs, long bytesOfOtherLogs) {
        return Math.max(budgetBytes / logs, budgetBytes - bytesOfOtherLogs);
    }

    /** Returns this log's part of a budget. */
    long availableOf(long budgetBytes) {
        return availableOf(budgetBytes, volume.logs(), volume.bytesOfOtherLogs());
    }

    long sleeperPollMillis() {
        return pollDueMillis + volume.runningLogs() * SLEEPER_POLL_MILLIS_PER_LOG;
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
        long reserveBytes = reserveBytes(volume.totalBytes());
        long missingBytes = reserveBytes + snapshotBytes - freeBytes;
        if (missingBytes > 0) {
            volume.onSnapshotLacksSpace(snapshotBytes);
        }
        boolean isMild = missingBytes - volume.dormantSurplusBytes() <= reserveBytes / 2;
        shortage = missingBytes <= 0 ? Shortage.NONE : isMild ? Shortage.MILD : Shortage.SEVERE;
        targetBytes =
                Math.max(keptBytes(volume.totalBytes()), logBytes - ownShareOf(Math.max(0, missingBytes), logBytes));
        return shortage != Shortage.NONE
                || retention.bytes() < earlier.bytes()
                || retention.bytesMax() < Math.min(earlier.bytesMax(), logBytes)
                || exceedsSharedBound(logBytes);
    }

    /** The bound may have fallen before this log was opened. */
    boolean exceedsSharedBound(long logBytes) {
        return sharesBound() && logBytes > retention.bytesMax();
    }

    /** All running logs see the same shortage, so each gives way in proportion to its size. */
    private long ownShareOf(long missingBytes, long logBytes) {
        long allBytes = logBytes + volume.bytesOfOtherRunningLogs();
        return allBytes == 0 ? 0 : (long) Math.ceil((double) missingBytes * logBytes / allBytes);
    }

    /** Returns whether this floor trims entries that are younger than the configured age. */
    boolean trimsYoungEntries(LogIndex index, long floor) {
        return index.newestSample().agreedTimeMillis() - index.sampleUpTo(floor).agreedTimeMillis()
                < retention.ageMillis();
    }

    /** Returns the bound of the older snapshots. On a volume of unknown size, it equals that of the log. */
    long olderSnapshotBytesMax() {
        return volume.totalBytes() > 0 ? volume.totalBytes() / OLDER_SNAPSHOTS_DIVISOR : retention.bytesMax();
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

    /** @param retainedBytes the part of {@code logBytes} that the snapshots do not need */
    LogAccount accountOf(long retainedBytes, long logBytes) {
        long aboveKept = Math.max(0, logBytes - keptBytes(volume.totalBytes()));
        return new LogAccount(
                retainedBytes,
                configured.isLogTheState() ? 0 : Math.min(retainedBytes, aboveKept),
                sharesBound() ? retention.bytesMax() : 0);
    }

    Shortage shortage() {
        return shortage;
    }

    /** Returns the free bytes at the last poll. */
    long freeBytes() {
        return freeBytes;
    }
}
