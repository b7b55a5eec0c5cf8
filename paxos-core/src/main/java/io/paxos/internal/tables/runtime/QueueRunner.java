// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.Watch;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.queue.LeasedItem;
import io.paxos.internal.tables.queue.NodeOrder;
import io.paxos.internal.tables.queue.QueueDispatcher;
import io.paxos.internal.tables.queue.QueuePolicy;
import io.paxos.internal.tables.queue.QueueRows;
import io.paxos.internal.tables.queue.QueueStep;
import io.paxos.internal.tables.queue.QueueTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Gives a {@link QueueDispatcher} its threads and its clocks: one thread polls it, and the others handle items. */
public final class QueueRunner {
    /** The application's handler. */
    @FunctionalInterface
    public interface ItemTask {
        void run(LeasedItem claimed) throws Exception;
    }

    /** A close waits at most this long. */
    private static final long CLOSE_MICROS = 10_000_000;

    private static final Logger LOG = Loggers.of(QueueRunner.class);
    private static final long ORIGIN_NANOS = System.nanoTime();
    private static final long ORDER_AGE_MICROS_MAX = 1_000_000;
    private static final long READY_CHECK_MICROS = 100_000;

    private final TableAccess runtime;
    private final QueueRows queue;
    private final ItemTask task;
    private final List<Thread> threads = new ArrayList<>();
    private final WarningAllowance failureWarnings = new WarningAllowance(1);
    private final WarningAllowance setAsideWarnings = new WarningAllowance(100);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition pollWakeup = lock.newCondition();
    private final Condition workerWakeup = lock.newCondition();
    private final Condition progress = lock.newCondition();

    // Guarded by the lock.
    private final QueueDispatcher dispatcher;
    private boolean isStopped;

    /** Set while the steps throw, such as for a wrong schedule. */
    private volatile @Nullable String problem;

    // Only the polling thread uses these fields.
    private NodeOrder order = new NodeOrder(0, 1);
    private long nextOrderMicros = Long.MIN_VALUE;

    QueueRunner(TableAccess runtime, QueueRows queue, QueuePolicy policy, int workers, ItemTask task) {
        this.runtime = runtime;
        this.queue = queue;
        this.task = task;
        var tokens = new SplittableRandom(UUID.randomUUID().getMostSignificantBits());
        this.dispatcher = new QueueDispatcher(queue, policy, workers, tokens, QueueRunner::dayMicros);
        String name = "paxos-" + runtime.name() + "-queue-" + queue.keys().name();
        for (int i = 0; i <= workers; i++) {
            threads.add(new Thread(i == 0 ? this::runPolls : this::runWorker, i == 0 ? name : name + "-" + i));
        }
    }

    private static long steadyMicros() {
        return (System.nanoTime() - ORIGIN_NANOS) / 1_000;
    }

    /** Returns the time of day on this machine's clock. */
    public static long dayMicros() {
        return QueueTime.microsOf(Instant.now());
    }

    void start() {
        try {
            for (Thread thread : threads) {
                thread.setDaemon(true);
                thread.setUncaughtExceptionHandler((ended, thrown) -> runtime.fail(thrown));
                thread.start();
            }
        } catch (OutOfMemoryError noThread) {
            runtime.fail(noThread);
        }
    }

    /** Makes a change under the lock, and wakes the threads that it concerns. */
    private void change(Runnable step) {
        lock.lock();
        try {
            step.run();
            pollWakeup.signal();
            workerWakeup.signal();
            progress.signalAll();
        } finally {
            lock.unlock();
        }
    }

    // ---- the polling thread ----

    private void runPolls() {
        String name = queue.keys().name();
        try (Watch _ = runtime.signal(queue.keys().prefix(), name, () -> change(dispatcher::onChange))) {
            while (awaitPoll()) {
                refreshOrder();
                poll().forEach(step -> runtime.submit(new StepCall(step)));
            }
        } finally {
            runtime.queues().remove(this);
        }
    }

    private List<QueueStep> poll() {
        QueueDispatcher.ItemSearch search = prepare();
        if (search != null) {
            runtime.search(search);
        }
        lock.lock();
        try {
            return dispatcher.poll(search, steadyMicros());
        } finally {
            lock.unlock();
        }
    }

    private QueueDispatcher.@Nullable ItemSearch prepare() {
        boolean awaitsTables = runtime.awaitsTables();
        lock.lock();
        try {
            long nowMicros = steadyMicros();
            if (awaitsTables) { // The handlers of a refused build would fail at once, and use up the attempts.
                dispatcher.pauseClaimsUntil(nowMicros + READY_CHECK_MICROS);
            }
            return dispatcher.prepare(order, nowMicros);
        } finally {
            lock.unlock();
        }
    }

    /** Returns false if the thread ends instead. */
    private boolean awaitPoll() {
        lock.lock();
        try {
            while (!isStopped && !dispatcher.isDrained()) {
                long nextMicros = dispatcher.nextPollMicros();
                long nowMicros = steadyMicros();
                if (nextMicros <= nowMicros) {
                    return true;
                }
                try {
                    pollWakeup.await(nextMicros - nowMicros, TimeUnit.MICROSECONDS);
                } catch (InterruptedException ignored) {
                    // Only a close ends this thread.
                }
            }
            return false;
        } finally {
            lock.unlock();
        }
    }

    private void refreshOrder() {
        if (steadyMicros() >= nextOrderMicros) {
            nextOrderMicros = steadyMicros() + ORDER_AGE_MICROS_MAX;
            order = runtime.workerOrder();
        }
    }

    private final class StepCall extends FutureCall {
        private final QueueStep step;

        StepCall(QueueStep step) {
            super(runtime.defaultTimeout().toMillis(), false, true);
            this.step = step;
        }

        @Override
        protected @Nullable Object run(UpdateAttempt update) {
            return step.run(update);
        }

        @Override
        protected void complete() {
            onStepEnded(step, end());
        }
    }

    private void onStepEnded(QueueStep step, CallEnd end) {
        String name = queue.keys().name();
        if (end instanceof CallEnd.Threw(Throwable thrown) && !QueueDispatcher.isTooLarge(end)) {
            if (problem == null) {
                LOG.warn("the workers of the queue {} cannot update it, and keep trying", name, thrown);
            }
            problem = "the workers of the queue " + name + " cannot update it, because of a "
                    + thrown.getClass().getName();
        } else if (end instanceof CallEnd.Returned) {
            problem = null;
        }
        if (end instanceof CallEnd.Returned(QueueStep.ReportStep.ReportResult result)) {
            result.setAside().forEach(this::onSetAside);
        }
        change(() -> dispatcher.onEnd(step, end, steadyMicros()));
    }

    private void onSetAside(QueueStep.ItemReport report) {
        if (setAsideWarnings.tryTake(steadyMicros())) {
            LOG.warn(
                    "the queue {} has set aside the item {} after attempt {}, until it is retried or cancelled: {}",
                    queue.keys().name(),
                    PlainText.oneLine(report.claimed().item().id()),
                    report.claimed().lease().attempts(),
                    report.failure());
        }
    }

    // ---- the workers ----

    private void runWorker() {
        for (LeasedItem next = awaitItem(); next != null; next = awaitItem()) {
            LeasedItem claimed = next;
            String failure = handle(claimed);
            change(() -> dispatcher.onHandled(claimed, failure, steadyMicros()));
        }
    }

    /** Returns null if the thread ends instead. */
    private @Nullable LeasedItem awaitItem() {
        lock.lock();
        try {
            while (!isStopped && !dispatcher.isClosed()) {
                LeasedItem claimed = dispatcher.take(steadyMicros());
                if (claimed != null) {
                    pollWakeup.signal(); // Its lease needs renewals.
                    workerWakeup.signal();
                    return claimed;
                }
                workerWakeup.awaitUninterruptibly();
            }
            workerWakeup.signal();
            return null;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the failure, or null. */
    private @Nullable String handle(LeasedItem claimed) {
        var _ = Thread.interrupted(); // A handler must not interrupt the next one.
        try {
            task.run(claimed);
            return null;
        } catch (Throwable thrown) {
            if (failureWarnings.tryTake(steadyMicros())) {
                LOG.warn(
                        "an item of the queue {} has failed in attempt {}; its id is {}",
                        queue.keys().name(),
                        claimed.lease().attempts(),
                        PlainText.oneLine(claimed.item().id()),
                        thrown);
            }
            return describe(thrown);
        }
    }

    private static String describe(Throwable thrown) {
        try {
            return PlainText.oneLine(thrown.toString());
        } catch (RuntimeException unprintable) {
            return thrown.getClass().getName();
        }
    }

    // ---- the end ----

    /** Begins no further handler, and waits for the running ones and their reports. */
    public void close() {
        beginClose();
        awaitDrained(steadyMicros());
    }

    private void beginClose() {
        change(dispatcher::close);
    }

    /** Closes several runners within one time limit. */
    static void closeAll(List<QueueRunner> runners) {
        long sinceMicros = steadyMicros();
        runners.forEach(QueueRunner::beginClose);
        runners.forEach(runner -> runner.awaitDrained(sinceMicros));
    }

    /** A handler cannot wait for itself, and a node without a leader cannot store a report. */
    private void awaitDrained(long sinceMicros) {
        if (threads.contains(Thread.currentThread())) {
            return;
        }
        CallbackDispatcher.beforeBlocking();
        int running = 0;
        try {
            while (steadyMicros() - sinceMicros < CLOSE_MICROS) {
                boolean canReport = runtime.isReady();
                lock.lock();
                try {
                    running = dispatcher.runningCount();
                    if (dispatcher.isDrained() || isStopped || (running == 0 && !canReport)) {
                        return;
                    }
                    progress.await(READY_CHECK_MICROS, TimeUnit.MICROSECONDS);
                } finally {
                    lock.unlock();
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        if (running > 0) {
            LOG.warn(
                    "the queue {} closes while {} handlers still run; their items may be delivered again",
                    queue.keys().name(),
                    running);
        }
    }

    /** Ends all threads without a report. Never blocks. */
    void stop() {
        change(() -> isStopped = true);
    }

    @Nullable
    String problem() {
        return problem;
    }
}
