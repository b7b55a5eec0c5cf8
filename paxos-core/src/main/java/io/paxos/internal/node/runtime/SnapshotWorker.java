// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.health.CallTimer;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.CapturedState;
import io.paxos.internal.node.apply.PreparedRestore;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.runtime.report.FlightEvents;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.runtime.report.TimingObservers;
import io.paxos.internal.node.runtime.request.CallbackExecutor;
import io.paxos.internal.node.runtime.request.WaitingCallers;
import io.paxos.internal.node.work.SharedLimits;
import io.paxos.internal.node.work.SnapshotTask;
import io.paxos.internal.node.work.SnapshotTasks;
import io.paxos.internal.snapshot.WriteThrottle;
import io.paxos.internal.storage.IoFailures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Queues the {@link SnapshotTasks} for the {@link SnapshotRunner}, so that neither the core nor the state machine
 * waits for them. Reports their results to the log, the health and the callers that wait for a snapshot.
 */
final class SnapshotWorker implements SnapshotTasks.Owner {

    private static final Logger LOG = Loggers.of(SnapshotWorker.class);

    private static final long PROGRESS_MILLIS = 5_000;

    private final String node;
    private final WaitingCallers<Long> callers;
    private final StopSignal stop;
    private final NodeInstruments instruments;
    private final TaskHealth health;
    private final SharedLimits limits;
    private final DutyCycleThrottle throttle;
    private final DutyCycleThrottle receiveThrottle;
    private final BatchQueue<SnapshotTask> queue = new BatchQueue<>();

    /** Captures that wait for their task, in order. The thread that takes one from here must release it. */
    private final Queue<CapturedState> unwritten = new ConcurrentLinkedQueue<>();

    private final AtomicLong refusedArchives = new AtomicLong();
    private final AtomicLong failedHashes = new AtomicLong();
    private volatile boolean ended;

    /** When a restore last logged its progress, or read its first chunk. */
    private volatile long restoreLoggedMillis;

    private volatile SnapshotId restoring = SnapshotId.NONE;

    /** The last {@link UnsupportedOperationException} that was logged, as text. Only the apply thread uses it. */
    private String loggedUnsupported = "";

    /** The threads of preparations that may still run. Only the snapshot thread uses this list. */
    private final List<Thread> restoreThreads = new ArrayList<>();

    /** The last transfer, unless it has ended or become needless. Only the snapshot thread uses this field. */
    private SnapshotId unfinished = SnapshotId.NONE;

    /** The current step of a task. Only the snapshot thread uses this field. */
    private CallTimer.@Nullable Calls step;

    // The write in progress. Only the snapshot thread uses these fields.
    private long writeStartNanos;
    private FlightEvents.@Nullable SnapshotEvent writeEvent;
    private Runnable stepListener = () -> {};

    /** @param throttle slows the writing of this node's own snapshots */
    SnapshotWorker(
            String node,
            CallbackExecutor callbacks,
            StopSignal stop,
            DutyCycleThrottle throttle,
            NodeInstruments instruments,
            SharedLimits limits) {
        this.limits = limits;
        this.instruments = instruments;
        this.health = instruments.tasks();
        this.node = node;
        this.callers = new WaitingCallers<>(callbacks);
        this.stop = stop;
        this.throttle = throttle;
        this.receiveThrottle = DutyCycleThrottle.forTransfers(instruments.volume(), System::nanoTime, stop);
    }

    BatchQueue<SnapshotTask> waitingTasks() {
        return queue;
    }

    void beforeTask(SnapshotTask task) {
        if (task instanceof SnapshotTask.Write || task instanceof SnapshotTask.Hash) {
            unwritten.remove(); // the task releases its capture
        }
        step = health.begin(MonitoredTask.SNAPSHOT);
    }

    void afterTask() {
        stepListener = () -> {};
        if (step != null) {
            step.end();
            step = null;
        }
    }

    void afterLastTask() {
        ended = true;
        releaseUnwritten();
    }

    private void releaseUnwritten() {
        for (CapturedState capture = unwritten.poll(); capture != null; capture = unwritten.poll()) {
            capture.release();
        }
    }

    void put(SnapshotTask task) {
        queue.put(task);
    }

    /** Closes the queue and fails the callers that wait for a snapshot. */
    void close() {
        queue.close();
        failWaiters();
    }

    // ---- callers --------------------------------------------------------------------------------------------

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

    @Override
    public void onTaken(long slot) {
        callers.complete(slot);
    }

    @Override
    public void onNotTaken(@Nullable Throwable failure) {
        callers.fail(failure == null ? noSnapshot() : failure);
    }

    // ---- writing --------------------------------------------------------------------------------------------

    /** A capture is released even if the node stops before its write. */
    @Override
    public void queue(SnapshotTask task) {
        if (task instanceof SnapshotTask.Write write) {
            unwritten.add(write.capture().state());
        } else if (task instanceof SnapshotTask.Hash hash) {
            unwritten.add(hash.capture());
        }
        queue.put(task);
        if (ended) {
            releaseUnwritten();
        }
    }

    @Override
    public WriteThrottle beforeWrite() {
        writeStartNanos = System.nanoTime();
        writeEvent = instruments.events().beginSnapshot();
        throttle.beginStep();
        return throttle;
    }

    /** Sets what runs after each step of the next write. */
    void setStepListener(Runnable listener) {
        stepListener = listener;
    }

    @Override
    public void onWriteStep() {
        stepListener.run();
        if (step != null) {
            step.end();
            step = health.begin(MonitoredTask.SNAPSHOT);
        }
    }

    @Override
    public void afterWrite(SnapshotId id, boolean isEarly) {
        long nanos = System.nanoTime() - writeStartNanos;
        if (writeEvent != null) {
            writeEvent.finish(id);
        }
        health.onSuccess(MonitoredTask.SNAPSHOT);
        health.onSuccess(MonitoredTask.CHECKPOINT);
        instruments.onSnapshotStored();
        instruments.observers().report(TimingObservers.Measurement.SNAPSHOT_WRITTEN, nanos, id.bytes());
        if (isEarly) { // A busy node can take several each second.
            LOG.debug("{}: early snapshot of slot {}, in {} ms", node, id.slot(), nanos / 1_000_000);
        } else {
            LOG.info("{}: snapshot of slot {}, {} bytes, in {} ms", node, id.slot(), id.bytes(), nanos / 1_000_000);
        }
    }

    @Override
    public void afterFlush() {
        health.onSuccess(MonitoredTask.SNAPSHOT);
    }

    @Override
    public void afterOffer(SnapshotId id) {
        health.onSuccess(MonitoredTask.CHECKPOINT);
        long millis = (System.nanoTime() - writeStartNanos) / 1_000_000;
        LOG.info("{}: offers a checkpoint of slot {}, {} bytes, after {} ms", node, id.slot(), id.bytes(), millis);
    }

    @Override
    public void onCopyFailed(long slot, IOException failure) {
        NodeThreads.clearInterrupt();
        health.onFailure(MonitoredTask.CHECKPOINT, failure);
        LOG.warn("{}: no snapshot of slot {}, because the store cannot be copied", node, slot, failure);
    }

    @Override
    public void onWriteFailed(long slot, Throwable thrown) {
        NodeThreads.clearInterrupt();
        health.onFailure(MonitoredTask.SNAPSHOT, thrown);
        LOG.warn("{}: no snapshot of slot {}; the log is kept until a later snapshot succeeds", node, slot, thrown);
    }

    @Override
    public void onUnsupported(long slot, UnsupportedOperationException thrown) {
        health.onFailure(MonitoredTask.SNAPSHOT, thrown);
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
    }

    // ---- comparisons ----------------------------------------------------------------------------------------

    @Override
    public WriteThrottle beforeComparedStateWrite() {
        return beforeReceiveStep();
    }

    @Override
    public void afterStateHashed(@Nullable String file) {
        health.onSuccess(MonitoredTask.COMPARISON);
        if (file != null) {
            LOG.info("{}: has written its state to {}, for a comparison; delete that file when done", node, file);
        }
    }

    @Override
    public void onHashFailed(long slot, Throwable thrown) {
        NodeThreads.clearInterrupt();
        health.onFailure(MonitoredTask.COMPARISON, thrown);
        if (Long.bitCount(failedHashes.incrementAndGet()) == 1) {
            LOG.warn("{}: cannot encode or save the state of slot {} for a comparison", node, slot, thrown);
        }
    }

    // ---- transfers ------------------------------------------------------------------------------------------

    @Override
    public void onReceiving(SnapshotId id, long offset) {
        if (!unfinished.isNone() && !unfinished.equals(id)) {
            health.onFailure(MonitoredTask.TRANSFER_IN, "another snapshot has replaced it");
            LOG.warn(
                    "{}: gives up the transfer of snapshot {}, because its source {}",
                    node,
                    unfinished,
                    id.slot() <= unfinished.slot()
                            ? "no longer sends it. Check that member and its link"
                            : "has failed or has deleted it. If this repeats while the other members run, raise"
                                    + " snapshotRetainedBytesMax there, or snapshotFetchBytesPerSecond here");
        }
        unfinished = id;
        LOG.info("{}: receives snapshot {}, starting at byte {}", node, id, offset);
    }

    @Override
    public WriteThrottle beforeReceiveStep() {
        receiveThrottle.beginStep();
        return receiveThrottle;
    }

    @Override
    public boolean tryStart(PreparedRestore restore) {
        if (!limits.tryBeginPreparation()) {
            return false;
        }
        instruments.stalls().beginPreparation();
        restore.afterRelease(() -> {
            instruments.stalls().endPreparation();
            limits.endPreparation();
        });
        restoreThreads.removeIf(ended -> !ended.isAlive());
        try {
            Thread thread = new LibraryThread(restore, "paxos-" + node + "-restore");
            thread.start();
            restoreThreads.add(thread);
            return true;
        } catch (OutOfMemoryError noThread) {
            onPreparationFailed(restore.id(), noThread);
            return false;
        }
    }

    /** Waits until all calls of {@code prepareRestore} have returned. The shutdown has its own timeout. */
    void awaitRestoreThreads() {
        while (!restoreThreads.isEmpty()) {
            try {
                restoreThreads.get(0).join();
                restoreThreads.remove(0);
            } catch (InterruptedException ignored) {
                // Application code may have set the interrupt flag.
            }
        }
    }

    @Override
    public void onPreparationFailed(SnapshotId id, Throwable thrown) {
        LOG.warn("{}: restores snapshot {} after its transfer, because its preparation failed", node, id, thrown);
    }

    @Override
    public void onRestoreProgress(SnapshotId id, long bytes) {
        instruments.stalls().onRestoreProgress();
        long nowMillis = instruments.clock().nowMillis();
        if (!id.equals(restoring)) {
            restoring = id;
            restoreLoggedMillis = nowMillis;
        } else if (nowMillis - restoreLoggedMillis >= PROGRESS_MILLIS) {
            restoreLoggedMillis = nowMillis;
            LOG.info("{}: has restored {} % of snapshot {}", node, 100 * bytes / id.bytes(), id);
        }
    }

    @Override
    public void onCaughtUp() {
        unfinished = SnapshotId.NONE;
    }

    @Override
    public void onReceived(SnapshotId id) {
        unfinished = SnapshotId.NONE;
        health.onSuccess(MonitoredTask.TRANSFER_IN);
        LOG.info("{}: has received and verified snapshot {}, and installs it", node, id);
        instruments.onSnapshotStored();
    }

    @Override
    public void onReceiveFailed(SnapshotId id, IOException failure) {
        unfinished = SnapshotId.NONE;
        health.onFailure(MonitoredTask.TRANSFER_IN, failure);
        LOG.warn("{}: snapshot {} could not be received; fetching it again: {}", node, id, failure.toString());
    }

    @Override
    public void onServeFailed(SnapshotReadRequest read, IOException failure) {
        health.onFailure(MonitoredTask.TRANSFER_OUT, failure);
        LOG.warn("{}: snapshot {} cannot be read for another member: {}", node, read.wanted(), failure.toString());
    }

    /** The first requests can come from a member with a store that does not know this node's release yet. */
    @Override
    public void onArchiveRefused() {
        long count = refusedArchives.incrementAndGet();
        if (count >= 4) {
            health.onFailure(MonitoredTask.TRANSFER_OUT, "it has its state in memory, and this node has a store");
        }
        if (count >= 4 && Long.bitCount(count) == 1) {
            LOG.warn(
                    "{}: a member with its state in memory needs a snapshot, but this node has only a store;"
                            + " restart that member with a DiskStateMachine",
                    node);
        }
    }

    @Override
    public void onOldCommandSkipped(Skip skip) {
        LOG.warn("{}: skips the restored command at position {}: {}", node, skip.position(), skip.reason());
    }

    @Override
    public void onLogFileUnusable(String name, IOException failure) {
        LOG.warn(
                "{}: ignores the file {}, so readers may find less log here: {}",
                node,
                name,
                IoFailures.describe(failure));
    }
}
