// SPDX-License-Identifier: Apache-2.0
package io.paxos.node;

import io.paxos.apply.ApplyTask;
import io.paxos.apply.CapturedState;
import io.paxos.apply.DiskState;
import io.paxos.apply.LogApplier;
import io.paxos.apply.LogIndex;
import io.paxos.apply.SnapshotContent;
import io.paxos.apply.SnapshotFiles;
import io.paxos.apply.SnapshotReadRequest;
import io.paxos.driver.LogRetention;
import io.paxos.model.Founding;
import io.paxos.model.HoldName;
import io.paxos.model.SnapshotId;
import io.paxos.snapshot.DivergenceMarker;
import io.paxos.snapshot.SnapshotStore;
import io.paxos.snapshot.WriteThrottle;
import io.paxos.storage.IoFailures;
import io.paxos.storage.Storage;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes this node's snapshots, stores received ones, and reads them for other members. If a snapshot fails, the node
 * keeps its log and tries again when the next one is due.
 *
 * <p>One thread at a time may call {@link #run} and {@link #close}. Any thread may call {@link #serve} and {@link
 * #storeHolds}.
 */
public final class SnapshotTasks {

    /** Queues captures, and observes the snapshots. Each method runs on the thread of the work that it concerns. */
    public interface Host {

        /** Queues a task for {@link #run}. Called on the applying thread. */
        void queue(SnapshotTask task);

        /** Returns the throttle for the write that begins. Received snapshots have a separate rate limit. */
        default WriteThrottle beforeWrite() {
            return WriteThrottle.NONE;
        }

        /** The write or copy has made progress. */
        default void onWriteStep() {}

        default void afterWrite(SnapshotId id) {}

        /** A checkpoint of the store is ready for another member. Follows {@link #beforeWrite}. */
        default void afterOffer(SnapshotId id) {}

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

        default void onReceiving(SnapshotId id, long offset) {}

        default void onReceived(SnapshotId id) {}

        default void onReceiveFailed(SnapshotId id, IOException failure) {}

        default void onServeFailed(SnapshotReadRequest read, IOException failure) {}

        /** A member that cannot read an archive needs the state, and this node has nothing else. */
        default void onArchiveRefused() {}

        /** The node starts without its stored log index, or without its holds. */
        default void onLogFileUnusable(String name, IOException failure) {}
    }

    private final SnapshotFiles files;
    private final ReportInbox inbox;
    private final Host host;

    private final LogFiles logFiles;
    private final boolean isLogTheState;
    private final Storage directory;

    /** Null while the state is in memory. */
    private @Nullable StoreTasks store;

    /** The capture that waits for {@link SnapshotTask.ResumeWrite}. */
    private SnapshotTask.@Nullable Write postponed;

    /** @param directory the directory of the snapshots */
    public SnapshotTasks(
            SnapshotStore snapshots, Storage directory, LogRetention retention, ReportInbox inbox, Host host) {
        this.files = new SnapshotFiles(snapshots);
        this.logFiles = new LogFiles(directory, retention);
        this.isLogTheState = retention.isLogTheState();
        this.directory = directory;
        this.inbox = inbox;
        this.host = host;
    }

    /** Replaces snapshots with flushes of the store. Call it before any task. */
    void useStore(DiskState state) {
        store = new StoreTasks(state, files, directory, logFiles, inbox, host);
    }

    @Nullable
    StoreTasks store() {
        return store;
    }

    LogFiles logFiles() {
        return logFiles;
    }

    SnapshotFiles files() {
        return files;
    }

    /** Marks the store and the snapshots as wrong. Any thread may call this. */
    void markAsDiverged() {
        DivergenceMarker.create(directory);
    }

    /** Returns how the task may write this node's state, or null if it does not. */
    public @Nullable StateWrite writeOf(SnapshotTask task) {
        if (task instanceof SnapshotTask.Flush flush) {
            return flush.flush().request().copy() == ApplyTask.Flush.Copy.NONE ? StateWrite.FLUSH : StateWrite.COPY;
        }
        boolean writes = task instanceof SnapshotTask.Write || task instanceof SnapshotTask.ResumeWrite;
        return writes && store == null ? StateWrite.SNAPSHOT : null;
    }

    /**
     * Runs one task, and reports its result or failure to the driver.
     *
     * @param applyQueue receives the task that installs a received snapshot
     */
    public void run(SnapshotTask task, Consumer<ApplyTask> applyQueue) {
        if (task instanceof SnapshotTask.Write write) {
            beginWrite(write);
        } else if (store != null && task instanceof SnapshotTask.PrepareFlush prepare) {
            store.prepare(prepare.flush());
        } else if (store != null && task instanceof SnapshotTask.ResumeWrite) {
            store.resume(applyQueue);
        } else if (store != null && task instanceof SnapshotTask.Flush flush) {
            store.flush(flush.flush());
        } else if (store != null && task instanceof SnapshotTask.DeleteObsolete) {
            store.deleteSnapshots();
        } else if (task instanceof SnapshotTask.ResumeWrite) {
            SnapshotTask.Write write = Objects.requireNonNull(postponed);
            postponed = null;
            write(write.founding(), write.capture());
        } else if (task instanceof SnapshotTask.Hold hold) {
            files.hold(hold.id());
        } else if (task instanceof SnapshotTask.Receive receive) {
            runReceiveStep(receive.id(), () -> receive(receive.id()));
        } else if (task instanceof SnapshotTask.Store store) {
            runReceiveStep(store.id(), () -> store(store));
        } else if (task instanceof SnapshotTask.Finish finish) {
            runReceiveStep(finish.id(), () -> finish(finish.id(), applyQueue));
        } else if (task instanceof SnapshotTask.StopReceiving) {
            files.stopReceiving();
        } else {
            throw new IllegalArgumentException("unknown task: " + task);
        }
    }

    /** Closes the file of an incoming snapshot, and releases a capture that waits. */
    public void close() {
        if (postponed != null) {
            postponed.capture().state().release();
            postponed = null;
        }
        files.stopReceiving();
    }

    // ---- writing --------------------------------------------------------------------------------------------

    /** Captures the state and queues its write, unless the newest snapshot holds it. Runs on the applying thread. */
    void capture(Founding founding, LogApplier logApplier) {
        long slot = logApplier.applied();
        long newestSlot = files.newest().slot();
        if (slot <= newestSlot) {
            reportExisting(newestSlot);
            return;
        }
        try {
            host.queue(new SnapshotTask.Write(founding, logApplier.capture()));
        } catch (UnsupportedOperationException unsupported) {
            host.onUnsupported(slot, unsupported);
            reportFailure(unsupported);
        } catch (Throwable thrown) {
            onFailure(slot, thrown);
        }
    }

    /** Stores the index first. If readers need the log, the snapshot then waits for the journal's mark. */
    private void beginWrite(SnapshotTask.Write write) {
        SnapshotContent capture = write.capture();
        try {
            if (capture.slot() > files.newest().slot()
                    && logFiles.beforeSnapshot(write.founding().id(), capture.logIndex())) {
                postponed = write;
                inbox.put(driver -> driver.snapshots().awaitMark(capture.slot()));
                return;
            }
        } catch (IOException failure) {
            try {
                discard(capture.state());
            } catch (Throwable thrown) {
                failure.addSuppressed(thrown);
            }
            onFailure(capture.slot(), failure);
            return;
        }
        write(write.founding(), capture);
    }

    private void write(Founding founding, SnapshotContent capture) {
        try {
            long newestSlot = files.newest().slot();
            if (capture.slot() <= newestSlot) {
                discard(capture.state());
                reportExisting(newestSlot);
                return;
            }
            if (isLogTheState) {
                pinSampledSnapshots(capture.logIndex());
            }
            SnapshotId id = files.write(founding, capture, host.beforeWrite().observedBy(host::onWriteStep));
            LogIndex index = isLogTheState ? withSamplesAtSnapshots(capture.logIndex()) : capture.logIndex();
            long floor = files.store().floor();
            host.afterWrite(id);
            inbox.put(driver -> {
                driver.snapshots().onTaken(id, floor, index);
                host.onTaken(id.slot());
            });
        } catch (Throwable thrown) {
            onFailure(capture.slot(), thrown);
        }
    }

    /** Keeps a snapshot at each slot that can become the floor, so that a new member can fetch all log after it. */
    private void pinSampledSnapshots(LogIndex index) {
        files.store().pin(slot -> index.sampleUpTo(slot).slot() == slot);
    }

    /** Leaves out the samples whose snapshots have failed. */
    private LogIndex withSamplesAtSnapshots(LogIndex index) {
        Set<Long> slots = files.store().kept().stream().map(SnapshotId::slot).collect(Collectors.toSet());
        return index.withSamplesAt(slots::contains);
    }

    /** Stores the holds, and reports the outcome to the driver. */
    public void storeHolds(SortedMap<HoldName, Long> holds) {
        try {
            logFiles.storeHolds(holds);
            inbox.put(driver -> driver.log().onHoldsStored(null));
        } catch (IOException failure) {
            inbox.put(driver -> driver.log().onHoldsStored(IoFailures.describe(failure)));
        }
    }

    /**
     * Discards a capture that is obsolete or cannot be stored. Still writes it, because a state machine without
     * {@code releaseCapture} can free its resources only at the end of {@code writeTo}.
     */
    private static void discard(CapturedState state) throws IOException {
        try {
            state.writeTo(new DataOutputStream(OutputStream.nullOutputStream()));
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
        inbox.put(driver -> {
            driver.snapshots().onNotTaken();
            host.onTaken(slot);
        });
    }

    /** @throws OutOfMemoryError if that is the failure, because it can affect every thread of the node */
    private void onFailure(long slot, Throwable thrown) {
        if (thrown instanceof OutOfMemoryError fatal) {
            throw fatal;
        }
        host.onWriteFailed(slot, thrown);
        reportFailure(thrown);
    }

    private void reportFailure(@Nullable Throwable failure) {
        inbox.put(driver -> {
            driver.snapshots().onNotTaken();
            host.onNotTaken(failure);
        });
    }

    // ---- serving --------------------------------------------------------------------------------------------

    /** Reads a piece for another member. If that fails, the member is answered as if the snapshot did not exist. */
    public void serve(SnapshotReadRequest read) {
        SnapshotFiles.Piece piece = readPiece(read);
        inbox.put(driver -> driver.snapshots().onPieceRead(read, piece.id(), piece.bytes()));
    }

    private SnapshotFiles.Piece readPiece(SnapshotReadRequest read) {
        try {
            SnapshotFiles.Piece piece = files.read(read);
            if (store != null && read.wanted().isNone() && !isImportable(piece.id())) {
                host.onArchiveRefused(); // a node with a store would have sent an order
                return SnapshotFiles.Piece.NONE;
            }
            return piece;
        } catch (IOException failure) {
            host.onServeFailed(read, failure);
            return SnapshotFiles.Piece.NONE;
        }
    }

    private boolean isImportable(SnapshotId id) throws IOException {
        return !id.isNone() && !files.store().metaOf(id).isArchive();
    }

    // ---- receiving ------------------------------------------------------------------------------------------

    private void runReceiveStep(SnapshotId id, FileTask step) {
        try {
            step.run();
        } catch (IOException failure) {
            files.stopReceiving();
            host.onReceiveFailed(id, failure);
            inbox.put(driver -> driver.snapshots().onStoreFailed(id));
        }
    }

    private void receive(SnapshotId id) throws IOException {
        long offset = files.receive(id);
        host.onReceiving(id, offset);
        inbox.put(driver -> driver.snapshots().onStored(id, offset));
    }

    private void store(SnapshotTask.Store task) throws IOException {
        SnapshotId id = task.id();
        long end = task.offset() + task.piece().length();
        if (files.store(id, task.offset(), task.piece())) {
            inbox.put(driver -> driver.snapshots().onStored(id, end));
        }
    }

    private void finish(SnapshotId id, Consumer<ApplyTask> applyQueue) throws IOException {
        if (files.finish(id)) {
            host.onReceived(id);
            applyQueue.accept(new ApplyTask.Install(id));
        }
    }
}
