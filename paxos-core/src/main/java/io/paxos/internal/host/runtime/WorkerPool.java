// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import io.paxos.internal.node.runtime.LibraryThread;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks that may block on the disk or in the application. The pool grows by one thread for each blocked one, so a
 * hanging task never starves the others. Idle threads end.
 */
final class WorkerPool extends ThreadPoolExecutor {
    private static final long IDLE_SECONDS = 10;

    /** The pool shrinks only this often, so that threads are not ended and started in turn. */
    private static final int SHRINK_TICKS = 128;

    private final List<LibraryThread> threads = new CopyOnWriteArrayList<>();
    private final int unblockedMax;
    private volatile long tick = 1;

    /** @param unblockedMax the most tasks that run at once without counting as blocked */
    WorkerPool(String name, int unblockedMax) {
        super(unblockedMax, unblockedMax, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
        this.unblockedMax = unblockedMax;
        AtomicInteger count = new AtomicInteger();
        setThreadFactory(body -> {
            LibraryThread thread = new LibraryThread(body, name + "-" + count.incrementAndGet());
            threads.add(thread);
            return thread;
        });
        allowCoreThreadTimeOut(true);
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable task) {
        ((LibraryThread) thread).setBusySinceTick(tick);
    }

    @Override
    protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
        ((LibraryThread) Thread.currentThread()).setBusySinceTick(0);
    }

    /** Adjusts the size to the number of tasks that have run for a whole tick. Only one thread may call this method. */
    void onTick() {
        long previous = tick;
        tick = previous + 1;
        threads.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
        int size = unblockedMax;
        for (LibraryThread thread : threads) {
            long since = thread.busySinceTick();
            size += since != 0 && since < previous ? 1 : 0;
        }
        if (size > getMaximumPoolSize() && !getQueue().isEmpty()) {
            setMaximumPoolSize(size);
            setCorePoolSize(size);
        } else if (size < getCorePoolSize() && previous % SHRINK_TICKS == 0) {
            setCorePoolSize(size);
            setMaximumPoolSize(size);
        }
    }
}
