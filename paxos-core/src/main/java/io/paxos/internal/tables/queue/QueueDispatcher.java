// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

import io.paxos.CommandTooLargeException;
import io.paxos.Outcome;
import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.queue.QueueStep.ClaimStep;
import io.paxos.internal.tables.queue.QueueStep.ItemReport;
import io.paxos.internal.tables.queue.QueueStep.ReportKind;
import io.paxos.internal.tables.queue.QueueStep.ReportStep;
import io.paxos.internal.tables.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Feeds the workers of one queue on one node. Not thread-safe.
 *
 * <pre>
 *   chosen ──claim──▶ buffered ──take──▶ running ──onHandled──▶ ended ──report──▶ forgotten
 *                        └──── no worker has become free ─────────▲
 * </pre>
 *
 * <p>The caller runs each step from {@link #poll} as an update. It polls again after any other call, and at
 * {@link #nextPollMicros}. One claim and one report can be in flight. They are separate, because a claim can lose.
 */
public final class QueueDispatcher {
    /** Maximum number of items in one step. */
    private static final int STEP_ITEMS_MAX = 256;

    /** Quick handlers get items for this time in advance, so that they need not wait for each claim. */
    private static final long AHEAD_MICROS = 20_000;

    /** A buffered item returns to the queue after this time, because another node may be idle. */
    private static final long BUFFERED_MICROS_MAX = 200_000;

    /** A step follows a failed one after this time. */
    private static final long PAUSE_MICROS = 200_000;

    private static final int RENEWALS_PER_LEASE = 4;

    private static final class HeldItem {
        final LeasedItem claimed;

        /** The steady time of its claim, or of its last renewal. */
        long renewedMicros;

        long takenMicros;

        HeldItem(LeasedItem claimed, long nowMicros) {
            this.claimed = claimed;
            this.renewedMicros = nowMicros;
        }
    }

    private final QueueRows queue;
    private final QueuePolicy policy;
    private final int workers;
    private final SplittableRandom tokens;
    private final LongSupplier dayClock;
    private final ItemChooser chooser;

    private final ArrayDeque<HeldItem> buffered = new ArrayDeque<>();
    private final Map<String, HeldItem> running = new LinkedHashMap<>();
    private final ArrayDeque<ItemReport> ended = new ArrayDeque<>();

    /** The ids of the items from their claim until their last report is stored. */
    private final Set<String> heldIds = new LinkedHashSet<>();

    private boolean isClaiming;
    private boolean isReporting;
    private boolean isClosed;
    private boolean needsPlan;
    private boolean isQuotaFull;
    private int stepItemsMax = STEP_ITEMS_MAX;

    /** A moving average. Until it is known, no item is claimed in advance. */
    private long handlerMicros = Long.MAX_VALUE;

    // Steady times. The first search follows the first change.
    private long searchMicros = Long.MAX_VALUE;
    private long claimPauseEndMicros = Long.MIN_VALUE;
    private long reportPauseEndMicros = Long.MIN_VALUE;

    /**
     * Creates a dispatcher. All other times that it gets are those of a steady clock.
     *
     * @param tokens must differ from those of any other dispatcher
     * @param dayClock returns the time of day in microseconds, on any thread
     */
    public QueueDispatcher(
            QueueRows queue, QueuePolicy policy, int workers, SplittableRandom tokens, LongSupplier dayClock) {
        this.queue = queue;
        this.policy = policy;
        this.workers = workers;
        this.tokens = tokens;
        this.dayClock = dayClock;
        this.chooser = new ItemChooser(queue.keys());
        this.needsPlan = queue.repeats();
    }

    /** The rows of the queue may have changed. */
    public void onChange() {
        searchMicros = Long.MIN_VALUE;
    }

    /** Takes no further item before this time. Reports and renewals continue. */
    public void pauseClaimsUntil(long endMicros) {
        claimPauseEndMicros = Math.max(claimPauseEndMicros, endMicros);
    }

    /** A search for items. It may wait for a member, so other threads may use the dispatcher while it runs. */
    public static final class ItemSearch {
        private final Function<StateView, ItemChooser.ItemChoice> step;
        private ItemChooser.@Nullable ItemChoice choice;

        private ItemSearch(Function<StateView, ItemChooser.ItemChoice> step) {
            this.step = step;
        }

        public void runIn(StateView state) {
            choice = step.apply(state);
        }
    }

    /** Begins a poll. Returns the search that {@link #poll} needs, or null. */
    public @Nullable ItemSearch prepare(NodeOrder order, long nowMicros) {
        if (nowMicros >= releaseMicros()) {
            handlerMicros = Long.MAX_VALUE;
            releaseBuffered();
        }
        if (nowMicros < claimMicros()) {
            return null;
        }
        searchMicros = Long.MAX_VALUE;
        int wanted = wanted();
        Set<String> held = new TreeSet<>(heldIds);
        var now = new QueueTime(nowMicros, dayClock.getAsLong());
        return new ItemSearch(state -> chooser.choose(state, wanted, order, held::contains, now));
    }

    /**
     * Returns the updates to start.
     *
     * @param search the result of {@link #prepare}. If it has not run to its end, it is repeated later
     */
    public List<QueueStep> poll(@Nullable ItemSearch search, long nowMicros) {
        List<QueueStep> steps = new ArrayList<>();
        ItemChooser.ItemChoice choice = search == null ? null : search.choice;
        if (search != null && choice == null) {
            onChange();
            pauseClaimsUntil(nowMicros + PAUSE_MICROS);
        }
        if (choice != null && !isClosed) {
            searchMicros = Math.min(searchMicros, choice.nextMicros());
            needsPlan |= choice.isEmpty() && queue.repeats();
            if (!choice.items().isEmpty()) {
                isClaiming = true;
                steps.add(new ClaimStep(queue, policy, choice.items(), tokens.nextLong() | 1));
            }
        }
        if (nowMicros >= reportMicros()) {
            isReporting = true;
            steps.add(report(nowMicros));
        }
        return steps;
    }

    /** Returns the steady time of the next poll, or {@link Long#MAX_VALUE} while the queue is idle. */
    public long nextPollMicros() {
        return Math.min(releaseMicros(), Math.min(claimMicros(), reportMicros()));
    }

    private long releaseMicros() {
        boolean isWaiting = running.size() >= workers && !buffered.isEmpty();
        return isWaiting ? buffered.getFirst().renewedMicros + BUFFERED_MICROS_MAX : Long.MAX_VALUE;
    }

    private long claimMicros() {
        boolean mayClaim = !isClaiming && !isClosed && wanted() > 0 && ended.size() < 2 * STEP_ITEMS_MAX;
        return mayClaim ? Math.max(searchMicros, claimPauseEndMicros) : Long.MAX_VALUE;
    }

    private int wanted() {
        long ahead = Math.min(STEP_ITEMS_MAX, workers * (AHEAD_MICROS / Math.max(1, handlerMicros)));
        return (int) Math.min(stepItemsMax, workers + ahead - running.size() - buffered.size());
    }

    private long reportMicros() {
        if (isReporting) {
            return Long.MAX_VALUE;
        }
        long dueMicros = !ended.isEmpty() || (needsPlan && !isClosed) ? Long.MIN_VALUE : Long.MAX_VALUE;
        for (HeldItem item : running.values()) {
            dueMicros = Math.min(dueMicros, item.renewedMicros + renewalMicros());
        }
        return Math.max(dueMicros, reportPauseEndMicros);
    }

    private long renewalMicros() {
        return 1_000L * policy.leaseMillis() / RENEWALS_PER_LEASE;
    }

    /** Renewals come first. Those that are nearly due share the step. */
    private ReportStep report(long nowMicros) {
        List<ItemReport> reports = new ArrayList<>();
        for (HeldItem item : running.values()) {
            if (reports.size() < stepItemsMax && nowMicros - item.renewedMicros >= renewalMicros() / 2) {
                reports.add(new ItemReport(item.claimed, ReportKind.RUNNING, ""));
            }
        }
        while (reports.size() < stepItemsMax && !ended.isEmpty()) {
            reports.add(ended.remove());
        }
        return new ReportStep(queue, policy, reports, nowMicros, dayClock, needsPlan && reports.isEmpty(), isQuotaFull);
    }

    /** Takes the end of a step's update. This node must have applied one that has committed. */
    public void onEnd(QueueStep step, CallEnd end, long nowMicros) {
        boolean isTooLarge = isTooLarge(end);
        int items = switch (step) {
            case ClaimStep claim -> claim.chosen().size();
            case ReportStep report -> report.reports().size();
        };
        stepItemsMax = isTooLarge ? Math.max(1, items / 2) : Math.min(STEP_ITEMS_MAX, stepItemsMax + 1);
        boolean pauses = !(end instanceof CallEnd.Returned) && !(isTooLarge && items > 1);
        long pauseEndMicros = pauses ? nowMicros + PAUSE_MICROS : Long.MIN_VALUE;
        onChange();
        switch (step) {
            case ClaimStep _ -> {
                isClaiming = false;
                claimPauseEndMicros = pauseEndMicros;
                // After an unknown outcome, the items wait until their leases expire.
                if (end instanceof CallEnd.Returned(ClaimStep.ClaimResult result)) {
                    onClaimed(result, nowMicros);
                }
            }
            case ReportStep report -> {
                isReporting = false;
                reportPauseEndMicros = pauseEndMicros;
                boolean needsSpace = end instanceof CallEnd.Full || (isTooLarge && items == 1);
                isQuotaFull = needsSpace || (isQuotaFull && !(end instanceof CallEnd.Returned));
                // A single report that no command can hold must not block the others. Its lease expires.
                onReported(report, end instanceof CallEnd.Returned || (isTooLarge && pauses && report.addsNoBytes()));
            }
        }
    }

    /** Returns whether the step has exceeded a command. The next one then has fewer items. */
    public static boolean isTooLarge(CallEnd end) {
        return (end instanceof CallEnd.Refused refused && refused.reason() == Outcome.Reason.TOO_LARGE)
                || (end instanceof CallEnd.Threw threw && threw.thrown() instanceof CommandTooLargeException);
    }

    private void onClaimed(ClaimStep.ClaimResult result, long nowMicros) {
        for (LeasedItem claimed : result.items()) {
            heldIds.add(claimed.item().id());
            buffered.add(new HeldItem(claimed, nowMicros));
        }
        for (LeasedItem claimed : result.abandoned()) {
            heldIds.add(claimed.item().id());
            ended.add(new ItemReport(claimed, ReportKind.FAILED, "the worker has stopped, or has lost its lease"));
        }
        if (isClosed) {
            releaseBuffered();
        }
    }

    private void onReported(ReportStep step, boolean isDone) {
        needsPlan &= !(isDone && step.plans());
        for (ItemReport report : step.reports().reversed()) {
            String id = report.claimed().item().id();
            if (report.kind() == ReportKind.RUNNING) {
                HeldItem item = running.get(id);
                if (isDone && item != null) {
                    item.renewedMicros = step.steadyMicros();
                }
            } else if (isDone) {
                heldIds.remove(id);
            } else {
                ended.addFirst(report);
            }
        }
    }

    private void releaseBuffered() {
        buffered.forEach(item -> ended.add(new ItemReport(item.claimed, ReportKind.NOT_BEGUN, "")));
        buffered.clear();
    }

    /** Returns the next item for a free worker, or null. The worker must then call {@link #onHandled}. */
    public @Nullable LeasedItem take(long nowMicros) {
        HeldItem item = running.size() < workers ? buffered.poll() : null;
        if (item == null) {
            return null;
        }
        item.takenMicros = nowMicros;
        running.put(item.claimed.item().id(), item);
        return item.claimed;
    }

    /** Takes the end of a handler. The failure is null if it has succeeded. */
    public void onHandled(LeasedItem claimed, @Nullable String failure, long nowMicros) {
        HeldItem item = Objects.requireNonNull(running.remove(claimed.item().id()));
        long micros = nowMicros - item.takenMicros;
        handlerMicros = handlerMicros == Long.MAX_VALUE ? micros : (7 * handlerMicros + micros) / 8;
        ended.add(
                failure == null
                        ? new ItemReport(claimed, ReportKind.SUCCEEDED, "")
                        : new ItemReport(claimed, ReportKind.FAILED, failure));
        if (!buffered.isEmpty() && nowMicros - buffered.getFirst().renewedMicros >= BUFFERED_MICROS_MAX) {
            releaseBuffered();
        }
    }

    /** Claims no further item, and returns those whose handler has not begun. */
    public void close() {
        isClosed = true;
        releaseBuffered();
    }

    public boolean isClosed() {
        return isClosed;
    }

    public int runningCount() {
        return running.size();
    }

    /** Returns whether the dispatcher is closed, and the log has the results of all its items. */
    public boolean isDrained() {
        return isClosed && !isClaiming && heldIds.isEmpty();
    }
}
