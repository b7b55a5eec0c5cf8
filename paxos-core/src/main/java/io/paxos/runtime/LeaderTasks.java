// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.driver.DriverStatus;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the application's tasks while this node leads. Each task has its own thread, so it may block without delaying
 * the node or another task. Thread-safe.
 *
 * <pre>
 *   WAITING ── a period begins ──▶ STARTING ── start returns ──▶ RUNNING ── the period ends ──▶ STOPPING ──▶ WAITING
 *                                    ▲    └─── start throws ───▶ PAUSED ─── the period ends ───────────────▶ WAITING
 *                                    └──────── the pause ends ─────┘
 * </pre>
 */
public final class LeaderTasks implements StatusObserver {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderTasks.class);
    private static final long RETRY_MILLIS_MIN = 1_000;
    private static final long RETRY_MILLIS_MAX = 60_000;
    private static final long CLOSE_WAIT_MILLIS = 5_000;

    /** Starts work, and returns the action that stops it. */
    @FunctionalInterface
    public interface Task {
        AutoCloseable start(long fencingToken, BooleanSupplier isActive) throws Exception;
    }

    /** An uninterrupted time of leadership. Two periods can have the same token, so they are compared by identity. */
    private static final class Period {
        private final long token;

        Period(long token) {
            this.token = token;
        }
    }

    private final String node;
    private final StopSignal stop;
    private final List<Runner> runners = new CopyOnWriteArrayList<>();

    // Written with this object's monitor held.
    private volatile @Nullable Period period;
    private long reportedToken;
    private boolean coreStalled;
    private boolean ended;

    LeaderTasks(String node, StopSignal stop) {
        this.node = node;
        this.stop = stop;
    }

    /** Adds a task. Returns an action that stops and removes it, without waiting. */
    public Runnable add(Task task) {
        Runner runner = new Runner(task);
        runners.add(runner);
        runner.thread.start();
        return runner::remove;
    }

    @Override
    public synchronized void onStatus(DriverStatus status) {
        reportedToken = status.fencingToken();
        update();
    }

    /** A core that hangs cannot report that another node has taken over. */
    synchronized void setCoreStalled(boolean stalled) {
        coreStalled = stalled;
        update();
    }

    @Override
    public synchronized void onStop() {
        ended = true;
        period = null;
        notifyAll();
    }

    private void update() {
        long token = ended || coreStalled ? 0 : reportedToken;
        Period current = period;
        if (token != (current == null ? 0 : current.token)) {
            period = token == 0 ? null : new Period(token);
            notifyAll();
        }
    }

    /** Stops all tasks permanently, and waits a limited time for them. */
    void stopAndAwait() {
        onStop();
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_WAIT_MILLIS);
        try {
            for (Runner runner : runners) {
                if (!runner.thread.equals(Thread.currentThread())) {
                    TimeUnit.NANOSECONDS.timedJoin(runner.thread, deadlineNanos - System.nanoTime());
                    if (runner.thread.isAlive()) {
                        LOG.warn("{}: closes although a leader task has not stopped in {} ms", node, CLOSE_WAIT_MILLIS);
                    }
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Runner {

        private final Task task;
        private final Thread thread = new Thread(this::run, "paxos-" + node + "-leader-task");
        private volatile boolean removed;

        Runner(Task task) {
            this.task = task;
            thread.setDaemon(true);
        }

        void remove() {
            synchronized (LeaderTasks.this) {
                removed = true;
                LeaderTasks.this.notifyAll();
            }
        }

        private void run() {
            try {
                for (Period next = awaitPeriod(); next != null; next = awaitPeriod()) {
                    runDuring(next);
                }
            } catch (Throwable error) {
                stop.fail("a leader task", error);
            } finally {
                runners.remove(this);
            }
        }

        private void runDuring(Period current) {
            long pauseMillis = RETRY_MILLIS_MIN;
            while (isActive(current)) {
                AutoCloseable stopAction;
                try {
                    stopAction = task.start(current.token, () -> isActive(current) && !stop.isRequested());
                } catch (Exception thrown) {
                    LOG.warn(
                            "{}: a leader task failed to start; the next attempt is in {} ms",
                            node,
                            pauseMillis,
                            thrown);
                    awaitEnd(current, TimeUnit.MILLISECONDS.toNanos(pauseMillis));
                    pauseMillis = Math.min(2 * pauseMillis, RETRY_MILLIS_MAX);
                    continue;
                }
                try (stopAction) {
                    awaitEnd(current, Long.MAX_VALUE);
                } catch (Exception thrown) {
                    LOG.warn("{}: a leader task failed to stop, and may still be running", node, thrown);
                }
            }
        }

        private boolean isActive(Period current) {
            return current.equals(period) && !removed;
        }

        /** Returns null if the node stops, or the task was removed. */
        private @Nullable Period awaitPeriod() {
            synchronized (LeaderTasks.this) {
                await(() -> ended || removed || period != null, Long.MAX_VALUE);
                return removed ? null : period;
            }
        }

        private void awaitEnd(Period current, long nanosMax) {
            await(() -> !isActive(current), nanosMax);
        }

        private void await(BooleanSupplier condition, long nanosMax) {
            long startNanos = System.nanoTime();
            synchronized (LeaderTasks.this) {
                while (!condition.getAsBoolean() && System.nanoTime() - startNanos < nanosMax) {
                    try {
                        TimeUnit.NANOSECONDS.timedWait(LeaderTasks.this, nanosMax - (System.nanoTime() - startNanos));
                    } catch (InterruptedException ignored) {
                        // The task has left its thread interrupted. Its stop action must still run.
                    }
                }
            }
        }
    }
}
