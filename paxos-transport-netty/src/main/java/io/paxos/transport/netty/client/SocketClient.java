// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.CommandToken;
import io.paxos.LogReader;
import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.ReadLevel;
import io.paxos.ReadRefusal;
import io.paxos.ReadResult;
import io.paxos.ReplicatedLog;
import io.paxos.Watch;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.ClusterLink;
import io.paxos.internal.facade.PublicOutcomes;
import io.paxos.internal.facade.ReleaseQuery;
import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.facade.TransactionBuilder;
import io.paxos.internal.facade.node.MachineServices;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.callback.HeapBudget;
import io.paxos.internal.node.client.ClientRefusals;
import io.paxos.internal.node.client.OutcomeQuery;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import io.paxos.transaction.Transaction;
import io.paxos.transport.netty.internal.client.Call;
import io.paxos.transport.netty.internal.client.ClientLoop;
import io.paxos.transport.netty.internal.client.ClientSettings;
import io.paxos.transport.netty.internal.client.CommandCompletion;
import io.paxos.transport.netty.internal.client.InFlightLimiter;
import io.paxos.transport.netty.internal.client.NodeAffinity;
import io.paxos.transport.netty.internal.client.PendingRead;
import io.paxos.transport.netty.internal.client.ReadFailures;
import io.paxos.transport.netty.internal.client.ReadyWaiter;
import io.paxos.transport.netty.internal.client.ReleaseGate;
import io.paxos.transport.netty.internal.client.RemoteLogReader;
import io.paxos.transport.netty.internal.client.RemoteWatch;
import io.paxos.transport.netty.internal.client.RouteQuery;
import io.paxos.transport.netty.internal.client.route.CallTarget;
import io.paxos.transport.netty.internal.client.route.ClientViews;
import io.paxos.transport.netty.internal.client.route.KeyFunctions;
import io.paxos.transport.netty.internal.client.route.RouteTable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The client that {@link PaxosClientBuilder} creates, or its view of one group, key or release. */
final class SocketClient implements PaxosClient, ClusterLink {
    private static final Logger LOG = Loggers.of(PaxosClient.class);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private static final Outcome TOO_MANY_COMMANDS = new Outcome.Refused(
            Outcome.Reason.OVERLOADED,
            "the client has reached inFlightCommandsMax or inFlightBytesMax; wait for earlier commands."
                    + " The commands for all groups together may take a quarter of the heap (-Xmx)");

    private final ClientSettings settings;
    private final Duration defaultTimeout;
    private final ClientLoop loop;
    private final CallTarget target;
    private final ClientViews views;
    private final AtomicReference<RemoteLogReader> reader;

    /** The tables of this client, once they are used. The views of a release share them. */
    private final AtomicReference<@Nullable MachineServices> services;

    /** The release that each command of this view needs at least. */
    private final int releaseMin;

    SocketClient(ClientSettings settings) {
        this(settings, new ClientLoop(settings), CallTarget.ONLY_LOG, null);
        loop.start();
    }

    /** @param views null for the client that the builder creates */
    private SocketClient(ClientSettings settings, ClientLoop loop, CallTarget target, @Nullable ClientViews views) {
        this.settings = settings;
        this.defaultTimeout = Duration.ofMillis(settings.timeoutMillis());
        this.loop = loop;
        this.target = target;
        this.views = views != null ? views : new ClientViews(this::newView);
        this.reader = new AtomicReference<>(new RemoteLogReader(loop, target));
        this.services = new AtomicReference<>();
        this.releaseMin = 0;
    }

    private SocketClient(SocketClient original, int releaseMin) {
        this.settings = original.settings;
        this.defaultTimeout = original.defaultTimeout;
        this.loop = original.loop;
        this.target = original.target;
        this.views = original.views;
        this.reader = original.reader;
        this.services = original.services;
        this.releaseMin = releaseMin;
    }

    private PaxosClient newView(CallTarget viewTarget) {
        return new SocketClient(settings, loop, viewTarget, views);
    }

    // ---- groups -----------------------------------------------------------------------------------------------------

    @Override
    public PaxosClient forKey(byte[] key) {
        return views.ofHashSlot(HashSlots.of(key));
    }

    @Override
    public PaxosClient forKey(String key) {
        return views.ofHashSlot(HashSlots.of(key));
    }

    @Override
    public PaxosClient log(int group) {
        return views.ofGroup(group);
    }

    @Override
    public CompletableFuture<List<Integer>> groupNumbers() {
        return queryRoutes(true, RouteTable::groupNumbers);
    }

    @Override
    public CompletableFuture<Map<Integer, Integer>> groupRoots() {
        return queryRoutes(true, RouteTable::groupRoots);
    }

    @Override
    public CompletableFuture<Integer> groupOf(byte[] key) {
        int hashSlot = HashSlots.of(key);
        return queryRoutes(false, table -> table.requireOwnerOf(hashSlot));
    }

    @Override
    public CompletableFuture<Integer> groupOf(String key) {
        return groupOf(key.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public Transaction transaction() {
        return new TransactionBuilder(loop.transactions());
    }

    @Override
    public Instant presentTime() {
        return CommitTimes.toInstant(settings.time().presentMicros());
    }

    private <T> CompletableFuture<T> queryRoutes(boolean needsConfirmation, Function<RouteTable, T> answer) {
        InFlightLimiter limiter = loop.limiter(CallTarget.ONLY_LOG);
        if (loop.isSaturated() || !limiter.reserveRead()) {
            return CompletableFuture.failedFuture(loop.tooManyReads());
        }
        CompletableFuture<T> future = new CompletableFuture<>();
        long deadlineMillis = settings.nowMillis() + settings.timeoutMillis();
        loop.submit(CallTarget.ONLY_LOG, limiter, new RouteQuery<>(needsConfirmation, answer, deadlineMillis, future));
        return future;
    }

    private CallTarget targetOf(byte[] request, boolean isQuery) {
        KeyFunctions keys = settings.keys();
        return keys == null || !(target instanceof CallTarget.OnlyLog) ? target : keys.targetOf(request, isQuery);
    }

    // ---- commands ---------------------------------------------------------------------------------------------------

    @Override
    public CompletableFuture<Outcome> execute(byte[] command) {
        return execute(command, defaultTimeout);
    }

    @Override
    public CompletableFuture<Outcome> execute(byte[] command, Duration timeout) {
        long timeoutMillis = Timeouts.millisOf(timeout);
        Outcome refusal = immediateRefusal(command);
        if (refusal != null) {
            return CompletableFuture.completedFuture(loop.outcomes().count(refusal));
        }
        int release = releaseOf(command);
        CallTarget log = targetOf(command, false);
        InFlightLimiter limiter = loop.limiter(log);
        if (!limiter.reserveCommand(command.length)) {
            return CompletableFuture.completedFuture(loop.outcomes().count(TOO_MANY_COMMANDS));
        }
        return enqueue(log, limiter, command, release, settings.nowMillis() + timeoutMillis);
    }

    @Override
    public Outcome executeAndWait(byte[] command, Duration timeout) throws InterruptedException {
        long deadlineMillis = settings.nowMillis() + Timeouts.millisOf(timeout);
        Outcome refusal = immediateRefusal(command);
        if (refusal != null) {
            return loop.outcomes().count(refusal);
        }
        loop.prepareToWait();
        int release = releaseOf(command);
        CallTarget log = targetOf(command, false);
        InFlightLimiter limiter = loop.limiter(log);
        if (!limiter.reserveCommand(command.length, timeout.toNanos())) {
            return loop.outcomes().count(TOO_MANY_COMMANDS);
        }
        try {
            return enqueue(log, limiter, command, release, deadlineMillis).get();
        } catch (ExecutionException impossible) {
            throw new IllegalStateException("the future of a command failed unexpectedly", impossible);
        }
    }

    @Override
    public ReplicatedLog requiringRelease(int release) {
        return new SocketClient(this, release);
    }

    private int releaseOf(byte[] command) {
        return Math.max(releaseMin, settings.requiredRelease().applyAsInt(command));
    }

    private CompletableFuture<Outcome> enqueue(
            CallTarget log, InFlightLimiter limiter, byte[] command, int release, long deadlineMillis) {
        CommandCompletion completion = loop.newCompletion(limiter, command.length);
        var submission = new Call.Submission(command.clone(), deadlineMillis, completion);
        submission.setCondition(release > 1 ? new ReleaseGate.Requirement(release) : null);
        loop.submit(log, limiter, submission);
        return completion.future();
    }

    private @Nullable Outcome immediateRefusal(byte[] command) {
        if (settings.refusesLargerCommands() && command.length > settings.commandBytesMax()) {
            return PublicOutcomes.of(
                    ClientRefusals.tooLarge(command.length, settings.commandBytesMax(), "inFlightBytesMax"), null);
        }
        return loop.isSaturated() ? new Outcome.Refused(Outcome.Reason.OVERLOADED, loop.describeSaturation()) : null;
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
        return submit(command, defaultTimeout);
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command, Duration timeout) {
        return Futures.map(execute(command, timeout), Outcome::resultOrThrow);
    }

    @Override
    public List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands) {
        return submitAll(commands, defaultTimeout);
    }

    @Override
    public List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands, Duration timeout) {
        Timeouts.require("timeout", timeout);
        // The copy rejects a null before any command is submitted.
        return List.copyOf(commands).stream()
                .map(command -> submit(command, timeout))
                .toList();
    }

    @Override
    public byte[] submitAndWait(byte[] command, Duration timeout) {
        return PublicOutcomes.awaitResult(this, command, timeout);
    }

    @Override
    public CompletableFuture<Outcome> ask(CommandToken token, Duration timeout) {
        Objects.requireNonNull(token, "token");
        long timeoutMillis = Timeouts.millisOf(timeout);
        InFlightLimiter limiter = loop.limiter(target);
        if (loop.isSaturated() || !limiter.reserveCommand(0)) {
            String detail = "the client has too many requests in flight; ask again later";
            return CompletableFuture.completedFuture(new Outcome.Unknown(Optional.of(token), detail));
        }
        CommandCompletion completion = loop.newLookup(limiter);
        long deadlineMillis = settings.nowMillis() + timeoutMillis;
        var query = new OutcomeQuery(token.session(), token.boot(), token.sequence(), deadlineMillis, completion);
        // The token's session identifies its group, so any hash slot serves.
        boolean hasKeys = settings.keys() != null && target instanceof CallTarget.OnlyLog;
        loop.submit(hasKeys ? new CallTarget.HashSlot(0) : target, limiter, new Call.Lookup(query));
        return completion.future();
    }

    private void submitUnlimited(CallTarget log, Call request) {
        loop.submit(log, loop.limiter(log), request);
    }

    // ---- reads ------------------------------------------------------------------------------------------------------

    @Override
    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query) {
        return query(level, query, defaultTimeout);
    }

    @Override
    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query, Duration timeout) {
        return query(level, query, timeout, null);
    }

    @Override
    public MemberQueries toOneMember() {
        var series = new NodeAffinity();
        return new MemberQueries() {
            @Override
            public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query, Duration timeout) {
                return SocketClient.this.query(level, query, timeout, series);
            }

            @Override
            public CompletableFuture<?> release(byte[] query, Duration timeout) {
                CallTarget log = targetOf(query, true);
                InFlightLimiter limiter = loop.limiter(log);
                limiter.forceRead();
                long deadlineMillis = settings.nowMillis() + Timeouts.millisOf(timeout);
                return enqueueRead(log, limiter, ReadLevel.LOCAL, query, deadlineMillis, series);
            }

            @Override
            public int member() {
                return series.node();
            }
        };
    }

    private CompletableFuture<ReadResult<byte[]>> query(
            ReadLevel level, byte[] query, Duration timeout, @Nullable NodeAffinity series) {
        Objects.requireNonNull(level, "level");
        Objects.requireNonNull(query, "query");
        long timeoutMillis = Timeouts.millisOf(timeout);
        CallTarget log = targetOf(query, true);
        InFlightLimiter limiter = loop.limiter(log);
        if (loop.isSaturated() || !limiter.reserveRead()) {
            return CompletableFuture.failedFuture(loop.tooManyReads());
        }
        return enqueueRead(log, limiter, level, query, settings.nowMillis() + timeoutMillis, series);
    }

    @Override
    public ReadResult<byte[]> queryAndWait(ReadLevel level, byte[] query, Duration timeout)
            throws InterruptedException {
        Objects.requireNonNull(level, "level");
        Objects.requireNonNull(query, "query");
        long deadlineMillis = settings.nowMillis() + Timeouts.millisOf(timeout);
        if (loop.isSaturated()) {
            throw loop.tooManyReads();
        }
        loop.prepareToWait();
        CallTarget log = targetOf(query, true);
        InFlightLimiter limiter = loop.limiter(log);
        if (!limiter.reserveRead(timeout.toNanos())) {
            throw loop.tooManyReads();
        }
        try {
            return enqueueRead(log, limiter, level, query, deadlineMillis, null).get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof PaxosException refused) {
                throw refused;
            }
            throw new IllegalStateException("the future of a read failed unexpectedly", failed);
        }
    }

    @Override
    public Watch watch(byte[] query, Consumer<ReadResult<byte[]>> listener) {
        CallTarget log = targetOf(query, true);
        Consumer<RemoteWatch> report = changed -> submitUnlimited(log, new Call.WatchUpdate(changed));
        RemoteWatch watch = new RemoteWatch(query.clone(), Objects.requireNonNull(listener, "listener"), report);
        if (watch.admit()) {
            report.accept(watch);
        }
        return watch;
    }

    @Override
    public LogReader reader() {
        return reader.updateAndGet(current -> current.isOutdated() ? new RemoteLogReader(loop, target) : current);
    }

    @Override
    public CompletableFuture<Integer> agreedRelease() {
        if (!(target instanceof CallTarget.OnlyLog)) {
            return ReleaseQuery.ofLog(this::query);
        }
        // A cluster with one log refuses to list groups. The view of a hash slot reaches that log.
        return groupNumbers()
                .handle((numbers, failure) -> {
                    if (failure == null || (failure instanceof RemoteReadException refused && !refused.isTransient())) {
                        return Optional.ofNullable(numbers);
                    }
                    throw new CompletionException(failure);
                })
                .thenCompose(numbers -> numbers.isPresent()
                        ? ReleaseQuery.lowestOf(group -> log(group)::query, numbers.get())
                        : ReleaseQuery.ofLog(views.ofHashSlot(0)::query));
    }

    @Override
    public boolean awaitRelease(int release, Duration timeout) throws InterruptedException {
        loop.prepareToWait();
        return ReleaseQuery.await(this::agreedRelease, release, timeout);
    }

    private CompletableFuture<ReadResult<byte[]>> enqueueRead(
            CallTarget log,
            InFlightLimiter limiter,
            ReadLevel level,
            byte[] query,
            long deadlineMillis,
            @Nullable NodeAffinity series) {
        CompletableFuture<ReadResult<byte[]>> future = new CompletableFuture<>();
        if (!loop.tryHoldQuery(query.length, future)) {
            limiter.releaseRead();
            return CompletableFuture.failedFuture(
                    ReadFailures.failed(ReadRefusal.OVERLOADED, HeapBudget.QUERIES.describeRefusal()));
        }
        var read = new PendingRead(level, query.clone(), deadlineMillis, future);
        loop.submit(log, limiter, series == null ? read : read.within(series));
        return future;
    }

    // ---- status and lifecycle ---------------------------------------------------------------------------------------

    @Override
    public void awaitReady(Duration timeout) {
        ReadyWaiter waiter =
                new ReadyWaiter(settings.nowMillis() + Timeouts.millisOf(timeout), new CompletableFuture<>());
        loop.prepareToWait();
        submitUnlimited(target, waiter);
        waiter.await();
    }

    @Override
    public Optional<NodeId> leader() {
        return loop.leader(target);
    }

    @Override
    public Duration defaultTimeout() {
        return defaultTimeout;
    }

    @Override
    public void prepareToWait() {
        loop.prepareToWait();
    }

    @Override
    public MachineServices services(Supplier<MachineServices> first) {
        checkArgument(target instanceof CallTarget.OnlyLog, "tables run on one log; pass the client itself");
        return Objects.requireNonNull(services.updateAndGet(known -> known != null ? known : first.get()));
    }

    private MachineServices attachedServices() {
        return Objects.requireNonNullElse(services.get(), MachineServices.NONE);
    }

    @Override
    public void finishWork() {
        attachedServices().finishWork();
    }

    @Override
    public Map<String, Long> counterValues() {
        return loop.outcomes().values();
    }

    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    @Override
    public void close(Duration timeout) {
        if (!(target instanceof CallTarget.OnlyLog)) {
            return;
        }
        if (!loop.isOnEventLoop()) {
            finishWork();
        }
        attachedServices().abandonWork();
        CompletableFuture<Void> closed = loop.close(timeout);
        if (loop.isOnEventLoop()) {
            var _ = closed.thenRun(loop::shutDown);
            return;
        }
        CallbackDispatcher.beforeBlocking();
        try {
            closed.get(timeout.toMillis() + CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException stuck) {
            LOG.warn("{} did not close in time", settings.name(), stuck);
        }
        loop.shutDown();
    }

    @Override
    public String toString() {
        return "client " + settings + (target instanceof CallTarget.OnlyLog ? "" : " for " + target);
    }
}
