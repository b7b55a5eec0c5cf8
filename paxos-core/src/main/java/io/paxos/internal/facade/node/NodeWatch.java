// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.NodeClosedException;
import io.paxos.NodeFailedException;
import io.paxos.OverloadedException;
import io.paxos.PaxosException;
import io.paxos.ReadResult;
import io.paxos.Watch;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.callback.WatchDelivery;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.runtime.NodeRuntime;
import io.paxos.internal.node.runtime.report.StatusObserver;
import io.paxos.internal.protocol.ReplicaStatus;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A watch inside a node. It repeats its query after the node has applied a slot, at most once per published status.
 * Busy nodes therefore spend little time on it, and the watch of an idle node reacts at once. Thread-safe.
 */
public final class NodeWatch extends WatchDelivery<ReadResult<byte[]>> implements Watch, StatusObserver {

    public static final int WATCHES_MAX = 1_024;
    private static final long READ_TIMEOUT_MILLIS = 2_000;

    private final NodeRuntime runtime;
    private final OutcomeMapper outcomeMapper;
    private final Supplier<byte[]> query;

    /** Whether the state may have changed since the last read began. */
    private volatile boolean stale = true;

    private final Queue<Runnable> cleanups = new ConcurrentLinkedQueue<>();

    private volatile boolean answered;
    private volatile boolean knowsLeader;

    // Guarded by this object's monitor.
    private boolean reading;
    private boolean paused;

    NodeWatch(
            NodeRuntime runtime,
            OutcomeMapper outcomeMapper,
            int queryBytes,
            Supplier<byte[]> query,
            Consumer<ReadResult<byte[]>> listener) {
        super(queryBytes, ReadResult::value, listener);
        this.runtime = runtime;
        this.outcomeMapper = outcomeMapper;
        this.query = query;
    }

    /** @param capacity the node's free places for watches */
    Watch start(Semaphore capacity) {
        if (!admit()) {
            return this;
        }
        if (!capacity.tryAcquire()) {
            end(new OverloadedException("this node has its maximum of " + WATCHES_MAX + " watches"));
            return this;
        }
        knowsLeader = !runtime.status().replica().leader().isNone();
        cleanups.add(capacity::release);
        cleanups.add(runtime.applyWorker().watchApplied(slot -> onApplied()));
        cleanups.add(runtime.observeStatus(this));
        if (isClosed()) { // The node has stopped meanwhile.
            onClose();
        }
        readIfDue();
        return this;
    }

    @Override
    protected RuntimeException overloadOf(String reason) {
        return new OverloadedException(reason);
    }

    @Override
    protected void onClose() {
        for (Runnable cleanup = cleanups.poll(); cleanup != null; cleanup = cleanups.poll()) {
            cleanup.run();
        }
    }

    private void onApplied() {
        if (!stale) {
            stale = true;
            readIfDue();
        }
    }

    @Override
    public void onStatus(DriverStatus status) {
        knowsLeader = !status.replica().leader().isNone() && !status.isWithheld();
        if (status.replica().role() == ReplicaStatus.Role.REMOVED) {
            endInCallback(new NodeClosedException("this node was removed from the cluster", true));
            return;
        }
        synchronized (this) {
            paused = false;
        }
        readIfDue();
    }

    @Override
    public void onStop() {
        PaxosException reason = OutcomeMapper.stopExceptionOf(Objects.requireNonNull(runtime.stopOutcome()));
        endInCallback(reason instanceof NodeFailedException ? reason : null);
    }

    private void readIfDue() {
        synchronized (this) {
            if (!stale || reading || paused) {
                return;
            }
            stale = false;
            reading = true;
            paused = true;
        }
        LocalRead<byte[]> read = new LocalRead<>(query, 0, outcomeMapper);
        var _ = read.future.whenComplete(this::onRead);
        ReadTask.Kind kind = answered ? ReadTask.Kind.LOCAL : ReadTask.Kind.LINEARIZABLE;
        runtime.read(new ReadTask(kind, 0, 0, READ_TIMEOUT_MILLIS, read), false);
    }

    /** Runs on a thread of the node, so the application's code must run elsewhere. */
    private void onRead(@Nullable ReadResult<byte[]> result, @Nullable Throwable failure) {
        if (result != null) {
            answered = true;
            if (offer(result)) {
                runtime.runCallback(this::deliver);
            }
        } else if (failure instanceof PaxosException) {
            stale = true; // The next status repeats the read, unless the node has stopped.
        } else {
            endInCallback(failure);
            return;
        }
        synchronized (this) {
            reading = false;
        }
    }

    private void endInCallback(@Nullable Throwable failure) {
        runtime.runCallback(() -> end(failure));
    }

    @Override
    public boolean isConnected() {
        return answered && knowsLeader && !isClosed();
    }
}
