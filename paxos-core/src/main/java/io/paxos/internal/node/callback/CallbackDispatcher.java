// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.callback;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Completes futures in such a way that a blocked callback delays the others only briefly. Thread-safe.
 *
 * <pre>
 *   execute ──▶ TakeoverPool ──▶ ExecutorRelay ──▶ the application's executor
 *                   └──▶ without such an executor, the pool runs the task itself
 * </pre>
 *
 * <p>Only the pool calls the application's executor, because any executor may block or run the task on the calling
 * thread. The pool can replace its own threads. It could not replace an event loop or a thread that holds a lock.
 */
public final class CallbackDispatcher implements Executor {

    /** Selects completion on the calling thread. The application guarantees that its callbacks never block. */
    public static final Executor INLINE = new Inline();

    private static final class Inline implements Executor {
        @Override
        public void execute(Runnable task) {
            task.run();
        }
    }

    private final boolean inline;
    private final CallbackQueue pool;

    /**
     * Creates a dispatcher. It starts threads on demand.
     *
     * @param name the prefix of thread names and log lines
     * @param executor the application's executor, {@link #INLINE}, or null to use only the library's threads
     * @param onError receives an {@link Error} of the executor, anything that a task throws on the library's threads,
     *     and the failure to start the first thread. It must not block. No task is lost in these cases
     */
    public CallbackDispatcher(String name, @Nullable Executor executor, Consumer<Throwable> onError) {
        this(name, executor, onError, Thread::new, TakeoverPool.BLOCKED_MAX);
    }

    CallbackDispatcher(
            String name,
            @Nullable Executor executor,
            Consumer<Throwable> onError,
            ThreadFactory threads,
            int blockedMax) {
        this.inline = executor instanceof Inline;
        ExecutorRelay relay = executor == null || inline ? null : new ExecutorRelay(name, executor, onError);
        this.pool = new TakeoverPool(name, relay, onError, threads, blockedMax);
    }

    private CallbackDispatcher(CallbackQueue pool) {
        this.inline = false;
        this.pool = pool;
    }

    /**
     * Returns a dispatcher that uses this one's threads until its callbacks block or are slow. It has its own backlog
     * and limits. Closing it leaves this one open. The parameters are those of the constructor.
     */
    public CallbackDispatcher newShare(String name, Consumer<Throwable> onError) {
        return new CallbackDispatcher(new PoolShare(name, pool, onError));
    }

    /**
     * Queues a task. The task must complete only one future, because a blocking callback of the first future would
     * delay a second one.
     */
    @Override
    public void execute(Runnable task) {
        if (inline) {
            task.run();
        } else {
            pool.add(task);
        }
    }

    /** Queues tasks in order, with at most one thread wake-up. The caller keeps the list. */
    public void executeAll(List<? extends Runnable> tasks) {
        if (inline) {
            for (int i = 0; i < tasks.size(); i++) {
                tasks.get(i).run();
            }
        } else if (!tasks.isEmpty()) {
            pool.addAll(tasks);
        }
    }

    /** Returns the number of tasks that wait for a thread of the library. */
    public int backlog() {
        return pool.backlog();
    }

    /**
     * Returns whether blocked callbacks occupy almost all threads. The owner must refuse new requests in this state.
     * Otherwise the last threads could wait for results too, and no thread would be left to deliver them.
     */
    public boolean isSaturated() {
        return pool.isSaturated();
    }

    /** Announces that the current thread will wait. If it runs a callback, another thread takes over immediately. */
    public static void beforeBlocking() {
        TakeoverPool.beforeBlocking();
    }

    /** Ends idle threads. Queued and later tasks still run: on the calling thread, if no thread can be started. */
    public void close() {
        pool.close();
    }
}
