// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.Metric;
import io.paxos.internal.facade.node.MachineServices;
import io.paxos.internal.tables.remote.TableSettings;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.internal.tables.state.UpdateRecord;
import io.paxos.internal.tables.state.UpdateVerdict;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives a node the metrics of its tables and queues, the problems of their quota, and their workers. Thread-safe. */
final class TableServices implements MachineServices {
    private final RunningQueues queues;
    private final TableMetrics tables;
    private final QueueMetrics queueMetrics;
    private final BudgetReporter budget;
    private final Supplier<TableSettings> settings;

    TableServices(TableReplica replica, RunningQueues queues, BudgetReporter budget, Supplier<TableSettings> settings) {
        this.queues = queues;
        this.tables = new TableMetrics(replica, budget::refusals);
        this.queueMetrics = new QueueMetrics(replica);
        this.budget = budget;
        this.settings = settings;
    }

    @Override
    public List<Metric> metrics() {
        return Stream.concat(tables.all().stream(), queueMetrics.all().stream()).toList();
    }

    @Override
    public List<String> quotaProblems() {
        return budget.problems();
    }

    @Override
    public boolean hasTables() {
        return true;
    }

    /** A function that has thrown commits too, but only its reads. */
    @Override
    public boolean hasWritten(byte[] command, byte[] result) {
        return UpdateVerdict.decode(result).stream().anyMatch(verdict -> verdict.kind() == UpdateVerdict.Kind.COMMITTED)
                && UpdateBatchCodec.decode(command).updates().stream().anyMatch(UpdateRecord::hasEffect);
    }

    /** The batch of a member carries a budget, so a client that sent one could lower the quota. */
    @Override
    public @Nullable String refusalOfClient(byte[] command) {
        return settings.get().refusalOf(command);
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
