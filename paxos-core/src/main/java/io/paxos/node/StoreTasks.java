// SPDX-License-Identifier: Apache-2.0
package io.paxos.node;

import io.paxos.apply.ApplyTask;
import io.paxos.apply.ApplyTask.Flush.Copy;
import io.paxos.apply.DiskState;
import io.paxos.apply.SnapshotFiles;
import io.paxos.apply.StoreFailedException;
import io.paxos.apply.StoreFlush;
import io.paxos.model.SnapshotId;
import io.paxos.snapshot.WriteThrottle;
import io.paxos.storage.Storage;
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
final class StoreTasks {
    private final DiskState state;
    private final SnapshotFiles files;
    private final Storage directory;
    private final LogFiles logFiles;
    private final ReportInbox inbox;
    private final SnapshotTasks.Host host;
    private final LogActivity activity = new LogActivity();

    /** The flush that waits for the journal's mark. */
    private @Nullable StoreFlush postponed;

    StoreTasks(
            DiskState state,
            SnapshotFiles files,
            Storage directory,
            LogFiles logFiles,
            ReportInbox inbox,
            SnapshotTasks.Host host) {
        this.state = state;
        this.files = files;
        this.directory = directory;
        this.logFiles = logFiles;
        this.inbox = inbox;
        this.host = host;
    }

    DiskState state() {
        return state;
    }

    // ---- the apply thread -----------------------------------------------------------------------------------

    void capture(ApplyTask.Flush request) {
        StoreFlush flush = state.capture(request);
        if (flush.base().slot() == 0) {
            reportFailure(request, null);
        } else if (flush.base().slot() < request.floor()) {
            reportFailure(request, new IOException(state + " is outdated; wait until the node has fetched the state"));
        } else {
            host.queue(new SnapshotTask.PrepareFlush(flush));
        }
    }

    void commitBase(StoreFlush flush) {
        if (state.commitBase(flush.base())) {
            if (flush.request().copy() != Copy.NONE) {
                state.shrinkForCopy();
            }
            host.queue(new SnapshotTask.Flush(flush));
        } else {
            reportFailure(flush.request(), new IOException("a received snapshot has replaced the store"));
        }
    }

    /** Brings the next flush forward, because only a flush bounds the stored results and the time of a restart. */
    void onSlotsApplied() {
        activity.onSlotsApplied();
        long bytes = state.takeFlushWeight();
        if (bytes > 0) {
            inbox.putWithoutWakeup(driver -> driver.snapshots().onResultsStored(bytes));
        }
    }

    // ---- the snapshot thread --------------------------------------------------------------------------------

    void prepare(StoreFlush flush) {
        try {
            logFiles.beforeSnapshot(flush.request().founding().id(), flush.logIndex());
        } catch (IOException failure) {
            host.onWriteFailed(flush.base().slot(), failure);
            reportFailure(flush.request(), failure);
            return;
        }
        postponed = flush;
        inbox.put(driver -> driver.snapshots().awaitMark(flush.base().slot()));
    }

    void resume(Consumer<ApplyTask> applyQueue) {
        applyQueue.accept(new ApplyTask.CommitBase(Objects.requireNonNull(postponed)));
        postponed = null;
    }

    /** @throws StoreFailedException if the flush fails; the node must stop */
    void flush(StoreFlush flush) {
        state.flush(flush.base());
        long slot = flush.base().slot();
        try {
            SnapshotId copy = flush.request().copy() == Copy.NONE ? SnapshotId.NONE : copy(flush);
            inbox.put(driver -> {
                driver.snapshots().onFlushed(slot, flush.logIndex(), copy);
                if (flush.request().copy() == Copy.REQUESTED) {
                    host.onTaken(copy.slot());
                }
            });
        } catch (IOException failure) {
            host.onWriteFailed(slot, failure);
            inbox.put(driver -> {
                driver.snapshots().onFlushed(slot, flush.logIndex(), SnapshotId.NONE);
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
        if (files.newest().slot() >= slotMin) {
            SnapshotId intact = files.store().newest().id(); // nothing else would ever replace a damaged copy
            if (intact != null && intact.slot() >= slotMin) {
                return intact;
            }
        }
        WriteThrottle pauses = host.beforeWrite();
        WriteThrottle throttle = activity.whileBusy(request.isThrottled() ? pauses : WriteThrottle.NONE)
                .observedBy(host::onWriteStep);
        if (request.copy() == Copy.ORDERED) {
            SnapshotId offered = state.offer(flush, slotMin, throttle);
            host.afterOffer(offered);
            return offered;
        }
        state.deleteCopies(slot);
        SnapshotId packed = state.pack(flush, directory, throttle);
        host.afterWrite(packed);
        return packed;
    }

    void deleteSnapshots() {
        state.deleteCopies(state.baseSlot());
        try {
            files.store().deletePartUpTo(state.baseSlot());
            if (state.baseSlot() > 0) { // otherwise the damaged file may be all that remains of the state
                files.store().deleteDamaged();
            }
        } catch (IOException unlisted) {
            return; // the next expiry tries again
        }
    }

    private void reportFailure(ApplyTask.Flush request, @Nullable Throwable failure) {
        inbox.put(driver -> {
            driver.snapshots().onNotTaken();
            notifyCallers(request, failure);
        });
    }

    private void notifyCallers(ApplyTask.Flush request, @Nullable Throwable failure) {
        if (request.copy() == Copy.REQUESTED) {
            host.onNotTaken(failure);
        }
    }
}
