// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.ApiAccess.api;

import io.paxos.apply.GroupRules;
import io.paxos.callback.CallbackDispatcher;
import io.paxos.health.MonitoredTask;
import io.paxos.model.CommitTimes;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.runtime.CommandMeter;
import io.paxos.runtime.NodeRuntime;
import io.paxos.runtime.ProtocolMeter;
import io.paxos.runtime.WallClock;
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
final class LocalNode {
    private final CheckedConfiguration configuration;
    private final NodeRuntime runtime;
    private final GroupRules rules;
    private final boolean isHosted;
    private final OutcomeMapper outcomeMapper;
    final CommandSubmitter submitter;
    final MachineKeys keys;
    final CommandValidator validator;
    final NodeLogReader logReader;
    final NodeClientGateway gateway;
    final ServedBackup servedBackup = new ServedBackup(this);
    private final StatusSource statusSource;
    private final Semaphore watchCapacity = new Semaphore(NodeWatch.WATCHES_MAX);

    LocalNode(CheckedConfiguration configuration, StartedLog started, boolean isHosted) {
        this.isHosted = isHosted;
        this.configuration = configuration;
        this.runtime = started.runtime();
        this.rules = started.rules();
        this.statusSource = new StatusSource(runtime, configuration.transport());
        this.outcomeMapper = new OutcomeMapper(this::health);
        this.keys = new MachineKeys(
                configuration.stateMachine(),
                configuration.cluster(),
                rules.ranges(),
                rules.exchange().reads(),
                runtime.inFlight());
        this.validator = new CommandValidator(configuration.stateMachine(), keys, runtime);
        this.submitter = new CommandSubmitter(configuration, runtime, outcomeMapper, validator);
        this.logReader = new NodeLogReader(this, runtime, outcomeMapper);
        this.gateway = new NodeClientGateway(
                configuration,
                () -> runtime.status().replica().founding(),
                runtime.clients(),
                validator,
                logReader,
                rules.exchange(),
                runtime.commitClock(),
                (level, queries, timeoutMillis, receiver) -> runtime.read(
                        LocalRead.taskOf(level, timeoutMillis, new QueryBatch(keys, queries, receiver, outcomeMapper)),
                        false));
        runtime.tasks().include(MonitoredTask.ENDPOINT, gateway::endpointProblems);
    }

    /** Starts a node that belongs to no host. */
    static LocalNode start(CheckedConfiguration configuration) {
        return new LocalNode(configuration, NodeStarter.start(configuration), false);
    }

    CheckedConfiguration configuration() {
        return configuration;
    }

    NodeRuntime runtime() {
        return runtime;
    }

    GroupRules rules() {
        return rules;
    }

    NodeId node() {
        return configuration.node();
    }

    // ---- commands and reads ----

    byte[] submitAndWait(byte[] command, Duration timeout) {
        prepareToBlock();
        try {
            return submitter.submit(command, timeout).get();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            NodeStatus status = status();
            MemberId self = new MemberId(status.node(), status.incarnation());
            throw api().unknownOutcome(
                            "the caller was interrupted while it waited for the result",
                            SessionId.ofNode(self),
                            status.boot(),
                            OutcomeMapper.SEQUENCE_UNKNOWN);
        } catch (ExecutionException failed) {
            throw (PaxosException) failed.getCause();
        }
    }

    void prepareToBlock() {
        if (runtime.isCoreHeldByCurrentThread()) {
            throw new IllegalStateException("this thread runs the node and cannot wait for it; chain the next step to"
                    + " the future, or do not use completeInline()");
        }
        CallbackDispatcher.beforeBlocking();
    }

    static <T> T await(CompletableFuture<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException cause
                    ? cause
                    : new CompletionException(failed.getCause());
        }
    }

    <R extends @Nullable Object> CompletableFuture<ReadResult<R>> read(ReadLevel level, Supplier<R> reader) {
        return read(level, reader, configuration.submitTimeout());
    }

    <R extends @Nullable Object> CompletableFuture<ReadResult<R>> read(
            ReadLevel level, Supplier<R> reader, Duration timeout) {
        long timeoutMillis = Timeouts.millisOf(timeout);
        LocalRead<R> read = new LocalRead<>(reader, outcomeMapper);
        runtime.read(LocalRead.taskOf(level, timeoutMillis, read), true);
        return read.future();
    }

    void dependOnlyOn(Supplier<List<byte[]>> keys) {
        if (runtime.inFlight().isGuarding()) {
            runtime.inFlight().dependOn(keys.get());
        }
    }

    CompletableFuture<ReadResult<@Nullable Void>> catchUp() {
        return catchUp(configuration.submitTimeout());
    }

    CompletableFuture<ReadResult<@Nullable Void>> catchUp(Duration timeout) {
        return this.<@Nullable Void>read(
                ReadLevel.LINEARIZABLE,
                () -> {
                    rules.exchange().reads().useNoKeys();
                    return null;
                },
                timeout);
    }

    CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query, Duration timeout) {
        byte[] copy = query.clone();
        return read(level, () -> keys.query(copy.clone()), timeout);
    }

    Watch watch(byte[] query, Consumer<ReadResult<byte[]>> listener) {
        byte[] copy = query.clone();
        Supplier<byte[]> reader = () -> keys.query(copy.clone());
        return new NodeWatch(runtime, outcomeMapper, reader, Objects.requireNonNull(listener, "listener"))
                .start(watchCapacity);
    }

    LogReader reader() {
        configuration.requireState();
        return logReader;
    }

    // ---- administration ----

    Runnable whileLeading(LeaderTask task) {
        Objects.requireNonNull(task, "task");
        return runtime.leaderTasks()
                .add((token, isActive, ended) -> task.start(new TaskLeadership(token, isActive, ended)));
    }

    CompletableFuture<Long> snapshot() {
        return runtime.snapshot();
    }

    CompletableFuture<NodeId> transferLeadership(NodeId target) {
        MembershipStatus membership = status().membership();
        List<NodeId> voters = membership.version() == 0 ? configuration.voters() : membership.voters();
        if (target.equals(configuration.node()) || !voters.contains(target)) {
            throw new IllegalArgumentException("target: " + target + " is not one of the other voters of " + voters);
        }
        return runtime.transferLeadership(target);
    }

    CompletableFuture<MembershipOutcome> changeMembership(MembershipChange change, Duration timeout) {
        requireNotHosted("use addHost, drainHost or moveGroup");
        return new ChangeSubmitter(runtime, configuration.transport()).submit(change, timeout);
    }

    void close() {
        requireNotHosted("close the host");
        runtime.close();
    }

    private void requireNotHosted(String remedy) {
        if (isHosted) {
            throw new UnsupportedOperationException("this node belongs to a PaxosHost; " + remedy);
        }
    }

    // ---- monitoring ----

    void awaitReady(Duration timeout) {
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

    NodeEnd awaitEnd() throws InterruptedException {
        PaxosException stopReason = OutcomeMapper.stopExceptionOf(runtime.awaitEnd());
        return new NodeEnd(
                stopReason instanceof NodeFailedException,
                String.valueOf(stopReason.getMessage()),
                Optional.ofNullable(stopReason.getCause()));
    }

    boolean needsOperator() {
        return runtime.needsOperator(configuration.stateMachine() instanceof DiskStateMachine);
    }

    NodeStatus status() {
        return statusSource.get();
    }

    Optional<NodeId> leader() {
        return status().leader();
    }

    NodeCounts counts() {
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

    Runnable observe(NodeTimings timings) {
        Objects.requireNonNull(timings, "timings");
        return runtime.instruments().observers().add(new TimingsAdapter(timings, this::counts));
    }

    Optional<Instant> timeOfDay() {
        long micros = runtime.commitClock().timeOfDayMicros();
        return micros <= 0 ? Optional.empty() : Optional.of(CommitTimes.toInstant(micros));
    }

    /** Returns the confirmed time of day, or else this machine's. Backups and restores must work without a majority. */
    long epochMicros() {
        return timeOfDay().map(CommitTimes::toMicros).orElseGet(WallClock::epochMicros);
    }

    OptionalLong diskFreeBytes() {
        return runtime.diskFreeBytes();
    }

    NodeHealth health() {
        List<String> further = new ArrayList<>(runtime.commitClock().problems());
        further.addAll(runtime.witnessProblems());
        further.addAll(UnknownNodes.ofNode(configuration, status().membership()));
        return health("member", further);
    }

    /**
     * @param command the operator command that the advice names
     * @param further reasons that change neither liveness nor readiness
     */
    NodeHealth health(String command, List<String> further) {
        var stopOutcome = runtime.stopOutcome();
        NodeStatus status = status();
        List<String> reasons = new ArrayList<>();
        if (stopOutcome == null) {
            reasons.addAll(HealthReasons.of(status, configuration, command));
            reasons.addAll(runtime.tasks().reasons());
        } else {
            reasons.add(
                    String.valueOf(OutcomeMapper.stopExceptionOf(stopOutcome).getMessage()));
        }
        reasons.addAll(further);
        return api().health(stopOutcome == null, stopOutcome == null && status.isReady(), reasons);
    }

    Set<RestartHazard> restartHazards() {
        Set<RestartHazard> hazards = EnumSet.noneOf(RestartHazard.class);
        hazards.addAll(configuration.transport().restartHazards());
        gateway.endpointHazards().forEach(hazards::add);
        return Collections.unmodifiableSet(hazards);
    }
}
