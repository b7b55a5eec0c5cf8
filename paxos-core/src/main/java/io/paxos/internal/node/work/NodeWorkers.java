// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.journal.Journal;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Slots;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.apply.StartupState;
import io.paxos.internal.node.apply.store.DiskApplication;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.node.failure.FailurePolicy;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The three workers of a node, and the state from which they start. The owner runs them when it has queued tasks.
 *
 * @param recovered what the journal held when it was opened
 * @param restored the position of the state machine at the start
 * @param partialSnapshot the snapshot that an earlier process received in part, or {@link SnapshotId#NONE}
 */
public record NodeWorkers(
        JournalTasks journal,
        TaskApplier applier,
        SnapshotTasks snapshots,
        DurableState recovered,
        RestorePoint restored,
        SnapshotId partialSnapshot) {

    /**
     * Returns the slot up to which the journal may verify its segments after the start. A store's slot is unknown until
     * it is open, and the journal verifies the segments of a replay first.
     */
    public static long coveredSlotOf(Storage directory, boolean hasStore) throws IOException {
        return hasStore ? Slots.MAX : SnapshotStore.floorOf(directory);
    }

    /** Like the other variant, for a node that skips no command on its own. */
    public static NodeWorkers assemble(
            Journal journal,
            Storage directory,
            LogRetention retention,
            LogApplier logApplier,
            ReportInbox inbox,
            LongSupplier clockMillis,
            SnapshotTasks.Owner snapshotOwner,
            Consumer<StartupState> startupObserver)
            throws IOException {
        return assemble(
                journal,
                directory,
                retention,
                FailurePolicy.STOP,
                logApplier,
                inbox,
                clockMillis,
                snapshotOwner,
                startupObserver);
    }

    /**
     * Creates the workers, and restores the state machine from its store or the newest intact snapshot. The caller
     * must close the {@link TaskApplier#diskState}.
     *
     * @param directory holds the snapshots and the files for readers of the log
     * @param logApplier has applied nothing yet
     * @param clockMillis the monotonic clock that also times the driver's iterations
     * @param startupObserver sees the selected snapshot before it is restored
     * @throws IOException if a verified snapshot is unreadable or rejected, or the store has diverged
     */
    public static NodeWorkers assemble(
            Journal journal,
            Storage directory,
            LogRetention retention,
            FailurePolicy policy,
            LogApplier logApplier,
            ReportInbox inbox,
            LongSupplier clockMillis,
            SnapshotTasks.Owner snapshotOwner,
            Consumer<StartupState> startupObserver)
            throws IOException {
        DurableState recovered = journal.recovered();
        StateKeeper keeper;
        if (logApplier.application() instanceof DiskApplication application) {
            StateFiles files =
                    StateFiles.open(directory, application.tree(), retention, recovered.floor(), logApplier.release());
            keeper = new StoreKeeper(application, logApplier, files, inbox, snapshotOwner);
        } else {
            StateFiles files = StateFiles.open(directory, null, retention, recovered.floor(), logApplier.release());
            keeper = new MemoryKeeper(logApplier.application(), files, retention, inbox, snapshotOwner);
        }
        keeper.files().snapshots().observeRestores(snapshotOwner::onRestoreProgress);
        SnapshotTasks snapshots = new SnapshotTasks(keeper, inbox, snapshotOwner);
        TaskApplier applier;
        StartupState startup;
        RestorePoint restored = null;
        try {
            var oldLogSkips = new OldLogSkips(keeper, logApplier, recovered, policy, snapshotOwner);
            startup = keeper.open(recovered);
            startupObserver.accept(startup);
            while (restored == null) {
                try {
                    restored = keeper.restore(startup, recovered, logApplier);
                } catch (IOException failed) {
                    oldLogSkips.skipOrThrow(startup.snapshot(), failed);
                    startup = keeper.open(recovered);
                }
            }
            oldLogSkips.finish();
            keeper.files().log().load(recovered, logApplier, snapshotOwner::onLogFileUnusable);
            applier = new TaskApplier(logApplier, snapshots, recovered, inbox, clockMillis);
        } catch (Throwable thrown) {
            keeper.abortStart();
            throw thrown;
        }
        var journalTasks = new JournalTasks(journal, snapshots.events(), inbox, clockMillis);
        return new NodeWorkers(journalTasks, applier, snapshots, recovered, restored, startup.partial());
    }
}
