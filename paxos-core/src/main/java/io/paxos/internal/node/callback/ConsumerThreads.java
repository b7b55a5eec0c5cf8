// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.callback;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The threads and the clock of one {@code LogConsumer}. Thread-safe.
 *
 * <p>The <em>loop</em> is one thread that never blocks. The <em>workers</em> call the application's store. The
 * application's futures complete on further threads, which start on demand.
 */
public final class ConsumerThreads {
    private static final long IDLE_SECONDS = 10;

    private static final class OwnThread extends Thread {
        private final ConsumerThreads owner;

        OwnThread(ConsumerThreads owner, Runnable body, String name) {
            super(body, name);
            this.owner = owner;
            setDaemon(true);
        }
    }

    private final Consumer<Throwable> onError;
    private final ScheduledThreadPoolExecutor loop;
    private final ThreadPoolExecutor workers;
    private final CallbackDispatcher callbacks;
    private final AtomicBoolean isStopped = new AtomicBoolean();
    private volatile Runnable onEnded = () -> {};

    /**
     * Starts no thread before the first task.
     *
     * @param onError receives anything that a task throws, and the failure to start a thread. It must not block
     */
    public ConsumerThreads(String name, int workersMax, Consumer<Throwable> onError) {
        this.onError = onError;
        this.callbacks = new CallbackDispatcher(name, null, onError);
        this.loop = new ScheduledThreadPoolExecutor(1, factoryOf(name), new ThreadPoolExecutor.DiscardPolicy());
        loop.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        this.workers =
                new ThreadPoolExecutor(
                        workersMax,
                        workersMax,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        factoryOf(name + "-store")) {
                    @Override
                    protected void terminated() {
                        onEnded.run();
                        callbacks.close();
                    }
                };
        workers.allowCoreThreadTimeOut(true);
    }

    private ThreadFactory factoryOf(String name) {
        return body -> new OwnThread(this, body, name);
    }

    /** Returns a monotonic time. */
    public long nowNanos() {
        return System.nanoTime();
    }

    /** Runs a task on the loop. */
    public void execute(Runnable task) {
        schedule(0, task);
    }

    /** Runs a task on the loop, after a delay. */
    public void schedule(long delayMillis, Runnable task) {
        var _ = loop.schedule(() -> runUnlessStopped(task), delayMillis, TimeUnit.MILLISECONDS);
    }

    /** Runs a task on a worker, in the order of the calls. Only the loop may call this, and it bounds the queue. */
    public void executeBlocking(Runnable task) {
        workers.execute(() -> runUnlessStopped(task));
    }

    /** Completes one future of the application, also after {@link #stop}. */
    public void complete(Runnable completion) {
        callbacks.execute(completion);
    }

    private void runUnlessStopped(Runnable task) {
        try {
            if (!isStopped.get()) {
                task.run();
            }
        } catch (Throwable thrown) {
            onError.accept(thrown);
        }
    }

    /** Returns whether the caller runs on the loop or on a worker, and therefore must not wait for the end. */
    public boolean containsCurrentThread() {
        return Thread.currentThread() instanceof OwnThread thread && thread.owner == this;
    }

    /**
     * Drops all tasks that have not begun, and ends the threads. Never blocks. Only the first call has an effect.
     *
     * @param lastTask runs on the loop
     * @param afterwards runs when all workers have returned. It must not block
     */
    public void stop(Runnable lastTask, Runnable afterwards) {
        if (isStopped.compareAndSet(false, true)) {
            onEnded = afterwards;
            loop.execute(() -> {
                try {
                    lastTask.run();
                } finally {
                    loop.shutdown();
                    workers.shutdown();
                }
            });
        }
    }
}
