// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.apply.ApplyTask;
import io.paxos.apply.SnapshotContent;
import io.paxos.apply.SnapshotFiles;
import io.paxos.apply.SnapshotReadRequest;
import io.paxos.driver.SnapshotPorts;
import io.paxos.model.Founding;
import io.paxos.model.SnapshotId;
import io.paxos.model.Value;
import io.paxos.snapshot.SnapshotException;
import io.paxos.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.ArrayDeque;

/**
 * Simulates the snapshot threads of one process, with the production store on a simulated disk. Tasks run in order,
 * each after a delay. A crash can occur between tasks or within one.
 */
final class SimulatedSnapshots implements SnapshotPorts {

    private static final int TASK_DISK_CALLS_MAX = 8;

    /** A file operation. */
    @FunctionalInterface
    private interface Work {
        void run() throws IOException;
    }

    private record Task(CrashPoint.Step step, Work work) {}

    private final SimulatedProcess process;
    private final SimulatedNode node;
    private final SimulatedCluster cluster;
    private final SnapshotFiles files;
    private final ArrayDeque<Task> tasks = new ArrayDeque<>();
    private long queuedBytes;
    private boolean busy;
    private boolean firstReceive = true;

    SimulatedSnapshots(SimulatedProcess process, SimulatedNode node, SimulatedCluster cluster, SnapshotStore store) {
        this.process = process;
        this.node = node;
        this.cluster = cluster;
        this.files = new SnapshotFiles(store);
    }

    SnapshotFiles files() {
        return files;
    }

    private void enqueue(CrashPoint.Step step, Work work) {
        tasks.add(new Task(step, work));
        scheduleNext();
    }

    private void scheduleNext() {
        if (!busy && !tasks.isEmpty()) {
            busy = true;
            cluster.scheduler().after(node.forceMicros(), this::runNext);
        }
    }

    private void runNext() {
        if (process.isDead()) {
            return;
        }
        busy = false;
        Task task = tasks.removeFirst();
        node.beginStep(task.step());
        try {
            task.work().run();
        } catch (IOException failure) {
            process.fail("a snapshot task failed: " + failure, node.hasCauseToStop());
            return;
        }
        if (!node.endStepAndMaybeCrash()) {
            scheduleNext();
        }
    }

    /** Performs a random part of the current task, as a killed process would. */
    void interruptCurrentTask() {
        Task interrupted = busy ? tasks.peekFirst() : null;
        if (interrupted == null) {
            return;
        }
        node.disk().losePowerAtCall(1 + node.crashRandom().nextInt(TASK_DISK_CALLS_MAX));
        try {
            interrupted.work().run();
        } catch (IOException powerLoss) {
            // The power cut scheduled above interrupted the task, as intended.
        }
    }

    /** Returns how many bytes of a received snapshot are waiting to be stored. */
    long queuedBytes() {
        return queuedBytes;
    }

    // ---- writing --------------------------------------------------------------------------------------------

    @Override
    public void take(Founding founding) {
        process.enqueueApplyTask(new ApplyTask.Take(founding));
    }

    void reportUnsupported() {
        process.enqueue(driver -> driver.snapshots().onNotTaken(false));
    }

    void write(Founding founding, SnapshotContent capture) {
        enqueue(CrashPoint.Step.WRITE, () -> {
            try {
                SnapshotId id = files.write(founding, capture);
                long floor = files.store().floor();
                process.enqueue(driver -> driver.snapshots().onTaken(id, floor));
            } catch (IOException failure) {
                process.enqueue(driver -> driver.snapshots().onNotTaken(true));
            }
        });
    }

    // ---- serving --------------------------------------------------------------------------------------------

    @Override
    public void read(SnapshotReadRequest read) {
        cluster.scheduler().after(node.random().nextLong(1, cluster.conditions().forceMicrosMax + 1), () -> {
            if (!process.isDead()) {
                answer(read);
            }
        });
    }

    private void answer(SnapshotReadRequest read) {
        SnapshotFiles.Piece piece = SnapshotFiles.Piece.NONE;
        try {
            piece = files.read(read);
        } catch (IOException failure) {
            // The peer is answered as if the snapshot did not exist.
        }
        SnapshotFiles.Piece reply = piece;
        process.enqueue(driver -> driver.snapshots().onPieceRead(read, reply.id(), reply.bytes()));
    }

    @Override
    public void hold(SnapshotId id) {
        files.hold(id); // not queued as a task, because the call deletes only unused files
    }

    // ---- receiving ------------------------------------------------------------------------------------------

    @Override
    public void receive(SnapshotId id) {
        enqueueReceiveStep(CrashPoint.Step.RECEIVE, id, () -> {
            long offset = files.receive(id);
            if (firstReceive && offset > 0) {
                cluster.snapshotCounters().resumedAfterRestart++;
            }
            firstReceive = false;
            process.enqueue(driver -> driver.snapshots().onStored(id, offset));
        });
    }

    @Override
    public void store(SnapshotId id, long offset, Value piece) {
        queuedBytes += piece.length();
        enqueueReceiveStep(CrashPoint.Step.STORE, id, () -> {
            queuedBytes -= piece.length();
            if (files.store(id, offset, piece)) {
                process.enqueue(driver -> driver.snapshots().onStored(id, offset + piece.length()));
            }
        });
    }

    @Override
    public void stopReceiving() {
        files.stopReceiving(); // not queued as a task, because the call does not change the disk
    }

    @Override
    public void install(SnapshotId id) {
        enqueueReceiveStep(CrashPoint.Step.FINISH, id, () -> {
            if (files.finish(id)) {
                process.enqueueApplyTask(new ApplyTask.Install(id));
            }
        });
    }

    private void enqueueReceiveStep(CrashPoint.Step step, SnapshotId id, Work work) {
        enqueue(step, () -> {
            try {
                work.run();
            } catch (IOException failure) {
                files.stopReceiving();
                boolean isStale =
                        failure instanceof SnapshotException refusal && refusal.kind() == SnapshotException.Kind.STALE;
                if (isStale) {
                    cluster.snapshotCounters().obsoleteSnapshots++;
                } else {
                    cluster.snapshotCounters().storeFailures++;
                }
                process.enqueue(driver -> driver.snapshots().onStoreFailed(id));
            }
        });
    }
}
