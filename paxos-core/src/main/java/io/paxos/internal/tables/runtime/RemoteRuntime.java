// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.ReadLevel;
import io.paxos.Watch;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.ClusterLink;
import io.paxos.internal.node.callback.TableWrites;
import io.paxos.internal.tables.batch.OpenState;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.batch.UpdateBatcher;
import io.paxos.internal.tables.queue.NodeOrder;
import io.paxos.internal.tables.queue.QueueDispatcher;
import io.paxos.internal.tables.remote.RemoteRows;
import io.paxos.internal.tables.remote.TableSettings;
import io.paxos.internal.tables.remote.UsageAnswer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Everything that runs for the tables of one remote client. While it is idle, it has no thread. Thread-safe. */
public final class RemoteRuntime implements TableAccess {
    /** A client does not know the other workers. So it takes one of these places at random, again each second. */
    private static final int WORKER_PLACES = 4;

    /** The polling thread also renews the leases, so a search must not wait long. */
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(1);

    private static final Logger LOG = Loggers.of(RemoteRuntime.class);

    private final ClusterLink link;
    private final BooleanSupplier awaitsTables;
    private final RemoteReader reader;
    private final RemoteWriter writer;
    private final BackgroundJobs jobs;
    private final RunningQueues queues = new RunningQueues(this);
    private final Semaphore calls = new Semaphore(UpdateBatcher.CALLS_MAX);
    private final WarningAllowance searchWarnings = new WarningAllowance(1);

    /** Creates a runtime whose workers take no item while the condition holds. That condition may block. */
    public RemoteRuntime(ClusterLink link, BooleanSupplier awaitsTables) {
        this.awaitsTables = awaitsTables;
        this.link = link;
        this.reader = new RemoteReader(link);
        this.writer = new RemoteWriter(link, reader);
        this.jobs = new BackgroundJobs(name(), this::hasSwitched, this::jobInputs);
    }

    @Override
    public String name() {
        return "client";
    }

    @Override
    public Duration defaultTimeout() {
        return link.defaultTimeout();
    }

    @Override
    public void submit(FutureCall call) {
        var _ = start(call);
    }

    @Override
    public void submitAndWait(FutureCall call, CompletableFuture<?> ended) {
        link.prepareToWait();
        RemoteCall started = start(call);
        call.awaitEnd(ended, started::giveUp);
    }

    private RemoteCall start(FutureCall call) {
        TableWrites.onUpdate();
        boolean isAdmitted = calls.tryAcquire();
        var remote = new RemoteCall(writer, call, _ -> {}, () -> {
            calls.release(isAdmitted ? 1 : 0);
            call.complete();
        });
        if (isAdmitted) {
            writer.onStarted(remote);
            Thread.ofVirtual().name("paxos-client-tables").start(remote);
        } else {
            String detail = "this client has its maximum of " + UpdateBatcher.CALLS_MAX + " updates in progress";
            remote.refuse(new Outcome.Refused(Outcome.Reason.OVERLOADED, detail));
        }
        return remote;
    }

    @Override
    public OpenState open(ReadLevel level, Duration timeout) {
        return reader.open(level, () -> timeout);
    }

    @Override
    public Watch watch(byte[] prefix, String table, Consumer<RowSource> listener) {
        return new RemoteTableWatch(link, reader, prefix, table, listener);
    }

    @Override
    public Watch signal(byte[] prefix, String name, Runnable signal) {
        return new RemoteSignal(link, prefix, signal);
    }

    @Override
    public boolean usesNewFormats() {
        return hasSwitched() || usage(ReadLevel.LINEARIZABLE).settings().usesNewFormats();
    }

    @Override
    public boolean hasSwitched() {
        TableSettings settings = reader.lastSettings();
        return settings != null && settings.usesNewFormats();
    }

    private UsageAnswer usage(ReadLevel level) {
        return reader.usage(level, List.of(), defaultTimeout());
    }

    private BackgroundJobs.JobInputs jobInputs() {
        try {
            UsageAnswer answer = usage(ReadLevel.LOCAL);
            return BackgroundJobs.JobInputs.of(answer.changeVersion(), answer.usage());
        } catch (PaxosException unanswered) {
            return BackgroundJobs.JobInputs.UNKNOWN;
        }
    }

    @Override
    public boolean isNearlyFull() {
        return BudgetReporter.isNearlyFull(usage(ReadLevel.LOCAL).usage());
    }

    @Override
    public String describeUse(boolean ofRequests) {
        try {
            return BudgetReporter.describeUse(usage(ReadLevel.LOCAL).usage(), ofRequests);
        } catch (PaxosException unanswered) {
            return "the update would exceed the quota of the tables; see the health of the members";
        }
    }

    @Override
    public List<String> healthReasons() {
        return List.of();
    }

    @Override
    public BackgroundJobs jobs() {
        return jobs;
    }

    @Override
    public RunningQueues queues() {
        return queues;
    }

    @Override
    public void search(QueueDispatcher.ItemSearch search) {
        try (RemoteRows state = reader.open(ReadLevel.LOCAL, () -> SEARCH_TIMEOUT)) {
            search.runIn(state);
        } catch (PaxosException failed) {
            if (!failed.isTransient()) {
                onWorkersRefused(failed.getMessage());
            }
        }
    }

    private void onWorkersRefused(@Nullable String reason) {
        if (searchWarnings.tryTake(UpdateRunner.nowMillis() * 1_000)) {
            LOG.warn("the workers of a client cannot read their queue, and keep trying: {}", reason);
        }
    }

    @Override
    public NodeOrder workerOrder() {
        return new NodeOrder(ThreadLocalRandom.current().nextInt(WORKER_PLACES), WORKER_PLACES);
    }

    @Override
    public boolean awaitsTables() {
        return awaitsTables.getAsBoolean();
    }

    @Override
    public boolean isReady() {
        return link.leader().isPresent();
    }

    @Override
    public void fail(Throwable thrown) {
        LOG.error("the tables of this client have stopped; restart the application", thrown);
        stop();
    }

    /** Ends all threads, and refuses further calls. Never blocks. */
    public void stop() {
        queues.abandonWork();
        jobs.stop();
        reader.close();
    }
}
