// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.callback;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * One owner's part of a shared pool. The owner occupies at most one shared thread, and has its own limits. Thread-safe.
 *
 * <pre>
 *   add ──▶ shared pool ── the owner's callbacks are slow, or one has not returned ──▶ own pool
 *                └──▶ otherwise, the shared thread runs the task
 * </pre>
 *
 * <p>Every task passes the shared queue, so tasks begin in order. The own pool has threads only while it is used.
 */
final class PoolShare implements CallbackQueue {

    /** Number of own threads above which the owner is saturated. It is low, because a host has many owners. */
    static final int BLOCKED_MAX = 256;

    /** The average duration of a task that the shared thread accepts. */
    private static final long TASK_NANOS_MAX = TimeUnit.MICROSECONDS.toNanos(100);

    /** The excess duration from which the tasks count as slow. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

    /** The most that one task adds to the excess, so that one pause of the process starts no threads. */
    private static final long COUNTED_NANOS_MAX = SLOW_NANOS / 3;

    private final CallbackQueue shared;
    private final TakeoverPool own;
    private final Consumer<Throwable> onError;
    private final AtomicInteger tasksInSharedQueue = new AtomicInteger();

    /** The tasks that have left the shared queue, and have not returned. */
    private final AtomicInteger unfinishedTasks = new AtomicInteger();

    /** How much longer than accepted the recent tasks took. Concurrent tasks may lose an update, which is harmless. */
    private volatile long excessNanos;

    PoolShare(String name, CallbackQueue shared, Consumer<Throwable> onError) {
        this.shared = shared;
        this.own = new TakeoverPool(name, null, onError, Thread::new, BLOCKED_MAX);
        this.onError = onError;
    }

    @Override
    public void add(Runnable task) {
        tasksInSharedQueue.incrementAndGet();
        shared.add(() -> dispatch(task));
    }

    @Override
    public void addAll(List<? extends Runnable> tasks) {
        List<Runnable> dispatches = new ArrayList<>(tasks.size());
        for (Runnable task : tasks) {
            dispatches.add(() -> dispatch(task));
        }
        tasksInSharedQueue.addAndGet(dispatches.size());
        shared.addAll(dispatches);
    }

    private void dispatch(Runnable task) {
        tasksInSharedQueue.decrementAndGet();
        if (unfinishedTasks.getAndIncrement() == 0 && excessNanos < SLOW_NANOS) {
            run(task);
        } else {
            own.add(() -> run(task));
        }
    }

    private void run(Runnable task) {
        long startNanos = System.nanoTime();
        try {
            task.run();
        } catch (Throwable thrown) {
            onError.accept(thrown);
        } finally {
            recordDuration(System.nanoTime() - startNanos);
            unfinishedTasks.decrementAndGet();
        }
    }

    private void recordDuration(long nanos) {
        long before = excessNanos;
        if (before > 0 || nanos > TASK_NANOS_MAX) {
            long excess = before + Math.min(nanos, COUNTED_NANOS_MAX) - TASK_NANOS_MAX;
            excessNanos = Math.max(0, Math.min(excess, 2 * SLOW_NANOS));
        }
    }

    @Override
    public int backlog() {
        return tasksInSharedQueue.get() + own.backlog();
    }

    @Override
    public boolean isSaturated() {
        return own.isSaturated() || shared.isSaturated();
    }

    @Override
    public void close() {
        own.close();
    }
}
