// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.node.apply.LogIndex;

/**
 * The log that a node keeps for readers, beyond the log that its snapshots need.
 *
 * @param bytes minimum size of the log
 * @param ageMillis minimum age of trimmed entries, in agreed time
 * @param bytesMax the size beyond which neither age nor holds retain the log
 * @param isLogTheState whether the cluster has no state machine. A new member then fetches the oldest snapshot, and
 *     all log after it
 * @param hasDefaultSize whether {@link VolumeLimits} may lower {@code bytes}
 * @param hasDefaultBound the same for {@code bytesMax}
 * @param dropsWitnessLog whether a witness deletes log at {@code bytesMax}, instead of pausing the writes
 * @param wayBack whether a state in memory keeps older snapshots
 */
public record LogRetention(
        long bytes,
        long ageMillis,
        long bytesMax,
        boolean isLogTheState,
        boolean hasDefaultSize,
        boolean hasDefaultBound,
        boolean dropsWitnessLog,
        WayBack wayBack) {
    /** Why a node keeps older snapshots, from which a restore can apply the retained log. */
    public enum WayBack {
        NONE,

        /** The application retains log. */
        BY_SETTING,

        /** The state machine has supplied the age. No reader relies on it. */
        BY_DEFAULT
    }

    /** Retains the log only for holds, up to 4 GiB. */
    public static final LogRetention DEFAULT = new LogRetention(0, 0, 4L << 30, false);

    public LogRetention {
        AllowedRange.require("logRetainedBytes", bytes, 0, 1L << 50);
        AllowedRange.require("logRetainedAge", ageMillis, "ms", 0, 1L << 50);
        AllowedRange.require("logRetainedBytesMax", bytesMax, bytes, 1L << 50);
        if (isLogTheState && bytes == 0 && ageMillis == 0) {
            throw new IllegalArgumentException("StateMachine.NONE needs logRetainedBytes or logRetainedAge");
        }
    }

    /** Creates a retention without older snapshots. */
    public LogRetention(
            long bytes,
            long ageMillis,
            long bytesMax,
            boolean isLogTheState,
            boolean hasDefaultSize,
            boolean hasDefaultBound,
            boolean dropsWitnessLog) {
        this(bytes, ageMillis, bytesMax, isLogTheState, hasDefaultSize, hasDefaultBound, dropsWitnessLog, WayBack.NONE);
    }

    /** Creates a retention whose sizes do not depend on the volume. */
    public LogRetention(long bytes, long ageMillis, long bytesMax, boolean isLogTheState) {
        this(bytes, ageMillis, bytesMax, isLogTheState, false, false, false);
    }

    /** Returns the retention of a witness. It retains one byte, so that the sizes of its log survive a restart. */
    public static LogRetention ofWitness(long bytesMax, boolean dropsLog) {
        return new LogRetention(1, 0, bytesMax, false, true, false, dropsLog);
    }

    /** Returns a copy with older snapshots, unless it retains no log, or the log is the state. */
    public LogRetention with(WayBack wanted) {
        WayBack used = isEnabled() && !isLogTheState ? wanted : WayBack.NONE;
        return new LogRetention(
                bytes, ageMillis, bytesMax, isLogTheState, hasDefaultSize, hasDefaultBound, dropsWitnessLog, used);
    }

    public boolean keepsOlderSnapshots() {
        return wayBack != WayBack.NONE;
    }

    /** Returns whether the node retains log even without a hold. */
    public boolean isEnabled() {
        return bytes > 0 || ageMillis > 0;
    }

    /** Returns whether the application has asked for a size or an age that a new member does not fetch. */
    boolean isLocal() {
        boolean hasOwnAge = ageMillis > 0 && wayBack != WayBack.BY_DEFAULT;
        return !isLogTheState && (hasOwnAge || (bytes > 0 && !hasDefaultSize));
    }

    /**
     * Returns the slot of the newest sample up to which the log may be trimmed.
     *
     * @param heldSlot the first slot that a hold retains, or {@link Long#MAX_VALUE}
     */
    long floorOf(LogIndex index, long heldSlot) {
        LogIndex.Sample newest = index.newestSample();
        LogIndex.Sample floor = index.samples().get(0);
        for (LogIndex.Sample next : index.samples().subList(1, index.samples().size())) {
            boolean isWanted =
                    newest.agreedTimeMillis() - next.agreedTimeMillis() < ageMillis || next.slot() >= heldSlot;
            boolean exceedsBound = newest.bytes() - floor.bytes() > bytesMax;
            if (newest.bytes() - next.bytes() < bytes || (isWanted && !exceedsBound)) {
                break;
            }
            floor = next;
        }
        return floor.slot();
    }
}
