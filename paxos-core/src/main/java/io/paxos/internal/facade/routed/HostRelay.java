// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import io.paxos.CommandToken;
import io.paxos.InvalidCommandException;
import io.paxos.NoLeaderException;
import io.paxos.NodeClosedException;
import io.paxos.NodeFailedException;
import io.paxos.OtherLogException;
import io.paxos.OverloadedException;
import io.paxos.PaxosException;
import io.paxos.ReadLevel;
import io.paxos.ReadRefusedException;
import io.paxos.ReadTimedOutException;
import io.paxos.ReplicatedGroups;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.UserFailures;
import io.paxos.internal.base.jvm.CommandFuture;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.facade.TransactionBuilder;
import io.paxos.internal.facade.host.GroupSplits;
import io.paxos.internal.facade.host.HostConfiguration;
import io.paxos.internal.facade.host.HostRuntime;
import io.paxos.internal.facade.node.NodeWatch;
import io.paxos.internal.facade.node.OutcomeMapper;
import io.paxos.internal.group.sender.TransactionPort;
import io.paxos.internal.group.sender.TransactionRun;
import io.paxos.internal.host.agent.HostedNode;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.host.relay.AnswerLimit;
import io.paxos.internal.host.relay.Relay;
import io.paxos.internal.host.relay.RelayCall;
import io.paxos.internal.host.relay.ReplicaCall;
import io.paxos.internal.host.runtime.RelayThread;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.callback.HeapBudget;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.OutcomeQuery;
import io.paxos.internal.node.client.PendingCommand;
import io.paxos.internal.node.driver.command.SubmissionLimiter;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transaction.TransactionOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Gives the {@link Relay} of a host its thread, its limits, and the executor of its futures. Thread-safe. */
public final class HostRelay implements RelayThread.Work, TransactionBuilder.Runner {

    /** Maximum number of open reads of all groups together. */
    private static final int CALLS_MAX = 65_536;

    final HostRuntime<?> host;
    final Semaphore watchCapacity = new Semaphore(NodeWatch.WATCHES_MAX);
    final OutcomeMapper outcomes;

    private final RelayThread thread;
    private final CallbackDispatcher callbacks;
    private final RelayedResults results;
    private final Map<Integer, RelayedLog> logs = new ConcurrentHashMap<>();
    private final SubmissionLimiter allCommands;
    private final SubmissionLimiter allCalls;
    private final SubmissionLimiter transactions;
    private final TimedOutCommands timedOut;
    private final AtomicLong lastCallId = new AtomicLong();

    /** The completions of the current run. Only the relay's inputs and runs use this list. */
    private List<Runnable> completions = new ArrayList<>();

    /** The latest time that the relay has seen. It is used like {@link #completions}. */
    private long runMillis = Long.MIN_VALUE;

    public HostRelay(HostRuntime<?> host, HostConfiguration<?> configuration) {
        this.host = host;
        this.outcomes = new OutcomeMapper(() -> host.placementNode().health());
        this.thread = new RelayThread(configuration.node().toString(), this);
        this.results = new RelayedResults(thread);
        this.callbacks = new CallbackDispatcher(
                "paxos-" + configuration.node() + "-relay", configuration.relayExecutor(), this::onFailure);
        this.allCommands = new SubmissionLimiter(Integer.MAX_VALUE, configuration.backlogBytesMax());
        this.allCalls = new SubmissionLimiter(CALLS_MAX, configuration.backlogBytesMax());
        this.transactions = new SubmissionLimiter(CALLS_MAX, configuration.backlogBytesMax());
        this.timedOut = new TimedOutCommands(
                allCommands, (group, query) -> execute(() -> host.core.relay().query(group, query)));
    }

    public RelayedLog log(int group) {
        RelayedLog known = logs.get(group);
        if (known != null) {
            return known;
        }
        AllowedRange.require("group", group, 1, PlacementSettings.GROUP_NUMBER_MAX);
        return logs.computeIfAbsent(group, number -> new RelayedLog(this, number));
    }

    /** See {@link ReplicatedGroups#groupNumbers}. */
    public CompletableFuture<List<Integer>> groupNumbers() {
        return listGroups(roots -> List.copyOf(roots.keySet()));
    }

    /**
     * Lists the groups, after a linearizable read of the placement.
     *
     * @param answer gets the root of each group, in ascending order of the groups
     */
    public <T> CompletableFuture<T> listGroups(Function<Map<Integer, Integer>, T> answer) {
        return Futures.map(host.placementNode().read(ReadLevel.LINEARIZABLE, host::placement), read -> {
            if (read.value().settings() == null) {
                throw new NoLeaderException("the cluster has not planned its groups yet");
            }
            Map<Integer, Integer> roots = new TreeMap<>();
            read.value().groups().values().stream()
                    .filter(group -> !group.isUnborn())
                    .map(GroupRecord::number)
                    .forEach(group -> roots.put(group, GroupSplits.rootOf(group, read.value())));
            return answer.apply(roots);
        });
    }

    public void execute(Runnable input) {
        thread.execute(input);
    }

    public void runCallback(Runnable callback) {
        callbacks.execute(callback);
    }

    public AnswerLimit answerLimit() {
        return results;
    }

    // ---- commands ----

    boolean reserveCommand(SubmissionLimiter ofGroup, int bytes) {
        return reserve(ofGroup, allCommands, bytes);
    }

    /** Callbacks that wait for capacity would take the last threads of a saturated pool, which deliver results. */
    boolean refusesWaiting() {
        return host.end() != null || callbacks.isSaturated();
    }

    CommandOutcome refusalOfCommand(int group) {
        return new CommandOutcome.Refused(CommandOutcome.Reason.OVERLOADED, overloadOf("commands", group));
    }

    /**
     * Submits a reserved command, and passes its outcome to the completion on the executor. The array must not change.
     *
     * @param hashSlot the command follows this hash slot through splits; -1 if it must stay in the group
     */
    void submit(
            int group,
            int hashSlot,
            SubmissionLimiter ofGroup,
            byte[] command,
            long deadlineMillis,
            Consumer<CommandOutcome> completion) {
        long nowMillis = RelayThread.nowMillis();
        var pending = new PendingCommand(command, deadlineMillis, outcome -> {
            if (outcome instanceof CommandOutcome.Unknown unknown) {
                timedOut.add(group, unknown, command.length);
            }
            complete(outcome, kept -> {
                ofGroup.release(command.length);
                if (!(kept instanceof CommandOutcome.Unknown)) {
                    allCommands.release(command.length);
                }
                completion.accept(kept);
            });
        });
        Runnable input = hashSlot < 0
                ? () -> host.core.relay().submit(group, pending, advanceTo(nowMillis))
                : () -> host.core.relay().submitToOwner(hashSlot, pending, advanceTo(nowMillis));
        if (allCommands.commands() == 1) {
            thread.executeAndRun(input);
        } else {
            thread.execute(input); // The relay's thread collects the commands of a busy host into batches.
        }
    }

    /** Queues the outcome for the executor. A command in the log stays applied, even if its result does not fit. */
    private void complete(CommandOutcome outcome, Consumer<CommandOutcome> completion) {
        CommandOutcome kept = results.waiting.tryKeep(outcome.resultBytes()) ? outcome : outcome.withoutResult();
        completions.add(results.holdDuring(() -> completion.accept(kept), kept.resultBytes()));
    }

    private String overloadOf(String requests, int group) {
        if (results.lacksSpace()) {
            return HeapBudget.RESULTS.describeRefusal();
        }
        return "too many " + requests + " or callbacks of this host are in progress, for group " + group
                + " or for all groups; try again later. The limits in bytes are backlogBytesMax and submittedBytesMax";
    }

    /** Returns whether the host refuses every new call, because the callbacks of earlier ones block. */
    public boolean areCallbacksBlocked() {
        return callbacks.isSaturated() || results.lacksSpace();
    }

    /** While all threads for callbacks are blocked, a new request could be what one of them waits for. */
    private boolean reserve(SubmissionLimiter ofGroup, SubmissionLimiter ofHost, int bytes) {
        if (areCallbacksBlocked() || !ofGroup.tryReserve(bytes)) {
            return false;
        }
        if (!ofHost.tryReserve(bytes)) {
            ofGroup.release(bytes);
            return false;
        }
        return true;
    }

    /** Returns the commands in flight, including those that have timed out and may still take effect. */
    public int openCommands() {
        return allCommands.commands();
    }

    public int openCalls() {
        return allCalls.commands();
    }

    void ask(int group, CommandToken token, long timeoutMillis, Consumer<CommandOutcome> completion) {
        var query = new OutcomeQuery(
                token.session(),
                token.boot(),
                token.sequence(),
                RelayThread.nowMillis() + timeoutMillis,
                outcome -> complete(outcome, kept -> {
                    allCalls.release(0);
                    completion.accept(kept);
                }));
        if (callbacks.isSaturated() || !allCalls.tryReserve(0)) {
            completion.accept(new CommandOutcome.Unknown(
                    token.session(), token.boot(), token.sequence(), overloadOf("reads", group), false));
        } else {
            execute(() -> host.core.relay().query(group, query));
        }
    }

    // ---- transactions ----

    @Override
    public List<byte[]> keysOf(byte[] command) {
        return host.relayMachineOf(1).keysOf(command);
    }

    @Override
    public Duration defaultTimeout() {
        return host.configuration.submitTimeout();
    }

    /** A host asks its own state machines for the releases. */
    @Override
    public TransactionPort port(ToIntFunction<byte[]> declared) {
        return port();
    }

    public TransactionPort port() {
        return host.core.relay().exchange().transactions();
    }

    @Override
    public boolean start(TransactionRun run, int bytes, long timeoutMillis, Consumer<TransactionOutcome> completion) {
        if (!reserve(transactions, allCommands, bytes)) {
            return false;
        }
        executeInExchange(() -> run.start(
                timeoutMillis,
                outcome -> completions.add(() -> {
                    run.groupsWrittenBy(outcome)
                            .forEach(group -> log(group).seen.onUnplacedWrite());
                    transactions.release(bytes);
                    allCommands.release(bytes);
                    completion.accept(outcome);
                })));
        return true;
    }

    /** Runs the action where it may use the host's {@code RelayedExchange}. */
    public void executeInExchange(Runnable action) {
        thread.executeAndRun(() -> host.core.relay().exchange().execute(action));
    }

    // ---- calls ----

    /** First asks every group whether it could rise, because one risen group already prevents a rollback. */
    public CompletableFuture<Void> confirmRelease(int release, Duration timeout) {
        AllowedRange.require("release", release, 1, Integer.MAX_VALUE);
        long deadlineMillis = RelayThread.nowMillis() + Timeouts.millisOf(timeout);
        CompletableFuture<Void> done = new CommandFuture<>(); // A derived future would wrap failures.
        var _ = groupNumbers()
                .thenCompose(groups -> confirmIn(groups, ReplicaCall.confirmRelease(release, true), deadlineMillis)
                        .thenCompose(
                                none -> confirmIn(groups, ReplicaCall.confirmRelease(release, false), deadlineMillis)))
                .handle((none, thrown) ->
                        thrown == null ? done.complete(null) : done.completeExceptionally(thrown.getCause()));
        return done;
    }

    private CompletableFuture<Void> confirmIn(List<Integer> groups, ReplicaCall<String> call, long deadlineMillis) {
        long timeoutMillis = Math.max(1, deadlineMillis - RelayThread.nowMillis());
        return CompletableFuture.allOf(groups.stream()
                .map(group -> call(
                                new Destination(group, FoundingId.NONE, NodeId.NONE, log(group).calls),
                                call,
                                timeoutMillis)
                        .thenAccept(refusal -> {
                            if (!refusal.isEmpty()) {
                                throw new InvalidCommandException(refusal + ", for group " + group);
                            }
                        }))
                .toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Where a call goes.
     *
     * @param founding see {@link RelayCall#founding}
     * @param host see {@link RelayCall#host}
     * @param limiter the limit of the group's open calls
     */
    record Destination(int group, FoundingId founding, NodeId host, SubmissionLimiter limiter) {}

    /** Returns the decoded answer, or a {@link PaxosException}. Cancelling the future ends the call. */
    <T> CompletableFuture<T> call(Destination to, ReplicaCall<T> call, long timeoutMillis) {
        byte[] request = call.request();
        if (!reserve(to.limiter, allCalls, request.length)) {
            return CompletableFuture.failedFuture(new OverloadedException(overloadOf("reads", to.group)));
        }
        CompletableFuture<T> answer = new CompletableFuture<>();
        AtomicBoolean isOpen = new AtomicBoolean(true);
        long nowMillis = RelayThread.nowMillis();
        var relayed = new RelayCall(
                lastCallId.incrementAndGet(),
                to.group,
                to.founding,
                to.host,
                request,
                call.waitMillis(),
                nowMillis + call.waitMillis() + timeoutMillis,
                result -> completeCall(result, kept -> {
                    if (isOpen.getAndSet(false)) {
                        releaseCall(to, request);
                        complete(answer, call, to, kept);
                    }
                }));
        execute(() -> host.core.relay().call(relayed, advanceTo(nowMillis)));
        var _ = answer.whenComplete((value, thrown) -> {
            if (isOpen.getAndSet(false)) {
                releaseCall(to, request);
                execute(() -> host.core.relay().cancel(relayed));
            }
        });
        return answer;
    }

    /** Queues the result for the executor. The completion gets null if the answer does not fit. */
    private void completeCall(RelayCall.Result result, Consumer<RelayCall.@Nullable Result> completion) {
        int bytes = result instanceof RelayCall.Answered answered ? answered.answer().length : 0;
        completions.add(
                results.waiting.tryKeep(bytes)
                        ? results.holdDuring(() -> completion.accept(result), bytes)
                        : () -> completion.accept(null));
    }

    private void releaseCall(Destination to, byte[] request) {
        to.limiter.release(request.length);
        allCalls.release(request.length);
    }

    private <T> void complete(
            CompletableFuture<T> answer, ReplicaCall<T> call, Destination to, RelayCall.@Nullable Result result) {
        switch (result) {
            case RelayCall.Answered answered -> {
                try {
                    answer.complete(call.decode(answered, CallValues::exceptionOf));
                } catch (RuntimeException refusal) {
                    answer.completeExceptionally(refusal);
                }
            }
            case RelayCall.Unanswered unanswered ->
                answer.completeExceptionally(new ReadTimedOutException(unanswered.reason()));
            case RelayCall.OtherLog other ->
                answer.completeExceptionally(new OtherLogException(to.founding, other.actual()));
            case RelayCall.NoGroup none -> answer.completeExceptionally(new ReadRefusedException(none.reason()));
            case null -> answer.completeExceptionally(new OverloadedException(HeapBudget.RESULTS.describeRefusal()));
            default -> answer.completeExceptionally(stopException());
        }
    }

    /** Returns why the host has stopped. */
    PaxosException stopException() {
        HostedNode.Failure failure = host.core.failure();
        return failure == null
                ? new NodeClosedException("the host was closed")
                : new NodeFailedException(failure.reason(), UserFailures.ifOpen(failure.cause()), false);
    }

    // ---- the relay's thread ----

    /** Returns the time for the relay, which must never decrease. A caller's own time can be older. */
    private long advanceTo(long callerMillis) {
        runMillis = Math.max(runMillis, callerMillis);
        return runMillis;
    }

    @Override
    public long run(long nowMillis) {
        long dueMillis = host.core.relay().run(advanceTo(nowMillis));
        results.afterRun(host.core.relay());
        if (!completions.isEmpty()) {
            List<Runnable> due = completions;
            completions = new ArrayList<>(due.size());
            callbacks.executeAll(due);
        }
        return dueMillis;
    }

    @Override
    public void close() {
        host.core.relay().close();
        run(RelayThread.nowMillis());
        logs.values().forEach(RelayedLog::onHostEnded);
        callbacks.close();
        results.close();
    }

    @Override
    public void onFailure(Throwable thrown) {
        host.core.onFailure(thrown);
    }

    /** Ends all requests, without waiting. */
    public void requestClose() {
        thread.close();
    }
}
