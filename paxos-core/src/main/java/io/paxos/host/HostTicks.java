// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.node.NodeTicks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Decides which tasks of a host's replicas run in each tick. All cores get their tick together, and the frames of one
 * <em>pass</em> leave with one flush. So the heartbeats of many idle groups share few system calls.
 */
public final class HostTicks {

    /** A core or a worker that needs the timer. */
    public interface TimedTask {
        boolean hasEnded();

        /** Returns the tick from which the task must run again. */
        long dueTick();

        NodeTicks ticks();

        /** Makes the task run, unless it already does. A core adds itself to the pass. */
        void onDue(List<Runnable> pass);
    }

    private final long intervalNanos;
    private final HostLinks links;
    private final HostLimits limits;
    private final List<TimedTask> newTasks = new ArrayList<>();
    private volatile long tick;

    // Only the timer uses this field.
    private final List<TimedTask> tasks = new ArrayList<>();

    HostTicks(long heartbeatMillis, HostLinks links, HostLimits limits) {
        this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(NodeTicks.intervalMillis(heartbeatMillis));
        this.links = links;
        this.limits = limits;
    }

    public long intervalNanos() {
        return intervalNanos;
    }

    /** Returns the last tick within this time, and at least the next one. */
    public long tickAfter(long nanos) {
        return tick + Math.max(1, nanos / intervalNanos);
    }

    /** Any thread may add a task. It stays until it has ended. */
    public synchronized void add(TimedTask task) {
        newTasks.add(task);
    }

    private synchronized void takeNewTasks() {
        tasks.addAll(newTasks);
        newTasks.clear();
    }

    /**
     * Begins the next tick. One timer calls this method at the {@linkplain #intervalNanos interval}.
     *
     * @param cores runs each pass, now or on another thread
     */
    public void tick(long nowNanos, Consumer<Runnable> cores) {
        long current = tick + 1;
        tick = current;
        takeNewTasks();
        tasks.removeIf(TimedTask::hasEnded);
        List<Runnable> due = new ArrayList<>();
        for (TimedTask task : tasks) {
            if (current >= task.dueTick() && !task.ticks().trySkip(nowNanos)) {
                task.onDue(due);
            }
        }
        for (int from = 0; from < due.size(); from += HostLinks.PASS_CORES_MAX) {
            List<Runnable> pass = due.subList(from, Math.min(due.size(), from + HostLinks.PASS_CORES_MAX));
            cores.accept(() -> links.runPass(pass));
        }
        limits.measure();
    }
}
