// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.apply.ApplyTask;
import io.paxos.node.SnapshotTask;
import io.paxos.node.SnapshotTasks;
import io.paxos.node.StateWrite;
import java.util.function.Consumer;

/** Runs the tasks of a {@link SnapshotWorker}. Only a few replicas of a host write their state at once. */
final class SnapshotRunner implements SerialTask {
    private final SnapshotWorker worker;
    private final SnapshotTasks tasks;
    private final Consumer<ApplyTask> applyQueue;
    private final WritePermits writers;
    private final StopSignal stop;

    SnapshotRunner(
            SnapshotWorker worker,
            SnapshotTasks tasks,
            Consumer<ApplyTask> applyQueue,
            WritePermits writers,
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
            StateWrite write = tasks.writeOf(task);
            if (write == null) {
                run(task);
            } else {
                runWithPermit(task, writers.request(write));
            }
        }
        return UNTIL_WOKEN;
    }

    private void runWithPermit(SnapshotTask task, WritePermits.Permit permit) {
        try {
            writers.await(permit, stop::isRequested);
            worker.setStepListener(permit::onStep);
            run(task);
        } finally {
            writers.release(permit);
        }
    }

    private void run(SnapshotTask task) {
        if (!stop.isRequested()) {
            NodeThreads.clearInterrupt();
            worker.beforeTask(task);
            tasks.run(task, applyQueue);
        }
    }

    @Override
    public void finish() {
        worker.afterLastTask();
        tasks.close();
    }
}
