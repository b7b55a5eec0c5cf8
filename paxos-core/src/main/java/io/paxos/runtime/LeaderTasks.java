// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.driver.DriverStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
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
 *
 * <p>A <em>period</em> is an uninterrupted time of leadership. Two periods can have the same token.
 */
public final class LeaderTasks implements StatusObserver {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderTasks.class);
    private static final long RETRY_MILLIS_MIN = 1_000;
    private static final long RETRY_MILLIS_MAX = 60_000;
    private static final long STOP_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final String STUCK =
            "a leader task has not stopped within 5 s, and cannot start again until it does";

    /** Starts work, and returns the action that stops it. */
    @FunctionalInterface
    public interface Task {
        AutoCloseable start(long fencingToken, BooleanSupplier isActive, CompletableFuture<Void> ended)
                throws Exception;
    }

    /** One period, as one task sees it. */
    private static final class Period {
        private final long token;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private volatile boolean isActive = true;
        private long endedNanos;
        private boolean isReportedAsStuck;

        Period(long token) {
            this.token = token;
        }
    }

    private final String node;
    private final StopSignal stop;
    private final Executor callbacks;
    private final LongSupplier clockNanos;
    private final List<Runner> runners = new CopyOnWriteArrayList<>();

    // Guarded by this object's monitor, like the mutable fields of periods and runners.
    private long reportedToken;
    private boolean coreStalled;
    private boolean ended;

    /** @param clockNanos decides only when a task counts as stuck */
    LeaderTasks(String node, StopSignal stop, Executor callbacks, LongSupplier clockNanos) {
        this.node = node;
        this.stop = stop;
        this.callbacks = callbacks;
        this.clockNanos = clockNanos;
    }

    /** Adds a task. Returns an action that stops and removes it, without waiting. */
    public Runnable add(Task task) {
        Runner runner = new Runner(task);
        runners.add(runner);
        runner.thread.start();
        return () -> update(() -> runner.removed = true);
    }

    /** Returns whether the application has added no task. */
    public boolean isEmpty() {
        return runners.isEmpty();
    }

    @Override
    public void onStatus(DriverStatus status) {
        onToken(status.fencingToken());
    }

    void onToken(long token) {
        if (!isReported(token)) {
            update(() -> reportedToken = token);
        }
    }

    private synchronized boolean isReported(long token) {
        return token == reportedToken;
    }

    /** Called periodically. A core that hangs cannot report that another node has taken over. */
    void check(boolean isCoreStalled) {
        update(() -> coreStalled = isCoreStalled);
        runners.forEach(Runner::warnIfStuck);
    }

    @Override
    public void onStop() {
        update(() -> ended = true);
    }

    /** Makes a change, and ends the periods that it affects. The application's callbacks run without the monitor. */
    private void update(Runnable change) {
        List<Period> endedPeriods = new ArrayList<>();
        synchronized (this) {
            change.run();
            for (Runner runner : runners) {
                Period period = runner.period;
                if (period != null && period.isActive && period.token != runner.currentToken()) {
                    period.isActive = false;
                    period.endedNanos = clockNanos.getAsLong();
                    endedPeriods.add(period);
                }
            }
            notifyAll();
        }
        endedPeriods.forEach(period -> callbacks.execute(() -> period.ended.complete(null)));
    }

    /** Returns whether a later {@link #check} may end a stall, or find a task that does not stop. */
    synchronized boolean needsChecks() {
        return coreStalled || runners.stream().anyMatch(runner -> runner.period != null && !runner.period.isActive);
    }

    /** Returns a health reason if a task still runs long after its period. */
    public List<String> problems() {
        return runners.stream().anyMatch(Runner::isStuck) ? List.of(STUCK) : List.of();
    }

    /** Stops all tasks permanently, and waits a limited time for them. */
    void stopAndAwait() {
        onStop();
        long deadlineNanos = System.nanoTime() + STOP_NANOS_MAX;
        try {
            for (Runner runner : runners) {
                if (!runner.thread.equals(Thread.currentThread())) {
                    TimeUnit.NANOSECONDS.timedJoin(runner.thread, deadlineNanos - System.nanoTime());
                    runner.warnIfStuck();
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Runner {

        private final Task task;
        private final Thread thread = new Thread(this::run, "paxos-" + node + "-leader-task");
        private boolean removed;

        /** Null while the runner waits for a period. */
        private @Nullable Period period;

        Runner(Task task) {
            this.task = task;
            thread.setDaemon(true);
        }

        /** Returns 0 if the task must not run. Requires the monitor. */
        long currentToken() {
            return ended || coreStalled || removed ? 0 : reportedToken;
        }

        boolean isStuck() {
            synchronized (LeaderTasks.this) {
                return period != null
                        && !period.isActive
                        && clockNanos.getAsLong() - period.endedNanos >= STOP_NANOS_MAX;
            }
        }

        void warnIfStuck() {
            synchronized (LeaderTasks.this) {
                if (!isStuck() || Objects.requireNonNull(period).isReportedAsStuck) {
                    return;
                }
                period.isReportedAsStuck = true;
            }
            LOG.warn("{}: {}", node, STUCK);
        }

        private void run() {
            try {
                for (Period next = awaitPeriod(); next != null; next = awaitPeriod()) {
                    runDuring(next);
                }
            } finally {
                runners.remove(this);
            }
        }

        /** Survives an {@link Error} too. Every leader would throw it, so stopping the node would stop the cluster. */
        private void runDuring(Period current) {
            long pauseMillis = RETRY_MILLIS_MIN;
            while (current.isActive) {
                AutoCloseable stopAction;
                try {
                    stopAction =
                            task.start(current.token, () -> current.isActive && !stop.isRequested(), current.ended);
                } catch (Throwable thrown) {
                    if (current.isActive) {
                        LOG.warn(
                                "{}: a leader task failed to start; the next attempt is in {} ms",
                                node,
                                pauseMillis,
                                thrown);
                    } else {
                        LOG.info("{}: a leader task has ended with {}", node, thrown.toString());
                    }
                    await(() -> !current.isActive, TimeUnit.MILLISECONDS.toNanos(pauseMillis));
                    pauseMillis = Math.min(2 * pauseMillis, RETRY_MILLIS_MAX);
                    continue;
                }
                try (stopAction) {
                    await(() -> !current.isActive, Long.MAX_VALUE);
                } catch (Throwable thrown) {
                    LOG.warn("{}: a leader task failed to stop, and may still be running", node, thrown);
                }
            }
        }

        /** Returns null if the node stops, or the task was removed. */
        private @Nullable Period awaitPeriod() {
            synchronized (LeaderTasks.this) {
                period = null;
                await(() -> ended || removed || currentToken() != 0, Long.MAX_VALUE);
                period = currentToken() == 0 ? null : new Period(currentToken());
                return period;
            }
        }

        private void await(BooleanSupplier condition, long nanosMax) {
            long startNanos = System.nanoTime();
            synchronized (LeaderTasks.this) {
                while (!condition.getAsBoolean() && System.nanoTime() - startNanos < nanosMax) {
                    try {
                        TimeUnit.NANOSECONDS.timedWait(LeaderTasks.this, nanosMax - (System.nanoTime() - startNanos));
                    } catch (InterruptedException ignored) {
                        // The application has interrupted its task. The stop action must still run.
                    }
                }
            }
            NodeThreads.clearInterrupt();
        }
    }
}
