// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps work on all groups from filling the heap. Used only by the agent's thread.
 *
 * <p>A replica is <em>on trial</em> after a wake, a move, or its start with the host. The trial ends when it is used
 * again some time later. Until then it closes early in two cases:
 *
 * <ul>
 *   <li>It is <em>under pressure</em>: the heap is nearly full, or it is short and the replica has a large state.
 *       Further starts then wait until only a few such replicas are left.
 *   <li>It is part of a <em>scan</em>: many replicas have woken together, and this one has applied no new command.
 * </ul>
 *
 * <p>A replica that keeps returning is in regular use, and must be able to end its trial. It closes early only if the
 * heap is nearly full, and not even then if it is small and returns at once.
 *
 * <p>Replicas after their trial are never affected, so a host that they fill still wakes the others.
 */
final class RecentStarts {
    /** A replica with more bytes of log and snapshots counts as large: its close frees much heap. */
    static final long SMALL_BYTES_MAX = 256 << 10;

    /** A use this many election timeouts after the start ends the trial. An earlier one belongs to the first caller. */
    private static final int TRIAL_TIMEOUTS = 10;

    /** For how many election timeouts others wait for the close of a started replica. It may be in use. */
    private static final int HELD_TIMEOUTS = 4;

    /** The same for a start that has not ended. It may hang. */
    private static final int STARTING_TIMEOUTS = 20;

    /** Replaces a shorter election timeout in these two limits, because it makes no start or close faster. */
    private static final long PATIENCE_MILLIS_MIN = 500;

    /** A joint read can wait almost this long for its commit time, in each of its groups. */
    private static final long READING_MILLIS_MAX = 10_000;

    /** More wakes than this within {@link #TRIAL_TIMEOUTS} are a scan. */
    private static final int SCAN_WAKES_MIN = 8;

    /** A replica that has closed early this often in a row is in regular use. */
    private static final int EARLY_CLOSES_MAX = 2;

    /**
     * What a replica on trial does.
     *
     * @param isStopped whether it has failed, or is deleted
     * @param hasStarted whether it has finished its start
     * @param isReading whether a read waits in it
     * @param stateBytes the size of its snapshot and of the log after that
     */
    record Progress(boolean isStopped, boolean hasStarted, boolean isReading, long stateBytes) {
        static final Progress STOPPED = new Progress(true, false, false, 0);
        static final Progress STARTING = new Progress(false, false, false, 0);
    }

    private static final class Trial {
        final boolean isWake;
        final long beganMillis;

        /** An estimate until the start has ended. */
        boolean isLarge;

        long stateBytes;
        boolean hasStarted;
        long startedMillis;
        long heldSinceMillis;
        boolean isInScan;
        boolean closesEarly;

        Trial(boolean isWake, boolean isLarge, long beganMillis) {
            this.isWake = isWake;
            this.isLarge = isLarge;
            this.beganMillis = beganMillis;
        }
    }

    private record EarlyCloses(int count, long lastMillis) {}

    private final CapacitySource capacity;
    private final long timeoutMillis;
    private final long unusedMillis;
    private final Map<Integer, Trial> trials = new TreeMap<>();

    /** The trials for which further starts wait while the heap is short. */
    private final Map<Integer, Trial> held = new TreeMap<>();

    private final Map<Integer, EarlyCloses> earlyCloses = new HashMap<>();

    // The replicas that the host has found without a row, until their first start.
    private final Set<Integer> found = new TreeSet<>();
    private final Set<Integer> foundLarge = new TreeSet<>();

    private long nowMillis;
    private boolean isHeapShort;
    private boolean isHeapNearlyFull;

    /** @param unusedMillis the time after which any unused replica closes */
    RecentStarts(CapacitySource capacity, long timeoutMillis, long unusedMillis) {
        this.capacity = capacity;
        this.timeoutMillis = timeoutMillis;
        this.unusedMillis = unusedMillis;
    }

    /** Reports a replica that starts with the host, and could become dormant afterwards. */
    void onFound(int group, boolean isLarge) {
        found.add(group);
        if (isLarge) {
            foundLarge.add(group);
        }
    }

    /**
     * Begins a step of the agent.
     *
     * @param isPlacementRecent whether replicas can become dormant at all
     */
    void observe(IntFunction<Progress> replicas, boolean isPlacementRecent, long atMillis) {
        nowMillis = atMillis;
        for (Map.Entry<Integer, Trial> each : new TreeMap<>(held).entrySet()) {
            int group = each.getKey();
            Trial trial = each.getValue();
            Progress replica = replicas.apply(group);
            if (replica.hasStarted()) {
                trial.stateBytes = replica.stateBytes();
                trial.isLarge = trial.stateBytes > SMALL_BYTES_MAX;
            }
            if (replica.isStopped()) {
                forget(group);
            } else if (!trial.hasStarted && replica.hasStarted()) {
                trial.hasStarted = true;
                trial.startedMillis = nowMillis;
                trial.heldSinceMillis = nowMillis;
            } else if (replica.isReading() && nowMillis - trial.beganMillis < READING_MILLIS_MAX) {
                trial.heldSinceMillis = nowMillis;
            } else if (isPlacementRecent && isOverdue(trial)) {
                held.remove(group);
            }
        }
        judgeHeap();
    }

    /**
     * The measurement lags by a collection, so the sizes of the newest states count too. A state's objects exceed its
     * bytes. An older state is part of the measurement, and may belong to a replica that never closes.
     */
    private void judgeHeap() {
        long largeBytes = 0;
        for (Trial trial : trials.values()) {
            boolean isNew = nowMillis - trial.heldSinceMillis <= STARTING_TIMEOUTS * patienceMillis();
            largeBytes += trial.isLarge && isNew ? trial.stateBytes : 0;
        }
        isHeapShort = largeBytes > capacity.heapBytes() / 8 || capacity.isHeapShort();
        isHeapNearlyFull = isHeapShort && (largeBytes > capacity.heapBytes() / 4 || capacity.isHeapNearlyFull());
    }

    private long patienceMillis() {
        return Math.max(timeoutMillis, PATIENCE_MILLIS_MIN);
    }

    private boolean isOverdue(Trial trial) {
        return trial.hasStarted
                ? nowMillis - trial.heldSinceMillis > HELD_TIMEOUTS * patienceMillis()
                : nowMillis - trial.beganMillis > STARTING_TIMEOUTS * patienceMillis();
    }

    // ---- starts ----

    /** Without a recent placement, no replica can close. Only a request then overrides a short heap. */
    boolean hasSpaceToStart(int group, boolean isRequested) {
        boolean counts = isHeapNearlyFull ? found.contains(group) : foundLarge.contains(group);
        return !counts || taken(false, !isRequested) < capacity.wokenStatesMax();
    }

    /** @param isForPeer doubles the limit, so that two hosts do not wait for each other */
    boolean hasSpaceToWake(boolean isForPeer) {
        return taken(true, false) < (isForPeer ? 2L : 1L) * capacity.wokenStatesMax();
    }

    /**
     * Counts wakes and first starts apart, so that neither can starve the other. A measurement of the heap lacks the
     * states that are still loading.
     */
    private long taken(boolean ofWakes, boolean includesOverdue) {
        return held.values().stream()
                .filter(trial -> trial.isWake == ofWakes)
                .filter(trial -> includesOverdue || !isOverdue(trial))
                .filter(trial -> isUnderPressure(trial) || (trial.isLarge && !trial.hasStarted))
                .count();
    }

    /** Returns whether the replica is on trial, and the heap needs its space. */
    boolean isUnderPressure(int group) {
        Trial trial = trials.get(group);
        return trial != null && isUnderPressure(trial);
    }

    private boolean isUnderPressure(Trial trial) {
        return trial.isLarge ? isHeapShort : isHeapNearlyFull;
    }

    void onStart(int group) {
        if (found.remove(group)) {
            begin(group, new Trial(false, foundLarge.remove(group), nowMillis));
        }
    }

    void onWake(int group) {
        begin(group, new Trial(true, true, nowMillis));
        List<Trial> together = trials.values().stream()
                .filter(trial -> trial.isWake && nowMillis - trial.beganMillis < TRIAL_TIMEOUTS * timeoutMillis)
                .toList();
        if (together.size() > SCAN_WAKES_MIN || together.stream().anyMatch(trial -> trial.isInScan)) {
            together.forEach(trial -> trial.isInScan = true);
        }
    }

    /** Reports a new replica of a running group. Another limit paces these. */
    void onIncoming(int group) {
        trials.computeIfAbsent(group, absent -> new Trial(false, true, nowMillis));
    }

    private void begin(int group, Trial trial) {
        trials.put(group, trial);
        held.put(group, trial);
    }

    // ---- closes ----

    /** Returns the groups that may close early. */
    List<Integer> candidates() {
        return trials.entrySet().stream()
                .filter(trial -> isUnderPressure(trial.getValue()) || trial.getValue().isInScan)
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Returns for how long the replica must be unused before it closes.
     *
     * @param hasNewCommand whether it has applied a command that it lacked when it closed. A follower that starts late
     *     does that during its start
     */
    long unusedMillisOf(int group, boolean hasNewCommand) {
        // The caller that has woken a replica needs two election timeouts to repeat its request.
        long usualMillis = Math.max(unusedMillis, 2 * timeoutMillis);
        Trial trial = trials.get(group);
        if (trial == null) {
            return usualMillis;
        }
        trial.isInScan &= !hasNewCommand;
        EarlyCloses closes = recentEarlyCloses(group);
        boolean isRegular = closes != null && closes.count >= EARLY_CLOSES_MAX;
        boolean isBackAtOnce = closes != null && trial.beganMillis - closes.lastMillis < TRIAL_TIMEOUTS * timeoutMillis;
        boolean mayStay = isRegular && (!isHeapNearlyFull || (isBackAtOnce && !trial.isLarge));
        boolean givesWay = isUnderPressure(trial) && !mayStay;
        trial.closesEarly = givesWay || (trial.isInScan && !isRegular);
        if (givesWay) {
            return timeoutMillis / 4;
        }
        return trial.closesEarly ? 2 * timeoutMillis : usualMillis;
    }

    private @Nullable EarlyCloses recentEarlyCloses(int group) {
        EarlyCloses closes = earlyCloses.get(group);
        return closes != null && nowMillis - closes.lastMillis < unusedMillis ? closes : null;
    }

    /** Reports a request or a command since the replica was last seen idle. */
    void onUse(int group) {
        Trial trial = trials.get(group);
        if (trial != null
                && nowMillis - Math.max(trial.beganMillis, trial.startedMillis) > TRIAL_TIMEOUTS * timeoutMillis) {
            forget(group);
        }
    }

    /** Reports that the replica cannot close soon, so no start may wait for that. */
    void onKeptRunning(int group) {
        held.remove(group);
    }

    /** Reports that the replica is dormant again. */
    void onClosed(int group) {
        Trial trial = trials.get(group);
        EarlyCloses earlier = recentEarlyCloses(group);
        if (trial != null && trial.closesEarly) {
            earlyCloses.put(group, new EarlyCloses(earlier == null ? 1 : earlier.count + 1, nowMillis));
        } else {
            earlyCloses.remove(group);
        }
        forget(group);
    }

    void forget(int group) {
        trials.remove(group);
        held.remove(group);
    }
}
