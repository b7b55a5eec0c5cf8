// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.callback;

import io.paxos.internal.base.log.Loggers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs tasks in order on one thread. If a task blocks, another thread takes over the queue. Thread-safe.
 *
 * <pre>
 *   ACTIVE ── the watchdog finds it in the same task repeatedly ──▶ BLOCKED
 *   BLOCKED ── the task returns, and no thread has taken over ────▶ ACTIVE
 *   BLOCKED ── the task returns, and another thread is active ────▶ ended
 *   ACTIVE ── idle for five seconds, or surplus ──────────────────▶ ended
 * </pre>
 *
 * <p>The watchdog counts its checks instead of reading a clock, so a pause of the whole process causes no takeover.
 */
final class TakeoverPool implements CallbackQueue {

    private static final Logger LOG = Loggers.of(TakeoverPool.class);

    /** Number of threads above which the pool is saturated. See {@link CallbackDispatcher#isSaturated}. */
    static final int BLOCKED_MAX = 2_048;

    /**
     * Additional threads for a saturated pool. They complete the futures that the blocked callbacks are waiting for.
     */
    private static final int RESERVE_THREADS = 64;

    /** From this number of blocked tasks, the pool expects the queued tasks to block too and doubles its threads. */
    private static final int MANY_BLOCKED = 4;

    private static final int STARTS_PER_CHECK_MAX = 128;
    private static final long CHECK_MILLIS = 10;

    /** Number of watchdog checks after which a task counts as blocked if its thread is waiting. */
    private static final int PARKED_CHECKS = 3;

    /**
     * Number of watchdog checks after which a task counts as blocked if its thread is runnable. The limit is higher,
     * because such a thread may be blocked on a socket but may also just lack processor time.
     */
    private static final int RUNNABLE_CHECKS = 20;

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final ThreadLocal<@Nullable PoolWorker> CURRENT = new ThreadLocal<>();

    private final String name;
    private final @Nullable ExecutorRelay relay;
    private final Consumer<Throwable> onError;
    private final ThreadFactory threadFactory;
    private final int blockedMax;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition workerWakeup = lock.newCondition();
    private final Condition watchdogWakeup = lock.newCondition();

    // Guarded by the lock.
    private final ArrayDeque<Runnable> queue = new ArrayDeque<>();
    private final List<PoolWorker> activeWorkers = new ArrayList<>();
    private int blockedCount;
    private boolean watchdogRunning;
    private boolean closed;
    private boolean loggedNoThread;

    // Written with the lock, read without it.
    private final AtomicInteger backlog = new AtomicInteger();
    private volatile boolean saturated;

    /** Creates a pool that passes its tasks to the relay, or runs them itself if the relay is null. */
    TakeoverPool(
            String name,
            @Nullable ExecutorRelay relay,
            Consumer<Throwable> onError,
            ThreadFactory threadFactory,
            int blockedMax) {
        this.name = name;
        this.relay = relay;
        this.onError = onError;
        this.threadFactory = threadFactory;
        this.blockedMax = blockedMax;
    }

    @Override
    public void add(Runnable task) {
        lock.lock();
        try {
            queue.add(task);
        } finally {
            scheduleAndUnlock();
        }
    }

    @Override
    public void addAll(List<? extends Runnable> tasks) {
        lock.lock();
        try {
            queue.addAll(tasks);
        } finally {
            scheduleAndUnlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
        } finally {
            scheduleAndUnlock();
        }
    }

    @Override
    public int backlog() {
        return backlog.get();
    }

    @Override
    public boolean isSaturated() {
        return saturated;
    }

    static void beforeBlocking() {
        PoolWorker worker = CURRENT.get();
        if (worker != null) {
            worker.requestTakeover();
        }
    }

    /** Finds a thread for the queued tasks. After {@link #close}, the last resort is the calling thread. */
    private void scheduleAndUnlock() {
        List<Runnable> orphans;
        try {
            schedule(1);
            if (!closed || queue.isEmpty() || workerCount() > 0) {
                return;
            }
            orphans = List.copyOf(queue);
            queue.clear();
            backlog.setRelease(0);
        } finally {
            lock.unlock();
        }
        orphans.forEach(this::runTask);
    }

    private void runTask(Runnable task) {
        try {
            if (relay == null) {
                task.run();
            } else {
                relay.relay(task);
            }
        } catch (Throwable thrown) {
            onError.accept(thrown);
        }
    }

    // ---- with the lock ----------------------------------------------------------------------------------------------

    private int workerCount() {
        return activeWorkers.size() + blockedCount;
    }

    /** Wakes the threads. If tasks wait and no worker is active, starts up to the given number of workers. */
    private void schedule(int workersWanted) {
        backlog.setRelease(queue.size());
        workerWakeup.signal();
        watchdogWakeup.signal();
        if (queue.isEmpty()) {
            return;
        }
        try {
            if (activeWorkers.isEmpty()) {
                startWorkers(Math.min(workersWanted, queue.size()));
            }
            if (!watchdogRunning) {
                startThread(this::watch, "-callback-watchdog");
                watchdogRunning = true;
            }
        } catch (Throwable noThread) {
            if (workerCount() == 0) {
                onError.accept(noThread);
            } else if (!loggedNoThread) {
                loggedNoThread = true;
                LOG.warn("{}: cannot start a thread; results may wait for blocked callbacks", name, noThread);
            }
        }
    }

    private void startWorkers(int count) {
        for (int i = 0; i < count && workerCount() < blockedMax + RESERVE_THREADS; i++) {
            PoolWorker worker = new PoolWorker();
            startThread(worker, "-callbacks");
            activeWorkers.add(worker);
            saturated = workerCount() > blockedMax;
        }
    }

    private void startThread(Runnable body, String suffix) {
        Thread thread = threadFactory.newThread(body);
        thread.setName(name + suffix);
        thread.setDaemon(true);
        thread.start();
    }

    /** Waits until a task is queued, the pool is closed, or the idle time is over. */
    private void awaitTask() {
        long remainingNanos = IDLE_NANOS;
        while (queue.isEmpty() && !closed && remainingNanos > 0) {
            try {
                remainingNanos = workerWakeup.awaitNanos(remainingNanos);
            } catch (InterruptedException ignored) {
                // The interrupt was meant for a callback that has returned.
            }
        }
    }

    // ---- the watchdog -----------------------------------------------------------------------------------------------

    private void watch() {
        try {
            do {
                Thread.interrupted(); // An interrupted thread would not park.
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS));
            } while (checkWorkers(relay == null ? List.of() : relay.reclaimStalled(CHECK_MILLIS)));
        } catch (Throwable thrown) {
            onError.accept(thrown);
        }
    }

    /** Replaces blocked workers. Returns false if the watchdog is no longer needed. */
    @SuppressWarnings("WaitNotInLoop") // The loop is in watch(). A spurious wake-up only causes another check.
    private boolean checkWorkers(List<Runnable> reclaimed) {
        lock.lock();
        try {
            for (int i = reclaimed.size() - 1; i >= 0; i--) {
                queue.addFirst(reclaimed.get(i));
            }
            for (int i = activeWorkers.size() - 1; i >= 0; i--) {
                activeWorkers.get(i).checkProgress();
            }
            if (!queue.isEmpty()) {
                schedule(blockedCount < MANY_BLOCKED ? 1 : Math.min(blockedCount, STARTS_PER_CHECK_MAX));
            } else if (isIdle()) {
                // End the watchdog after a whole idle period without a signal. Each new task sends a signal, so the
                // watchdog continues even if a worker has already finished that task.
                watchdogRunning = (!closed && watchdogWakeup.awaitNanos(IDLE_NANOS) > 0) || !isIdle();
            }
            return watchdogRunning;
        } catch (InterruptedException ignored) {
            return true;
        } finally {
            lock.unlock();
        }
    }

    private boolean isIdle() {
        return queue.isEmpty()
                && blockedCount == 0
                && activeWorkers.stream().allMatch(worker -> worker.runningOn == null)
                && (relay == null || relay.isEmpty());
    }

    private final class PoolWorker implements Runnable {

        // All fields are guarded by the lock.

        /** The worker's thread while it has a task, otherwise null. */
        private @Nullable Thread runningOn;

        private int checksInTask;
        private boolean markedBlocked;

        @Override
        public void run() {
            CURRENT.set(this);
            boolean continues = true;
            while (continues) {
                continues = runNextTask();
            }
        }

        /** Returns false if this worker ends. A variable in the caller's loop would keep the last task in the heap. */
        private boolean runNextTask() {
            Runnable task = takeTask();
            if (task == null) {
                return false;
            }
            Thread.interrupted(); // A callback must not inherit the interrupt status of the previous one.
            runTask(task);
            return true;
        }

        /** Returns the next task, or null if this worker ends. */
        private @Nullable Runnable takeTask() {
            lock.lock();
            try {
                runningOn = null;
                if (markedBlocked) {
                    markedBlocked = false;
                    blockedCount--;
                    activeWorkers.add(this);
                }
                boolean isOnlyActive = activeWorkers.size() == 1;
                if (isOnlyActive) {
                    awaitTask();
                }
                Runnable task = isOnlyActive || blockedCount >= MANY_BLOCKED ? queue.poll() : null;
                if (task == null) {
                    activeWorkers.remove(this);
                    saturated = workerCount() > blockedMax;
                    return null;
                }
                backlog.setRelease(queue.size());
                checksInTask = 0;
                runningOn = Thread.currentThread();
                return task;
            } finally {
                lock.unlock();
            }
        }

        void checkProgress() {
            Thread thread = runningOn;
            if (thread == null) {
                return;
            }
            boolean probablyBlocked = blockedCount >= MANY_BLOCKED || thread.getState() != Thread.State.RUNNABLE;
            if (++checksInTask >= (probablyBlocked ? PARKED_CHECKS : RUNNABLE_CHECKS)) {
                markBlocked();
            }
        }

        void requestTakeover() {
            lock.lock();
            try {
                markBlocked();
                schedule(1);
            } finally {
                lock.unlock();
            }
        }

        private void markBlocked() {
            if (activeWorkers.remove(this)) {
                markedBlocked = true;
                blockedCount++;
            }
        }
    }
}
