// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.LogIndex;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;

/**
 * Decides when this member takes a snapshot, and how far it trims the log.
 *
 * <pre>
 *   counting ── enough bytes or slots, or a request ──▶ taking ── durable or failed ──▶ counting
 * </pre>
 *
 * <p>The log is trimmed only up to the older of the two retained snapshots. If the newer one is damaged, the node can
 * still restore the older one and replay the log.
 *
 * <p>While another member fetches a snapshot, this member retains that snapshot and the later log, up to a limit.
 * Otherwise the fetch might never finish, or be outdated when it does.
 */
final class SnapshotSchedule {

    private static final long RETENTION_MILLIS = 5_000;

    private final SnapshotOptions options;
    private final SplittableRandom random;
    private boolean taking;
    private long bytes;
    private long slots;
    private long bytesDue;
    private long slotsDue;
    private long newest;
    private long newestBytes;

    /** The snapshot that was last retained for another member. {@link #held} checks whether the retention has ended. */
    private SnapshotId served = SnapshotId.NONE;

    /** When the retention of {@link #served} began or was last extended. */
    private long servedMillis;

    private long bytesSinceServed;
    private boolean isFetched;

    /** Until then, a backup needs the present snapshot and the log after it. */
    private long postponedUntilMillis = Long.MIN_VALUE;

    private long nowMillis;

    private ToLongFunction<SnapshotId> retainedBytesMin = snapshot -> 0;

    SnapshotSchedule(SnapshotOptions options, long seed) {
        this.options = options;
        this.random = new SplittableRandom(seed);
        scheduleNext();
    }

    /** Retains this many bytes of log after a served snapshot, even if the options allow fewer. */
    void retainAtLeast(ToLongFunction<SnapshotId> logBytes) {
        retainedBytesMin = logBytes;
    }

    private void scheduleNext() {
        bytesDue = jittered(options.everyBytes());
        slotsDue = jittered(options.everySlots());
    }

    private long jittered(long every) {
        return every == 0 ? Long.MAX_VALUE : every - every / 4 + random.nextLong(every / 2 + 1);
    }

    void applied(long moreSlots, long moreBytes) {
        slots += moreSlots;
        bytes += moreBytes;
        bytesSinceServed += moreBytes + moreSlots * LogIndex.SLOT_OVERHEAD_BYTES;
    }

    /** Counts bytes that only the next flush of a store frees. */
    void stored(long moreBytes) {
        bytes += moreBytes;
    }

    /** Makes a snapshot due if it is needed, or if the interval is full with the records' headers counted. */
    void hasten(boolean isNeeded) {
        if (!taking && (isNeeded || bytes + slots * LogIndex.SLOT_OVERHEAD_BYTES >= bytesDue)) {
            bytesDue = 0;
        }
    }

    /** Begins a snapshot if one is due. Returns whether it did. */
    boolean begin() {
        return (bytes >= bytesDue || slots >= slotsDue) && !isPostponed() && beginNow();
    }

    long laterBytes() {
        return bytes;
    }

    void setTime(long millis) {
        nowMillis = millis;
    }

    /** Takes no regular snapshot for this long. With 0, it ends an earlier call. */
    void postpone(long millis) {
        postponedUntilMillis = millis == 0 ? Long.MIN_VALUE : nowMillis + millis;
    }

    /** A long log or a full disk matters more than the backup. */
    boolean isPostponed() {
        return nowMillis < postponedUntilMillis && bytesDue > 0 && bytes <= options.retainedBytesMax();
    }

    /** Begins a snapshot. Returns false if one is in progress. */
    boolean beginNow() {
        if (taking) {
            return false;
        }
        taking = true;
        bytes = 0;
        slots = 0;
        scheduleNext();
        return true;
    }

    /** Begins an early snapshot, which leaves the counters for the next regular one unchanged. */
    void beginEarly() {
        taking = true;
    }

    void taken(long slot, long size) {
        taking = false;
        newest = slot;
        newestBytes = size;
    }

    /** Ends an attempt that produced no snapshot. */
    void notTaken() {
        taking = false;
    }

    /** Records that the copies of a store have expired. */
    void deleted() {
        newest = 0;
        newestBytes = 0;
    }

    /** Resets the counters, because an installed snapshot covers everything that they counted. */
    void installed(long slot, long size) {
        bytes = 0;
        slots = 0;
        newest = slot;
        newestBytes = size;
    }

    /**
     * Records that a piece of the snapshot was sent to another member. If members fetch different snapshots at the same
     * time, only the oldest snapshot is retained for them.
     */
    void onPieceSent(SnapshotId id, long nowMillis) {
        if (!id.equals(served)) {
            if (id.slot() > served.slot() && !held(nowMillis).isNone()) {
                return;
            }
            served = id;
            bytesSinceServed = 0;
        }
        servedMillis = nowMillis;
        isFetched = true;
    }

    /** Retains the log after a copy of a store, which a backup needs. The next copy may replace its file. */
    void onCopiedForBackup(SnapshotId id, long nowMillis) {
        if (held(nowMillis).isNone()) {
            onPieceSent(id, nowMillis);
            isFetched = false;
        }
    }

    /**
     * Records that another member reads the log from the given slot. That member may have just installed the retained
     * snapshot and need the log after it, so the retention is extended. If the reader is already past a newer snapshot,
     * the log that it needs is kept anyway, and the retention is not extended.
     */
    void onLogRead(long first, long nowMillis) {
        SnapshotId held = held(nowMillis);
        if (!held.isNone() && first > held.slot() && (first <= newest || newest <= held.slot())) {
            servedMillis = nowMillis;
        }
    }

    /** Stops retaining a snapshot and its log for other members, until their next request. */
    void releaseServed() {
        served = SnapshotId.NONE;
    }

    /** Returns the snapshot that is retained for another member, or {@link SnapshotId#NONE}. */
    SnapshotId held(long nowMillis) {
        boolean wanted = isFetched && nowMillis - servedMillis <= RETENTION_MILLIS && isLogWithinBound();
        return wanted ? served : SnapshotId.NONE;
    }

    /**
     * Returns the slot up to which the log may be trimmed: at most {@code allowed}, and not beyond a snapshot that
     * another member is fetching.
     */
    long floorWithin(long allowed, long nowMillis) {
        SnapshotId held = held(nowMillis);
        return held.isNone() ? allowed : Math.min(allowed, held.slot());
    }

    /**
     * Like {@link #floorWithin}, for a store. A second copy is expensive, so the log stays as long as the first one.
     */
    long floorWithinCopy(long allowed, long nowMillis) {
        return isCopyKept(nowMillis) ? Math.min(allowed, served.slot()) : allowed;
    }

    /**
     * Like {@link #onLogRead}, for a store. The reader may pause as long as the copy is kept. A read after the flushed
     * slot needs no retention, because the next trim keeps that log.
     */
    void onLogReadAfterCopy(long first, long flushedSlot, long nowMillis) {
        if (isCopyKept(nowMillis) && first > served.slot() && first <= flushedSlot) {
            servedMillis = nowMillis;
        }
    }

    private boolean isCopyKept(long nowMillis) {
        return !served.isNone() && nowMillis - servedMillis <= options.copyKeptMillis() && isLogWithinBound();
    }

    private boolean isLogWithinBound() {
        return bytesSinceServed <= Math.max(options.retainedBytesMax(), retainedBytesMin.applyAsLong(served));
    }

    boolean isTaking() {
        return taking;
    }

    /** Returns the slot of the newest snapshot, or 0. */
    long newest() {
        return newest;
    }

    long newestBytes() {
        return newestBytes;
    }
}
