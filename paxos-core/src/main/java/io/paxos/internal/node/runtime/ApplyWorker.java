// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.EpochList;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.AppliedReport;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.InstallResult;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.runtime.report.LatencyTracker;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.runtime.report.StallDetector;
import io.paxos.internal.node.runtime.report.Watchers;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.internal.node.work.TaskApplier;
import io.paxos.internal.session.SessionCensus;
import io.paxos.internal.session.SessionResult;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the {@link TaskApplier}. A lock lets one thread at a time use the state machine.
 *
 * <p>The apply thread normally does this work, because a state machine may be slow. For a fast one, two thread switches
 * cost more than {@code apply}. With {@link Application#appliesQuickly}, the thread that has just run an
 * iteration of the {@link CoreLoop} therefore applies small batches itself. This class calls it a <i>borrowed</i>
 * thread.
 * <pre>
 *   iteration ── fast state machine, small batch, only slots ──▶ applied by the same (borrowed) thread
 *       └─────── otherwise ──▶ queued ─────────────────────────▶ applied by the apply thread
 * </pre>
 *
 * <p>No task is missed, because a thread checks the queue again after it releases the lock. If the state machine proves
 * slow, only the apply thread calls it until it is fast again.
 *
 * <p>On a follower, usually no caller waits for the results. After a batch, the apply thread then <i>gathers</i> the
 * next slots for a moment, instead of waking for each one. Any other task ends that wait.
 */
public final class ApplyWorker implements SerialTask, TaskApplier.Owner {

    private static final Logger LOG = Loggers.of(ApplyWorker.class);

    /** Maximum size of a batch on a borrowed thread. A larger batch justifies a thread switch. */
    private static final long INLINE_BYTES_MAX = 128 << 10;

    /** Maximum number of commands in such a batch. A fast state machine applies them within a few milliseconds. */
    private static final int INLINE_COMMANDS_MAX = 360;

    /** Maximum number of consecutive batches on a borrowed thread. */
    private static final int INLINE_BATCHES_MAX = 4;

    /** If a batch takes this long, the borrowed thread applies no further batch. */
    private static final long INLINE_BATCH_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

    /** Maximum duration of a fast batch. It allows for a few hundred commands or a short garbage collection. */
    static final long FAST_BATCH_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

    private final BatchQueue<ApplyTask> tasks = new BatchQueue<>();
    private final ReentrantLock applyLock = new ReentrantLock();
    private final String node;
    private final Watchers<Long> watchers;
    private final LogApplier logApplier;
    private final TaskApplier applier;
    private final StopSignal stop;
    private final NodeInstruments instruments;
    private final StallDetector stalls;

    /** Whether the state machine declares that it is fast. */
    private final boolean appliesQuickly;

    /** How long the apply thread may gather slots; 0 if it never does. */
    private final long gatherNanos;

    /** Whether a caller has waited for the last queued slots. */
    private volatile boolean wereSlotsAwaited;

    /** Whether the apply thread will wake by itself, and then take the queued slots. */
    private volatile boolean isGathering;

    /** Whether recent batches were fast. */
    private volatile boolean recentlyFast = true;

    // Guarded by the apply lock.
    private final LatencyTracker latency = LatencyTracker.assumedFast(FAST_BATCH_NANOS_MAX);
    private boolean warnedAboutSlowApply;
    private boolean onBorrowedThread;
    private boolean recordsLatency;
    private long slotsStartNanos;

    /** The cluster's clock (agreed time), as recorded in the last applied slot. */
    private volatile long agreedTimeMillis;

    private volatile int sessionCount;

    /** Null if the results have no bound. Set before the first task. */
    private @Nullable ResultFlow results;

    /**
     * @param appliesQuickly whether borrowed threads may call the state machine
     * @param gatherMillis how long slots may wait if no caller needs them
     */
    ApplyWorker(
            String node,
            TaskApplier applier,
            boolean appliesQuickly,
            long gatherMillis,
            StopSignal stop,
            NodeInstruments instruments) {
        this.gatherNanos = appliesQuickly ? 0 : TimeUnit.MILLISECONDS.toNanos(gatherMillis);
        this.node = node;
        this.watchers = new Watchers<>(node);
        this.applier = applier;
        this.logApplier = applier.log();
        this.appliesQuickly = appliesQuickly;
        this.stop = stop;
        this.instruments = instruments;
        this.stalls = instruments.stalls();
        publishProgress();
    }

    /** Call this before the first task. */
    void boundResultsBy(ResultFlow flow) {
        results = flow;
        logApplier.boundResultsBy(flow);
    }

    // ---- any thread ------------------------------------------------------------------------------------------------

    /** Queues a task after all waiting work. */
    public void put(ApplyTask task) {
        tasks.put(task);
    }

    /** Registers a watcher, which runs with the apply lock held. Returns an action that removes it. */
    public Runnable watchApplied(LongConsumer watcher) {
        return watchers.add(watcher::accept);
    }

    boolean isWatched() {
        return !watchers.isEmpty();
    }

    public long agreedTimeMillis() {
        return agreedTimeMillis;
    }

    public boolean usesNewFormats() {
        return logApplier.state().usesNewFormats();
    }

    public EpochList epochs() {
        return logApplier.state().epochs();
    }

    public int agreedRelease() {
        return logApplier.state().agreedRelease();
    }

    public int release() {
        return logApplier.release();
    }

    public SessionCensus sessionCensus() {
        return logApplier.state().sessionCensus();
    }

    /** Returns the size of the session table as of the last applied slot. */
    public int sessionCount() {
        return sessionCount;
    }

    /** Returns whether the calling thread holds the apply lock. Such a thread must not wait for a result. */
    boolean isHeldByCurrentThread() {
        return applyLock.isHeldByCurrentThread();
    }

    /** Closes the queue, so that the apply thread sees the stop signal. */
    void close() {
        tasks.close();
    }

    // ---- the thread that runs the core ------------------------------------------------------------------------------

    /**
     * Queues the output of an iteration. The caller must call {@link #tryApplyHere} afterwards.
     *
     * @param isAwaited whether a caller of this node may wait for one of the slots
     */
    void enqueue(List<ApplyTask> newTasks, boolean isAwaited) {
        wereSlotsAwaited = isAwaited;
        if (appliesQuickly && isSmallBatch(newTasks)) {
            tasks.putAllWithoutWakeup(newTasks);
        } else if (isAwaited || !isGathering || !isSmallBatch(newTasks)) {
            tasks.putAll(newTasks);
        } else {
            tasks.putAllWithoutWakeup(newTasks);
            if (!isGathering) { // The apply thread may have found the queue empty meanwhile.
                tasks.wakeConsumer();
            }
        }
    }

    /** Applies waiting slots on this thread, or wakes the apply thread. The caller must not hold the core lock. */
    void tryApplyHere() {
        if (!appliesQuickly || applyLock.isHeldByCurrentThread()) {
            return; // The apply thread was woken, or the outer call checks the queue again.
        }
        for (int i = 0; i < INLINE_BATCHES_MAX && recentlyFast && !mustWaitForCallbacks(); i++) {
            if (stop.isRequested() || tasks.isEmpty() || !applyLock.tryLock()) {
                return;
            }
            if (!applyBatchAndUnlock()) {
                break;
            }
        }
        if (!tasks.isEmpty()) {
            tasks.wakeConsumer();
        }
    }

    private boolean mustWaitForCallbacks() {
        return results != null && results.account().isFull();
    }

    /** Applies one batch and releases the lock. Returns false if the apply thread should take over. */
    private boolean applyBatchAndUnlock() {
        try {
            List<ApplyTask> batch = tasks.pollIf(ApplyWorker::isSmallBatch);
            long startNanos = System.nanoTime();
            run(batch, true);
            return !batch.isEmpty() && System.nanoTime() - startNanos < INLINE_BATCH_NANOS_MAX;
        } catch (Throwable thrown) {
            stop.fail("apply of " + node, thrown); // Stop before unlocking, so that no later slot is applied.
            return false;
        } finally {
            applyLock.unlock();
        }
    }

    private static boolean isSmallBatch(List<ApplyTask> batch) {
        long bytes = 0;
        int commands = 0;
        for (ApplyTask each : batch) {
            if (!(each instanceof ApplyTask.Slots slots)) {
                return false;
            }
            for (Proposal chosen : slots.chosen()) {
                bytes += chosen.value().length();
                commands += Batch.commandCountOf(chosen.value());
            }
            if (bytes > INLINE_BYTES_MAX || commands > INLINE_COMMANDS_MAX) {
                return false;
            }
        }
        return true;
    }

    // ---- the apply thread ------------------------------------------------------------------------------------------

    @Override
    public BatchQueue<?> queue() {
        return tasks;
    }

    @Override
    public long runOnce() throws IOException {
        applyLock.lock();
        try {
            isGathering = false;
            List<ApplyTask> batch = tasks.poll();
            run(batch, false);
            isGathering = gatherNanos > 0 && !batch.isEmpty() && !hasWaitingCallers();
            return isGathering ? gatherNanos : UNTIL_WOKEN;
        } catch (Throwable thrown) {
            stop.fail("apply of " + node, thrown); // Stop before unlocking, so that no later slot is applied.
            throw thrown;
        } finally {
            applyLock.unlock();
        }
    }

    private boolean hasWaitingCallers() {
        return wereSlotsAwaited || isWatched() || applier.hasReceivers();
    }

    /** Waits for a batch on a borrowed thread. Any later thread sees the stop, and applies nothing. */
    @Override
    public void finish() throws IOException {
        applyLock.lock();
        try {
            applier.close();
        } finally {
            applyLock.unlock();
        }
    }

    // ---- with the lock ---------------------------------------------------------------------------------------------

    private void run(List<ApplyTask> batch, boolean borrowed) throws IOException {
        onBorrowedThread = borrowed;
        recordsLatency = borrowed || (appliesQuickly && !batch.isEmpty() && isSmallBatch(batch));
        applier.run(batch, this);
    }

    @Override
    public boolean isStopped() {
        return stop.isRequested();
    }

    /** A borrowed thread returns to the core's loop, which finds the reports in the inbox. */
    @Override
    public boolean runsCoreNext() {
        return onBorrowedThread;
    }

    @Override
    public void beforeSlots(List<Proposal> slots) {
        slotsStartNanos = stalls.beginSlots(slots);
    }

    @Override
    public void afterSlots(AppliedReport report) {
        stalls.endWork();
        NodeThreads.clearInterrupt();
        if (recordsLatency) {
            recordDuration(instruments.clock().nowNanos() - slotsStartNanos);
        }
        instruments.onApplied(
                slotsStartNanos,
                logApplier.state().appliedCommands(),
                logApplier.state().lastCommandSlot());
        publishProgress();
    }

    @Override
    public DriverInput track(List<SessionResult> ofReport, DriverInput input) {
        return results == null ? input : results.track(ofReport, input);
    }

    /** A borrowed thread still has to run the core. It leaves the next batch to the apply thread instead. */
    @Override
    public void afterReport() {
        if (results != null && !onBorrowedThread) {
            results.account().awaitSpace();
        }
    }

    @Override
    public void beforeCall(String name) {
        stalls.beginTask(name, logApplier.applied());
    }

    @Override
    public void beforeInstall(String name) {
        stalls.beginInstall(name, logApplier.applied());
    }

    @Override
    public void afterCall() {
        stalls.endWork();
    }

    @Override
    public void readFiles(ThrowingRunnable<IOException> read) throws IOException {
        ShortageRetry.run(stop, read);
    }

    @Override
    public void afterInstall(InstallResult report) {
        publishProgress();
    }

    @Override
    public void afterTask() {
        NodeThreads.clearInterrupt();
    }

    private void publishProgress() {
        agreedTimeMillis = logApplier.agreedTimeMillis();
        sessionCount = logApplier.state().sessionCount();
        if (!watchers.isEmpty()) {
            watchers.report(logApplier.applied());
        }
    }

    private void recordDuration(long nanos) {
        latency.record(nanos);
        recentlyFast = latency.isFast();
        if (!recentlyFast && !warnedAboutSlowApply) {
            warnedAboutSlowApply = true;
            LOG.warn(
                    "{}: the state machine declares appliesQuickly(), but took {} ms for a small batch; it runs on the"
                            + " apply thread until it is fast again",
                    node,
                    TimeUnit.NANOSECONDS.toMillis(nanos));
        }
    }
}
