// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.Outcome;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.callback.TableWrites;
import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.StateCapture;
import io.paxos.internal.tables.state.TableReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Everything that runs for the tables of one node, from its start until its end. Thread-safe. */
public final class TableRuntime {
    private static final long TICK_MILLIS = 20;
    private static final long IDLE_TICK_MILLIS = 1_000;

    private final PaxosNode node;
    private final TableReplica replica;
    private final UpdateRunner updates;
    private final BudgetReporter budget;
    private final ReadCaptures reads;
    private final TableWatches watches;
    private final BackgroundJobs jobs;
    private final RunningQueues queues;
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
        this.jobs = new BackgroundJobs(node, replica);
        this.queues = new RunningQueues(this, new QueueMetrics(replica));
        this.timer = new Thread(this::runTimer, "paxos-" + node.node() + "-tables-timer");
    }

    public void start() {
        RunningServers.of(node).attach(new TableServices(queues, new TableMetrics(replica, budget::refusals), budget));
        timer.setDaemon(true);
        timer.setUncaughtExceptionHandler((ended, thrown) -> fail(thrown));
        timer.start();
    }

    public Duration defaultTimeout() {
        return RunningServers.of(node).configuration().submitTimeout();
    }

    public PaxosNode node() {
        return node;
    }

    public TableWatches watches() {
        return watches;
    }

    public BackgroundJobs jobs() {
        return jobs;
    }

    public RunningQueues queues() {
        return queues;
    }

    TableReplica replica() {
        return replica;
    }

    public ReadCaptures reads() {
        return reads;
    }

    /** Queues an update. It always ends. */
    public void submit(FutureCall call) {
        TableWrites.onUpdate();
        updates.add(call);
        if (isTimerIdle) {
            LockSupport.unpark(timer);
        }
    }

    /** Waits for the future of a call. An interrupt ends the call, and the thread keeps its interrupt status. */
    public void await(FutureCall call, CompletableFuture<?> ended) {
        CallbackDispatcher.beforeBlocking();
        try {
            ended.get();
        } catch (InterruptedException interrupted) {
            updates.withdraw(call, "the caller was interrupted");
            ended.join();
            Thread.currentThread().interrupt();
        } catch (ExecutionException impossible) {
            throw new IllegalStateException("the future of a waiting caller never fails", impossible);
        }
    }

    /** Waits until the node has reached the level, and captures its state between two slots. */
    public ReadResult<StateCapture> capture(ReadLevel level, Duration timeout)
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
     * Returns whether no member can run library 0.6.0 any more. A node that has just started may not have applied the
     * switch yet. So the first calls wait for one linearizable read, at most for the node's timeout.
     */
    public boolean usesNewFormats() {
        if (!RunningServers.of(node).usesNewFormats()) {
            firstRead().join();
        }
        return RunningServers.of(node).usesNewFormats();
    }

    /** Like {@link #usesNewFormats}, for a caller that may still use the old format. Never blocks. */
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

    boolean awaitsTables() {
        return tableComparison.getAsBoolean();
    }

    public boolean isNearlyFull() {
        return BudgetReporter.isNearlyFull(replica.usage());
    }

    /** Describes the use of the quota, for the refusal of an update. */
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
    void fail(Throwable thrown) {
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
