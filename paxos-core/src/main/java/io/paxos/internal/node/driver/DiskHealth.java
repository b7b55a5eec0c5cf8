// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rates the disk by the age of the oldest write that is not yet forced (fsynced), and by the journal's space.
 * <pre>
 * healthy ── a write is older than resignAfterMillis ──▶ slow
 * slow ── for healthyAfterMillis, no write is older than half of resignAfterMillis ──▶ healthy
 * </pre>
 *
 * <p>Ages use the core's time from {@link PauseAwareClock}, which hardly advances while the process is paused. A pause
 * therefore does not look like a slow disk.
 */
final class DiskHealth {

    private final DiskTimeouts timeouts;
    private boolean slow;
    private long oldestAgeMillis;
    private long worstAgeMillis;

    /** When the slow disk last had a write older than half of {@code resignAfterMillis}. */
    private long lastSlowWriteAtMillis;

    private long observedAtMillis;
    private @Nullable String fullReason;

    /** When the journal last regained space after it was full. */
    private long spaceRegainedAtMillis = Long.MIN_VALUE / 2;

    DiskHealth(DiskTimeouts timeouts) {
        this.timeouts = timeouts;
    }

    /**
     * Updates the rating.
     *
     * @param ageMillis age of the oldest write that is unforced or has just been forced; 0 if none
     * @param nowMillis the core's time
     */
    void observe(long ageMillis, long nowMillis) {
        long oldest = delayMillis(ageMillis, nowMillis);
        observedAtMillis = nowMillis;
        oldestAgeMillis = oldest;
        if (oldest > timeouts.resignAfterMillis()) {
            slow = true;
        }
        if (!slow) {
            return;
        }
        if (2 * oldest > timeouts.resignAfterMillis()) {
            lastSlowWriteAtMillis = nowMillis;
            worstAgeMillis = Math.max(worstAgeMillis, oldest);
        } else if (nowMillis - lastSlowWriteAtMillis >= timeouts.healthyAfterMillis()) {
            slow = false;
            worstAgeMillis = 0;
        }
    }

    /** Records whether the journal has space. If it has none, {@code detail} explains why to the operator. */
    void onJournalSpace(boolean hasNextSegment, String detail) {
        if (hasNextSegment && fullReason != null) {
            spaceRegainedAtMillis = observedAtMillis;
        }
        fullReason = hasNextSegment ? null : detail;
    }

    /**
     * Returns the age of a write, excluding the time that it waited for disk space. A full disk does not count as slow.
     */
    long delayMillis(long ageMillis, long nowMillis) {
        return fullReason == null ? Math.min(ageMillis, nowMillis - spaceRegainedAtMillis) : 0;
    }

    boolean isFitToLead() {
        return !slow && fullReason == null;
    }

    boolean mayVote() {
        return fullReason == null;
    }

    DiskStatus report() {
        if (isFitToLead()) {
            return DiskStatus.HEALTHY;
        }
        List<String> reasons = new ArrayList<>();
        if (fullReason != null) {
            reasons.add("disk full: " + fullReason);
        }
        if (slow && 2 * oldestAgeMillis > timeouts.resignAfterMillis()) {
            reasons.add("disk slow: oldest write " + oldestAgeMillis + " ms");
        } else if (slow) {
            reasons.add("disk slow: oldest write was " + worstAgeMillis + " ms, healthy again for "
                    + (observedAtMillis - lastSlowWriteAtMillis) + " of " + timeouts.healthyAfterMillis() + " ms");
        }
        return new DiskStatus(isFitToLead(), mayVote(), reasons);
    }
}
