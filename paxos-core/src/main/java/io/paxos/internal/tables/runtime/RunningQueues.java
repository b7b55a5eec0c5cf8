// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.internal.tables.queue.QueuePolicy;
import io.paxos.internal.tables.queue.QueueRows;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The workers of all queues on one node or client. Thread-safe. */
public final class RunningQueues {
    private final TableAccess runtime;

    // Guarded by this object's monitor.
    private final Set<QueueRunner> runners = new LinkedHashSet<>();
    private boolean isClosing;

    RunningQueues(TableAccess runtime) {
        this.runtime = runtime;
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

    /** Ends the workers while the log can still store their results. Waits for a bounded time. */
    public void finishWork() {
        QueueRunner.closeAll(refuseNewOnes());
    }

    /** Ends the workers as a crash would. Never blocks. */
    void abandonWork() {
        refuseNewOnes().forEach(QueueRunner::stop);
    }

    synchronized List<String> problems() {
        return runners.stream()
                .flatMap(runner -> Stream.ofNullable(runner.problem()))
                .distinct()
                .toList();
    }
}
