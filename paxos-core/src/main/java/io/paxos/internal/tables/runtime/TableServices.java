// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.Metric;
import io.paxos.internal.facade.node.MachineServices;
import java.util.List;
import java.util.stream.Stream;

/** Gives a node the metrics of its tables and queues, the problems of their quota, and their workers. Thread-safe. */
final class TableServices implements MachineServices {
    private final RunningQueues queues;
    private final TableMetrics tables;
    private final BudgetReporter budget;

    TableServices(RunningQueues queues, TableMetrics tables, BudgetReporter budget) {
        this.queues = queues;
        this.tables = tables;
        this.budget = budget;
    }

    @Override
    public List<Metric> metrics() {
        return Stream.concat(tables.all().stream(), queues.metrics().stream()).toList();
    }

    @Override
    public List<String> quotaProblems() {
        return budget.problems();
    }

    @Override
    public void finishWork() {
        queues.finishWork();
    }

    @Override
    public void abandonWork() {
        queues.abandonWork();
    }
}
