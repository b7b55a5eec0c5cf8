// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.callback;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs long tasks that no caller waits for, one at a time. Its daemon thread exists only while it has tasks. */
public final class IdleWork {
    private final ScheduledThreadPoolExecutor executor;

    public IdleWork(String threadName) {
        executor = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, threadName);
            thread.setDaemon(true);
            return thread;
        });
        executor.setKeepAliveTime(100, TimeUnit.MILLISECONDS);
        executor.allowCoreThreadTimeOut(true);
    }

    /** Adds a task, which must report its own failures. */
    public void schedule(Runnable task, long delayMillis) {
        var _ = executor.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }
}
