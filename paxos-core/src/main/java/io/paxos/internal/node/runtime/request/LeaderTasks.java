// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.runtime.LibraryThread;
import io.paxos.internal.node.runtime.NodeThreads;
import io.paxos.internal.node.runtime.StopSignal;
import io.paxos.internal.node.runtime.report.StatusObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the application's tasks while this node leads. Each task has its own thread, so it may block without delaying
 * the node or another task. A waiting task has no thread, because a host has thousands of them. Thread-safe.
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

    private static final Logger LOG = Loggers.of(LeaderTasks.class);
    private static final long RETRY_MILLIS_MIN = 1_000;
    private static final long RETRY_MILLIS_MAX = 60_000;
    private static final long STOP_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** Lets a task count as stuck by the time that the wait for it ends. */
    private static final long STOP_NANOS_MARGIN = TimeUnit.MILLISECONDS.toNanos(10);

    private static final String STUCK =
            "a leader task has not stopped within 5 s, and cannot start again until it does";
    private static final String PAUSED = "a leader task has failed to start, and is tried again; see the log";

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
        private volatile boolean isPaused;

        Period(long token) {
            this.token = token;
        }
    }

    private final String node;
    private final StopSignal stop;
    private final TaskHealth health;
    private final Executor callbacks;
    private final LongSupplier clockNanos;
    private final Consumer<Thread> threadStarter;
    private final List<Runner> runners = new CopyOnWriteArrayList<>();
    private BooleanSupplier mustPause = () -> false;

    // Guarded by this object's monitor, like the mutable fields of periods and runners.
    private long reportedToken;
    private boolean coreStalled;
    private boolean ended;
    private long stopDeadlineNanos;

    /** @param clockNanos decides only when a task counts as stuck, and when a missing thread is requested again */
    public LeaderTasks(
            String node,
            StopSignal stop,
            Executor callbacks,
            LongSupplier clockNanos,
            Consumer<Thread> threadStarter,
            TaskHealth health) {
        this.health = health;
        this.threadStarter = threadStarter;
        this.node = node;
        this.stop = stop;
        this.callbacks = callbacks;
        this.clockNanos = clockNanos;
    }

    /** Adds a task. Returns an action that stops and removes it, without waiting. */
    public Runnable add(Task task) {
        Runner runner = new Runner(task);
        update(() -> runners.add(runner));
        return () -> update(() -> runner.removed = true);
    }

    public boolean isEmpty() {
        return runners.isEmpty();
    }

    /** Ends the periods while the condition holds. Call it before the first status, whose thread checks it. */
    public void pauseWhile(BooleanSupplier condition) {
        mustPause = condition;
    }

    @Override
    public void onStatus(DriverStatus status) {
        onToken(mustPause.getAsBoolean() ? 0 : status.fencingToken());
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
    public void check(boolean isCoreStalled) {
        update(() -> coreStalled = isCoreStalled);
        runners.forEach(Runner::warnIfStuck);
    }

    @Override
    public void onStop() {
        update(() -> {
            if (!ended) {
                ended = true;
                stopDeadlineNanos = System.nanoTime() + STOP_NANOS_MAX + STOP_NANOS_MARGIN;
            }
        });
    }

    /** Makes a change, and ends or begins periods accordingly. The application's callbacks run without the monitor. */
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
                runner.startIfDue();
            }
            notifyAll();
        }
        endedPeriods.forEach(period -> callbacks.execute(() -> period.ended.complete(null)));
    }

    /** Returns whether a later {@link #check} may end a stall, start a thread, or find a task that does not stop. */
    public synchronized boolean needsChecks() {
        return coreStalled
                || runners.stream()
                        .anyMatch(runner -> runner.lacksThread || (runner.period != null && !runner.period.isActive));
    }

    /** Returns a health reason if a task fails to start, and one if a task still runs long after its period. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        if (runners.stream().anyMatch(Runner::isStuck)) {
            problems.add(STUCK);
        }
        if (runners.stream().anyMatch(Runner::isPaused)) {
            problems.add(PAUSED);
        }
        return problems;
    }

    /** Stops all tasks permanently. Waits for them until five seconds after the first stop. */
    public void stopAndAwait() {
        onStop();
        try {
            for (Runner runner : runners) {
                Thread thread;
                long deadlineNanos;
                synchronized (this) {
                    thread = runner.thread;
                    deadlineNanos = stopDeadlineNanos;
                }
                if (thread != null && !thread.equals(Thread.currentThread())) {
                    TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNanos - System.nanoTime());
                    runner.warnIfStuck();
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Runner {

        private final Task task;

        /** That of the caller that has added the task. Any thread may start the task's thread. */
        private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

        private @Nullable Thread thread;
        private boolean lacksThread;
        private long nextThreadNanos;
        private boolean removed;

        /** Null while the runner waits for a period. */
        private @Nullable Period period;

        Runner(Task task) {
            this.task = task;
        }

        /** Requires the monitor. */
        void startIfDue() {
            if (thread != null) {
                return;
            }
            if (ended || removed) {
                runners.remove(this);
            } else if (currentToken() == 0) {
                lacksThread = false;
            } else if (!lacksThread || clockNanos.getAsLong() - nextThreadNanos >= 0) {
                startThread();
            }
        }

        private void startThread() {
            Thread next = new LibraryThread(this::run, "paxos-" + node + "-leader-task");
            next.setContextClassLoader(loader);
            try {
                threadStarter.accept(next);
                thread = next;
                lacksThread = false;
            } catch (OutOfMemoryError noThread) { // The caller may be the core, which must continue.
                if (!lacksThread) {
                    LOG.warn("{}: a leader task waits for a thread: {}", node, noThread.toString());
                }
                lacksThread = true;
                nextThreadNanos = clockNanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS_MIN);
            }
        }

        boolean isPaused() {
            synchronized (LeaderTasks.this) {
                return lacksThread || (period != null && period.isPaused);
            }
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
                for (Period next = beginPeriod(); next != null; next = beginPeriod()) {
                    NodeThreads.clearInterrupt();
                    runDuring(next);
                }
            } catch (Error logFailure) {
                runners.remove(this);
                throw logFailure;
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
                    current.isPaused = true;
                    await(() -> !current.isActive, TimeUnit.MILLISECONDS.toNanos(pauseMillis));
                    current.isPaused = false;
                    pauseMillis = Math.min(2 * pauseMillis, RETRY_MILLIS_MAX);
                    continue;
                }
                try (stopAction) {
                    await(() -> !current.isActive, Long.MAX_VALUE);
                } catch (Throwable thrown) {
                    health.onFailure(MonitoredTask.LEADER_TASK, thrown);
                    LOG.warn("{}: a leader task failed to stop, and may still be running", node, thrown);
                }
            }
        }

        /** Returns null if the task must not run now. The calling thread then ends. */
        private @Nullable Period beginPeriod() {
            synchronized (LeaderTasks.this) {
                period = currentToken() == 0 ? null : new Period(currentToken());
                if (period == null) {
                    thread = null;
                    startIfDue();
                }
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
