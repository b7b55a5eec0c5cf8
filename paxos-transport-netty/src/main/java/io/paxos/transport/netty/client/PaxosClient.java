// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.CommandToken;
import io.paxos.LogReader;
import io.paxos.NoLeaderException;
import io.paxos.NodeClosedException;
import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.ReadLevel;
import io.paxos.ReadRefusal;
import io.paxos.ReadResult;
import io.paxos.ReplicatedGroups;
import io.paxos.ReplicatedLog;
import io.paxos.UnknownOutcomeException;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.facade.PublicOutcomes;
import io.paxos.internal.facade.ReleaseQuery;
import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.facade.TransactionBuilder;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client of a replicated log in other processes.
 * <pre>{@code
 * PaxosClient client = PaxosClient.builder()
 *         .address("a.example", 7400).address("b.example", 7400).address("c.example", 7400)
 *         .connect();
 * Outcome outcome = client.executeAndWait(command, Duration.ofSeconds(5));
 * }</pre>
 *
 * <p>Each command takes effect at most once, and in the order of the calls. If a connection, a node or the leader
 * fails, the client retries until the command's deadline. The cluster detects duplicates through a <em>session</em>
 * that it keeps for each client. If the session expires, the client opens a new one, and repeats the commands that
 * certainly had no effect. It reports the others as unknown.
 *
 * <p>The client connects to every node that it knows. It prefers the leader for commands and for reads that the leader
 * must confirm. It spreads other reads over all nodes.
 *
 * <p>A cluster restored from a backup under another name may take over the configured addresses. The client then starts
 * a new session there. It reports the commands in flight as unknown. {@link PaxosClientBuilder#cluster} prevents this
 * change.
 *
 * <p>In a cluster with groups, use {@link #forKey(byte[])} or {@link #log}. This client then refuses commands and
 * reads of its own, unless it has {@link PaxosClientBuilder#keys(Function)}.
 *
 * <p>Thread-safe: share one client in the whole application. Futures complete on the
 * {@link PaxosClientBuilder#executor}. Their callbacks may block, and may call the client. A timeout outside the range
 * of 1 ms to 1 day causes an {@link IllegalArgumentException}.
 */
public final class PaxosClient implements ReplicatedLog, ReplicatedGroups, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PaxosClient.class);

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

    /** The release that each command of this view needs at least. */
    private final int releaseMin;

    PaxosClient(ClientSettings settings) {
        this(settings, new ClientLoop(settings), CallTarget.ONLY_LOG, null);
        loop.start();
    }

    /** @param views null for the client that the builder creates */
    private PaxosClient(ClientSettings settings, ClientLoop loop, CallTarget target, @Nullable ClientViews views) {
        this.settings = settings;
        this.defaultTimeout = Duration.ofMillis(settings.timeoutMillis());
        this.loop = loop;
        this.target = target;
        this.views = views != null ? views : new ClientViews(this::newView);
        this.reader = new AtomicReference<>(new RemoteLogReader(loop, target));
        this.releaseMin = 0;
    }

    private PaxosClient(PaxosClient original, int releaseMin) {
        this.settings = original.settings;
        this.defaultTimeout = original.defaultTimeout;
        this.loop = original.loop;
        this.target = original.target;
        this.views = original.views;
        this.reader = original.reader;
        this.releaseMin = releaseMin;
    }

    private PaxosClient newView(CallTarget viewTarget) {
        return new PaxosClient(settings, loop, viewTarget, views);
    }

    /** Returns a builder for a client. */
    public static PaxosClientBuilder builder() {
        return new PaxosClientBuilder();
    }

    // ---- groups -----------------------------------------------------------------------------------------------------

    /**
     * Returns a client for the group that owns the key; see {@link HashSlots}. In a cluster with one log, it uses that
     * log. Never blocks, and is cheap enough for each call. {@link #log} describes the result.
     *
     * <p>Its commands, queries and watches follow the key through a split. Commands of one hash slot keep their order.
     */
    @Override
    public PaxosClient forKey(byte[] key) {
        return views.ofHashSlot(HashSlots.of(key));
    }

    /** Same as {@link #forKey(byte[])}, for the key's UTF-8 bytes. */
    @Override
    public PaxosClient forKey(String key) {
        return views.ofHashSlot(HashSlots.of(key));
    }

    /**
     * Returns a client for one group of a {@link io.paxos.PaxosHost}'s cluster. Never blocks. The result shares this
     * client's threads and connections, and ends with it. Closing the result has no effect.
     *
     * <p>All clients of a group share one session, which follows the group's moves. Order and the limits for calls in
     * flight hold per group. After a restore of the group, its commands in flight are unknown. If the group does not
     * exist, commands are refused as {@code INVALID}, and other calls fail. The same holds for a key that a split has
     * given to another group.
     *
     * @param group from 1 to 1,000,000
     */
    @Override
    public PaxosClient log(int group) {
        return views.ofGroup(group);
    }

    /**
     * Lists the groups, as {@link ReplicatedGroups#groupNumbers} describes. Every login may call this.
     *
     * @return fails with a {@link NoLeaderException} after the {@link PaxosClientBuilder#timeout}. In a cluster with
     *     one log, it fails with a {@link RemoteReadException} that is not transient
     */
    @Override
    public CompletableFuture<List<Integer>> groupNumbers() {
        return queryRoutes(true, RouteTable::groupNumbers);
    }

    @Override
    public CompletableFuture<Map<Integer, Integer>> groupRoots() {
        return queryRoutes(true, RouteTable::groupRoots);
    }

    /**
     * Returns the number of the group that owns the key. Only a split changes the answer, so it needs no quorum.
     * The client answers from its routes, which it reloads twice a second.
     *
     * @return fails like {@link #groupNumbers}, and also permanently if no group owns keys
     */
    public CompletableFuture<Integer> groupOf(byte[] key) {
        int hashSlot = HashSlots.of(key);
        return queryRoutes(false, table -> table.requireOwnerOf(hashSlot));
    }

    /** Same as {@link #groupOf(byte[])}, for the key's UTF-8 bytes. */
    public CompletableFuture<Integer> groupOf(String key) {
        return groupOf(key.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Begins a transaction. {@link Transaction#add(byte[])} needs {@link PaxosClientBuilder#keys(Function)}. The login
     * needs the right to write in each of its groups. A cluster with one log refuses it as {@code INVALID}.
     *
     * <p>{@link PaxosClientBuilder#inFlightCommandsMax} and {@link PaxosClientBuilder#inFlightBytesMax} also limit the
     * open transactions of all groups together. {@link #close} waits for the submitted ones, and repeats none.
     */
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

    /** Same as {@link #execute(byte[], Duration)}, with the configured {@link PaxosClientBuilder#timeout}. */
    @Override
    public CompletableFuture<Outcome> execute(byte[] command) {
        return execute(command, defaultTimeout);
    }

    /**
     * Submits a command, and returns its outcome. Never blocks.
     *
     * <p>Beyond {@link PaxosClientBuilder#inFlightCommandsMax} or {@link PaxosClientBuilder#inFlightBytesMax}, the
     * client refuses a command at once as {@code OVERLOADED}. Limit a loop over many commands with a semaphore:
     * <pre>{@code
     * Semaphore inFlight = new Semaphore(1_000);
     * for (byte[] command : commands) {
     *     inFlight.acquire();
     *     client.execute(command).thenAccept(outcome -> {
     *         inFlight.release();
     *         handle(outcome);
     *     });
     * }
     * }</pre>
     *
     * <p>A command that {@link io.paxos.StateMachine#validate} rejects is refused as {@code INVALID}. If the client has
     * sent it over more than one connection, its outcome is unknown instead, because another node may have accepted it.
     *
     * @param command copied before the method returns
     * @param timeout from 1 ms to 1 day. When it expires, a queued command is refused, and a sent one is reported as
     *     unknown
     * @return never completes exceptionally. Cancelling it does not withdraw the command
     */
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

    /**
     * Submits a command, and waits for its outcome. If too many commands are in flight, it first waits for capacity.
     *
     * @throws InterruptedException if the caller was interrupted. The command may still take effect
     */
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
        return new PaxosClient(this, release);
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

    /** Same as {@link #submit(byte[], Duration)}, with the configured {@link PaxosClientBuilder#timeout}. */
    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
        return submit(command, defaultTimeout);
    }

    /**
     * Same as {@link #execute(byte[], Duration)}, but returns only the state machine's result. The documentation of
     * {@code execute} shows how to limit a loop with a semaphore.
     *
     * @return fails with a {@link PaxosException} for every outcome except {@link Outcome.Done}
     */
    @Override
    public CompletableFuture<byte[]> submit(byte[] command, Duration timeout) {
        return Futures.map(execute(command, timeout), Outcome::resultOrThrow);
    }

    /** Same as {@link #submitAll(List, Duration)}, with the configured {@link PaxosClientBuilder#timeout}. */
    @Override
    public List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands) {
        return submitAll(commands, defaultTimeout);
    }

    /**
     * Submits the commands in order, each like {@link #submit(byte[], Duration)}. This is no transaction: each command
     * has its own outcome.
     *
     * @return one future for each command, in the same order
     */
    @Override
    public List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands, Duration timeout) {
        Timeouts.require("timeout", timeout);
        // The copy rejects a null before any command is submitted.
        return List.copyOf(commands).stream()
                .map(command -> submit(command, timeout))
                .toList();
    }

    /**
     * Same as {@link #executeAndWait}, but returns only the state machine's result.
     *
     * @throws PaxosException for every outcome except {@link Outcome.Done}. An interrupted caller gets an
     *     {@link UnknownOutcomeException}, and keeps its interrupt status
     */
    @Override
    public byte[] submitAndWait(byte[] command, Duration timeout) {
        return PublicOutcomes.awaitResult(this, command, timeout);
    }

    /**
     * Asks for the outcome of a command that this client reported as unknown. The client keeps sending such commands,
     * and stores the last 1,024 outcomes that arrived after their timeout.
     *
     * @param token from {@link Outcome.Unknown}
     * @return never completes exceptionally. It is {@link Outcome.Unknown} again if the client learns nothing in time
     */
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

    /** Same as {@link #query(ReadLevel, byte[], Duration)}, with the configured {@link PaxosClientBuilder#timeout}. */
    @Override
    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query) {
        return query(level, query, defaultTimeout);
    }

    /**
     * Queries the state machine of a node, without writing to the log. A query can overtake commands in flight. To see
     * the effect of a command, wait for its outcome, and then read linearizably or with {@code ReadLevel.atLeast} and
     * the command's log position.
     *
     * @param query copied before the method returns. It must fit into a frame of the node, 4 MiB by default
     * @return fails with a {@link RemoteReadException} if there is no answer
     */
    @Override
    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query, Duration timeout) {
        Objects.requireNonNull(level, "level");
        Objects.requireNonNull(query, "query");
        long timeoutMillis = Timeouts.millisOf(timeout);
        CallTarget log = targetOf(query, true);
        InFlightLimiter limiter = loop.limiter(log);
        if (loop.isSaturated() || !limiter.reserveRead()) {
            return CompletableFuture.failedFuture(loop.tooManyReads());
        }
        return enqueueRead(log, limiter, level, query, settings.nowMillis() + timeoutMillis);
    }

    /**
     * Queries the state machine, and waits for the answer. If too many reads are in flight, it first waits for
     * capacity.
     *
     * @throws RemoteReadException if there is no answer
     * @throws InterruptedException if the caller was interrupted
     */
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
            return enqueueRead(log, limiter, level, query, deadlineMillis).get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof PaxosException refused) {
                throw refused;
            }
            throw new IllegalStateException("the future of a read failed unexpectedly", failed);
        }
    }

    /**
     * Calls the listener with the current answer to a query, and again whenever the answer changes. Never blocks.
     * <pre>{@code
     * QueryWatch watch = client.watch(query, result -> show(result.value()));
     * }</pre>
     *
     * <p>{@link ReplicatedLog#watch} describes the answers. The watch continues after reconnects and leader changes.
     * The node pushes the answers.
     *
     * <p>A client can have 1,024 watches. Together, their queries must fit into a frame of the node.
     *
     * @param query for {@link io.paxos.StateMachine#query}; copied before the method returns
     * @param listener runs on the {@link PaxosClientBuilder#executor}, one call at a time, and may block
     * @return the handle that closes the watch, and reports its failure
     */
    @Override
    public QueryWatch watch(byte[] query, Consumer<ReadResult<byte[]>> listener) {
        CallTarget log = targetOf(query, true);
        Consumer<RemoteWatch> report = changed -> submitUnlimited(log, new Call.WatchUpdate(changed));
        RemoteWatch watch = new RemoteWatch(query.clone(), Objects.requireNonNull(listener, "listener"), report);
        if (watch.admit()) {
            report.accept(watch);
        }
        return new QueryWatch(watch);
    }

    /**
     * Returns the reader of the log. The endpoints need {@link NettyClientEndpointBuilder#logReads}. If no node serves
     * its log, calls fail with a {@link RemoteReadException} that is not transient.
     *
     * <p>The reader stays with one node, preferably not the leader. After a failure, it asks the next node, until the
     * wait and the {@link PaxosClientBuilder#timeout} have passed. It reports a trimmed position only if no connected
     * node has it. Holds and releases go to all nodes, and again after each reconnect.
     *
     * <p>A reader never follows the client to another log, as after a restore. Once it has failed with an
     * {@link io.paxos.OtherLogException}, this method returns a new reader. That one has no holds.
     * After a split, the client of a key also returns a new reader, and the earlier one stays with its group.
     *
     * <p>Each call counts towards {@link PaxosClientBuilder#inFlightReadsMax}. At most 12 reads wait at each node.
     * Further reads alternate with them, and can see an entry some seconds late.
     */
    @Override
    public LogReader reader() {
        return reader.updateAndGet(current -> current.isOutdated() ? new RemoteLogReader(loop, target) : current);
    }

    /** Reads the lowest agreed release of all groups. The view of a group or a key reads that of its own group. */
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
            CallTarget log, InFlightLimiter limiter, ReadLevel level, byte[] query, long deadlineMillis) {
        CompletableFuture<ReadResult<byte[]>> future = new CompletableFuture<>();
        if (!loop.tryHoldQuery(query.length, future)) {
            limiter.releaseRead();
            return CompletableFuture.failedFuture(
                    ReadFailures.failed(ReadRefusal.OVERLOADED, HeapBudget.QUERIES.describeRefusal()));
        }
        loop.submit(log, limiter, new PendingRead(level, query.clone(), deadlineMillis, future));
        return future;
    }

    // ---- status and lifecycle ---------------------------------------------------------------------------------------

    /**
     * Waits until the client is connected to a node that knows a leader. Commands and reads wait for that anyway. Call
     * this method to detect a wrong address or certificate at startup. In a cluster with groups, the client from the
     * builder waits only until it knows the groups.
     *
     * @param timeout from 1 ms to 1 day
     * @throws NoLeaderException if the time is up, or the caller was interrupted. The message has the last failure of
     *     each address
     * @throws LoginRefusedException if every node refuses the login
     * @throws NodeClosedException if the client is closed
     */
    @Override
    public void awaitReady(Duration timeout) {
        ReadyWaiter waiter =
                new ReadyWaiter(settings.nowMillis() + Timeouts.millisOf(timeout), new CompletableFuture<>());
        loop.prepareToWait();
        submitUnlimited(target, waiter);
        waiter.await();
    }

    /** Returns the connected node that reports itself as leader. The information can be out of date. */
    @Override
    public Optional<NodeId> leader() {
        return loop.leader(target);
    }

    /**
     * Returns totals for monitoring: {@code commands.done}, {@code commands.refused} and {@code commands.unknown}. They
     * cover all groups, and omit transactions. No value decreases. Any thread may call this method.
     */
    public Map<String, Long> counterValues() {
        return loop.outcomes().values();
    }

    /** Same as {@link #close(Duration)}, with a timeout of five seconds. */
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    /**
     * Refuses new commands, waits for the pending ones, and closes the session and the connections. After the timeout,
     * queued commands are refused, and sent ones are reported as unknown. Pending reads fail. Idempotent.
     *
     * <p>On the client's I/O thread, the method returns at once, and the client closes in the background.
     */
    public void close(Duration timeout) {
        if (!(target instanceof CallTarget.OnlyLog)) {
            return;
        }
        CompletableFuture<Void> closed = loop.close(timeout);
        if (loop.isOnEventLoop()) {
            var unused = closed.thenRun(loop::shutDown);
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
