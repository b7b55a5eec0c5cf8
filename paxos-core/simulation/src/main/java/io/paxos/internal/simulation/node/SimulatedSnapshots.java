// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.PreparedRestore;
import io.paxos.internal.node.work.SharedLimits;
import io.paxos.internal.node.work.SnapshotTask;
import io.paxos.internal.node.work.SnapshotTasks;
import io.paxos.internal.node.work.StateWrite;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SnapshotCounters;
import io.paxos.internal.snapshot.SnapshotException;
import java.io.IOException;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link SnapshotTasks} of one process in virtual time. Tasks run in order, each after a delay. A crash can
 * occur between tasks or within one.
 */
final class SimulatedSnapshots implements SnapshotTasks.Owner {

    private static final int TASK_DISK_CALLS_MAX = 8;

    private final SimulatedProcess process;
    private final SimulatedNode node;
    private final SimulatedCluster cluster;
    private final ArrayDeque<SnapshotTask> queue = new ArrayDeque<>();
    private final SharedLimits limits;
    private SharedLimits.@Nullable WritePermit permit;

    /** The restore that follows the latest transfer, or null. */
    private @Nullable PreparedRestore prepared;

    private long queuedBytes;
    private boolean busy;
    private boolean firstReceive = true;

    SimulatedSnapshots(SimulatedProcess process, SharedLimits limits) {
        this.limits = limits;
        this.process = process;
        this.node = process.node;
        this.cluster = process.cluster;
    }

    @Override
    public void queue(SnapshotTask task) {
        queuedBytes += bytesOf(task);
        queue.add(task);
        scheduleNext();
    }

    private static int bytesOf(SnapshotTask task) {
        return task instanceof SnapshotTask.Store store ? store.piece().length() : 0;
    }

    private void scheduleNext() {
        if (busy || queue.isEmpty()) {
            return;
        }
        StateWrite write = permit == null && !process.isDead() ? process.writeOf(queue.getFirst()) : null;
        if (write != null) {
            permit = limits.requestWrite(write, () -> cluster.scheduler().after(1, this::scheduleNext));
        }
        if (permit == null || permit.tryBegin()) {
            busy = true;
            cluster.scheduler().after(node.forceMicros(), this::runNext);
        }
    }

    /** Releases this process's share of its host's limits. */
    void onProcessEnded() {
        releasePermit();
        if (prepared != null) {
            prepared.cancel();
        }
    }

    private void releasePermit() {
        if (permit != null) {
            permit.release();
            permit = null;
        }
    }

    private void runNext() {
        if (process.isDead()) {
            return;
        }
        busy = false;
        SnapshotTask task = queue.removeFirst();
        queuedBytes -= bytesOf(task);
        node.crashPoint().ifPresent(point -> point.beginTask(task, node.disk()));
        if (task instanceof SnapshotTask.Finish && prepared != null && keepsPace(prepared)) {
            prepared.run();
        }
        process.runSnapshotTask(task);
        releasePermit();
        if (!node.endStepAndMaybeCrash()) {
            scheduleNext();
        }
    }

    /**
     * Returns whether the preparation ends before the snapshot is durable. Otherwise it ends in the installation. The
     * simulator has no thread that could wait for a piece, so a preparation begins only when all have arrived.
     */
    private static boolean keepsPace(PreparedRestore restore) {
        return restore.hasAllBytes() && (restore.id().checksum() & 1) == 0;
    }

    /** Performs a random part of the current task, as a killed process would. */
    void interruptCurrentTask() {
        SnapshotTask interrupted = busy ? queue.peekFirst() : null;
        if (interrupted != null) {
            node.disk().losePowerAtCall(1 + node.crashRandom.nextInt(TASK_DISK_CALLS_MAX));
            process.runSnapshotTask(interrupted);
        }
    }

    /** Returns how many bytes of a received snapshot are waiting to be stored. */
    long queuedBytes() {
        return queuedBytes;
    }

    /** A real node survives any failure of a snapshot. A run fails unless the disk is the cause, to reveal the bug. */
    @Override
    public void onWriteFailed(long slot, Throwable thrown) {
        if (thrown instanceof RuntimeException bug) {
            throw bug;
        } else if (thrown instanceof Error bug) {
            throw bug;
        }
    }

    @Override
    public void onLogFileUnusable(String name, IOException failure) {
        cluster.logObserver().onLogFileUnusable(node);
    }

    @Override
    public void onReceiving(SnapshotId id, long offset) {
        if (firstReceive && offset > 0) {
            cluster.snapshotCounters().add(SnapshotCounters.Kind.RESUMED_AFTER_RESTART);
        }
        firstReceive = false;
    }

    /** Refuses a quarter of the snapshots, so that runs also cover the ordinary restore. */
    @Override
    public boolean tryStart(PreparedRestore restore) {
        if (process.isDead() || (restore.id().checksum() & 3) == 3 || !limits.tryBeginPreparation()) {
            return false;
        }
        restore.afterRelease(limits::endPreparation);
        prepared = restore;
        return true;
    }

    /** Fails the run unless the disk is the cause, because a real node would hide the bug. */
    @Override
    public void onPreparationFailed(SnapshotId id, Throwable thrown) {
        if (!(thrown instanceof SnapshotException)
                && !node.isDamaged()
                && !node.disk().hasFailed()) {
            process.fail("the state machine's prepareRestore failed: " + thrown, false);
        }
    }

    @Override
    public void onReceiveFailed(SnapshotId id, IOException failure) {
        if (failure instanceof SnapshotException refusal && refusal.kind() == SnapshotException.Kind.STALE) {
            cluster.snapshotCounters().add(SnapshotCounters.Kind.OBSOLETE);
        }
    }
}
