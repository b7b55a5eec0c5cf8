// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The threads that all replicas of a host share: one per processor for the cores, a {@link WorkerPool} for the
 * journals, another for everything that calls the application, and one timer. An application may interrupt a thread
 * after its call has returned. In a common pool, that would close the journal of another group.
 *
 * <p>All cores get their tick together, and the frames of one pass leave with one flush. So the heartbeats of many idle
 * groups share few system calls. An idle core skips ticks, see {@link IdleDetector}.
 */
final class SharedThreads {
    /** The most cores that one thread runs between two flushes. */
    private static final int PASS_CORES_MAX = 64;

    /** The size of each worker pool while no task blocks. It is also the depth of the disk's queue. */
    private static final int WORKERS = 16;

    private final long tickNanos;
    private final GroupMultiplexer multiplexer;
    private final Runnable onTick;
    private final Consumer<Throwable> onFailure;
    private final ThreadPoolExecutor cores;
    private final WorkerPool journals;
    private final WorkerPool workers;
    private final Thread timer;
    private final Queue<PooledTask> newTimedTasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger coresSinceFlush = new AtomicInteger();

    // Only the timer uses this field.
    private final List<PooledTask> timedTasks = new ArrayList<>();

    private volatile long tick;
    private volatile boolean isClosed;

    /** @param onTick runs on the timer, and must not block */
    SharedThreads(
            String host,
            long tickMillis,
            GroupMultiplexer multiplexer,
            Runnable onTick,
            Consumer<Throwable> onFailure) {
        this.tickNanos = TimeUnit.MILLISECONDS.toNanos(tickMillis);
        this.multiplexer = multiplexer;
        this.onTick = onTick;
        this.onFailure = onFailure;
        this.cores = newCorePool("paxos-" + host + "-cores-");
        this.journals = new WorkerPool("paxos-" + host + "-journals", WORKERS);
        this.workers = new WorkerPool("paxos-" + host + "-workers", WORKERS);
        this.timer = new LibraryThread(this::runTimer, "paxos-" + host + "-timer");
    }

    private ThreadPoolExecutor newCorePool(String name) {
        int size = Runtime.getRuntime().availableProcessors();
        AtomicInteger count = new AtomicInteger();
        ThreadFactory factory = body -> new LibraryThread(
                () -> {
                    multiplexer.deferFlushesOfCurrentThread();
                    body.run();
                },
                name + count.incrementAndGet());
        var pool = new ThreadPoolExecutor(size, size, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory) {
            @Override
            protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
                if (getQueue().isEmpty()
                        || !(task instanceof PooledTask)
                        || coresSinceFlush.incrementAndGet() % PASS_CORES_MAX == 0) {
                    multiplexer.flush();
                }
            }
        };
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    void start() {
        timer.start();
    }

    TaskRunner runnerFor(String activity, SerialTask task, StopSignal stop, NodeThreads.ThreadRole role) {
        Executor pool =
                switch (role) {
                    case CORE -> cores;
                    case JOURNAL, READ, VERIFY -> journals;
                    case APPLY, SNAPSHOT, STOP -> workers;
                };
        return new PooledTask(activity, task, stop, this, pool);
    }

    Executor workers() {
        return workers;
    }

    /** Returns the last tick within this time, and at least the next one. */
    long tickAfter(long nanos) {
        return tick + Math.max(1, nanos / tickNanos);
    }

    void addTimed(PooledTask task) {
        newTimedTasks.add(task);
    }

    private void runTimer() {
        try {
            long dueNanos = System.nanoTime();
            while (!isClosed) {
                dueNanos = Math.max(dueNanos + tickNanos, System.nanoTime());
                for (long left = dueNanos - System.nanoTime(); left > 0; left = dueNanos - System.nanoTime()) {
                    Thread.interrupted();
                    LockSupport.parkNanos(left);
                }
                runTick();
            }
        } catch (Throwable thrown) {
            onFailure.accept(thrown);
        }
    }

    private void runTick() {
        long current = tick + 1;
        tick = current;
        List<PooledTask> pass = new ArrayList<>();
        for (PooledTask added = newTimedTasks.poll(); added != null; added = newTimedTasks.poll()) {
            timedTasks.add(added);
        }
        timedTasks.removeIf(PooledTask::hasEnded);
        long nowNanos = System.nanoTime();
        for (PooledTask task : timedTasks) {
            if (task.claimIfDue(current, nowNanos)) {
                if (task.runsOn(cores)) {
                    pass.add(task);
                } else {
                    task.submit();
                }
            }
        }
        for (int from = 0; from < pass.size(); from += PASS_CORES_MAX) {
            List<PooledTask> part = pass.subList(from, Math.min(pass.size(), from + PASS_CORES_MAX));
            cores.execute(() -> part.forEach(PooledTask::run));
        }
        journals.onTick();
        workers.onTick();
        onTick.run();
    }

    /** Ends the timer. The pools stay usable for a replica that hangs, and their threads end when they are idle. */
    void close() {
        isClosed = true;
        cores.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        journals.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        workers.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }
}
