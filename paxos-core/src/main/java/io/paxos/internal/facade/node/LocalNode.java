// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import static io.paxos.internal.facade.ApiAccess.api;

import io.paxos.DiskStateMachine;
import io.paxos.LeaderTask;
import io.paxos.LogReader;
import io.paxos.MembershipChange;
import io.paxos.MembershipOutcome;
import io.paxos.MembershipStatus;
import io.paxos.NodeAwareStateMachine;
import io.paxos.NodeCounts;
import io.paxos.NodeEnd;
import io.paxos.NodeFailedException;
import io.paxos.NodeHealth;
import io.paxos.NodeStatus;
import io.paxos.NodeTimings;
import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.Watch;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.health.ProblemCode;
import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.facade.backup.ServedBackup;
import io.paxos.internal.group.GroupRules;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.failure.FailureView;
import io.paxos.internal.node.runtime.NodeRuntime;
import io.paxos.internal.node.runtime.WallClock;
import io.paxos.internal.node.runtime.report.CommandMeter;
import io.paxos.internal.node.runtime.report.ProtocolMeter;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.transport.RestartHazard;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link PaxosNode}, whose methods state the contracts. Translates each call for the {@link NodeRuntime}.
 * Thread-safe.
 */
public final class LocalNode {
    private final CheckedConfiguration configuration;
    private final NodeRuntime runtime;
    private final GroupRules rules;
    private final boolean isHosted;
    final OutcomeMapper outcomeMapper;
    public final CommandSubmitter submitter;
    public final MachineKeys keys;
    public final CommandValidator validator;
    public final NodeLogReader logReader;
    public final NodeClientGateway gateway;
    public final ServedBackup servedBackup = new ServedBackup(this);
    private final StatusSource statusSource;
    private final Semaphore watchCapacity = new Semaphore(NodeWatch.WATCHES_MAX);

    public LocalNode(CheckedConfiguration configuration, StartedLog started, boolean isHosted) {
        this.isHosted = isHosted;
        this.configuration = configuration;
        this.runtime = started.runtime();
        this.rules = started.rules();
        this.statusSource = new StatusSource(runtime, configuration.transport());
        this.outcomeMapper = new OutcomeMapper(this::health);
        this.keys = new MachineKeys(configuration, runtime, rules);
        this.validator = new CommandValidator(configuration.stateMachine(), keys, runtime);
        this.submitter = new CommandSubmitter(configuration, runtime, outcomeMapper, validator);
        this.logReader = new NodeLogReader(this);
        this.gateway = new NodeClientGateway(this);
        runtime.tasks().include(MonitoredTask.ENDPOINT, gateway::endpointProblems);
    }

    /** Starts a node that belongs to no host. */
    public static LocalNode start(CheckedConfiguration configuration) {
        return new LocalNode(configuration, NodeStarter.start(configuration), false);
    }

    /** Makes the calls of {@link NodeAwareStateMachine}, if the state machine is one. */
    public void introduceToMachine(PaxosNode node) {
        if (configuration.stateMachine() instanceof NodeAwareStateMachine machine) {
            try {
                machine.onStart(node);
            } catch (RuntimeException | Error thrown) {
                runtime.close();
                throw thrown;
            }
            runtime.runAtEnd(() -> machine.onEnd(endOf(Objects.requireNonNull(runtime.stopOutcome()))));
            runtime.tasks().include(MonitoredTask.STATE_MACHINE, () -> problemsOf(machine));
        }
    }

    private static List<String> problemsOf(NodeAwareStateMachine machine) {
        try {
            return List.copyOf(machine.problems());
        } catch (RuntimeException thrown) {
            return List.of("problems() of the state machine has thrown a "
                    + thrown.getClass().getName());
        }
    }

    public CheckedConfiguration configuration() {
        return configuration;
    }

    public NodeRuntime runtime() {
        return runtime;
    }

    public GroupRules rules() {
        return rules;
    }

    public NodeId node() {
        return configuration.node();
    }

    // ---- commands and reads ----

    public byte[] submitAndWait(byte[] command, Duration timeout, CommandSubmitter.Intake intake) {
        prepareToBlock();
        try {
            return submitter.submit(command, timeout, intake).get();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            NodeStatus status = status();
            MemberId self = new MemberId(status.node(), status.incarnation());
            throw api().unknownOutcome(
                            "the caller was interrupted while it waited for the result",
                            SessionId.ofNode(self),
                            status.boot(),
                            CommandOutcome.SEQUENCE_UNKNOWN);
        } catch (ExecutionException failed) {
            throw (PaxosException) failed.getCause();
        }
    }

    /** Precedes a wait for a result of the state machine. */
    public void prepareToBlock() {
        prepareToWaitForLog();
        runtime.requireOutsideStateMachine();
    }

    /** Precedes a wait that can end without the state machine, so that the state machine itself may wait. */
    void prepareToWaitForLog() {
        if (runtime.isCoreHeldByCurrentThread()) {
            throw new IllegalStateException("this thread runs the node and cannot wait for it; chain the next step to"
                    + " the future, or do not use completeInline()");
        }
        CallbackDispatcher.beforeBlocking();
    }

    /** Waits for the outcome of a command that may have waited for capacity. */
    public static Outcome awaitOutcome(CompletableFuture<Outcome> future) throws InterruptedException {
        Outcome outcome = await(future);
        if (outcome instanceof Outcome.Refused refused
                && refused.reason() == Outcome.Reason.OVERLOADED
                && Thread.interrupted()) {
            throw new InterruptedException("the caller was interrupted while it waited for capacity");
        }
        return outcome;
    }

    public static <T> T await(CompletableFuture<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException cause
                    ? cause
                    : new CompletionException(failed.getCause());
        }
    }

    public <R extends @Nullable Object> CompletableFuture<ReadResult<R>> read(ReadLevel level, Supplier<R> reader) {
        return read(level, reader, configuration.submitTimeout());
    }

    public <R extends @Nullable Object> CompletableFuture<ReadResult<R>> read(
            ReadLevel level, Supplier<R> reader, Duration timeout) {
        return read(level, List.of(), 0, reader, timeout);
    }

    private <R extends @Nullable Object> CompletableFuture<ReadResult<R>> read(
            ReadLevel level, List<Integer> pausedHashSlots, int queryBytes, Supplier<R> reader, Duration timeout) {
        long timeoutMillis = Timeouts.millisOf(timeout);
        LocalRead<R> read = new LocalRead<>(reader, queryBytes, outcomeMapper);
        runtime.read(LocalRead.taskOf(level, pausedHashSlots, timeoutMillis, read), true);
        return read.future;
    }

    public void dependOnlyOn(Supplier<List<byte[]>> keys) {
        if (runtime.inFlight().isGuarding()) {
            runtime.inFlight().dependOn(keys.get());
        }
    }

    public CompletableFuture<ReadResult<@Nullable Void>> catchUp() {
        return catchUp(configuration.submitTimeout());
    }

    public CompletableFuture<ReadResult<@Nullable Void>> catchUp(Duration timeout) {
        return this.<@Nullable Void>read(
                ReadLevel.LINEARIZABLE,
                () -> {
                    rules.exchange().reads().useNoKeys();
                    return null;
                },
                timeout);
    }

    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query, Duration timeout) {
        byte[] copy = query.clone();
        return read(
                level,
                keys.hashSlotsToPause(level, List.of(query)),
                copy.length,
                () -> keys.query(copy.clone()),
                timeout);
    }

    public Watch watch(byte[] query, Consumer<ReadResult<byte[]>> listener) {
        byte[] copy = query.clone();
        Supplier<byte[]> reader = () -> keys.query(copy.clone());
        return new NodeWatch(runtime, outcomeMapper, copy.length, reader, Objects.requireNonNull(listener, "listener"))
                .start(watchCapacity);
    }

    public LogReader reader() {
        configuration.requireState();
        return logReader;
    }

    // ---- administration ----

    public Runnable whileLeading(LeaderTask task) {
        return runtime.leaderTasks()
                .add((token, isActive, ended) -> task.start(new TaskLeadership(token, isActive, ended)));
    }

    public CompletableFuture<Long> snapshot() {
        FailureView open = runtime.failure();
        return open == null
                ? runtime.snapshot()
                : CompletableFuture.failedFuture(new IllegalStateException(open.describe()));
    }

    public CompletableFuture<NodeId> transferLeadership(NodeId target) {
        MembershipStatus membership = status().membership();
        List<NodeId> voters = membership.version() == 0 ? configuration.voters() : membership.voters();
        if (target.equals(configuration.node()) || !voters.contains(target)) {
            throw new IllegalArgumentException("target: " + target + " is not one of the other voters of " + voters);
        }
        return runtime.transferLeadership(target);
    }

    public CompletableFuture<MembershipOutcome> changeMembership(MembershipChange change, Duration timeout) {
        requireNotHosted("use addHost, drainHost or moveGroup");
        return new ChangeSubmitter(runtime, configuration.transport()).submit(change, timeout);
    }

    public void close() {
        requireNotHosted("close the host");
        runtime.close();
    }

    private void requireNotHosted(String remedy) {
        if (isHosted) {
            throw new UnsupportedOperationException("this node belongs to a PaxosHost; " + remedy);
        }
    }

    // ---- monitoring ----

    public void awaitReady(Duration timeout) {
        boolean interrupted = false;
        try {
            if (runtime.awaitReady(Timeouts.millisOf(timeout))) {
                return;
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            interrupted = true;
        }
        var stopOutcome = runtime.stopOutcome();
        if (stopOutcome != null) {
            throw OutcomeMapper.stopExceptionOf(stopOutcome);
        }
        throw api().noLeader(outcomeMapper.withHealth(
                interrupted ? "interrupted before the node was ready" : "not ready within " + timeout));
    }

    public NodeEnd awaitEnd() throws InterruptedException {
        return endOf(runtime.awaitEnd());
    }

    private static NodeEnd endOf(CommandOutcome stopOutcome) {
        PaxosException stopReason = OutcomeMapper.stopExceptionOf(stopOutcome);
        return new NodeEnd(
                stopReason instanceof NodeFailedException,
                String.valueOf(stopReason.getMessage()),
                Optional.ofNullable(stopReason.getCause()));
    }

    public boolean needsOperator() {
        return runtime.needsOperator(configuration.stateMachine() instanceof DiskStateMachine);
    }

    public NodeStatus status() {
        return statusSource.get();
    }

    public Optional<NodeId> leader() {
        return status().leader();
    }

    public NodeCounts counts() {
        CommandMeter commands = runtime.instruments().commands();
        ProtocolMeter protocol = runtime.instruments().protocol();
        return new NodeCounts(
                runtime.instruments().uptimeNanos(),
                protocol.elections(),
                commands.done(),
                commands.refused(),
                commands.unknown(),
                runtime.waitingCommands(),
                protocol.proposals(),
                protocol.rejections(),
                runtime.instruments().appliedCommands());
    }

    public Runnable observe(NodeTimings timings) {
        Objects.requireNonNull(timings, "timings");
        return runtime.instruments().observers().add(new TimingsAdapter(timings, this::counts));
    }

    public Optional<Instant> timeOfDay() {
        long micros = runtime.commitClock().timeOfDayMicros();
        return micros <= 0 ? Optional.empty() : Optional.of(CommitTimes.toInstant(micros));
    }

    /** Returns the confirmed time of day, or else this machine's. Backups and restores must work without a majority. */
    public long epochMicros() {
        return timeOfDay().map(CommitTimes::toMicros).orElseGet(WallClock::epochMicros);
    }

    public OptionalLong diskFreeBytes() {
        return runtime.diskFreeBytes();
    }

    public NodeHealth health() {
        boolean isLive = runtime.stopOutcome() == null;
        NodeStatus status = status();
        List<Problem> problems = problems(status, "member", true);
        problems.addAll(ProblemCode.CLOCK.problems(runtime.commitClock().problems()));
        problems.addAll(ProblemCode.WITNESS.problems(runtime.witnessProblems()));
        problems.addAll(ProblemCode.CONFIGURATION.problems(UnknownNodes.ofNode(configuration, status.membership())));
        runtime.settingDifferences().forEach(each -> problems.add(ProblemCode.CONFIGURATION.problem(each.describe())));
        problems.addAll(isLive ? runtime.autoJoinProblems() : List.of());
        return api().health(isLive, status.isReady(), problems);
    }

    /**
     * Returns the reasons that a node and the placement of a host have in common. The caller may add to the list.
     *
     * @param command the operator command that the advice names
     * @param namesSilent false if the caller names the voters that do not answer
     */
    public List<Problem> problems(NodeStatus status, String command, boolean namesSilent) {
        var stopOutcome = runtime.stopOutcome();
        List<Problem> problems = new ArrayList<>();
        if (stopOutcome == null) {
            problems.addAll(HealthReasons.of(status, configuration, command, namesSilent));
            problems.addAll(runtime.tasks().problems());
        } else {
            problems.add(ProblemCode.STOPPED.problem(
                    String.valueOf(OutcomeMapper.stopExceptionOf(stopOutcome).getMessage())));
        }
        return problems;
    }

    public Set<RestartHazard> restartHazards() {
        Set<RestartHazard> hazards = EnumSet.noneOf(RestartHazard.class);
        hazards.addAll(configuration.transport().restartHazards());
        gateway.endpointHazards().forEach(hazards::add);
        return Collections.unmodifiableSet(hazards);
    }
}
