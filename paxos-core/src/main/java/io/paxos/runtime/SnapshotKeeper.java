// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.driver.ApplyWork;
import io.paxos.driver.Capture;
import io.paxos.driver.SnapshotFiles;
import io.paxos.driver.SnapshotRead;
import io.paxos.model.Founding;
import io.paxos.model.SnapshotId;
import io.paxos.model.Value;
import io.paxos.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the snapshots of one node, and stores those that it receives, on a thread of its own: neither apply nor the core
 * waits for it. A snapshot that cannot be written is a nuisance, not the end of the node: the log is kept then.
 */
final class SnapshotKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotKeeper.class);

    /** One thing to be done. */
    @FunctionalInterface
    interface Task {
        void run() throws IOException;
    }

    private final String node;
    private final SnapshotFiles files;
    private final WaitingCallers<Long> callers;
    private final FrameInbox inbox;
    private final StopSignal stop;
    private final DutyCycle pace;
    private final BatchQueue<Task> tasks = new BatchQueue<>();

    /** The last {@link UnsupportedOperationException} that was logged, as text. Only the apply thread uses it. */
    private String loggedUnsupported = "";

    /** @param pace for the snapshots it writes; those that it receives come at the pace at which they are fetched */
    SnapshotKeeper(
            String node, SnapshotStore store, Callbacks callbacks, FrameInbox inbox, StopSignal stop, DutyCycle pace) {
        this.node = node;
        this.files = new SnapshotFiles(store);
        this.callers = new WaitingCallers<>(callbacks);
        this.inbox = inbox;
        this.stop = stop;
        this.pace = pace;
    }

    /** The thread's body. */
    void run() throws IOException {
        try {
            List<Task> batch = tasks.takeAll();
            while (!batch.isEmpty() && !stop.isRequested()) {
                for (Task task : batch) {
                    if (!stop.isRequested()) {
                        NodeThreads.clearInterrupt();
                        task.run();
                    }
                }
                batch = tasks.takeAll();
            }
        } finally {
            files.stopReceiving();
        }
    }

    /** Wakes the thread for good; who waits for a snapshot is told that none comes. */
    void close() {
        tasks.close();
        none();
    }

    // ---- writing --------------------------------------------------------------------------------------------

    /** Completes with the slot of the next snapshot that is durable. */
    CompletableFuture<Long> next() {
        return callers.add();
    }

    /** Fails the waiting callers, because the node has no state or has stopped. */
    void none() {
        callers.abort(noSnapshot());
    }

    private IllegalStateException noSnapshot() {
        return new IllegalStateException(
                "cannot take a snapshot: the node " + (stop.isRequested() ? "has stopped" : "has applied nothing yet"));
    }

    /** Ends the attempt and returns true if no slot was applied after the newest snapshot. */
    boolean isUpTo(long applied) {
        long newest = files.newest().slot();
        if (applied > newest) {
            return false;
        }
        if (newest == 0) {
            reportFailure(noSnapshot());
        } else {
            inbox.put(driver -> {
                driver.snapshots().notTaken(true);
                callers.complete(newest);
            });
        }
        return true;
    }

    /**
     * Handles an {@link UnsupportedOperationException} from the state machine. The node tries again when the next
     * snapshot is due, because a bug can throw the same exception as a state machine without snapshots.
     */
    void unsupported(long slot, UnsupportedOperationException thrown) {
        if (!loggedUnsupported.equals(thrown.toString())) {
            loggedUnsupported = thrown.toString();
            StackTraceElement[] stack = thrown.getStackTrace();
            LOG.warn(
                    "{}: no snapshot of slot {}; the log grows until StateMachine.snapshot() succeeds: {}, at {}",
                    node,
                    slot,
                    loggedUnsupported,
                    Arrays.asList(stack).subList(0, Math.min(stack.length, 3)));
        }
        reportFailure(thrown);
    }

    /**
     * Handles a failure to capture or write a snapshot. The node continues, because its log still holds the state.
     *
     * @throws OutOfMemoryError if that is the failure, because it can affect every thread of the node
     */
    void failed(long slot, Throwable thrown) {
        if (thrown instanceof OutOfMemoryError fatal) {
            throw fatal;
        }
        LOG.warn("{}: no snapshot of slot {}; the log is kept until a later snapshot succeeds", node, slot, thrown);
        reportFailure(thrown);
    }

    private void reportFailure(Throwable failure) {
        inbox.put(driver -> {
            driver.snapshots().notTaken(true);
            callers.fail(failure);
        });
    }

    void write(Founding founding, Capture capture) {
        tasks.put(() -> {
            try {
                writeNow(founding, capture);
            } catch (Throwable thrown) {
                NodeThreads.clearInterrupt();
                failed(capture.slot(), thrown);
            }
        });
    }

    private void writeNow(Founding founding, Capture capture) throws IOException {
        long startNanos = System.nanoTime();
        pace.begin();
        SnapshotId id = files.write(founding, capture, pace);
        long floor = files.store().floor();
        long millis = (System.nanoTime() - startNanos) / 1_000_000;
        LOG.info("{}: snapshot of slot {}, {} bytes, in {} ms", node, id.slot(), id.bytes(), millis);
        inbox.put(driver -> {
            driver.snapshots().taken(id, floor);
            callers.complete(id.slot());
        });
    }

    // ---- serving --------------------------------------------------------------------------------------------

    /** Reads a piece for another member; on whatever thread reads. */
    void serve(SnapshotRead read) {
        SnapshotFiles.Piece piece = SnapshotFiles.Piece.NONE;
        try {
            piece = files.read(read);
        } catch (IOException failed) {
            LOG.warn("{}: snapshot {} cannot be read for another member: {}", node, read.wanted(), failed.toString());
        }
        SnapshotFiles.Piece found = piece;
        inbox.put(driver -> driver.snapshots().read(read, found.id(), found.bytes()));
    }

    /** Keeps the snapshot that another member is in the middle of, and no longer the one before. */
    void hold(SnapshotId id) {
        tasks.put(() -> files.hold(id));
    }

    // ---- receiving ------------------------------------------------------------------------------------------

    void receive(SnapshotId id) {
        storing(id, () -> {
            long offset = files.receive(id);
            LOG.info("{}: receives snapshot {}, from byte {} on", node, id, offset);
            inbox.put(driver -> driver.snapshots().stored(id, offset));
        });
    }

    void store(SnapshotId id, long offset, Value piece) {
        storing(id, () -> {
            if (files.store(id, offset, piece)) {
                inbox.put(driver -> driver.snapshots().stored(id, offset + piece.length()));
            }
        });
    }

    /** Lets go of the files of what is being received. */
    void stopReceiving() {
        tasks.put(files::stopReceiving);
    }

    /** Verifies what was received and makes it durable, then goes on to the apply thread. */
    void finish(SnapshotId id, Consumer<ApplyWork> apply) {
        storing(id, () -> {
            if (files.finish(id)) {
                apply.accept(new ApplyWork.Install(id));
            }
        });
    }

    private void storing(SnapshotId id, Task task) {
        tasks.put(() -> {
            try {
                task.run();
            } catch (IOException failed) {
                files.stopReceiving();
                LOG.warn("{}: snapshot {} could not be received; it is fetched anew: {}", node, id, failed.toString());
                inbox.put(driver -> driver.snapshots().notStored(id));
            }
        });
    }

    SnapshotFiles files() {
        return files;
    }
}
