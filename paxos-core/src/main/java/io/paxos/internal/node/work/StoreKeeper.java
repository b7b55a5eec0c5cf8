// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.ApplyTask.Flush.Copy;
import io.paxos.internal.node.apply.InstallResult;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.apply.SnapshotFiles;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.apply.StartupState;
import io.paxos.internal.node.apply.store.DiskApplication;
import io.paxos.internal.node.apply.store.DiskState;
import io.paxos.internal.node.apply.store.StoreFailedException;
import io.paxos.internal.node.apply.store.StoreFlush;
import io.paxos.internal.node.driver.state.StateKind;
import io.paxos.internal.snapshot.WriteThrottle;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Flushes the store of a node whose state is on disk, and copies it on demand. A flush takes the place of a snapshot.
 *
 * <pre>
 *   apply thread      capture the tables
 *   snapshot thread   store the log index
 *   driver            wait until the journal has recorded their slot as chosen
 *   apply thread      commit them as the base
 *   snapshot thread   flush; pack a checkpoint for the application, or offer one to a member
 *   driver            trim the log, up to the previous base
 * </pre>
 *
 * <p>A start with a base above the journal's mark would trim the whole log, so the base waits for the mark. The driver
 * begins one flush at a time.
 */
final class StoreKeeper implements StateKeeper {
    private final DiskState state;
    private final StateFiles files;
    private final SnapshotFiles snapshots;
    private final ReportInbox inbox;
    private final SnapshotTasks.Owner owner;
    private final LogActivity activity = new LogActivity();

    /** The flush that waits for the journal's mark. */
    private @Nullable StoreFlush postponed;

    /** Whether the state machine has thrown since the capture. Reopening the store can then lose the flush's base. */
    private volatile boolean isFlushCancelled;

    StoreKeeper(
            DiskApplication application,
            LogApplier logApplier,
            StateFiles files,
            ReportInbox inbox,
            SnapshotTasks.Owner owner) {
        this.state = new DiskState(application, logApplier, files.snapshots());
        this.files = files;
        this.snapshots = files.snapshots();
        this.inbox = inbox;
        this.owner = owner;
    }

    @Override
    public StateKind kind() {
        return StateKind.STORE;
    }

    @Override
    public StateFiles files() {
        return files;
    }

    @Override
    public DiskState diskState() {
        return state;
    }

    @Override
    public void setFounding(Founding founding) {
        state.setFounding(founding);
    }

    @Override
    public boolean mayServe(SnapshotReadRequest read, SnapshotId found) throws IOException {
        if (read.wanted().isNone()
                && (found.isNone() || snapshots.store().metaOf(found).isArchive())) {
            owner.onArchiveRefused(); // a node with a store would have sent an order
            return false;
        }
        return true;
    }

    @Override
    public StartupState open(DurableState recovered) throws IOException {
        return state.open(recovered);
    }

    @Override
    public RestorePoint restore(StartupState startup, DurableState recovered, LogApplier logApplier)
            throws IOException {
        return state.start(startup.snapshot(), recovered.floor());
    }

    @Override
    public void abortStart() {
        state.closeAfterFailure();
    }

    // ---- the apply thread -----------------------------------------------------------------------------------

    @Override
    public InstallResult install(SnapshotId id, LogApplier logApplier) throws IOException {
        return state.install(id, null);
    }

    @Override
    public void onApplyFailed() {
        isFlushCancelled = true;
    }

    @Override
    public void rewind(long failedSlot, LogApplier logApplier) throws IOException {
        state.reopen();
    }

    @Override
    public String installName() {
        return "the installation of a store";
    }

    @Override
    public void runApplyStep(ApplyTask task, LogApplier logApplier, TaskApplier.Owner calls) {
        if (task instanceof ApplyTask.Flush flush) {
            logApplier.recording().trimIndex(flush.floor());
            calls.beforeCall("the capture for a flush");
            capture(flush);
            calls.afterCall();
        } else if (task instanceof ApplyTask.CommitBase commit) {
            calls.beforeCall("commit()");
            commitBase(commit.flush());
            calls.afterCall();
        } else {
            throw new IllegalArgumentException("unknown task: " + task);
        }
    }

    private void capture(ApplyTask.Flush request) {
        isFlushCancelled = false;
        StoreFlush flush = state.capture(request);
        if (flush.base().slot() == 0) {
            reportFailure(request, null);
        } else if (flush.base().slot() < request.floor()) {
            reportFailure(request, new IOException(state + " is outdated; wait until the node has fetched the state"));
        } else {
            owner.queue(new SnapshotTask.PrepareFlush(flush));
        }
    }

    private void commitBase(StoreFlush flush) {
        if (isFlushCancelled) {
            reportCancelled(flush);
        } else if (state.commitBase(flush.base())) {
            if (flush.request().copy() != Copy.NONE) {
                state.shrinkForCopy();
            }
            owner.queue(new SnapshotTask.Flush(flush));
        } else {
            reportFailure(flush.request(), new IOException("a received snapshot has replaced the store"));
        }
    }

    /** Brings the next flush forward, because only a flush bounds the stored results and the time of a restart. */
    @Override
    public void onSlotsApplied() {
        activity.onSlotsApplied();
        long bytes = state.takeFlushWeight();
        if (bytes > 0) {
            inbox.putWithoutWakeup(driver -> driver.snapshots().onResultsStored(bytes));
        }
    }

    // ---- the snapshot thread --------------------------------------------------------------------------------

    @Override
    public @Nullable StateWrite writeOf(SnapshotTask task) {
        if (task instanceof SnapshotTask.Flush flush) {
            return flush.flush().request().copy() == Copy.NONE ? StateWrite.FLUSH : StateWrite.COPY;
        }
        return null;
    }

    @Override
    public void runFileStep(SnapshotTask task, Consumer<ApplyTask> applyQueue) {
        switch (task) {
            case SnapshotTask.PrepareFlush prepare -> prepare(prepare.flush());
            case SnapshotTask.ResumeWrite _ -> {
                applyQueue.accept(new ApplyTask.CommitBase(Objects.requireNonNull(postponed)));
                postponed = null;
            }
            case SnapshotTask.CancelWrite cancel -> {
                abandon(Objects.requireNonNull(postponed), new IOException(cancel.reason()));
                postponed = null;
            }
            case SnapshotTask.Flush flush -> flush(flush.flush());
            case SnapshotTask.DeleteObsolete _ -> deleteSnapshots();
            default -> throw new IllegalArgumentException("unknown task: " + task);
        }
    }

    private void prepare(StoreFlush flush) {
        try {
            files.log().beforeSnapshot(flush.request().founding().id(), flush.logIndex());
        } catch (IOException failure) {
            abandon(flush, failure);
            return;
        }
        postponed = flush;
        inbox.put(driver -> driver.snapshots().awaitMark(flush.base().slot()));
    }

    private void abandon(StoreFlush flush, IOException failure) {
        owner.onWriteFailed(flush.base().slot(), failure);
        reportFailure(flush.request(), failure);
    }

    /** @throws StoreFailedException if the flush fails; the node must stop */
    private void flush(StoreFlush flush) {
        if (!isFlushCancelled) {
            state.flush(flush.base());
        }
        if (isFlushCancelled) {
            reportCancelled(flush);
            return;
        }
        owner.afterFlush();
        long slot = flush.base().slot();
        try {
            SnapshotId copy = flush.request().copy() == Copy.NONE ? SnapshotId.NONE : copy(flush);
            inbox.put(driver -> {
                driver.snapshots().onSaved(copy, slot, flush.logIndex());
                if (flush.request().copy() == Copy.REQUESTED) {
                    owner.onTaken(copy.slot());
                }
            });
        } catch (IOException failure) {
            owner.onCopyFailed(slot, failure);
            inbox.put(driver -> {
                driver.snapshots().onSaved(SnapshotId.NONE, slot, flush.logIndex());
                notifyCallers(flush.request(), failure);
            });
        }
    }

    /** Returns an existing snapshot that serves the purpose, or makes a new one. */
    private SnapshotId copy(StoreFlush flush) throws IOException {
        ApplyTask.Flush request = flush.request();
        long slot = flush.base().slot();
        long slotMin =
                request.copy() == Copy.ORDERED ? Math.max(1, Math.max(request.orderedSlot(), request.floor())) : slot;
        if (snapshots.newest().slot() >= slotMin) {
            SnapshotId intact = snapshots.store().newest().id(); // nothing else would ever replace a damaged copy
            if (intact != null && intact.slot() >= slotMin) {
                return intact;
            }
        }
        WriteThrottle pauses = owner.beforeWrite();
        if (request.copy() == Copy.ORDERED) {
            // An offer only reads, and a member waits for it. The transfer reads the same files without pauses.
            SnapshotId offered = state.offer(flush, slotMin, WriteThrottle.NONE.observedBy(owner::onWriteStep));
            owner.afterOffer(offered);
            return offered;
        }
        state.deleteCopies(slot);
        SnapshotId packed =
                state.pack(flush, files.directory(), activity.whileBusy(pauses).observedBy(owner::onWriteStep));
        owner.afterWrite(packed, false);
        return packed;
    }

    private void deleteSnapshots() {
        state.deleteCopies(state.baseSlot());
        try {
            snapshots.store().deletePartUpTo(state.baseSlot());
            if (state.baseSlot() > 0) { // otherwise the damaged file may be all that remains of the state
                snapshots.store().deleteDamaged();
            }
        } catch (IOException unlisted) {
            return; // the next expiry tries again
        }
    }

    private void reportCancelled(StoreFlush flush) {
        reportFailure(flush.request(), new IOException("the state machine has thrown meanwhile"));
    }

    private void reportFailure(ApplyTask.Flush request, @Nullable Throwable failure) {
        inbox.put(driver -> {
            driver.snapshots().onNotTaken();
            notifyCallers(request, failure);
        });
    }

    private void notifyCallers(ApplyTask.Flush request, @Nullable Throwable failure) {
        if (request.copy() == Copy.REQUESTED) {
            owner.onNotTaken(failure);
        }
    }
}
