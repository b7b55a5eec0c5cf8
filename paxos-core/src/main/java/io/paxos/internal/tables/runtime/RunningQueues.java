// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.Metric;
import io.paxos.internal.facade.node.MachineServices;
import io.paxos.internal.tables.queue.QueuePolicy;
import io.paxos.internal.tables.queue.QueueRows;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The workers and the metrics of all queues on one node. Thread-safe. */
public final class RunningQueues implements MachineServices {
    private final TableRuntime runtime;
    private final QueueMetrics metrics;

    // Guarded by this object's monitor.
    private final Set<QueueRunner> runners = new LinkedHashSet<>();
    private boolean isClosing;

    RunningQueues(TableRuntime runtime, QueueMetrics metrics) {
        this.runtime = runtime;
        this.metrics = metrics;
    }

    /** Starts workers. On a node that closes, they take no item. */
    public QueueRunner start(QueueRows queue, QueuePolicy policy, int workers, QueueRunner.ItemTask task) {
        var runner = new QueueRunner(runtime, queue, policy, workers, task);
        boolean starts;
        synchronized (this) {
            starts = !isClosing && runners.add(runner);
        }
        if (starts) {
            runner.start();
        }
        return runner;
    }

    synchronized void remove(QueueRunner runner) {
        runners.remove(runner);
    }

    private synchronized List<QueueRunner> refuseNewOnes() {
        isClosing = true;
        return List.copyOf(runners);
    }

    @Override
    public void finishWork() {
        QueueRunner.closeAll(refuseNewOnes());
    }

    @Override
    public void abandonWork() {
        refuseNewOnes().forEach(QueueRunner::stop);
    }

    @Override
    public List<Metric> metrics() {
        return metrics.all();
    }

    synchronized List<String> problems() {
        return runners.stream()
                .flatMap(runner -> Stream.ofNullable(runner.problem()))
                .distinct()
                .toList();
    }
}
