// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.callback.CallbackDispatcher;
import io.paxos.host.HostLinks;
import io.paxos.host.HostTicks;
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
 * <p>{@link HostTicks} decides which tasks the timer runs, and {@link HostLinks} when their frames leave.
 */
public final class SharedThreads extends ThreadSource {

    /** The size of each worker pool while no task blocks. It is also the depth of the disk's queue. */
    private static final int WORKERS = 16;

    private final HostTicks ticks;
    private final HostLinks links;
    private final Consumer<Throwable> onFailure;
    private final ThreadPoolExecutor cores;
    private final WorkerPool journals;
    private final WorkerPool workers;
    private final Thread timer;
    private final CallbackDispatcher callbacks;
    private volatile boolean isClosed;

    /** Starts no thread yet. If a shared thread fails later, {@code onFailure} must stop the host. */
    public SharedThreads(String host, HostTicks ticks, HostLinks links, Consumer<Throwable> onFailure) {
        this.ticks = ticks;
        this.links = links;
        this.onFailure = onFailure;
        this.cores = newCorePool("paxos-" + host + "-cores-");
        this.journals = new WorkerPool("paxos-" + host + "-journals", WORKERS);
        this.workers = new WorkerPool("paxos-" + host + "-workers", WORKERS);
        this.timer = new LibraryThread(this::runTimer, "paxos-" + host + "-timer");
        this.callbacks = new CallbackDispatcher("paxos-" + host + "-groups", null, onFailure);
    }

    private ThreadPoolExecutor newCorePool(String name) {
        int size = Runtime.getRuntime().availableProcessors();
        AtomicInteger count = new AtomicInteger();
        ThreadFactory factory = body -> new LibraryThread(body, name + count.incrementAndGet());
        var pool = new ThreadPoolExecutor(size, size, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory) {
            @Override
            protected void beforeExecute(Thread thread, Runnable task) {
                links.beforeCore();
            }

            @Override
            protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
                links.afterCore(!getQueue().isEmpty());
            }
        };
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Reads the clock of the timer. */
    public static long nowNanos() {
        return System.nanoTime();
    }

    public void start() {
        timer.start();
    }

    @Override
    TaskRunner runnerFor(String node, NodeThreads.ThreadRole role, SerialTask task, StopSignal stop) {
        Executor pool =
                switch (role) {
                    case CORE -> cores;
                    case JOURNAL, READ, VERIFY -> journals;
                    case APPLY, SNAPSHOT, STOP -> workers;
                };
        return new PooledTask(
                role.label() + " of " + node, task, stop, ticks, pool, role == NodeThreads.ThreadRole.CORE);
    }

    @Override
    CallbackDispatcher newDispatcher(String name, Consumer<Throwable> onError) {
        return callbacks.newShare(name, onError);
    }

    @Override
    Executor newListenerExecutor(int eventsMax, ThreadFactory factory) {
        return new SerialExecutor(workers, eventsMax);
    }

    /** A thread serves other groups too, so a hanging state machine must not hold it. */
    @Override
    boolean mayApplyInline() {
        return false;
    }

    private void runTimer() {
        try {
            long dueNanos = System.nanoTime();
            while (!isClosed) {
                dueNanos = Math.max(dueNanos + ticks.intervalNanos(), System.nanoTime());
                for (long left = dueNanos - System.nanoTime(); left > 0; left = dueNanos - System.nanoTime()) {
                    Thread.interrupted();
                    LockSupport.parkNanos(left);
                }
                ticks.tick(nowNanos(), cores::execute);
                journals.onTick();
                workers.onTick();
            }
        } catch (Throwable thrown) {
            onFailure.accept(thrown);
        }
    }

    /** Ends the timer. The pools stay usable for a replica that hangs, and their threads end when they are idle. */
    public void close() {
        isClosed = true;
        callbacks.close();
        cores.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        journals.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        workers.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }
}
