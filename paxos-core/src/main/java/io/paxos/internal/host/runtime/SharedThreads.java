// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import io.paxos.internal.base.jvm.Pass;
import io.paxos.internal.host.link.HostTicks;
import io.paxos.internal.host.relay.CheckExecutor;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.runtime.LibraryThread;
import io.paxos.internal.node.runtime.NodeThreads;
import io.paxos.internal.node.runtime.SerialTask;
import io.paxos.internal.node.runtime.StopSignal;
import io.paxos.internal.node.runtime.TaskRunner;
import io.paxos.internal.node.runtime.ThreadSource;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The threads that all replicas of a host share: {@link Lane}s for the cores and for fast state machines, a
 * {@link WorkerPool} for the journals, another for all other calls of the application, and one timer.
 * An application may interrupt a thread after its call has returned. In a common pool, that would close the journal of
 * another group.
 *
 * <p>{@link HostTicks} decides which tasks the timer runs.
 */
public final class SharedThreads implements ThreadSource {

    /** The size of each worker pool while no task blocks. It is also the depth of the disk's queue. */
    private static final int WORKERS = 16;

    /** A journal counts as blocked after this many ticks. Further threads would only slow down a saturated host. */
    private static final int JOURNAL_BLOCKED_TICKS = 16;

    /** With many processors, a transport's thread runs at most this many cores, and stays free for its sockets. */
    private static final int BORROWED_CORES_MAX = 16;

    /** A core does not block, so it usually just lacks a processor. Only an inline callback or a logger can hang. */
    private static final long CORE_STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final HostTicks ticks;

    private final Consumer<Throwable> onFailure;
    private final Lanes cores;
    private final Lanes appliers;
    private final WorkerPool journals;
    private final WorkerPool workers;
    private final Thread timer;
    private final ScheduledThreadPoolExecutor alarms;
    private final CallbackDispatcher callbacks;
    private volatile boolean isClosed;
    private volatile Runnable tickListener = () -> {};

    /** Starts no thread yet. If a shared thread fails later, {@code onFailure} must stop the host. */
    public SharedThreads(String host, HostTicks ticks, Consumer<Throwable> onFailure) {
        this.ticks = ticks;

        this.onFailure = onFailure;
        int lanes = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        int borrowedMax = lanes == 1 ? Integer.MAX_VALUE : BORROWED_CORES_MAX;
        this.cores = new Lanes("paxos-" + host + "-cores-", lanes, borrowedMax, onFailure);
        this.appliers = new Lanes("paxos-" + host + "-apply-", lanes, 0, onFailure);
        this.journals = new WorkerPool("paxos-" + host + "-journals", WORKERS);
        this.workers = new WorkerPool("paxos-" + host + "-workers", WORKERS);
        this.timer = new LibraryThread(this::runTimer, "paxos-" + host + "-timer");
        this.alarms = new ScheduledThreadPoolExecutor(1, body -> new LibraryThread(body, "paxos-" + host + "-waves"));
        alarms.setKeepAliveTime(1, TimeUnit.SECONDS);
        alarms.allowCoreThreadTimeOut(true);
        alarms.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        alarms.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        this.callbacks = new CallbackDispatcher("paxos-" + host + "-groups", null, onFailure);
    }

    /** Reads the clock of the timer. */
    public static long nowNanos() {
        return System.nanoTime();
    }

    /** Sets a short action that the timer runs in each tick. */
    public void setTickListener(Runnable listener) {
        tickListener = listener;
    }

    /** Runs a short action with the cores, after a time that may be far below a tick. */
    public void runAfter(long nanos, Runnable action) {
        runOrFail(() -> {
            var _ = alarms.schedule(() -> runOrFail(() -> cores.execute(action)), nanos, TimeUnit.NANOSECONDS);
        });
    }

    private void runOrFail(Runnable step) {
        try {
            step.run();
        } catch (Throwable thrown) {
            onFailure.accept(thrown);
        }
    }

    public void start() {
        timer.start();
    }

    @Override
    public TaskRunner runnerFor(String node, NodeThreads.ThreadRole role, SerialTask task, StopSignal stop) {
        Executor pool = switch (role) {
            case CORE -> cores.next();
            case APPLY -> new ApplyExecutor(appliers.next(), workers, System::nanoTime);
            case JOURNAL, READ, VERIFY -> journals;
            case SNAPSHOT, STOP -> workers;
        };
        return new PooledTask(node, role, task, stop, ticks, pool);
    }

    @Override
    public CallbackDispatcher newDispatcher(String name, Consumer<Throwable> onError) {
        return callbacks.newShare(name, onError);
    }

    @Override
    public Executor newListenerExecutor(int eventsMax, ThreadFactory factory) {
        return new SerialExecutor(workers, eventsMax);
    }

    /** Returns an executor for calls of one group's state machine besides {@code apply}. They may hang alike. */
    public CheckExecutor newCheckExecutor(int group, long bytesMax) {
        return new CheckQueue(
                new ApplyExecutor(appliers.at(group), workers, System::nanoTime), bytesMax, System::nanoTime);
    }

    /** A thread serves other groups too, so a hanging state machine must not hold it. */
    @Override
    public boolean mayApplyInline() {
        return false;
    }

    private void runTimer() {
        try {
            long dueNanos = System.nanoTime();
            long count = 0;
            while (!isClosed) {
                dueNanos = Math.max(dueNanos + ticks.planTick(), System.nanoTime());
                for (long left = dueNanos - System.nanoTime(); left > 0; left = dueNanos - System.nanoTime()) {
                    Thread.interrupted();
                    LockSupport.parkNanos(left);
                }
                tickInOnePass();
                cores.takeOverStalled(nowNanos(), CORE_STALL_NANOS, cores);
                appliers.takeOverStalled(nowNanos(), ApplyExecutor.STALL_NANOS, workers);
                tickListener.run();
                if (++count % JOURNAL_BLOCKED_TICKS == 0) {
                    journals.onTick();
                }
                workers.onTick();
            }
        } catch (Throwable thrown) {
            onFailure.accept(thrown);
        }
    }

    private void tickInOnePass() {
        Pass pass = Pass.ofCurrentThread();
        pass.begin();
        try {
            ticks.tick(nowNanos(), cores::execute);
        } finally {
            pass.end();
        }
    }

    /** Ends the timer. The pools stay usable for a replica that hangs, and their threads end when they are idle. */
    public void close() {
        isClosed = true;
        callbacks.close();
        cores.close();
        appliers.close();
        alarms.shutdown();
        journals.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        workers.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }
}
