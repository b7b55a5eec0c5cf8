// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.AppliedReport;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.driver.ForcedMark;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.member.WitnessLog;
import io.paxos.internal.node.driver.read.RetainedLog;
import io.paxos.internal.node.driver.read.VolumeLimits;
import io.paxos.internal.protocol.Event;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Saves the state when that is due or requested, and trims the log that a saved state replaces. The {@link StatePolicy}
 * decides whether a save is a snapshot or a flush.
 *
 * <p>Not thread-safe. Call the public methods during an iteration of the driver, unless they state otherwise.
 */
public final class SnapshotSaver {
    private final EffectExecutor core;
    private final PauseAwareClock clock;
    private final ForcedMark mark;
    private final ApplyFeed feed;
    private final RetainedLog log;
    private final WitnessLog witnessLog;
    private final SnapshotPorts files;
    private final SnapshotSchedule schedule;
    private final ReplayCost replayCost;
    private final StatePolicy policy;
    private final BooleanSupplier isFetching;
    private final SnapshotOptions options;

    private @Nullable Founding founding;

    /** Runs when a closing node needs no further snapshot. Null unless the node waits for that. */
    private @Nullable Runnable onReadyToClose;

    private boolean hasTriedAtClose;

    /** Whether the {@link StateComparison} holds a capture, and whether a save waits for its end. */
    private boolean isCaptureReserved;

    private boolean isSaveWaiting;

    SnapshotSaver(
            EffectExecutor core,
            PauseAwareClock clock,
            ForcedMark mark,
            ApplyFeed feed,
            RetainedLog log,
            WitnessLog witnessLog,
            SnapshotPorts files,
            SnapshotSchedule schedule,
            ReplayCost replayCost,
            StatePolicy policy,
            BooleanSupplier isFetching,
            SnapshotOptions options) {
        this.core = core;
        this.clock = clock;
        this.mark = mark;
        this.feed = feed;
        this.log = log;
        this.witnessLog = witnessLog;
        this.files = files;
        this.schedule = schedule;
        this.replayCost = replayCost;
        this.policy = policy;
        this.isFetching = isFetching;
        this.options = options;
    }

    void setFounding(Founding adopted) {
        founding = adopted;
    }

    void endIteration() {
        if (log.pollVolume(clock.iterationMillis(), unneededSlot(), policy.nextSaveBytes())) {
            giveWay();
        }
        if (witnessLog.isDue()) {
            trim();
            witnessLog.poll(policy.coveredSlot());
        }
        if (policy.beginIfDue()) {
            save();
        }
        if (onReadyToClose != null) {
            prepareClose(onReadyToClose);
        } else if (replayCost.isSnapshotDue(clock.iterationMillis())) {
            takeEarly();
        }
        if (!schedule.isPostponed()) {
            policy.expireSnapshots(clock.iterationMillis());
        }
    }

    long dueMillis() {
        return schedule.isTaking()
                ? 0
                : Math.min(Math.min(policy.expiryMillis(), log.dueMillis()), witnessLog.dueMillis());
    }

    // ---- the cost of a replay ----------------------------------------------------------------------------------

    void onApplied(AppliedReport report) {
        schedule.applied(report.slot() - feed.applied(), report.bytes());
        replayCost.onApplied(report.slot(), report.slot() - feed.applied(), clock.iterationMillis());
    }

    /** Counts the time that the state machine has needed for these commands, because a replay needs it again. */
    public void onExecuted(long commands, long millis) {
        replayCost.onExecuted(commands, millis);
    }

    /** Counts the time of a replay that undoes a failed command, because the next failure needs it again. */
    public void onRepeated(long millis) {
        replayCost.onRepeated(millis);
    }

    /** Counts results that the store keeps until its next flush. */
    public void onResultsStored(long bytes) {
        schedule.stored(bytes);
        replayCost.onEvents();
    }

    // ---- saving ------------------------------------------------------------------------------------------------

    /**
     * Begins a snapshot on request, unless one is in progress.
     *
     * @return false if this node belongs to no cluster yet
     */
    public boolean takeNow() {
        if (founding != null && policy.request()) {
            save();
        }
        return founding != null;
    }

    /** An early snapshot is optional, so it gives way to a backup, a transfer and a lack of space. */
    private void takeEarly() {
        if (!schedule.isTaking()
                && !schedule.isPostponed()
                && !isFetching.getAsBoolean()
                && log.shortage() == VolumeLimits.Shortage.NONE
                && policy.beginEarly()) {
            save();
        }
    }

    /** Takes an early snapshot if that is cheap and shortens the next start. Then runs the action, in an iteration. */
    public void prepareClose(Runnable onReady) {
        if (!hasTriedAtClose && !schedule.isTaking() && replayCost.isSnapshotDueAtClose()) {
            hasTriedAtClose = true;
            takeEarly();
        }
        boolean waits = schedule.isTaking() && replayCost.isSnapshotDueAtClose();
        onReadyToClose = waits ? onReady : null;
        if (!waits) {
            onReady.run();
        }
    }

    /** Keeps the present snapshot and the log after it for this long, for a backup. With 0, it ends an earlier call. */
    public void keepForBackup(long millis) {
        schedule.postpone(millis);
    }

    /** Whether the state is in memory, and the settings let the node capture it by itself. */
    boolean mayCapture() {
        return policy.isCapturable() && (options.everyBytes() > 0 || options.everySlots() > 0);
    }

    /** Returns false if a snapshot is in progress. Otherwise the next one waits for {@link #endReservation}. */
    boolean tryReserveCapture() {
        isCaptureReserved = !policy.isTakingSnapshot();
        return isCaptureReserved;
    }

    void endReservation() {
        isCaptureReserved = false;
        if (isSaveWaiting) {
            save();
        }
    }

    private void save() {
        isSaveWaiting = isCaptureReserved;
        if (isSaveWaiting) {
            return;
        }
        Founding adopted = Objects.requireNonNull(founding, "slots were applied before there was a founding");
        policy.save(adopted, log.floor(), clock.iterationMillis());
    }

    /** Resumes the write when a restart with a snapshot of the slot would keep the log, or cancels it. */
    public void awaitMark(long slot) {
        mark.await(slot, files::resumeWrite, () -> files.cancelWrite(ForcedMark.TIMEOUT_REASON));
    }

    /**
     * Records a durable, verified snapshot or a flush, and trims the log.
     *
     * @param snapshot the snapshot that the save has provided, or {@link SnapshotId#NONE}
     * @param durableSlot the slot up to which a restart needs no log: that of the store's base, or of the oldest
     *     retained snapshot. It is 0 if the whole log is still needed
     * @param index the index at the saved state
     */
    public void onSaved(SnapshotId snapshot, long durableSlot, LogIndex index) {
        if (policy.onSaved(snapshot, durableSlot, clock.iterationMillis()) && log.trim(allowedFloor(index), index)) {
            core.stepAndDrain(new Event.SnapshotTaken(log.floor()));
        }
        thinOutSnapshots();
    }

    /** Records an attempt that produced no snapshot. The log is kept until the next one is due. */
    public void onNotTaken() {
        schedule.notTaken();
        policy.onNotSaved(clock.iterationMillis());
    }

    // ---- trimming ----------------------------------------------------------------------------------------------

    /** A restored store covers no slot before its next flush, but its log counts as retained nevertheless. */
    private long unneededSlot() {
        return policy.coveredSlot() > 0 ? policy.coveredSlot() : policy.flushedSlot();
    }

    /** Frees optional data without a new snapshot, because an idle or paused node takes none. */
    private void giveWay() {
        if (log.shortage() != VolumeLimits.Shortage.NONE || log.exceedsSharedBound()) {
            // The base of a restored store is known to be durable only after a flush.
            schedule.hasten(policy.coveredSlot() == 0 && policy.flushedSlot() > log.floor());
        }
        if (log.shortage() == VolumeLimits.Shortage.SEVERE) {
            schedule.releaseServed();
            policy.onSevereShortage(clock.iterationMillis());
        }
        trim();
        if (!schedule.isTaking()) { // The deletion would wait for the write, and its end thins them out anyway.
            thinOutSnapshots();
        }
    }

    private void thinOutSnapshots() {
        if (log.keepsOlderSnapshots()) {
            boolean isVolumeShort = log.shortage() != VolumeLimits.Shortage.NONE;
            policy.thinOutSnapshots(log.floor(), log.olderSnapshotBytesMax(), isVolumeShort);
        }
    }

    private void trim() {
        if (log.trim(allowedFloor(log.sampled()))) {
            core.stepAndDrain(new Event.SnapshotTaken(log.floor()));
        }
    }

    private long allowedFloor(LogIndex sampled) {
        long covered = policy.allowedFloor(clock.iterationMillis());
        long limit = witnessLog.limit(covered);
        return limit < covered && !policy.trimsAtAnySlot() ? log.possibleFloorUpTo(limit, sampled) : limit;
    }

    public long floor() {
        return log.floor();
    }

    public WitnessLog witnessLog() {
        return witnessLog;
    }
}
