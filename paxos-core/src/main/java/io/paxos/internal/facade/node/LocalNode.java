// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.BackupReport;
import io.paxos.ClientGateway;
import io.paxos.CommandToken;
import io.paxos.FailedCommand;
import io.paxos.LeaderTask;
import io.paxos.LogReader;
import io.paxos.MembershipChange;
import io.paxos.MembershipOutcome;
import io.paxos.MembershipStatus;
import io.paxos.NoLeaderException;
import io.paxos.NodeAwareStateMachine;
import io.paxos.NodeEnd;
import io.paxos.NodeFailedException;
import io.paxos.NodeHealth;
import io.paxos.NodeStatus;
import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.Watch;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.facade.DeferredStart;
import io.paxos.internal.facade.ReleaseConfirmation;
import io.paxos.internal.facade.StartsAtFirstUse;
import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.facade.backup.NodeBackup;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.failure.SkipRequest;
import io.paxos.internal.node.runtime.LocalCommands;
import io.paxos.internal.node.runtime.NodeRuntime;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The application's handle of a node in this process. It exists before the {@link RunningNode} does, so that a
 * framework can inject it first. {@link PaxosNode} states the contracts. Thread-safe.
 */
public final class LocalNode implements PaxosNode, StartsAtFirstUse {
    private final CheckedConfiguration configuration;
    private final DeferredStart<RunningNode> start;
    private final Object metricsLock = new Object();
    private @Nullable NodeMetrics metrics;

    /** Creates the handle of a node that a host has started. */
    public LocalNode(RunningNode running) {
        this(running.configuration(), DeferredStart.done(running));
    }

    private LocalNode(CheckedConfiguration configuration, DeferredStart<RunningNode> start) {
        this.configuration = configuration;
        this.start = start;
    }

    /** Returns a node that belongs to no host, and starts at its first use. */
    public static LocalNode prepare(CheckedConfiguration configuration) {
        var start = new DeferredStart<>(() -> RunningNode.start(configuration), configuration.transport()::close);
        var node = new LocalNode(configuration, start);
        start.whenStarted(running -> node.introduceToMachine(running));
        return node;
    }

    /** Makes the calls of {@link NodeAwareStateMachine}, if the state machine is one. */
    private void introduceToMachine(RunningNode running) {
        NodeRuntime runtime = running.runtime();
        if (configuration.stateMachine() instanceof NodeAwareStateMachine machine) {
            try {
                machine.onStart(this);
            } catch (RuntimeException | Error thrown) {
                runtime.close();
                throw thrown;
            }
            runtime.runAtEnd(() -> machine.onEnd(endOf(runtime, Objects.requireNonNull(runtime.stopOutcome()))));
            runtime.tasks().include(MonitoredTask.STATE_MACHINE, () -> problemsOf(machine));
            running.requireForReadiness(() -> acceptsTraffic(machine));
        }
    }

    private static boolean acceptsTraffic(NodeAwareStateMachine machine) {
        try {
            return machine.acceptsTraffic();
        } catch (RuntimeException thrown) {
            return false;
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

    @Override
    public DeferredStart<RunningNode> deferredStart() {
        return start;
    }

    /** Returns the settings, without starting the node. */
    public CheckedConfiguration configuration() {
        return configuration;
    }

    private RunningNode running() {
        return start.get();
    }

    private NodeRuntime runtime() {
        return running().runtime();
    }

    // ---- commands ---------------------------------------------------------------------------------------------------

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
        return submit(command, configuration.submitTimeout());
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command, Duration timeout) {
        return running().submitter.submit(command, timeout);
    }

    @Override
    public List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands) {
        return submitAll(commands, configuration.submitTimeout());
    }

    @Override
    public List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands, Duration timeout) {
        return running().submitter.submitAll(commands, timeout);
    }

    @Override
    public CompletableFuture<Outcome> execute(byte[] command) {
        return execute(command, configuration.submitTimeout());
    }

    @Override
    public CompletableFuture<Outcome> execute(byte[] command, Duration timeout) {
        return running().submitter.execute(command, timeout);
    }

    @Override
    public CompletableFuture<Outcome> ask(CommandToken token, Duration timeout) {
        return running().submitter.ask(token, timeout);
    }

    @Override
    public ClientGateway clients() {
        return running().gateway;
    }

    @Override
    public byte[] submitAndWait(byte[] command, Duration timeout) {
        return running().submitAndWait(command, timeout, LocalCommands::submitWhenAdmitted);
    }

    @Override
    public Outcome executeAndWait(byte[] command, Duration timeout) throws InterruptedException {
        running().prepareToBlock();
        return RunningNode.awaitOutcome(
                running().submitter.execute(command, timeout, LocalCommands::submitWhenAdmitted));
    }

    // ---- reads ----------------------------------------------------------------------------------------------

    @Override
    public <R extends @Nullable Object> CompletableFuture<ReadResult<R>> read(ReadLevel level, Supplier<R> reader) {
        return running().read(level, reader);
    }

    @Override
    public <R extends @Nullable Object> CompletableFuture<ReadResult<R>> read(
            ReadLevel level, Supplier<R> reader, Duration timeout) {
        return running().read(level, reader, timeout);
    }

    @Override
    public CompletableFuture<ReadResult<@Nullable Void>> catchUp() {
        return running().catchUp();
    }

    @Override
    public CompletableFuture<ReadResult<@Nullable Void>> catchUp(Duration timeout) {
        return running().catchUp(timeout);
    }

    @Override
    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query) {
        return query(level, query, configuration.submitTimeout());
    }

    @Override
    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query, Duration timeout) {
        return running().query(level, query, timeout);
    }

    @Override
    public ReadResult<byte[]> queryAndWait(ReadLevel level, byte[] query, Duration timeout)
            throws InterruptedException {
        running().prepareToBlock();
        return RunningNode.await(query(level, query, timeout));
    }

    @Override
    public Watch watch(byte[] query, Consumer<ReadResult<byte[]>> listener) {
        return running().watch(query, listener);
    }

    @Override
    public LogReader reader() {
        return running().reader();
    }

    // ---- leadership -------------------------------------------------------------------------------------------------

    @Override
    public boolean isLeader() {
        return status().role() == NodeStatus.Role.LEADING
                && runtime().serviceState().actsAsLeader();
    }

    @Override
    public boolean awaitRelease(int release, Duration timeout) throws InterruptedException {
        running().prepareToBlock();
        return PaxosNode.super.awaitRelease(release, timeout);
    }

    @Override
    public Runnable whileLeading(LeaderTask task) {
        Objects.requireNonNull(task, "task");
        return start.registerWhenStarted(running -> running.whileLeading(task));
    }

    // ---- lifecycle and administration -------------------------------------------------------------------------------

    @Override
    public void awaitReady(Duration timeout) {
        boolean interrupted = false;
        try {
            if (runtime().awaitReady(Timeouts.millisOf(timeout))) {
                return;
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            interrupted = true;
        }
        var stopOutcome = runtime().stopOutcome();
        if (stopOutcome != null) {
            throw OutcomeMapper.stopExceptionOf(stopOutcome);
        }
        throw new NoLeaderException(running()
                .outcomeMapper
                .withHealth(interrupted ? "interrupted before the node was ready" : "not ready within " + timeout));
    }

    @Override
    public NodeEnd awaitEnd() throws InterruptedException {
        return endOf(runtime(), runtime().awaitEnd());
    }

    @Override
    public boolean needsOperator() {
        return running().needsOperator();
    }

    @Override
    public CompletableFuture<Void> confirmRelease(int release, Duration timeout) {
        return ReleaseConfirmation.start(running(), release, false, timeout);
    }

    @Override
    public CompletableFuture<Long> snapshot() {
        return running().snapshot();
    }

    @Override
    public BackupReport backup(Path file) throws IOException, InterruptedException {
        return NodeBackup.write(running(), file);
    }

    @Override
    public Optional<FailedCommand> failedCommand() {
        return Optional.ofNullable(runtime().failure())
                .map(view -> view.failure().describeWith(FailedCommand::new));
    }

    @Override
    public CompletableFuture<@Nullable Void> skipCommand(Position position, String checksum) {
        return CommandSkips.skip(running(), position, checksum, SkipRequest.Scope.ONE);
    }

    @Override
    public CompletableFuture<@Nullable Void> skipCommandSeries(Position position, String checksum) {
        return CommandSkips.skip(running(), position, checksum, SkipRequest.Scope.SERIES);
    }

    @Override
    public CompletableFuture<@Nullable Void> forceSkipCommand(Position position, String checksum) {
        return CommandSkips.skip(running(), position, checksum, SkipRequest.Scope.FORCED);
    }

    @Override
    public CompletableFuture<NodeId> transferLeadership() {
        return runtime().transferLeadership(null);
    }

    @Override
    public CompletableFuture<NodeId> transferLeadership(NodeId target) {
        MembershipStatus membership = status().membership();
        List<NodeId> voters = membership.version() == 0 ? configuration.voters() : membership.voters();
        if (target.equals(configuration.node()) || !voters.contains(target)) {
            throw new IllegalArgumentException("target: " + target + " is not one of the other voters of " + voters);
        }
        return runtime().transferLeadership(target);
    }

    @Override
    public CompletableFuture<MembershipOutcome> changeMembership(MembershipChange change, Duration timeout) {
        requireNotHosted("use addHost, drainHost or moveGroup");
        return new ChangeSubmitter(runtime(), configuration.transport()).submit(change, timeout);
    }

    @Override
    public Optional<NodeId> leader() {
        return running().leader();
    }

    @Override
    public NodeStatus status() {
        return running().status();
    }

    @Override
    public ClusterId cluster() {
        return configuration.cluster();
    }

    @Override
    public NodeId node() {
        return configuration.node();
    }

    @Override
    public boolean isReady() {
        return health().isReady();
    }

    @Override
    public NodeMetrics metrics() {
        synchronized (metricsLock) {
            if (metrics == null) {
                metrics = new NodeMetrics(running());
            }
            return metrics;
        }
    }

    @Override
    public Runnable registerMBean() {
        Runnable unregister = NodeMBean.register(cluster(), status().node(), metrics()::all, running()::observe);
        runtime().runAtEnd(unregister);
        return unregister;
    }

    @Override
    public NodeHealth health() {
        return running().health();
    }

    @Override
    public void close() {
        start.forbidStart().ifPresent(running -> {
            requireNotHosted("close the host");
            running.machineServices().finishWork();
            running.runtime().close();
        });
    }

    private void requireNotHosted(String remedy) {
        if (running().isHosted()) {
            throw new UnsupportedOperationException("this node belongs to a PaxosHost; " + remedy);
        }
    }

    private static NodeEnd endOf(NodeRuntime runtime, CommandOutcome stopOutcome) {
        PaxosException stopReason = OutcomeMapper.stopExceptionOf(stopOutcome);
        return new NodeEnd(
                stopReason instanceof NodeFailedException,
                String.valueOf(stopReason.getMessage()),
                Optional.ofNullable(runtime.stopCause()));
    }
}
