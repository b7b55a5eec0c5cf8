// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.DiskStateMachine;
import io.paxos.LeaderTask;
import io.paxos.LogReader;
import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.UnknownOutcomeException;
import io.paxos.Watch;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.health.ProblemCode;
import io.paxos.internal.facade.HealthReport;
import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.NodeTimings;
import io.paxos.internal.facade.RunningServer;
import io.paxos.internal.facade.ServerProbes;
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
import io.paxos.internal.transport.RestartHazard;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A started node, as the library itself uses it. Holds the parts that translate calls for the {@link NodeRuntime}.
 * Applications hold a {@code LocalNode} instead. Thread-safe.
 */
public final class RunningNode implements RunningServer {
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
    private volatile MachineServices machineServices = MachineServices.NONE;
    private volatile BooleanSupplier acceptsTraffic = () -> true;

    public RunningNode(CheckedConfiguration configuration, StartedLog started, boolean isHosted) {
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
    public static RunningNode start(CheckedConfiguration configuration) {
        return new RunningNode(configuration, NodeStarter.start(configuration), false);
    }

    public CheckedConfiguration configuration() {
        return configuration;
    }

    public NodeRuntime runtime() {
        return runtime;
    }

    /** See {@link NodeRuntime#fail}. */
    public void fail(String activity, Throwable cause) {
        runtime.fail(activity, cause);
    }

    /** Stops the node for a reason that a restart with the same settings does not remove. */
    public void stopForOperator(String reason) {
        runtime.stopForOperator(reason);
    }

    public void attach(MachineServices services) {
        machineServices = services;
    }

    /** Adds a condition to the readiness in the health. The status, and so the protocol, ignores it. */
    void requireForReadiness(BooleanSupplier condition) {
        acceptsTraffic = condition;
    }

    public MachineServices machineServices() {
        return machineServices;
    }

    public GroupRules rules() {
        return rules;
    }

    boolean isHosted() {
        return isHosted;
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
            DetailedStatus status = status();
            MemberId self = new MemberId(status.node(), status.incarnation());
            throw new UnknownOutcomeException(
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

    /**
     * Declares that only commands with these keys can change the result of the running {@link #read}. Call it inside
     * the reader. It has the meaning of {@link io.paxos.KeyedStateMachine#dependsOnlyOnKeys}, and several calls add
     * their keys.
     *
     * @param keys called only if a local reader has commands in flight. No keys mean that any command can matter
     */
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

    public Optional<NodeId> leader() {
        return status().leader();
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

    // ---- monitoring ----

    public boolean needsOperator() {
        return runtime.needsOperator(configuration.stateMachine() instanceof DiskStateMachine);
    }

    public DetailedStatus status() {
        return statusSource.get();
    }

    /** Returns the totals since this node started. Never blocks. */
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

    /** Registers an observer of this node's timings, and returns an action that removes it. */
    public Runnable observe(NodeTimings timings) {
        Objects.requireNonNull(timings, "timings");
        return runtime.instruments().observers().add(new TimingsAdapter(timings, this::counts));
    }

    /**
     * Returns the time of day that a majority of the voters confirms, even if this machine's clock is wrong. Use it to
     * turn a date into a duration. Never blocks. Unlike a commit time, it can decrease.
     *
     * @return empty while no majority confirms a time. Without commit time, members compare no
     *     clocks, and the result is this machine's time
     */
    public Optional<Instant> timeOfDay() {
        long micros = runtime.commitClock().timeOfDayMicros();
        return micros <= 0 ? Optional.empty() : Optional.of(CommitTimes.toInstant(micros));
    }

    /** Returns the confirmed time of day, or else this machine's. Backups and restores must work without a majority. */
    public long epochMicros() {
        return timeOfDay().map(CommitTimes::toMicros).orElseGet(WallClock::epochMicros);
    }

    /** Returns the usable space of the data directory at the last periodic check, or empty if that failed. */
    public OptionalLong diskFreeBytes() {
        return runtime.diskFreeBytes();
    }

    public HealthReport health() {
        boolean isLive = runtime.stopOutcome() == null;
        DetailedStatus status = status();
        List<Problem> problems = problems(status, "member", true);
        problems.addAll(ProblemCode.CLOCK.problems(runtime.commitClock().problems()));
        problems.addAll(ProblemCode.WITNESS.problems(runtime.witnessProblems()));
        problems.addAll(ProblemCode.CONFIGURATION.problems(UnknownNodes.ofNode(configuration, status.membership())));
        runtime.settingDifferences().forEach(each -> problems.add(ProblemCode.CONFIGURATION.problem(each.describe())));
        if (isLive && !isHosted) { // A host names the silent hosts itself.
            problems.addAll(ProblemCode.UNREACHABLE.problems(
                    MemberChecks.of(configuration).unreachableLearners(status.membership())));
        }
        problems.addAll(isLive ? runtime.autoJoinProblems() : List.of());
        return new HealthReport(isLive, status.isReady() && acceptsTraffic.getAsBoolean(), problems);
    }

    /**
     * Returns the reasons that a node and the placement of a host have in common. The caller may add to the list.
     *
     * @param command the operator command that the advice names
     * @param namesSilent false if the caller names the voters that do not answer
     */
    public List<Problem> problems(DetailedStatus status, String command, boolean namesSilent) {
        var stopOutcome = runtime.stopOutcome();
        List<Problem> problems = new ArrayList<>();
        if (stopOutcome == null) {
            problems.addAll(HealthReasons.of(status, configuration, command, namesSilent));
            problems.addAll(runtime.tasks().problems());
            problems.addAll(ProblemCode.QUOTA.problems(machineServices.quotaProblems()));
            problems.addAll(ProblemCode.OPEN_PORT.problems(gateway.openEndpoints()));
        } else {
            problems.add(ProblemCode.STOPPED.problem(
                    String.valueOf(OutcomeMapper.stopExceptionOf(stopOutcome).getMessage())));
        }
        return problems;
    }

    @Override
    public Set<RestartHazard> restartHazards() {
        Set<RestartHazard> hazards = EnumSet.noneOf(RestartHazard.class);
        hazards.addAll(TransportExtensions.of(configuration.transport()).restartHazards());
        gateway.endpointHazards().forEach(hazards::add);
        return Collections.unmodifiableSet(hazards);
    }

    @Override
    public void prepareToClose() {
        runtime().prepareToClose();
        machineServices.finishWork();
    }

    /** Returns the counters of the transport by name. */
    public Map<String, Long> transportCounters() {
        return TransportExtensions.of(configuration.transport()).counterValues();
    }

    /**
     * Returns whether this node has applied the switch to the formats of version 0.7. Every command that is submitted
     * afterwards follows the switch in the log. The answer never returns to false, but a restarted node first has to
     * load its state. Any thread may call this, and it takes no lock.
     */
    public boolean usesNewFormats() {
        return runtime.usesNewFormats();
    }

    @Override
    public ServerProbes probes() {
        return new NodeProbes(this);
    }
}
