// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.internal.base.Checks.checkPresent;
import static io.paxos.internal.base.Checks.checkState;

import io.paxos.NodeAwareStateMachine;
import io.paxos.NodeEnd;
import io.paxos.Outcome;
import io.paxos.OverloadedException;
import io.paxos.PaxosNode;
import io.paxos.Snapshot;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.tables.runtime.ReadCaptures;
import io.paxos.internal.tables.runtime.TableAccess;
import io.paxos.internal.tables.runtime.TableRuntime;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.TableLimits;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.model.Entry;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of tables. Each node needs its own instance.
 *
 * <pre>{@code
 * var machine = new TableMachine();
 * PaxosNode node = builder.stateMachine(machine).start();
 * Tables tables = machine.tables();
 * }</pre>
 *
 * <p>The state is in memory, on one log. Call the settings before the node starts. They may differ between members.
 */
public final class TableMachine implements NodeAwareStateMachine {
    /** The rest is for replaced rows that snapshots and reads keep, for a second state, and for the application. */
    private static final int HEAP_DIVISOR = 5;

    private final long heapBytes = Runtime.getRuntime().maxMemory();
    final TableReplica replica = new TableReplica(heapBytes);
    private final CompletableFuture<TableRuntime> started = new CompletableFuture<>();
    private final TableDeclarations declarations =
            new TableDeclarations(job -> tables().upkeep.start(job));

    private long bytesMax = heapBytes / HEAP_DIVISOR;
    private Duration requestRetention = Duration.ofHours(1);
    private boolean runsTwice;
    private volatile @Nullable Tables tables;

    /** Creates a machine without rows. */
    public TableMachine() {}

    /**
     * Sets the heap that this node offers for rows and stored requests. The smallest value among the running voters is
     * the <em>quota</em>. An update that would exceed it fails with {@link TableException.Reason#FULL}. A voter whose
     * value the rows already exceed does not count, unless the others are no majority.
     *
     * @param bytes from 1 KiB to half of the heap. The default is a fifth of the heap
     */
    public TableMachine bytesMax(long bytes) {
        requireUnstarted();
        bytesMax = AllowedRange.require("bytesMax", bytes, 1 << 10, heapBytes / 2);
        return this;
    }

    /**
     * Sets the minimum time for which {@link Tables#updateOnce} on this node stores a result. The result stays longer
     * while there is space.
     *
     * @param retention from 1 second to 365 days. The default is one hour
     */
    public TableMachine requestRetention(Duration retention) {
        requireUnstarted();
        Duration longest = Duration.ofMillis(TableLimits.RETENTION_MILLIS_MAX);
        requestRetention = AllowedRange.require("requestRetention", retention, Duration.ofSeconds(1), longest);
        return this;
    }

    /** Runs the function of each update at least twice, to reveal side effects. TestCluster sets this. */
    public TableMachine runFunctionsTwice() {
        requireUnstarted();
        runsTwice = true;
        return this;
    }

    /**
     * Names the tables of this build before their first use. The node is not ready while the cluster refuses one, so a
     * rolling deployment stops at its first node. If several have the same name, one of them must fit. You may also
     * call this after the start. Spring calls it for beans, and for the constants in their classes.
     */
    public TableMachine declare(Table<?, ?>... used) {
        declarations.refusals.declare(List.of(used));
        return this;
    }

    private void requireUnstarted() {
        checkState(tables == null, "a node has already started with this TableMachine");
    }

    /**
     * Returns the tables of this machine's node.
     *
     * @throws IllegalStateException if no node has started with this instance
     */
    public Tables tables() {
        return checkPresent(
                tables, "no node runs this TableMachine; pass it to stateMachine(), and call start() first");
    }

    /** Like {@link #tables}, for a framework. If no node runs this machine at the first use, the action starts it. */
    public Tables tablesAfter(Runnable start) {
        Supplier<TableAccess> runtime = () -> {
            if (tables == null) {
                start.run();
            }
            return tables().runtime();
        };
        return new Tables(runtime, started, declarations, runsTwice);
    }

    @Override
    public void onStart(PaxosNode node) {
        requireUnstarted();
        var sender = new BatchSender(node.node().number(), bytesMax, requestRetention.toMillis());
        var runtime = new TableRuntime(node, replica, sender);
        tables = new Tables(() -> runtime, started, declarations, runsTwice);
        runtime.compareTablesWith(this::awaitsDeclaredTables);
        runtime.start();
        started.complete(runtime);
    }

    @Override
    public void onEnd(NodeEnd end) {
        if (started.isDone()) {
            started.join().stop(end.failed() ? Outcome.Reason.FAILED : Outcome.Reason.CLOSED, end.reason());
        }
    }

    /** Returns 150 minutes, so that a {@link io.paxos.PastState} reaches back at least 75 minutes. */
    @Override
    public Duration logRetainedAge() {
        return Duration.ofMinutes(150);
    }

    @Override
    public List<String> problems() {
        List<String> problems =
                new ArrayList<>(started.isDone() ? started.join().problems() : List.of());
        findRefusals().forEach(refusal -> problems.add(refusal.reason()));
        return problems;
    }

    /** Returns false while a table refuses a build that is being deployed. See {@code docs/one-log/schema.md}. */
    @Override
    public boolean acceptsTraffic() {
        return findRefusals().stream().noneMatch(RefusedTables.Refusal::endsReadiness);
    }

    private boolean awaitsDeclaredTables() {
        try {
            if (declarations.refusals.hasUnconfirmed()) {
                var _ = findRefusals();
            }
            return declarations.refusals.hasUnconfirmed();
        } catch (OverloadedException lostCapture) {
            return true;
        }
    }

    private List<RefusedTables.Refusal> findRefusals() {
        if (!started.isDone() || declarations.refusals.isEmpty()) {
            return List.of();
        }
        TableRuntime runtime = started.join();
        boolean isCurrent = runtime.node().status().isReady();
        try (ReadCaptures.OpenCapture state = runtime.reads().open()) {
            return declarations.refusals.findIn(state, isCurrent);
        }
    }

    @Override
    public byte[] apply(Entry entry) {
        byte[] result = replica.apply(entry);
        TableRuntime runtime = started.getNow(null);
        if (runtime != null) {
            runtime.onApplied(entry, result);
        }
        return result;
    }

    @Override
    public void validate(byte[] command) {
        replica.validate(command);
    }

    @Override
    public int release() {
        return replica.release();
    }

    @Override
    public OptionalLong digest() {
        return replica.digest();
    }

    @Override
    public Snapshot snapshot() {
        return replica.snapshot();
    }

    @Override
    public void restore(DataInput in) throws IOException {
        replica.restore(in);
        onRestored();
    }

    @Override
    public Optional<Runnable> prepareRestore(DataInput in) throws IOException {
        return replica.prepareRestore(in).map(install -> () -> {
            install.run();
            onRestored();
        });
    }

    private void onRestored() {
        if (started.isDone()) {
            started.join().onRestored();
        }
    }

    @Override
    public byte[] query(byte[] query) {
        return started.isDone() ? started.join().answer(query) : replica.query(query);
    }
}
