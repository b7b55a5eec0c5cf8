// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.work.SharedLimits;
import io.paxos.internal.node.work.SnapshotTask;
import io.paxos.internal.node.work.SnapshotTasks;
import io.paxos.internal.node.work.StateWrite;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Runs the tasks of a {@link SnapshotWorker}. Only a few replicas of a host write their state at once. */
record SnapshotRunner(
        SnapshotWorker worker,
        SnapshotTasks tasks,
        Consumer<ApplyTask> applyQueue,
        SharedLimits limits,
        StopSignal stop)
        implements SerialTask {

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
                runWithPermit(task, write);
            }
        }
        return UNTIL_WOKEN;
    }

    private void runWithPermit(SnapshotTask task, StateWrite write) {
        Thread waiter = Thread.currentThread();
        SharedLimits.WritePermit permit = limits.requestWrite(write, () -> LockSupport.unpark(waiter));
        try {
            while (!stop.isRequested() && !permit.tryBegin()) {
                NodeThreads.clearInterrupt();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SharedLimits.WritePermit.POLL_MILLIS));
            }
            worker.setStepListener(permit::onStep);
            run(task);
        } finally {
            permit.release();
        }
    }

    private void run(SnapshotTask task) {
        if (!stop.isRequested()) {
            NodeThreads.clearInterrupt();
            worker.beforeTask(task);
            try {
                tasks.run(task, applyQueue);
            } finally {
                worker.afterTask();
            }
        }
    }

    @Override
    public void finish() {
        worker.afterLastTask();
        tasks.close();
        worker.awaitRestoreThreads();
    }
}
