// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import io.paxos.internal.base.health.CallTimer;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.host.HostCore;
import io.paxos.internal.host.agent.HostAgent;
import io.paxos.internal.node.runtime.BatchQueue;
import io.paxos.internal.node.runtime.LibraryThread;
import io.paxos.internal.node.runtime.report.NodeClock;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs the {@link HostAgent} on a thread, and its disk work on a few more. The same thread shuts the host down. */
public final class AgentThread {
    /** The most replicas that start, close or are deleted at once. They mostly wait for the disk. */
    private static final int BACKGROUND_THREADS = 12;

    /** The shortest pause after a step, so that the events of many replicas share the next one. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** After a long step, the pause is this many times as long, up to the interval. */
    private static final int PAUSE_STEPS = 16;

    /** Background work that takes longer lets the pool grow, so that hanging starts block no other group. */
    private static final long BLOCKED_MILLIS = 1_000;

    private static final long POLL_MILLIS = 10;
    private static final long BACKGROUND_END_SECONDS_MAX = 15;

    /** The parts of the host that the thread calls. */
    public interface Host {
        void afterStep(long nowMillis) throws IOException;

        /** Runs once, after the last step and the last background work. */
        void shutDown();
    }

    private final String hostPrefix;
    private final String name;
    private final long intervalNanos;
    private final BatchQueue<Consumer<HostAgent>> inputs = new BatchQueue<>();
    private final WorkerPool background;
    private final TaskHealth tasks;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final NodeClock clock = new NodeClock();
    private volatile boolean isStopping;

    public AgentThread(String host, long intervalMillis, TaskHealth tasks) {
        this.tasks = tasks;
        this.hostPrefix = "paxos-" + host;
        this.name = hostPrefix + "-agent";
        this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(intervalMillis);
        this.background = new WorkerPool(name + "-disk", BACKGROUND_THREADS);
    }

    public void start(HostCore<?> core, Host host) {
        new LibraryThread(() -> run(core, host), name).start();
    }

    private void run(HostCore<?> core, Host host) {
        try {
            long tickMillis = 0;
            while (!isStopping) {
                if (clock.nowMillis() >= tickMillis) {
                    tickMillis = clock.nowMillis() + BLOCKED_MILLIS;
                    background.onTick();
                }
                CallTimer.Calls step = tasks.begin(MonitoredTask.AGENT); // A failure stops the host.
                inputs.poll().forEach(input -> input.accept(core.agent()));
                long beganNanos = clock.nowNanos();
                core.step(clock.nowMillis());
                host.afterStep(clock.nowMillis());
                step.end();
                long stepNanos = clock.nowNanos() - beganNanos;
                LockSupport.parkNanos(Math.max(PAUSE_NANOS, Math.min(intervalNanos, PAUSE_STEPS * stepNanos)));
                inputs.await(intervalNanos);
            }
        } catch (Throwable thrown) {
            core.onFailure(thrown);
        }
        try {
            isStopping = true;
            background.getQueue().clear();
            awaitEnd(background, BACKGROUND_END_SECONDS_MAX);
            host.shutDown();
        } finally {
            ended.countDown();
        }
    }

    private static void awaitEnd(ExecutorService pool, long secondsMax) {
        pool.shutdown();
        try {
            var _ = pool.awaitTermination(secondsMax, TimeUnit.SECONDS);
        } catch (InterruptedException ignored) {
            // The shutdown must continue, and an interrupt would close its files.
        }
    }

    /** Runs the input before the next step. */
    public void execute(Consumer<HostAgent> input) {
        inputs.put(input);
    }

    public void wake() {
        inputs.wakeConsumer();
    }

    public <T> CompletableFuture<T> runInBackground(Supplier<T> work) {
        return CompletableFuture.supplyAsync(() -> tasks.call(MonitoredTask.AGENT_WORK, work), background)
                .whenComplete((result, failure) -> wake());
    }

    /** Runs a few of the tasks at a time, and waits for them. Each must end in a bounded time. */
    public void runAll(List<Runnable> tasks) {
        ThreadPoolExecutor pool = new WorkerPool(name + "-close", BACKGROUND_THREADS);
        tasks.forEach(pool::execute);
        awaitEnd(pool, Long.MAX_VALUE);
    }

    /** Returns whether the condition holds within the time. Returns earlier if the host has ended. */
    public boolean await(BooleanSupplier condition, long millis) throws InterruptedException {
        long deadlineMillis = clock.nowMillis() + millis;
        while (!condition.getAsBoolean()) {
            if (clock.nowMillis() >= deadlineMillis || ended.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                return false;
            }
        }
        return true;
    }

    public void requestStop() {
        isStopping = true;
        inputs.close();
    }

    public boolean isStopping() {
        return isStopping;
    }

    /** Returns whether the host's shutdown may wait for the calling thread. */
    public boolean isThreadOfHost() {
        Thread current = Thread.currentThread();
        return current instanceof LibraryThread
                && (current.getName().startsWith(hostPrefix + "-")
                        || current.getName().startsWith(hostPrefix + "/"));
    }

    /** Returns whether the start of a replica may wait for the calling thread. */
    public boolean isThreadOfAgent() {
        return isThreadOfHost() && Thread.currentThread().getName().startsWith(name);
    }

    public void awaitEnd() throws InterruptedException {
        ended.await();
    }
}
