// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.base.UnstoredOutput;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.CapturedState;
import io.paxos.internal.node.apply.InstallResult;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.apply.PreparedRestore;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.apply.SnapshotContent;
import io.paxos.internal.node.apply.SnapshotFiles;
import io.paxos.internal.node.apply.SnapshotInterval;
import io.paxos.internal.node.apply.StartupState;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.node.driver.state.StateKind;
import io.paxos.internal.node.failure.RestartNeededException;
import io.paxos.internal.snapshot.SnapshotException;
import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Saves a state in memory as snapshots. If a snapshot fails, the node keeps its log and tries again when the next one
 * is due. An early snapshot completes no caller, because a caller expects the log to be trimmed.
 */
final class MemoryKeeper implements StateKeeper {
    private final Application application;
    private final StateFiles files;
    private final SnapshotFiles snapshots;
    private final boolean isLogTheState;

    /** Null if the node keeps only the snapshots that it needs. */
    private final @Nullable OlderSnapshots older;

    private final ReportInbox inbox;
    private final SnapshotTasks.Owner owner;

    /** The capture that waits for {@link SnapshotTask.ResumeWrite}. */
    private SnapshotTask.@Nullable Write postponed;
    /** Whether the attempt in progress is for an early snapshot. */
    private volatile boolean isEarly;
    /** The slot of the last saved snapshot if that is an early one, and 0 if not. It is -1 before the first save. */
    private volatile long earlySlot = -1;

    MemoryKeeper(
            Application application,
            StateFiles files,
            LogRetention retention,
            ReportInbox inbox,
            SnapshotTasks.Owner owner) {
        this.application = application;
        this.files = files;
        this.snapshots = files.snapshots();
        this.isLogTheState = retention.isLogTheState();
        this.older = retention.keepsOlderSnapshots() ? new OlderSnapshots() : null;
        this.inbox = inbox;
        this.owner = owner;
        if (older != null) {
            snapshots.keepForRestores(older::contains);
        }
    }

    @Override
    public StateKind kind() {
        return StateKind.MEMORY;
    }

    @Override
    public StateFiles files() {
        return files;
    }

    @Override
    public StartupState open(DurableState recovered) throws IOException {
        for (SnapshotId id : snapshots.store().kept()) {
            if (id.slot() >= recovered.floor() && !files.log().interval().contains(id.slot())) {
                keepForRestores(id);
            }
        }
        return StartupState.find(snapshots.store(), recovered);
    }

    @Override
    public RestorePoint restore(StartupState startup, DurableState recovered, LogApplier logApplier)
            throws IOException {
        return startup.restore(logApplier, snapshots, recovered);
    }

    /** A snapshot without a state does not replace the changes of the failed attempt. */
    @Override
    public boolean resetAfterFailedRestore(SnapshotId snapshot) throws IOException {
        boolean beginsWithoutState = snapshots.store().metaOf(snapshot).stateSlot() == 0;
        return !beginsWithoutState || application.restoreInitial();
    }

    // ---- the apply thread -----------------------------------------------------------------------------------

    @Override
    public InstallResult install(SnapshotId id, LogApplier logApplier) throws IOException {
        keepForRestores(id);
        return snapshots.restore(id, null, logApplier);
    }

    @Override
    public void rewind(long failedSlot, LogApplier logApplier) throws IOException {
        SnapshotId newest = SnapshotId.NONE;
        for (SnapshotId kept : snapshots.store().kept()) {
            newest = kept.slot() < failedSlot ? kept : newest;
        }
        // The first snapshot of a restored cluster can consist of its old log alone.
        if (newest.isNone() || snapshots.store().metaOf(newest).stateSlot() == 0) {
            if (!application.restoreInitial()) {
                throw new RestartNeededException(failedSlot);
            }
            logApplier.snapshots().restoreInitialTables();
        }
        if (!newest.isNone()) {
            var _ = snapshots.restore(newest, null, logApplier);
        }
    }

    @Override
    public String installName() {
        return "restore()";
    }

    @Override
    public void runApplyStep(ApplyTask task, LogApplier logApplier, TaskApplier.Owner calls) {
        if (!(task instanceof ApplyTask.Take take)) {
            throw new IllegalArgumentException("unknown task: " + task);
        }
        calls.beforeCall("snapshot()");
        logApplier.recording().trimIndex(take.floor());
        isEarly = take.early() != null;
        capture(take, logApplier);
        calls.afterCall();
    }

    /** Captures the state and queues its write, unless the newest snapshot holds it. */
    private void capture(ApplyTask.Take take, LogApplier logApplier) {
        long slot = logApplier.applied();
        long newestSlot = snapshots.newest().slot();
        if (slot == newestSlot && !isEarly && isEarlySnapshot(slot)) {
            keepForMembers(SnapshotInterval.NONE);
            reportSaved(snapshots.newest(), logApplier.recording().sampleIndex());
            return;
        }
        if (slot <= newestSlot) {
            reportExisting(newestSlot);
            return;
        }
        if (isEarly && !application.hasHeapForSnapshot()) {
            reportFailure(null);
            return;
        }
        try {
            SnapshotContent content = isEarly
                    ? logApplier.snapshots().captureEarly()
                    : logApplier.snapshots().capture();
            owner.queue(new SnapshotTask.Write(take.founding(), content, take.early()));
        } catch (UnsupportedOperationException unsupported) {
            if (!isEarly) { // A state machine without snapshots is healthy until the log must be trimmed.
                owner.onUnsupported(slot, unsupported);
            }
            reportFailure(unsupported);
        } catch (Throwable thrown) {
            onFailure(slot, thrown);
        }
    }

    /** Returns whether the snapshot of this slot is an early one. It can become a regular one without a write. */
    private boolean isEarlySnapshot(long slot) {
        return earlySlot < 0 ? files.log().interval().contains(slot) : slot > 0 && slot == earlySlot;
    }

    // ---- the snapshot thread --------------------------------------------------------------------------------

    @Override
    public @Nullable StateWrite writeOf(SnapshotTask task) {
        boolean writes = task instanceof SnapshotTask.Write || task instanceof SnapshotTask.ResumeWrite;
        return writes ? StateWrite.SNAPSHOT : null;
    }

    @Override
    public void runFileStep(SnapshotTask task, Consumer<ApplyTask> applyQueue) {
        switch (task) {
            case SnapshotTask.Write write -> beginWrite(write);
            case SnapshotTask.ResumeWrite _ -> {
                SnapshotTask.Write write = Objects.requireNonNull(postponed);
                postponed = null;
                write(write.founding(), write.capture());
            }
            case SnapshotTask.CancelWrite cancel -> {
                SnapshotContent capture = Objects.requireNonNull(postponed).capture();
                postponed = null;
                abandon(capture, new IOException(cancel.reason()));
            }
            case SnapshotTask.ThinOut bounds -> thinOut(Objects.requireNonNull(older), bounds);
            default -> throw new IllegalArgumentException("unknown task: " + task);
        }
    }

    private void thinOut(OlderSnapshots kept, SnapshotTask.ThinOut bounds) {
        kept.dropBelow(bounds.floor());
        kept.thinOut(snapshots.store().floor(), bounds.bytesMax(), bounds.isVolumeShort());
        snapshots.store().deleteUnneeded();
    }

    private void keepForRestores(SnapshotId id) {
        if (older == null) {
            return;
        }
        try {
            long agreedTimeMillis = snapshots.store().metaOf(id).agreedTimeMillis();
            older.add(new OlderSnapshots.Saved(id.slot(), agreedTimeMillis, id.bytes()));
        } catch (SnapshotException ignored) {
            // No restore could start from it. If the node itself needs it, its verification reports the damage.
        }
    }

    @Override
    public @Nullable PreparedRestore prepareRestore(SnapshotId id) {
        try {
            return snapshots.prepareRestore(application, thrown -> owner.onPreparationFailed(id, thrown));
        } catch (IOException failure) {
            owner.onPreparationFailed(id, failure);
            return null;
        }
    }

    @Override
    public void close() {
        if (postponed != null) {
            postponed.capture().state().release();
            postponed = null;
        }
    }

    /**
     * Stores the index first. If readers or a witness need the log, the snapshot then waits for the journal's mark. A
     * restart with a snapshot above the mark would delete the log.
     */
    private void beginWrite(SnapshotTask.Write write) {
        SnapshotContent capture = write.capture();
        try {
            if (capture.slot() > snapshots.newest().slot() && (storeIndex(write) || hasWitness(write))) {
                postponed = write;
                inbox.put(driver -> driver.snapshots().awaitMark(capture.slot()));
                return;
            }
        } catch (IOException failure) {
            abandon(capture, failure);
            return;
        }
        write(write.founding(), capture);
    }

    /** Returns whether the log before the snapshot must survive a restart. */
    private boolean storeIndex(SnapshotTask.Write write) throws IOException {
        SnapshotContent capture = write.capture();
        SnapshotInterval early = write.early();
        keepForMembers(early == null ? SnapshotInterval.NONE : early.endingAt(capture.slot()));
        if (early == null) {
            return files.log().beforeSnapshot(write.founding().id(), capture.logIndex());
        }
        files.log().beforeEarlySnapshot(write.founding().id(), capture.logIndex(), early.endingAt(capture.slot()));
        return true;
    }

    private void keepForMembers(SnapshotInterval interval) {
        if (!isLogTheState) {
            snapshots.keepStartOf(interval);
        }
    }

    /** A witness that a change in progress removes counts too. */
    private static boolean hasWitness(SnapshotTask.Write write) {
        MembershipHistory history = write.capture().history();
        if (history == null) {
            return write.founding().membership().hasWitness();
        }
        return history.current().hasWitness()
                || (history.previous() != null && history.previous().hasWitness());
    }

    private void abandon(SnapshotContent capture, IOException failure) {
        try {
            discard(capture.state());
        } catch (Throwable thrown) {
            failure.addSuppressed(thrown);
        }
        onFailure(capture.slot(), failure);
    }

    private void write(Founding founding, SnapshotContent capture) {
        try {
            long newestSlot = snapshots.newest().slot();
            if (capture.slot() <= newestSlot) {
                discard(capture.state());
                reportExisting(newestSlot);
                return;
            }
            if (isLogTheState) {
                pinSampledSnapshots(capture.logIndex());
            }
            SnapshotId id =
                    snapshots.write(founding, capture, owner.beforeWrite().observedBy(owner::onWriteStep));
            LogIndex index = isLogTheState ? withSamplesAtSnapshots(capture.logIndex()) : capture.logIndex();
            owner.afterWrite(id, isEarly);
            reportSaved(id, index);
        } catch (Throwable thrown) {
            onFailure(capture.slot(), thrown);
        }
    }

    private void reportSaved(SnapshotId id, LogIndex index) {
        long floor = snapshots.store().floor();
        earlySlot = isEarly ? id.slot() : 0;
        if (!isEarly) {
            keepForRestores(id);
        }
        report(driver -> driver.snapshots().onSaved(id, floor, index), () -> owner.onTaken(id.slot()));
    }

    private void report(DriverInput result, Runnable completeCallers) {
        boolean hasCallers = !isEarly;
        inbox.put(driver -> {
            result.applyTo(driver);
            if (hasCallers) {
                completeCallers.run();
            }
        });
    }

    /** Keeps a snapshot at each slot that can become the floor, so that a new member can fetch all log after it. */
    private void pinSampledSnapshots(LogIndex index) {
        snapshots.store().pin(slot -> index.sampleUpTo(slot).slot() == slot);
    }

    /** Leaves out the samples whose snapshots have failed. */
    private LogIndex withSamplesAtSnapshots(LogIndex index) {
        Set<Long> slots =
                snapshots.store().kept().stream().map(SnapshotId::slot).collect(Collectors.toSet());
        return index.withSamplesAt(slots::contains);
    }

    /**
     * Discards a capture that is obsolete or cannot be stored. Still writes it, because a state machine without
     * {@code releaseCapture} can free its resources only at the end of {@code writeTo}.
     */
    private static void discard(CapturedState state) throws IOException {
        try {
            state.writeTo(UnstoredOutput.discarding());
        } finally {
            state.release();
        }
    }

    /** Ends an attempt that needs no new snapshot. The slot is 0 if the node has no state at all. */
    private void reportExisting(long slot) {
        if (slot == 0) {
            reportFailure(null);
            return;
        }
        report(driver -> driver.snapshots().onNotTaken(), () -> owner.onTaken(slot));
    }

    /** @throws OutOfMemoryError if that is the failure, because it can affect every thread of the node */
    private void onFailure(long slot, Throwable thrown) {
        if (thrown instanceof OutOfMemoryError fatal) {
            throw fatal;
        }
        owner.onWriteFailed(slot, thrown);
        reportFailure(thrown);
    }

    private void reportFailure(@Nullable Throwable failure) {
        report(driver -> driver.snapshots().onNotTaken(), () -> owner.onNotTaken(failure));
    }
}
