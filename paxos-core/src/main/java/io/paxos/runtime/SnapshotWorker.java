// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.apply.ApplyTask;
import io.paxos.apply.CapturedState;
import io.paxos.apply.SnapshotContent;
import io.paxos.apply.SnapshotFiles;
import io.paxos.apply.SnapshotReadRequest;
import io.paxos.model.Founding;
import io.paxos.model.SnapshotId;
import io.paxos.model.Value;
import io.paxos.snapshot.SnapshotStore;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes this node's snapshots and stores received ones. It has its own thread, so neither the core nor the state
 * machine waits for it. If a snapshot fails, the node keeps its log and continues.
 */
final class SnapshotWorker {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotWorker.class);

    /** A file operation for a background thread. */
    @FunctionalInterface
    interface Task {
        void run() throws IOException;
    }

    private final String node;
    private final SnapshotFiles files;
    private final WaitingCallers<Long> callers;
    private final CoreInbox inbox;
    private final StopSignal stop;
    private final NodeInstruments instruments;
    private final DutyCycleThrottle throttle;
    private final BatchQueue<Task> tasks = new BatchQueue<>();

    /** Captures that wait for their task, in order. The thread that takes one from here must release it. */
    private final Queue<SnapshotContent> unwritten = new ConcurrentLinkedQueue<>();

    private volatile boolean ended;

    /** The last {@link UnsupportedOperationException} that was logged, as text. Only the apply thread uses it. */
    private String loggedUnsupported = "";

    /** @param throttle slows the writing of this node's own snapshots. Received ones have a separate rate limit */
    SnapshotWorker(
            String node,
            SnapshotStore store,
            CallbackExecutor callbacks,
            CoreInbox inbox,
            StopSignal stop,
            DutyCycleThrottle throttle,
            NodeInstruments instruments) {
        this.instruments = instruments;
        this.node = node;
        this.files = new SnapshotFiles(store);
        this.callers = new WaitingCallers<>(callbacks);
        this.inbox = inbox;
        this.stop = stop;
        this.throttle = throttle;
    }

    /** The body of the snapshot thread. */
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
            ended = true;
            releaseUnwritten();
            files.stopReceiving();
        }
    }

    private void releaseUnwritten() {
        for (SnapshotContent capture = unwritten.poll(); capture != null; capture = unwritten.poll()) {
            capture.state().release();
        }
    }

    /** Closes the queue and fails the callers that wait for a snapshot. */
    void close() {
        tasks.close();
        failWaiters();
    }

    // ---- writing --------------------------------------------------------------------------------------------

    /** Returns a future for the slot of the next durable snapshot. */
    CompletableFuture<Long> nextSnapshotSlot() {
        return callers.add();
    }

    /** Fails the waiting callers, because the node has no state or has stopped. */
    void failWaiters() {
        callers.abort(noSnapshot());
    }

    private IllegalStateException noSnapshot() {
        return new IllegalStateException(
                "cannot take a snapshot: the node " + (stop.isRequested() ? "has stopped" : "has applied nothing yet"));
    }

    /**
     * If no slot was applied since the newest snapshot, completes the waiting callers with that snapshot's slot. If the
     * node has neither a snapshot nor an applied slot, fails them.
     *
     * @return true in both cases; false if a new snapshot is needed
     */
    boolean completeIfCurrent(long appliedSlot) {
        long newestSlot = files.newest().slot();
        if (appliedSlot > newestSlot) {
            return false;
        }
        if (newestSlot == 0) {
            reportFailure(noSnapshot());
        } else {
            completeWithExisting(newestSlot);
        }
        return true;
    }

    private void completeWithExisting(long slot) {
        inbox.put(driver -> {
            driver.snapshots().onNotTaken(true);
            callers.complete(slot);
        });
    }

    /**
     * Handles an {@link UnsupportedOperationException} from the state machine. It usually means that the state machine
     * does not support snapshots, but a bug in the snapshot code can throw it too. The node therefore tries again when
     * the next snapshot is due.
     */
    void onUnsupported(long slot, UnsupportedOperationException thrown) {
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
    void onFailure(long slot, Throwable thrown) {
        if (thrown instanceof OutOfMemoryError fatal) {
            throw fatal;
        }
        LOG.warn("{}: no snapshot of slot {}; the log is kept until a later snapshot succeeds", node, slot, thrown);
        reportFailure(thrown);
    }

    private void reportFailure(Throwable failure) {
        inbox.put(driver -> {
            driver.snapshots().onNotTaken(true);
            callers.fail(failure);
        });
    }

    /** Queues a capture for writing. It is released even if the node stops first. */
    void write(Founding founding, SnapshotContent capture) {
        unwritten.add(capture);
        tasks.put(() -> writeNext(founding));
        if (ended) {
            releaseUnwritten();
        }
    }

    private void writeNext(Founding founding) {
        SnapshotContent capture = unwritten.remove();
        try {
            long newestSlot = files.newest().slot();
            if (capture.slot() > newestSlot) {
                writeNow(founding, capture);
            } else {
                LOG.debug(
                        "{}: discards the capture of slot {}, because snapshot {} has arrived",
                        node,
                        capture.slot(),
                        newestSlot);
                discard(capture.state());
                completeWithExisting(newestSlot);
            }
        } catch (Throwable thrown) {
            NodeThreads.clearInterrupt();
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

    private void writeNow(Founding founding, SnapshotContent capture) throws IOException {
        long startNanos = System.nanoTime();
        FlightEvents.SnapshotEvent event = instruments.events().beginSnapshot();
        throttle.begin();
        SnapshotId id = files.write(founding, capture, throttle);
        long floor = files.store().floor();
        long nanos = System.nanoTime() - startNanos;
        if (event != null) {
            event.finish(id);
        }
        instruments.onSnapshotStored();
        instruments.observers().report(TimingObservers.Measurement.SNAPSHOT_WRITTEN, nanos, id.bytes());
        LOG.info("{}: snapshot of slot {}, {} bytes, in {} ms", node, id.slot(), id.bytes(), nanos / 1_000_000);
        inbox.put(driver -> {
            driver.snapshots().onTaken(id, floor);
            callers.complete(id.slot());
        });
    }

    // ---- serving --------------------------------------------------------------------------------------------

    /** Reads a part of a snapshot file that another member has requested. Runs on the calling thread. */
    void serve(SnapshotReadRequest read) {
        SnapshotFiles.Piece piece = SnapshotFiles.Piece.NONE;
        try {
            piece = files.read(read);
        } catch (IOException failure) {
            LOG.warn("{}: snapshot {} cannot be read for another member: {}", node, read.wanted(), failure.toString());
        }
        SnapshotFiles.Piece result = piece;
        inbox.put(driver -> driver.snapshots().onPieceRead(read, result.id(), result.bytes()));
    }

    /** Retains the snapshot that another member is fetching, and releases the previously retained one. */
    void hold(SnapshotId id) {
        tasks.put(() -> files.hold(id));
    }

    // ---- receiving ------------------------------------------------------------------------------------------

    void receive(SnapshotId id) {
        enqueueReceiveStep(id, () -> {
            long offset = files.receive(id);
            LOG.info("{}: receives snapshot {}, starting at byte {}", node, id, offset);
            inbox.put(driver -> driver.snapshots().onStored(id, offset));
        });
    }

    void store(SnapshotId id, long offset, Value piece) {
        enqueueReceiveStep(id, () -> {
            if (files.store(id, offset, piece)) {
                inbox.put(driver -> driver.snapshots().onStored(id, offset + piece.length()));
            }
        });
    }

    /** Closes the file of the incoming snapshot. */
    void stopReceiving() {
        tasks.put(files::stopReceiving);
    }

    /** Verifies the received snapshot, makes it durable, and queues its installation for the apply thread. */
    void finishReceiving(SnapshotId id, Consumer<ApplyTask> applyQueue) {
        enqueueReceiveStep(id, () -> {
            if (files.finish(id)) {
                instruments.onSnapshotStored();
                applyQueue.accept(new ApplyTask.Install(id));
            }
        });
    }

    private void enqueueReceiveStep(SnapshotId id, Task task) {
        tasks.put(() -> {
            try {
                task.run();
            } catch (IOException failure) {
                files.stopReceiving();
                LOG.warn("{}: snapshot {} could not be received; fetching it again: {}", node, id, failure.toString());
                inbox.put(driver -> driver.snapshots().onStoreFailed(id));
            }
        });
    }

    SnapshotFiles files() {
        return files;
    }
}
