// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Runs tasks in order, one at a time, on the threads of another executor. */
final class SerialExecutor implements Executor {
    private final Executor threads;
    private final int waitingMax;

    /** The first task is the one that runs. Guarded by this object. */
    private final Queue<Runnable> tasks = new ArrayDeque<>(1);

    SerialExecutor(Executor threads, int waitingMax) {
        this.threads = threads;
        this.waitingMax = waitingMax;
    }

    /** @throws RejectedExecutionException if too many tasks wait */
    @Override
    public synchronized void execute(Runnable task) {
        if (tasks.size() > waitingMax) {
            throw new RejectedExecutionException(waitingMax + " tasks wait");
        }
        tasks.add(task);
        if (tasks.size() == 1) {
            submit(task);
        }
    }

    private void submit(Runnable task) {
        threads.execute(() -> {
            try {
                task.run();
            } finally {
                submitNext();
            }
        });
    }

    private synchronized void submitNext() {
        tasks.remove();
        if (!tasks.isEmpty()) {
            submit(tasks.element());
        }
    }
}
