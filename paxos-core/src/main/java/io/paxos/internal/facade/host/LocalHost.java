// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.BackupListener;
import io.paxos.BackupReport;
import io.paxos.ClusterLayout;
import io.paxos.HostGateway;
import io.paxos.HostedGroup;
import io.paxos.LeaderTask;
import io.paxos.NoLeaderException;
import io.paxos.NodeClosedException;
import io.paxos.NodeEnd;
import io.paxos.NodeFailedException;
import io.paxos.NodeHealth;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.ReplicatedLog;
import io.paxos.RestoreReport;
import io.paxos.StateMachine;
import io.paxos.internal.base.UserFailures;
import io.paxos.internal.base.jvm.CommandFuture;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.DeferredStart;
import io.paxos.internal.facade.StartsAtFirstUse;
import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.facade.TransactionBuilder;
import io.paxos.internal.facade.backup.ConsistentBackup;
import io.paxos.internal.facade.backup.GroupBackups;
import io.paxos.internal.facade.node.MachineKeys;
import io.paxos.internal.facade.routed.HashSlotLog;
import io.paxos.model.ClusterId;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import io.paxos.transaction.Transaction;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The application's handle of a host in this process. It exists before the {@link RunningHost} does, so that a
 * framework can inject it first. {@link PaxosHost} states the contracts. Thread-safe.
 */
public final class LocalHost<M extends StateMachine> implements PaxosHost<M>, StartsAtFirstUse {
    private static final Logger LOG = Loggers.of(PaxosHost.class);
    private static final int READY_ELECTIONS_MAX = 10;

    private final HostConfiguration<M> configuration;
    private final DeferredStart<RunningHost<M>> start;
    private final Object metricsLock = new Object();
    private @Nullable HostMetrics metrics;

    private LocalHost(HostConfiguration<M> configuration) {
        this.configuration = configuration;
        this.start = new DeferredStart<>(
                () -> new RunningHost<>(HostAssembly.start(configuration)), configuration.transport()::close);
    }

    /** Returns a host that starts at its first use. Each factory returns the leader task of a group, or null. */
    public static <M extends StateMachine> LocalHost<M> prepare(
            HostConfiguration<M> configuration,
            List<BiFunction<PaxosHost<M>, Integer, @Nullable LeaderTask>> leaderTasks) {
        var host = new LocalHost<>(configuration);
        var factories = List.copyOf(leaderTasks);
        host.start.whenStarted(running -> running.runtime.leaderTasks.begin(
                (task, group) -> factories.get(task).apply(host, group)));
        return host;
    }

    @Override
    public DeferredStart<RunningHost<M>> deferredStart() {
        return start;
    }

    private RunningHost<M> running() {
        return start.get();
    }

    private HostRuntime<M> runtime() {
        return running().runtime;
    }

    @Override
    public ClusterId cluster() {
        return configuration.cluster();
    }

    @Override
    public NodeId node() {
        return configuration.node();
    }

    // ---- groups ----

    @Override
    public Optional<HostedGroup<M>> group(int number) {
        return running().keepGroup(number).map(NodeHandle::exported);
    }

    @Override
    public ReplicatedLog log(int group) {
        return runtime().relay.log(group);
    }

    @Override
    public ReplicatedLog forKey(byte[] key) {
        return forHashSlot(HashSlots.of(key));
    }

    @Override
    public ReplicatedLog forCommand(byte[] command) {
        return forKeys(runtime().relayMachineOf(1).keysOf(command));
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
        return forCommand(command).submit(command);
    }

    @Override
    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query) {
        return forKeys(runtime().relayMachineOf(1).keysOfQuery(query)).query(level, query);
    }

    @Override
    public Transaction transaction() {
        return new TransactionBuilder(runtime().relay);
    }

    @Override
    public CompletableFuture<List<Integer>> groupNumbers() {
        return runtime().relay.groupNumbers();
    }

    @Override
    public CompletableFuture<Map<Integer, Integer>> groupRoots() {
        return runtime().relay.listGroups(roots -> roots);
    }

    @Override
    public List<HostedGroup<M>> groups() {
        return running().keepGroups().stream().map(NodeHandle::exported).toList();
    }

    @Override
    public List<HostedGroup<M>> runningGroups() {
        return runtime().groups().stream().map(NodeHandle::exported).toList();
    }

    @Override
    public int groupOf(byte[] key) {
        return ownerOf(HashSlots.of(key), layout());
    }

    @Override
    public int groupOf(String key) {
        return groupOf(key.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public ClusterLayout layout() {
        return running().layout();
    }

    @Override
    public boolean isReachable(NodeId host) {
        return runtime().isReachable(host);
    }

    @Override
    public HostGateway clients() {
        return new HostClientGateway(running());
    }

    @Override
    public void advertise(String service, String address) {
        running().advertise(service, address);
    }

    // ---- changing the layout ----

    @Override
    public CompletableFuture<Void> addHost(NodeId host, String address, String zone, Duration timeout) {
        return running()
                .plans
                .submit(
                        planner -> planner.addHost(host, zone, new HostAddressCheck(runtime()).checked(host, address)),
                        timeout);
    }

    @Override
    public CompletableFuture<Void> addWitnessHost(NodeId host, String address, String zone, Duration timeout) {
        return running()
                .plans
                .submit(
                        planner ->
                                planner.addWitness(host, zone, new HostAddressCheck(runtime()).checked(host, address)),
                        timeout);
    }

    @Override
    public CompletableFuture<Void> drainHost(NodeId host, Duration timeout) {
        return running().plans.submit(planner -> planner.drainHost(host, false), timeout);
    }

    @Override
    public CompletableFuture<Void> abandonHost(NodeId host, Duration timeout) {
        return running().plans.submit(planner -> planner.drainHost(host, true), timeout);
    }

    @Override
    public CompletableFuture<Void> replaceHost(NodeId host, Duration timeout) {
        return running().plans.submit(planner -> planner.replaceHost(host), timeout);
    }

    @Override
    public CompletableFuture<Void> replaceHost(
            NodeId host, NodeId successor, String address, String zone, Duration timeout) {
        return running()
                .plans
                .submit(
                        planner -> planner.replaceHost(
                                host, successor, zone, new HostAddressCheck(runtime()).checked(successor, address)),
                        timeout);
    }

    @Override
    public CompletableFuture<Void> moveGroup(int group, List<NodeId> hosts, Duration timeout) {
        List<NodeId> copy = List.copyOf(hosts);
        return running().plans.submit(planner -> planner.pinGroup(group, copy), timeout);
    }

    @Override
    public CompletableFuture<Void> unpinGroup(int group, Duration timeout) {
        return running().plans.submit(planner -> planner.unpinGroup(group), timeout);
    }

    @Override
    public CompletableFuture<Boolean> createGroupIfAbsent(int group, Duration timeout) {
        return running().plans.change(planner -> planner.createGroup(group), timeout);
    }

    @Override
    public CompletableFuture<Void> deleteGroup(int group, Duration timeout) {
        return CommandFuture.following(running()
                .plans
                .change(planner -> planner.deleteGroup(group), timeout)
                .thenAccept(isDeleted -> {
                    if (isDeleted && runtime().placement().hasExchange()) {
                        LOG.warn(
                                "{}: group {} is deleted with its outbox and its open transactions, which other"
                                        + " groups now abort",
                                node(),
                                group);
                    }
                }));
    }

    @Override
    public int splitGroup(int group, Duration timeout) throws InterruptedException {
        return running().splits.split(group, running().splits.boundaryOf(group, timeout), timeout);
    }

    @Override
    public int splitGroup(int group, int firstHashSlotOfChild, Duration timeout) throws InterruptedException {
        return running().splits.split(group, firstHashSlotOfChild, timeout);
    }

    @Override
    public List<Integer> splitUntil(int groups, Duration timeout) throws InterruptedException {
        return running().splits.splitUntil(groups, timeout);
    }

    @Override
    public CompletableFuture<Boolean> cancelSplit(int group, Duration timeout) {
        return running().plans.change(planner -> planner.cancelSplit(group), timeout);
    }

    @Override
    public RestoreReport restoreGroup(int group, Path source, BackupListener listener, Duration timeout)
            throws IOException, InterruptedException {
        return restoreGroup(group, source, listener, timeout, false);
    }

    @Override
    public RestoreReport restoreGroup(
            int group, Path source, BackupListener listener, Duration timeout, boolean isForced)
            throws IOException, InterruptedException {
        return running().restores.restoreOne(group, source, listener, timeout, isForced);
    }

    @Override
    public SortedMap<Integer, RestoreReport> restoreStoppedGroups(
            Path source, BackupListener listener, Duration timeout) throws IOException, InterruptedException {
        return restoreStoppedGroups(source, listener, timeout, false);
    }

    @Override
    public SortedMap<Integer, RestoreReport> restoreStoppedGroups(
            Path source, BackupListener listener, Duration timeout, boolean isForced)
            throws IOException, InterruptedException {
        return running().restores.restoreStopped(source, listener, timeout, isForced);
    }

    @Override
    public boolean awaitSettled(Duration timeout) throws InterruptedException {
        return await(() -> layout().pendingWork().isEmpty(), timeout);
    }

    // ---- backups and files ----

    @Override
    public BackupReport backup(Path directory) throws IOException, InterruptedException {
        return new GroupBackups().write(running(), directory);
    }

    @Override
    public BackupReport backupConsistently(Path directory, BackupListener listener)
            throws IOException, InterruptedException {
        return new ConsistentBackup(runtime(), listener).write(directory);
    }

    @Override
    public Instant presentTime() {
        return runtime().presentTime();
    }

    @Override
    public Map<Integer, CompletableFuture<Long>> snapshot() {
        return Collections.unmodifiableSortedMap(running().snapshot());
    }

    // ---- monitoring and the end ----

    @Override
    public void awaitReady(Duration timeout) {
        try {
            if (await(() -> runtime().end() == null && runtime().readiness.isReady(), timeout)) {
                long electionsMillis = READY_ELECTIONS_MAX
                        * runtime().configuration.agentSettings().electionTimeoutMillis();
                var _ = runtime()
                        .thread
                        .await(runtime().readiness::servesAllCommands, Math.min(electionsMillis, timeout.toMillis()));
                return;
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        NodeEnd end = runtime().end();
        if (end != null) {
            throw end.failed()
                    ? new NodeFailedException(
                            end.reason(), UserFailures.ifOpen(end.cause().orElse(null)), false)
                    : new NodeClosedException(end.reason());
        }
        throw new NoLeaderException(
                "not ready within " + timeout + ": " + running().health.judge());
    }

    @Override
    public NodeHealth health() {
        return running().health.judge();
    }

    @Override
    public boolean isReady() {
        return running().health.isReady();
    }

    @Override
    public HostMetrics metrics() {
        synchronized (metricsLock) {
            if (metrics == null) {
                metrics = new HostMetrics(HostMetricSet.start(running()));
            }
            return metrics;
        }
    }

    @Override
    public Map<Integer, String> failedGroups() {
        return Collections.unmodifiableSortedMap(runtime().problems());
    }

    @Override
    public Map<Integer, PaxosNode> waitingGroups() {
        return Collections.unmodifiableSortedMap(runtime().waitingGroups());
    }

    @Override
    public NodeEnd awaitEnd() throws InterruptedException {
        runtime().thread.awaitEnd();
        return Objects.requireNonNull(runtime().end());
    }

    @Override
    public boolean needsOperator() {
        return runtime().needsOperator();
    }

    @Override
    public CompletableFuture<Void> confirmRelease(int release, Duration timeout) {
        return runtime().relay.confirmRelease(release, timeout);
    }

    @Override
    public void close() {
        start.forbidStart().ifPresent(running -> stop(running.runtime));
    }

    private void stop(HostRuntime<M> runtime) {
        if (!runtime.thread.isThreadOfHost()) {
            runtime.leaderTasks.stopAndAwait(runtime::groups); // Their stop actions can still use the whole host.
        }
        runtime.thread.requestStop();
        try {
            if (!runtime.thread.isThreadOfHost()) {
                runtime.thread.awaitEnd();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private ReplicatedLog forKeys(List<byte[]> keys) {
        int hashSlot = MachineKeys.hashSlotOf(keys);
        checkArgument(
                hashSlot >= 0,
                "the command has no keys; implement KeyedStateMachine, or name its group with forKey or log");
        return forHashSlot(hashSlot);
    }

    private ReplicatedLog forHashSlot(int hashSlot) {
        ClusterLayout layout = layout();
        if (layout.hosts().isEmpty()) {
            throw new NoLeaderException("this host does not know the groups yet; call awaitReady, or try again");
        }
        return new HashSlotLog(runtime().relay, hashSlot, ownerOf(hashSlot, layout), this::layout);
    }

    private static int ownerOf(int hashSlot, ClusterLayout layout) {
        return layout.groupOfHashSlot(hashSlot)
                .orElseThrow(
                        () -> new IllegalStateException("no group owns keys yet; call awaitReady, and check groups(n)"))
                .number();
    }

    private boolean await(BooleanSupplier condition, Duration timeout) throws InterruptedException {
        runtime().placementNode().prepareToBlock(); // A group's state machine may wait, because the condition may hold.
        return runtime().thread.await(condition, Timeouts.millisOf(timeout));
    }
}
