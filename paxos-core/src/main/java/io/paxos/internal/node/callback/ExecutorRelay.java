// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.callback;

import io.paxos.internal.base.log.Loggers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Passes tasks to the application's executor, and takes them back if the executor does not start them. Thread-safe.
 *
 * <p>Example: the executor has one thread, and a callback on it waits for a second future. The task that completes the
 * second future is queued in the same executor and would never start.
 */
final class ExecutorRelay {

    private static final Logger LOG = Loggers.of(ExecutorRelay.class);

    /** The executor is stalled when the same task has been the oldest one for this long. */
    private static final long STALLED_MILLIS = 500;

    /**
     * Maximum time for which tasks bypass a stalled executor. Normally the stall ends when the executor runs one of its
     * old tasks, but that never happens if it has discarded them.
     */
    private static final long BYPASS_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String name;
    private final Executor executor;
    private final Consumer<Throwable> onError;
    private final AtomicBoolean loggedRefusal = new AtomicBoolean();
    private volatile boolean stalled;
    private volatile long stalledAtNanos;

    // Guarded by this.
    private final ArrayDeque<RelayedTask> relayed = new ArrayDeque<>();
    private long oldestWaitedMillis;
    private boolean loggedStall;

    ExecutorRelay(String name, Executor executor, Consumer<Throwable> onError) {
        this.name = name;
        this.executor = executor;
        this.onError = onError;
    }

    /** Passes the task to the executor. If the executor is stalled or refuses, runs the task on this thread. */
    void relay(Runnable task) {
        if (stalled && System.nanoTime() - stalledAtNanos < BYPASS_NANOS) {
            task.run();
            return;
        }
        RelayedTask wrapper = new RelayedTask(task);
        synchronized (this) {
            removeStarted();
            relayed.add(wrapper);
        }
        try {
            executor.execute(wrapper);
        } catch (Exception refusal) {
            if (loggedRefusal.compareAndSet(false, true)) {
                LOG.warn("{}: the executor refused a result; a thread of the library delivers it", name, refusal);
            }
            wrapper.run();
        } catch (Throwable error) {
            onError.accept(error);
            wrapper.run();
        }
    }

    /** Returns whether the executor had started all tasks at the last {@link #reclaimStalled}. */
    synchronized boolean isEmpty() {
        return relayed.isEmpty();
    }

    /**
     * Adds the elapsed time to the wait of the oldest task. If the executor then counts as stalled, takes back and
     * returns the tasks that it has not started, oldest first.
     */
    synchronized List<Runnable> reclaimStalled(long elapsedMillis) {
        removeStarted();
        oldestWaitedMillis = relayed.isEmpty() ? 0 : oldestWaitedMillis + elapsedMillis;
        if (oldestWaitedMillis < STALLED_MILLIS) {
            return List.of();
        }
        stalledAtNanos = System.nanoTime();
        stalled = true;
        if (!loggedStall) {
            loggedStall = true;
            LOG.warn(
                    "{}: a result waited {} ms for the executor; threads of the library deliver results while it is"
                            + " stalled. Give the executor more threads, or do not block in callbacks",
                    name,
                    STALLED_MILLIS);
        }
        List<Runnable> reclaimed = new ArrayList<>();
        for (RelayedTask wrapper : relayed) {
            Runnable task = wrapper.task.getAndSet(null);
            if (task != null) {
                reclaimed.add(task);
            }
        }
        removeStarted();
        return Collections.unmodifiableList(reclaimed);
    }

    private void removeStarted() {
        while (!relayed.isEmpty() && relayed.getFirst().task.get() == null) {
            relayed.removeFirst();
            oldestWaitedMillis = 0;
        }
    }

    /** Holds a task until either the executor or the relay claims it. */
    private final class RelayedTask implements Runnable {
        private final AtomicReference<@Nullable Runnable> task;

        RelayedTask(Runnable task) {
            this.task = new AtomicReference<>(task);
        }

        @Override
        public void run() {
            stalled = false;
            Runnable claimed = task.getAndSet(null);
            if (claimed != null) {
                claimed.run();
            }
        }
    }
}
