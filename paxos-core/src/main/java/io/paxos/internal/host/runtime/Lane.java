// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import io.paxos.internal.base.jvm.Pass;
import io.paxos.internal.node.runtime.LibraryThread;
import io.paxos.internal.node.runtime.NodeThreads;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the short tasks of many groups in turn. One {@link Pass} takes the tasks that waited at its beginning.
 * <pre>
 *   idle ── a task, at the end of its producer's pass ──▶ running ── no task waits ──▶ idle
 *                                                            └── a task is stalled ──▶ a new thread takes over
 * </pre>
 * The lane's thread starts on demand, and ends when it is idle. Thread-safe.
 */
final class Lane implements Executor {
    /** Bounds the time for which the first task's output waits. */
    static final int PASS_TASKS_MAX = 256;

    /** As {@code borrowedTasksMax}: only the lane's thread runs its tasks, and it runs no others. */
    static final int NEITHER_BORROWS_NOR_LENDS = -1;

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String name;
    private final int borrowedTasksMax;
    private final Consumer<Throwable> onFailure;
    private final Runnable start = this::start;
    private final Runnable runBorrowed = this::runBorrowed;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile boolean isClosed;

    // Guarded by the lock.
    private final ArrayDeque<Runnable> queue = new ArrayDeque<>();
    private @Nullable Pass running;
    private @Nullable Thread thread;

    /** Whether the lane's thread will check the queue without a further wake-up. */
    private boolean isAwake;

    private long progress;
    private long checkedProgress;
    private long progressNanos;

    /**
     * @param borrowedTasksMax a producer that {@linkplain Pass#beginLending lends its thread} runs the lane itself if
     *     at most this many tasks wait. With 0, this lane lends its own thread instead
     * @param onFailure receives anything that a task throws, and the failure to start a thread
     */
    Lane(String name, int borrowedTasksMax, Consumer<Throwable> onFailure) {
        this.name = name;
        this.borrowedTasksMax = borrowedTasksMax;
        this.onFailure = onFailure;
    }

    /** Queues the task. It never runs within this call, so the caller may hold locks. */
    @Override
    public void execute(Runnable task) {
        boolean isIdle;
        lock.lock();
        try {
            queue.add(task);
            isIdle = running == null && !isAwake;
        } finally {
            lock.unlock();
        }
        if (isIdle) {
            Pass.ofCurrentThread().runAtEnd(start);
        }
    }

    /** Finds a thread for the waiting tasks, unless they have one. */
    private void start() {
        try {
            LockSupport.unpark(threadToWake());
        } catch (Throwable noThread) {
            onFailure.accept(noThread);
        }
    }

    private @Nullable Thread threadToWake() {
        lock.lock();
        try {
            if (running != null || isAwake || queue.isEmpty()) {
                return null;
            }
            if (queue.size() <= borrowedTasksMax && Pass.ofCurrentThread().tryBorrow(runBorrowed)) {
                return null;
            }
            if (thread == null) {
                Thread started = new LibraryThread(this::runThread, name);
                started.start();
                thread = started;
            }
            isAwake = true;
            return thread;
        } finally {
            lock.unlock();
        }
    }

    private void runBorrowed() {
        Pass pass = Pass.ofCurrentThread();
        runPass(pass);
        pass.runAtEnd(start);
    }

    private void runThread() {
        Pass pass = Pass.ofCurrentThread();
        while (awaitTasks()) {
            runPass(pass);
        }
        start(); // A replaced thread may have begun one more pass, during which producers woke no thread.
    }

    /** Returns false if the calling thread ends, because it is idle or was replaced. */
    private boolean awaitTasks() {
        long deadlineNanos = System.nanoTime() + IDLE_NANOS;
        for (long leftNanos = IDLE_NANOS; ; leftNanos = deadlineNanos - System.nanoTime()) {
            lock.lock();
            try {
                if (!Thread.currentThread().equals(thread)) {
                    return false;
                }
                isAwake = running == null && !queue.isEmpty();
                if (isAwake) {
                    return true;
                }
                if (leftNanos <= 0 || isClosed) {
                    thread = null;
                    return false;
                }
            } finally {
                lock.unlock();
            }
            Thread.interrupted();
            LockSupport.parkNanos(this, leftNanos);
        }
    }

    private void runPass(Pass pass) {
        try {
            runTasks(pass, acquire(pass));
        } catch (Throwable thrown) {
            onFailure.accept(thrown);
        } finally {
            release(pass);
        }
    }

    private void runTasks(Pass pass, int count) {
        if (borrowedTasksMax == 0) {
            pass.beginLending();
        } else {
            pass.begin();
        }
        try {
            for (int left = count; left > 0; left--) {
                Runnable task = next(pass);
                if (task == null) {
                    return;
                }
                NodeThreads.clearInterrupt();
                task.run();
            }
        } finally {
            pass.end();
        }
    }

    /** Returns the number of tasks for this pass, which is 0 if another thread runs the lane. */
    private int acquire(Pass pass) {
        lock.lock();
        try {
            if (running != null) {
                return 0;
            }
            running = pass;
            progress++;
            return Math.min(queue.size(), PASS_TASKS_MAX);
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Runnable next(Pass pass) {
        lock.lock();
        try {
            progress++;
            return running == pass ? queue.poll() : null;
        } finally {
            lock.unlock();
        }
    }

    private void release(Pass pass) {
        lock.lock();
        try {
            if (running == pass) {
                running = null;
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Takes the lane from a thread that these periodic calls have found in one task for too long.
     *
     * @param successor receives the waiting tasks; may be this lane
     */
    void takeOverIfStalled(long nowNanos, long taskNanosMax, Executor successor) {
        Pass stalled;
        List<Runnable> waiting;
        lock.lock();
        try {
            if (progress != checkedProgress) {
                checkedProgress = progress;
                progressNanos = nowNanos;
            }
            stalled = running;
            if (stalled == null || nowNanos - progressNanos < taskNanosMax) {
                return;
            }
            LockSupport.unpark(thread);
            thread = null;
            isAwake = false;
            running = null;
            waiting = List.copyOf(queue);
            queue.clear();
        } finally {
            lock.unlock();
        }
        waiting.forEach(successor::execute);
        stalled.release();
    }

    /** Ends the thread as soon as it is idle. Later tasks still run. */
    void close() {
        isClosed = true;
        lock.lock();
        try {
            LockSupport.unpark(thread);
        } finally {
            lock.unlock();
        }
    }
}
