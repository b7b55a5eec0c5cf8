// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.apply.ApplyTask;
import io.paxos.node.SnapshotTask;
import io.paxos.node.SnapshotTasks;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs the tasks that a {@link SnapshotWorker} has queued. On a host, only a few replicas write snapshots at once. */
final class SnapshotRunner implements SerialTask {
    /** After this wait, a write begins without a permit. Otherwise hanging writes would let all other logs grow. */
    private static final long PERMIT_WAIT_MILLIS_MAX = 60_000;

    private static final long PERMIT_POLL_MILLIS = 100;

    private final SnapshotWorker worker;
    private final SnapshotTasks tasks;
    private final Consumer<ApplyTask> applyQueue;
    private final Semaphore writers;
    private final StopSignal stop;

    SnapshotRunner(
            SnapshotWorker worker,
            SnapshotTasks tasks,
            Consumer<ApplyTask> applyQueue,
            Semaphore writers,
            StopSignal stop) {
        this.worker = worker;
        this.tasks = tasks;
        this.applyQueue = applyQueue;
        this.writers = writers;
        this.stop = stop;
    }

    @Override
    public BatchQueue<?> queue() {
        return worker.waitingTasks();
    }

    @Override
    public long runOnce() {
        for (SnapshotTask task : worker.waitingTasks().poll()) {
            boolean hasPermit = task instanceof SnapshotTask.Write && awaitPermit();
            try {
                if (stop.isRequested()) {
                    break;
                }
                NodeThreads.clearInterrupt();
                worker.beforeTask(task);
                tasks.run(task, applyQueue);
            } finally {
                if (hasPermit) {
                    writers.release();
                }
            }
        }
        return UNTIL_WOKEN;
    }

    private boolean awaitPermit() {
        for (long waited = 0; waited < PERMIT_WAIT_MILLIS_MAX && !stop.isRequested(); waited += PERMIT_POLL_MILLIS) {
            try {
                if (writers.tryAcquire(PERMIT_POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                    return true;
                }
            } catch (InterruptedException ignored) {
                // An interrupt would close the snapshot's file.
            }
        }
        return false;
    }

    @Override
    public void finish() {
        worker.afterLastTask();
        tasks.close();
    }
}
