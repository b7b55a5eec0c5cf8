// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.MemberStatus;
import io.paxos.Outcome;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.Watch;
import io.paxos.internal.base.Sha256;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.callback.TableWrites;
import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.batch.OpenState;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.queue.NodeOrder;
import io.paxos.internal.tables.queue.QueueDispatcher;
import io.paxos.internal.tables.remote.TableSettings;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.StateCapture;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.internal.tables.state.UpdateVerdict;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Everything that runs for the tables of one node, from its start until its end. Thread-safe. */
public final class TableRuntime implements TableAccess {
    private static final long TICK_MILLIS = 20;
    private static final long IDLE_TICK_MILLIS = 1_000;

    private final PaxosNode node;
    private final TableReplica replica;
    private final UpdateRunner updates;
    private final BudgetReporter budget;
    private final ReadCaptures reads;
    private final TableQueries queries;
    private final TableWatches watches;
    private final BackgroundJobs jobs;
    private final RunningQueues queues;
    private final TableServices services;
    private final Thread timer;

    private volatile boolean isTimerIdle;
    private volatile boolean isStopped;
    private volatile BooleanSupplier tableComparison = () -> false;

    /** Guarded by this object's monitor. */
    private @Nullable CompletableFuture<Boolean> firstRead;

    public TableRuntime(PaxosNode node, TableReplica replica, BatchSender sender) {
        this.node = node;
        this.replica = replica;
        this.reads = new ReadCaptures(replica, sender.budgetBytes());
        this.budget = new BudgetReporter(node, replica, sender);
        this.updates = new UpdateRunner(node, replica, budget::sender, budget::onRefusal, reads, this::fail);
        this.watches = new TableWatches(node, replica, this::fail);
        this.jobs = new BackgroundJobs(
                name(), this::hasSwitched, () -> BackgroundJobs.JobInputs.of(replica.changeVersion(), replica.usage()));
        this.queues = new RunningQueues(this);
        RunningNode running = RunningServers.of(node);
        long cluster = ByteBuffer.wrap(
                        Sha256.of(running.gateway.cluster().toString().getBytes(UTF_8)))
                .getLong();
        Supplier<TableSettings> settings = () -> new TableSettings(
                cluster, running.usesNewFormats(), running.configuration().commandBytesMax(), sender.retentionMillis());
        this.queries =
                new TableQueries(replica, reads, settings, UUID.randomUUID().getLeastSignificantBits());
        this.services = new TableServices(replica, queues, budget, settings);
        this.timer = new Thread(this::runTimer, "paxos-" + node.node() + "-tables-timer");
    }

    public void start() {
        RunningServers.of(node).attach(services);
        timer.setDaemon(true);
        timer.setUncaughtExceptionHandler((ended, thrown) -> fail(thrown));
        timer.start();
    }

    @Override
    public String name() {
        return node.node().toString();
    }

    @Override
    public Duration defaultTimeout() {
        return RunningServers.of(node).configuration().submitTimeout();
    }

    public PaxosNode node() {
        return node;
    }

    /** Takes each command that this node has applied, with its result. */
    public void onApplied(Entry entry, byte[] result) {
        queries.onApplied(entry, result);
        // A client has no metrics of the quota, so the leader counts its refusals.
        if (result.length == 1
                && result[0] != 0
                && UpdateBatchCodec.clusterOf(entry.command()).isPresent()
                && node.isLeader()) {
            UpdateVerdict.Kind kind = UpdateVerdict.decode(result).getFirst().kind();
            budget.onRefusal(new CallEnd.Full(kind == UpdateVerdict.Kind.REQUESTS_FULL));
        }
    }

    /** A snapshot has replaced the state. */
    public void onRestored() {
        queries.onRestored();
    }

    /** Answers a query of the node. */
    public byte[] answer(byte[] query) {
        return queries.answer(query, UpdateRunner.nowMillis());
    }

    @Override
    public Watch watch(byte[] prefix, String table, Consumer<RowSource> listener) {
        return watches.start(prefix, table, () -> {
            try (OpenState state = reads.open()) {
                listener.accept(state);
            }
        });
    }

    @Override
    public Watch signal(byte[] prefix, String name, Runnable signal) {
        return watches.signal(prefix, name, signal);
    }

    @Override
    public BackgroundJobs jobs() {
        return jobs;
    }

    @Override
    public RunningQueues queues() {
        return queues;
    }

    public ReadCaptures reads() {
        return reads;
    }

    @Override
    public void submit(FutureCall call) {
        TableWrites.onUpdate();
        updates.add(call);
        if (isTimerIdle) {
            LockSupport.unpark(timer);
        }
    }

    @Override
    public void submitAndWait(FutureCall call, CompletableFuture<?> ended) {
        submit(call);
        CallbackDispatcher.beforeBlocking();
        call.awaitEnd(ended, cause -> updates.withdraw(call, cause));
    }

    /** Keeps the capture itself out of the caller's frame, so that the end of a long read frees it. */
    @Override
    public OpenState open(ReadLevel level, Duration timeout) throws InterruptedException, TimeoutException {
        ReadResult<StateCapture> state = capture(level, timeout);
        return reads.open(state.value()).atSlot(state.slot());
    }

    /** Waits until the node has reached the level, and captures its state between two slots. */
    private ReadResult<StateCapture> capture(ReadLevel level, Duration timeout)
            throws InterruptedException, TimeoutException {
        CallbackDispatcher.beforeBlocking();
        try {
            // The node ends the read at its timeout, unless this thread keeps the node from running.
            return node.read(level, replica::capture, timeout).get(timeout.toMillis() + 1_000, TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : new CompletionException(failed);
        }
    }

    /**
     * A node that has just started may not have applied the switch yet. So the first calls wait for one linearizable
     * read, at most for the node's timeout.
     */
    @Override
    public boolean usesNewFormats() {
        if (!RunningServers.of(node).usesNewFormats()) {
            firstRead().join();
        }
        return RunningServers.of(node).usesNewFormats();
    }

    @Override
    public boolean hasSwitched() {
        return RunningServers.of(node).usesNewFormats();
    }

    private synchronized CompletableFuture<Boolean> firstRead() {
        if (firstRead == null) {
            firstRead = node.read(ReadLevel.LINEARIZABLE, () -> true).handle((read, failed) -> true);
        }
        return firstRead;
    }

    /** Sets the step that compares the declared tables. It returns whether any has not fitted yet, and never blocks. */
    public void compareTablesWith(BooleanSupplier comparison) {
        tableComparison = comparison;
    }

    @Override
    public boolean awaitsTables() {
        return tableComparison.getAsBoolean();
    }

    @Override
    public void search(QueueDispatcher.ItemSearch search) {
        StateCapture state = replica.capture();
        search.runIn(state);
        replica.discard(state);
    }

    @Override
    public NodeOrder workerOrder() {
        NodeId self = node.node();
        List<MemberStatus> others = node.status().membership().members().stream()
                .filter(member -> member.reachable()
                        && !member.isWitness()
                        && !member.node().equals(self))
                .toList();
        long before = others.stream()
                .filter(member -> member.node().number() < self.number())
                .count();
        return new NodeOrder((int) before, others.size() + 1);
    }

    @Override
    public boolean isReady() {
        return node.status().isReady();
    }

    @Override
    public List<String> healthReasons() {
        return node.health().reasons();
    }

    @Override
    public boolean isNearlyFull() {
        return BudgetReporter.isNearlyFull(replica.usage());
    }

    @Override
    public String describeUse(boolean ofRequests) {
        return BudgetReporter.describeUse(replica.usage(), ofRequests);
    }

    /** Ticks often only while updates are in progress, so that an idle node stays idle. */
    private void runTimer() {
        long nextCheckMillis = UpdateRunner.nowMillis();
        while (!isStopped) {
            updates.tick();
            reads.trim(replica.usage());
            long now = UpdateRunner.nowMillis();
            if (now >= nextCheckMillis) {
                nextCheckMillis = now + (budget.announceIfDue(now) ? IDLE_TICK_MILLIS : 5 * TICK_MILLIS);
                budget.logUse(now);
                watches.connect();
                queries.expire(now);
                var _ = awaitsTables(); // A node without probes must also notice that its tables fit, or log why not.
                String reason = budget.reasonToStop();
                if (reason != null) {
                    RunningServers.of(node).stopForOperator(reason);
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS));
            isTimerIdle = true;
            if (updates.isIdle() && !isStopped) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(nextCheckMillis - now));
            }
            isTimerIdle = false;
        }
    }

    /** The batcher may be inconsistent after such an error. A node that only read would still attract updates. */
    @Override
    public void fail(Throwable thrown) {
        RunningServers.of(node).fail("the updates of tables have stopped", thrown);
        stop(
                Outcome.Reason.FAILED,
                "the updates of tables have stopped on this node ("
                        + thrown.getClass().getName() + ")");
    }

    /** Ends all updates and threads. Never blocks. */
    public void stop(Outcome.Reason reason, String detail) {
        isStopped = true;
        LockSupport.unpark(timer);
        queues.abandonWork();
        updates.stop(new CallEnd.Refused(reason, detail));
        jobs.stop();
        if (reason == Outcome.Reason.FAILED) {
            budget.explainFailure();
        }
    }

    /** Returns the reasons for the health. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>(updates.problems());
        problems.addAll(watches.problems());
        problems.addAll(jobs.problems());
        problems.addAll(queues.problems());
        return problems;
    }
}
