// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.node.driver.read.LogAccount;
import io.paxos.internal.node.driver.read.VolumeLimits;
import io.paxos.internal.node.work.VolumeShare;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Counts the logs of dormant replicas in the limits of the volume, and selects those that must give way. Only a
 * running replica trims its log, by its {@link VolumeLimits}. So the host starts the selected ones, largest first.
 * Thread-safe.
 *
 * <p>Until they have trimmed, their surplus counts as free space for the holds of running replicas.
 */
final class DormantLogs {
    private static final long POLL_MILLIS = 250;

    /** At most this many replicas give way at once. */
    private static final int GIVING_WAY_MAX = 8;

    /** After this time, a selected replica no longer delays the next ones, and no longer protects holds. */
    private static final long GIVING_WAY_MILLIS_MAX = 10_000;

    /** A log's part of the shared bound may fall by 1/8 without a start. So each log needs only a few starts. */
    private static final int TOLERANCE_DIVISOR = 8;

    /** For this time, the space that a snapshot has lacked counts like the reserve. */
    private static final long WANTED_MILLIS = 5_000;

    private record Selected(LogAccount log, long sinceMillis) {}

    private final VolumeShare.Usage usage;

    // Guarded by this object.
    private final SortedMap<Integer, LogAccount> dormant = new TreeMap<>();
    private final SortedMap<Integer, Selected> givingWay = new TreeMap<>();
    private long dormantSurplusBytes;
    private long givingWayBytes;
    private long missingBytes;
    private long wantedBytes;
    private long wantedUntilMillis = Long.MIN_VALUE;
    private long pollDueMillis = Long.MIN_VALUE;

    DormantLogs(VolumeShare.Usage usage) {
        this.usage = usage;
    }

    /** Counts the log of a replica that is closed. Idempotent. */
    synchronized void add(int group, LogAccount log) {
        remove(group);
        givingWay.remove(group);
        dormant.put(group, log);
        usage.addDormant(1, log.retainedBytes());
        dormantSurplusBytes += log.surplusBytes();
        publishSurplus();
    }

    /** Call it before the replica starts, which then counts its own log. Idempotent. */
    synchronized void remove(int group) {
        LogAccount log = dormant.remove(group);
        if (log != null) {
            usage.addDormant(-1, -log.retainedBytes());
            dormantSurplusBytes -= log.surplusBytes();
            publishSurplus();
        }
    }

    /** A selected replica that has not started yet is in both sums for a moment. That only delays a lost hold. */
    private void publishSurplus() {
        usage.setDormantSurplusBytes(dormantSurplusBytes + givingWayBytes);
    }

    /** Returns whether a running replica must stay open, because the host would select its log at once. */
    synchronized boolean needsRunning(LogAccount log) {
        return missingBytes > 0 && log.surplusBytes() > 0;
    }

    /**
     * Checks the volume if that is due. Returns the groups to start.
     *
     * @param running returns the current account of a replica that runs and has loaded its state, or null
     */
    synchronized List<Integer> poll(CapacitySource volume, IntFunction<@Nullable LogAccount> running, long nowMillis) {
        if (nowMillis < pollDueMillis) {
            return List.of();
        }
        pollDueMillis = nowMillis + POLL_MILLIS;
        long volumeBytes = volume.diskTotalBytes();
        missingBytes = volumeBytes > 0
                ? VolumeLimits.reserveBytes(volumeBytes) + wantedBytes(nowMillis) - volume.diskFreeBytes()
                : 0;
        followSelected(running, nowMillis);
        List<Integer> selected = new ArrayList<>();
        long excessBytes = usage.retainedBytes() - VolumeLimits.sharedBoundBytes(volumeBytes);
        if (missingBytes > 0 || excessBytes > 0) {
            for (Map.Entry<Integer, LogAccount> each : largestFirst()) {
                LogAccount log = each.getValue();
                boolean isNeeded = missingBytes > givingWayBytes
                        || (excessBytes > givingWayBytes && exceedsBound(log, volumeBytes));
                if (isNeeded && givingWay.size() < GIVING_WAY_MAX) {
                    selected.add(each.getKey());
                    givingWay.put(each.getKey(), new Selected(log, nowMillis));
                    givingWayBytes += log.surplusBytes();
                }
            }
        }
        publishSurplus();
        return Collections.unmodifiableList(selected);
    }

    private long wantedBytes(long nowMillis) {
        long reported = usage.takeWantedBytes();
        if (reported >= wantedBytes || nowMillis >= wantedUntilMillis) {
            wantedBytes = reported;
            wantedUntilMillis = nowMillis + WANTED_MILLIS;
        }
        return wantedBytes;
    }

    private void followSelected(IntFunction<@Nullable LogAccount> running, long nowMillis) {
        givingWay.replaceAll((group, earlier) -> {
            LogAccount current = running.apply(group);
            return current == null ? earlier : new Selected(current, earlier.sinceMillis);
        });
        givingWay
                .values()
                .removeIf(
                        each -> nowMillis - each.sinceMillis >= GIVING_WAY_MILLIS_MAX || each.log.surplusBytes() == 0);
        givingWayBytes = givingWay.values().stream()
                .mapToLong(each -> each.log.surplusBytes())
                .sum();
    }

    private List<Map.Entry<Integer, LogAccount>> largestFirst() {
        return dormant.entrySet().stream()
                .filter(each -> each.getValue().surplusBytes() > 0 && !givingWay.containsKey(each.getKey()))
                .sorted(Comparator.comparingLong(each -> -each.getValue().surplusBytes()))
                .toList();
    }

    /** A log that has kept more than its last bound cannot shrink further. So only a lower bound is a reason. */
    private boolean exceedsBound(LogAccount log, long volumeBytes) {
        long boundBytes = VolumeLimits.availableOf(
                VolumeLimits.sharedBoundBytes(volumeBytes), usage.logs(), usage.retainedBytes() - log.retainedBytes());
        long lastBytes = Math.min(log.retainedBytes(), log.sharedBoundBytes());
        return boundBytes < lastBytes - lastBytes / TOLERANCE_DIVISOR;
    }
}
