// SPDX-License-Identifier: Apache-2.0
package io.paxos.node;

import io.paxos.apply.ApplyTask;
import io.paxos.apply.CapturedState;
import io.paxos.apply.LogApplier;
import io.paxos.apply.SnapshotContent;
import io.paxos.apply.SnapshotFiles;
import io.paxos.apply.SnapshotReadRequest;
import io.paxos.model.Founding;
import io.paxos.model.SnapshotId;
import io.paxos.snapshot.SnapshotStore;
import io.paxos.snapshot.WriteThrottle;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes this node's snapshots, stores received ones, and reads them for other members. If a snapshot fails, the node
 * keeps its log and tries again when the next one is due.
 *
 * <p>One thread at a time may call {@link #run} and {@link #close}. Any thread may call {@link #serve}.
 */
public final class SnapshotTasks {

    /** Queues captures, and observes the snapshots. Each method runs on the thread of the work that it concerns. */
    public interface Host {

        /** Queues a capture for {@link #run}. Called on the applying thread. */
        void queueWrite(SnapshotTask.Write write);

        /** Returns the throttle for the write that begins. Received snapshots have a separate rate limit. */
        default WriteThrottle beforeWrite() {
            return WriteThrottle.NONE;
        }

        default void afterWrite(SnapshotId id) {}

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
    }

    private final SnapshotFiles files;
    private final ReportInbox inbox;
    private final Host host;

    public SnapshotTasks(SnapshotStore store, ReportInbox inbox, Host host) {
        this.files = new SnapshotFiles(store);
        this.inbox = inbox;
        this.host = host;
    }

    SnapshotFiles files() {
        return files;
    }

    /**
     * Runs one task, and reports its result or failure to the driver.
     *
     * @param applyQueue receives the task that installs a received snapshot
     */
    public void run(SnapshotTask task, Consumer<ApplyTask> applyQueue) {
        if (task instanceof SnapshotTask.Write write) {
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

    /** Closes the file of an incoming snapshot. */
    public void close() {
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
            host.queueWrite(new SnapshotTask.Write(founding, logApplier.capture()));
        } catch (UnsupportedOperationException unsupported) {
            host.onUnsupported(slot, unsupported);
            reportFailure(unsupported);
        } catch (Throwable thrown) {
            onFailure(slot, thrown);
        }
    }

    private void write(Founding founding, SnapshotContent capture) {
        try {
            long newestSlot = files.newest().slot();
            if (capture.slot() <= newestSlot) {
                discard(capture.state());
                reportExisting(newestSlot);
                return;
            }
            SnapshotId id = files.write(founding, capture, host.beforeWrite());
            long floor = files.store().floor();
            host.afterWrite(id);
            inbox.put(driver -> {
                driver.snapshots().onTaken(id, floor);
                host.onTaken(id.slot());
            });
        } catch (Throwable thrown) {
            onFailure(capture.slot(), thrown);
        }
    }

    /**
     * Discards a capture that a received snapshot has made obsolete. Still writes it, because a state machine without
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
            return files.read(read);
        } catch (IOException failure) {
            host.onServeFailed(read, failure);
            return SnapshotFiles.Piece.NONE;
        }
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
