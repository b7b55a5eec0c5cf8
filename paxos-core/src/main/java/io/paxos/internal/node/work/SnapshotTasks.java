// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.base.HeldPieces;
import io.paxos.internal.base.PieceLender;
import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.model.PieceMemory;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.PreparedRestore;
import io.paxos.internal.node.apply.SnapshotFiles;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.event.EventLog;
import io.paxos.internal.snapshot.DivergenceMarker;
import io.paxos.internal.snapshot.WriteThrottle;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Stores received snapshots, and reads snapshots for other members. The {@link StateKeeper} saves the node's own state.
 *
 * <p>One thread at a time may call {@link #run} and {@link #close}. Any thread may call {@link #serve} and {@link
 * #storeHolds}.
 */
public final class SnapshotTasks {

    /** Queues captures, and observes the snapshots. Each method runs on the thread of the work that it concerns. */
    public interface Owner {

        /** Queues a task for {@link #run}. Called on the applying thread. */
        void queue(SnapshotTask task);

        /** Returns the throttle for the write that begins. */
        default WriteThrottle beforeWrite() {
            return WriteThrottle.NONE;
        }

        /** Returns the throttle for storing a received piece, or for reading a received snapshot back. */
        default WriteThrottle beforeReceiveStep() {
            return WriteThrottle.NONE;
        }

        /** The write, the copy or the verification of a received snapshot has made progress. */
        default void onWriteStep() {}

        default void afterWrite(SnapshotId id, boolean isEarly) {}

        /** A checkpoint of the store is ready for another member. Follows {@link #beforeWrite}. */
        default void afterOffer(SnapshotId id) {}

        /** The store is durable, so the log before it may be trimmed. */
        default void afterFlush() {}

        /** The store was flushed, but not copied. */
        default void onCopyFailed(long slot, IOException failure) {
            onWriteFailed(slot, failure);
        }

        /** The state machine could not capture its state, or the capture could not be written. */
        default void onWriteFailed(long slot, Throwable thrown) {}

        /**
         * The capture threw {@link UnsupportedOperationException}. That usually means that the state machine does not
         * support snapshots, but a bug in its snapshot code can throw it too.
         */
        default void onUnsupported(long slot, UnsupportedOperationException thrown) {}

        /** An attempt has ended with a durable snapshot of this slot. Called during an iteration of the core. */
        default void onTaken(long slot) {}

        /**
         * An attempt has ended without a snapshot. Called during an iteration of the core.
         *
         * @param failure null if the node has applied nothing yet
         */
        default void onNotTaken(@Nullable Throwable failure) {}

        /** Returns the throttle for writing a compared state to its file. */
        default WriteThrottle beforeComparedStateWrite() {
            return WriteThrottle.NONE;
        }

        /** The encoded state is hashed. The name is that of its file, or null if none was written. */
        default void afterStateHashed(@Nullable String file) {}

        /** The state could not be captured, hashed or saved for a comparison. */
        default void onHashFailed(long slot, Throwable thrown) {}

        default void onReceiving(SnapshotId id, long offset) {}

        /**
         * Runs the restore on another thread, because it waits for the pieces that this thread stores.
         *
         * @return false if no thread is available
         */
        default boolean tryStart(PreparedRestore restore) {
            return false;
        }

        /** The state cannot be built during the transfer. The node restores it afterwards. */
        default void onPreparationFailed(SnapshotId id, Throwable thrown) {}

        /** A restore has read this many bytes of the snapshot. Called for each chunk. */
        default void onRestoreProgress(SnapshotId id, long bytes) {}

        /** The node has cancelled a transfer, because the log has provided the snapshot's slots. */
        default void onCaughtUp() {}

        default void onReceived(SnapshotId id) {}

        default void onReceiveFailed(SnapshotId id, IOException failure) {}

        default void onServeFailed(SnapshotReadRequest read, IOException failure) {}

        /** A member that cannot read an archive needs the state, and this node has nothing else. */
        default void onArchiveRefused() {}

        /** The first start of a restored node skips this call of the old log. */
        default void onOldCommandSkipped(Skip skip) {}

        /** The node starts without its stored log index, or without its holds. */
        default void onLogFileUnusable(String name, IOException failure) {}
    }

    final StateKeeper keeper;
    final SnapshotFiles files;
    private final ReportInbox inbox;
    final Owner owner;

    /** The borrowed pieces that wait for the core, or for {@link #run}. */
    final HeldPieces pieces = new HeldPieces();

    private IntFunction<PieceMemory> lender = length -> null;

    /** The restore that follows the latest transfer, or null. */
    private @Nullable PreparedRestore prepared;

    /** The installation that waits in the apply queue, or null. The next one can begin only after its report. */
    volatile ApplyTask.@Nullable Install queuedInstall;

    SnapshotTasks(StateKeeper keeper, ReportInbox inbox, Owner owner) {
        this.keeper = keeper;
        this.files = keeper.files().snapshots();
        this.inbox = inbox;
        this.owner = owner;
    }

    /** Reads pieces into the transport's memory. Call it before any transfer. */
    public void borrowFrom(PieceLender transport) {
        lender = transport.lendPieces();
    }

    LogFiles logFiles() {
        return keeper.files().log();
    }

    /** Returns the events for the readers of the log. */
    public EventLog events() {
        return logFiles().events;
    }

    /** Marks the store and the snapshots as wrong. Any thread may call this. */
    void markAsDiverged() {
        DivergenceMarker.create(directory());
    }

    Storage directory() {
        return keeper.files().directory();
    }

    /** Returns how the task may write this node's state, or null if it does not. */
    public @Nullable StateWrite writeOf(SnapshotTask task) {
        return keeper.writeOf(task);
    }

    /**
     * Runs one task, and reports its result or failure to the driver.
     *
     * @param applyQueue receives the task that installs a received snapshot
     */
    public void run(SnapshotTask task, Consumer<ApplyTask> applyQueue) {
        switch (task) {
            case SnapshotTask.Hold hold -> files.hold(hold.id());
            case SnapshotTask.Hash hash -> hash.step().run();
            case SnapshotTask.Receive receive -> runReceiveStep(receive.id(), () -> receive(receive.id()));
            case SnapshotTask.Store store ->
                pieces.consume(store.piece().memory(), () -> runReceiveStep(store.id(), () -> store(store)));
            case SnapshotTask.Finish finish -> runReceiveStep(finish.id(), () -> finish(finish.id(), applyQueue));
            case SnapshotTask.StopReceiving stop -> {
                stopReceiving();
                if (stop.hasCaughtUp()) {
                    owner.onCaughtUp();
                }
            }
            default -> keeper.runFileStep(task, applyQueue);
        }
    }

    /** Closes the file of an incoming snapshot, and releases the capture and the pieces that wait. */
    public void close() {
        pieces.close();
        keeper.close();
        events().close();
        stopReceiving();
    }

    /** Stores the holds, and reports the outcome to the driver. */
    public void storeHolds(SortedMap<HoldName, Long> holds) {
        try {
            logFiles().storeHolds(holds);
            inbox.put(driver -> driver.log().onHoldsStored(null));
        } catch (IOException failure) {
            inbox.put(driver -> driver.log().onHoldsStored(IoFailures.describe(failure)));
        }
    }

    // ---- serving --------------------------------------------------------------------------------------------

    /** Reads a piece for another member. If that fails, the member is answered as if the snapshot did not exist. */
    public void serve(SnapshotReadRequest read) {
        PieceMemory memory = lender.apply(read.lengthIn(read.wanted()));
        try {
            SnapshotFiles.Piece piece = readPiece(read, memory);
            if (pieces.tryHold(memory)) {
                inbox.put(driver -> pieces.consume(
                        memory, () -> driver.snapshotProvider().onPieceRead(read, piece.id(), piece.bytes())));
            }
        } finally {
            if (memory != null) {
                memory.release();
            }
        }
    }

    private SnapshotFiles.Piece readPiece(SnapshotReadRequest read, @Nullable PieceMemory memory) {
        try {
            SnapshotFiles.Piece piece = files.read(read, memory);
            return keeper.mayServe(read, piece.id()) ? piece : SnapshotFiles.Piece.NONE;
        } catch (IOException failure) {
            owner.onServeFailed(read, failure);
            return SnapshotFiles.Piece.NONE;
        }
    }

    // ---- receiving ------------------------------------------------------------------------------------------

    private void runReceiveStep(SnapshotId id, ThrowingRunnable<IOException> step) {
        try {
            step.run();
        } catch (IOException failure) {
            stopReceiving();
            owner.onReceiveFailed(id, failure);
            inbox.put(driver -> driver.snapshotReceiver().onStoreFailed(id));
        }
    }

    private void receive(SnapshotId id) throws IOException {
        stopReceiving();
        long offset = files.receive(id);
        owner.onReceiving(id, offset);
        prepared = keeper.prepareRestore(id);
        if (prepared != null && !owner.tryStart(prepared)) {
            cancelPreparation();
        }
        inbox.put(driver -> driver.snapshotReceiver().onStored(id, offset));
    }

    private void store(SnapshotTask.Store task) throws IOException {
        SnapshotId id = task.id();
        long end = task.offset() + task.piece().length();
        WriteThrottle throttle = owner.beforeReceiveStep();
        if (files.store(id, task.offset(), task.piece())) {
            throttle.stepDone();
            inbox.put(driver -> driver.snapshotReceiver().onStored(id, end));
        }
    }

    private void finish(SnapshotId id, Consumer<ApplyTask> applyQueue) throws IOException {
        if (files.finish(id, owner.beforeReceiveStep().observedBy(owner::onWriteStep))) {
            owner.onReceived(id);
            var install = new ApplyTask.Install(id, prepared);
            queuedInstall = install;
            applyQueue.accept(install);
        }
    }

    private void stopReceiving() {
        cancelPreparation();
        files.stopReceiving();
    }

    private void cancelPreparation() {
        if (prepared != null) {
            prepared.cancel();
            prepared = null;
        }
    }
}
