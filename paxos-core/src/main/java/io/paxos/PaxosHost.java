// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.base.jvm.OldestVersions;
import io.paxos.internal.facade.DeferredStart;
import io.paxos.internal.facade.TransactionBuilder;
import io.paxos.internal.facade.backup.ConsistentBackup;
import io.paxos.internal.facade.backup.GroupBackups;
import io.paxos.internal.facade.backup.HostRestores;
import io.paxos.internal.facade.host.HostAddressCheck;
import io.paxos.internal.facade.host.HostClientGateway;
import io.paxos.internal.facade.host.HostConfiguration;
import io.paxos.internal.facade.host.HostMetricSet;
import io.paxos.internal.facade.host.HostRuntime;
import io.paxos.internal.facade.host.NodeHandle;
import io.paxos.internal.facade.host.RunningHost;
import io.paxos.internal.facade.routed.LockResolution;
import io.paxos.internal.facade.routed.TransactionSurvey;
import io.paxos.internal.host.runtime.HostFiles;
import io.paxos.model.ClusterId;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import io.paxos.transaction.Transaction;
import io.paxos.transaction.TransactionListing;
import io.paxos.transport.RestartHazard;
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
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * One host of a cluster with many logs, called <em>groups</em>. Each group lives on a few of the hosts, and each
 * replica is a {@link PaxosNode} that the host manages. Thread-safe. See {@code docs/groups/embedding.md}.
 *
 * <p>Order, exactly-once execution, read levels, positions and agreed time hold per group.
 *
 * <p>The methods that change the layout only store a goal. The cluster then works towards it, also after a crash;
 * {@link #awaitSettled} waits for that. Repeating such a call is harmless. Its future fails with
 * {@link IllegalArgumentException} if the goal is impossible, and with a {@link PaxosException} if group 0, which
 * stores the layout, does not answer within the timeout.
 *
 * <p>A host starts 64 replicas at a time, and first those that clients request. An idle group sleeps. {@link
 * ReadResult#age} grows meanwhile, and the first leased read after a sleep takes a round trip. A replica that stays
 * unused becomes {@linkplain HostBuilder#dormantAfter dormant}.
 *
 * @param <M> the type of the state machines
 */
public final class PaxosHost<M extends StateMachine> implements PaxosServer, ReplicatedGroups, AutoCloseable {
    record Started<M extends StateMachine>(RunningHost<M> running, PaxosNode placementNode) {}

    final DeferredStart<Started<M>> start;
    private final HostConfiguration<M> configuration;
    private final Object metricsLock = new Object();
    private @Nullable HostMetrics metrics;

    /** Creates a host that starts at its first use. */
    PaxosHost(HostConfiguration<M> configuration) {
        this.configuration = configuration;
        this.start = new DeferredStart<>(() -> startWith(configuration), configuration.transport()::close);
    }

    private static <M extends StateMachine> Started<M> startWith(HostConfiguration<M> configuration) {
        HostRuntime<M> runtime = HostRuntime.start(configuration);
        return new Started<>(new RunningHost<>(runtime), new PaxosNode(runtime.placementNode));
    }

    private RunningHost<M> running() {
        return start.get().running;
    }

    /**
     * Returns a builder.
     *
     * @param stateMachines creates an empty state machine for the group with this number. It is called for each start
     *     of a replica, on several threads at once. If it returns an instance again, that replica fails. It is also
     *     called when {@link #log} submits to a group without a replica here. That instance only reports
     *     {@linkplain StateMachine#requiredRelease releases}, and is never opened or closed. If a replica skips a
     *     {@link FailedCommand} before its first snapshot, another instance supplies the empty state
     */
    public static <M extends StateMachine> HostBuilder<M> builder(IntFunction<M> stateMachines) {
        OldestVersions.requireSlf4j();
        return new HostBuilder<>(stateMachines);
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

    /**
     * Returns the group's replica, or empty if none with a state runs here. {@link #log} reaches every group. If the
     * replica waits for its start, this call lets it start before the others.
     *
     * <p>If the replica is {@linkplain HostBuilder#dormantAfter dormant}, the call waits up to a minute for its start,
     * and up to four election timeouts for a leader. The replica never becomes dormant again in this process, because
     * the caller may keep the result.
     */
    public Optional<HostedGroup<M>> group(int number) {
        return running().keepGroup(number).map(NodeHandle::exported);
    }

    /** Like {@link #group}, but does not block, and lets the replica become dormant again once it is unused. */
    public CompletableFuture<Optional<HostedGroup<M>>> wakeGroup(int number) {
        return running().wakeGroup(number).thenApply(replica -> replica.map(NodeHandle::exported));
    }

    /**
     * Returns the log of a group, wherever its replicas run. This host uses its own replica, or else reaches one over
     * the transport between the hosts. Commands take effect at most once and in order, also while the group moves.
     *
     * <p>The result needs no closing. For an unknown group, commands are refused as invalid, and reads fail with
     * {@link ReadRefusedException}. Timeouts, limits and the executor are those of {@link HostBuilder#eachReplica}.
     * A host allows 65,536 open reads through these logs. Blocking calls wait for capacity, as those of a node do.
     *
     * @throws IllegalArgumentException unless the number is from 1 to 1,000,000
     */
    @Override
    public ReplicatedLog log(int group) {
        return runtime().relay.log(group);
    }

    /**
     * Returns the {@link #log} of the group that owns the key. Its commands, queries and watches follow the key into
     * the new group of a split. Its reader stays with one group.
     *
     * @throws NoLeaderException while this host knows no groups yet, which is transient
     * @throws IllegalStateException if the cluster was founded with 0 groups
     */
    @Override
    public ReplicatedLog forKey(byte[] key) {
        return running().forHashSlot(HashSlots.of(key));
    }

    /**
     * Returns {@link #forKey} of the {@linkplain KeyedStateMachine#keys keys} of a command.
     *
     * @throws IllegalArgumentException if it has no keys, or they have different hash slots
     */
    public ReplicatedLog forCommand(byte[] command) {
        return running().forKeys(runtime().relayMachineOf(1).keysOf(command));
    }

    /** Submits a command of a {@link KeyedStateMachine} to the group of its keys. See {@link #forCommand}. */
    public CompletableFuture<byte[]> submit(byte[] command) {
        return forCommand(command).submit(command);
    }

    /** Queries the group that owns the query's keys. See {@link #forCommand}. */
    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query) {
        return running().forKeys(runtime().relayMachineOf(1).keysOfQuery(query)).query(level, query);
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

    /**
     * Returns the replicas with a state, in ascending order. Like {@link #group}, the call first starts the dormant
     * ones, and keeps them all running. Use {@link #runningGroups} for monitoring.
     */
    public List<HostedGroup<M>> groups() {
        return running().keepGroups().stream().map(NodeHandle::exported).toList();
    }

    /** Like {@link #groups}, without the dormant replicas. Never waits. A returned replica may become dormant later. */
    public List<HostedGroup<M>> runningGroups() {
        return runtime().groups().stream().map(NodeHandle::exported).toList();
    }

    /**
     * Returns the number of the group that owns the key; see {@link HashSlots}. Only a split changes the answer.
     *
     * @throws IllegalStateException before the host is ready, or if the cluster was founded with 0 groups
     */
    public int groupOf(byte[] key) {
        return running().groupOf(key);
    }

    /** Like {@link #groupOf(byte[])}, for the key's UTF-8 bytes. */
    public int groupOf(String key) {
        return groupOf(key.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the hosts and groups as this host knows them. Cheap while they do not change. */
    public ClusterLayout layout() {
        return running().layout();
    }

    /** Returns whether this host is, or currently reaches, the other one. */
    public boolean isReachable(NodeId host) {
        return runtime().isReachable(host);
    }

    /** Returns what an endpoint for remote clients needs. */
    public HostGateway clients() {
        return new HostClientGateway(running());
    }

    /**
     * Publishes an address of this host in {@link HostLayout#addresses}, so that other hosts can redirect clients.
     *
     * @throws IllegalArgumentException for a ninth service, for the reserved names {@code paxos.usage} and
     *     {@code paxos.failed}, or if a text is long or has spaces
     */
    public void advertise(String service, String address) {
        running().advertise(service, address);
    }

    // ---- changing the layout ----

    /**
     * Adds a host, and moves its share of the replicas to it. Start it with {@link HostBuilder#join}. For a known host,
     * this changes the zone or cancels its drain.
     *
     * @param address where the other hosts reach it; empty if their transports know that
     * @param zone its failure domain, or the empty string
     */
    public CompletableFuture<Void> addHost(NodeId host, String address, String zone, Duration timeout) {
        return running()
                .plans
                .submit(
                        planner -> planner.addHost(host, zone, new HostAddressCheck(runtime()).checked(host, address)),
                        timeout);
    }

    /** Like {@link #addHost}, for a host that runs as a {@linkplain HostBuilder#witness witness}. */
    public CompletableFuture<Void> addWitnessHost(NodeId host, String address, String zone, Duration timeout) {
        return running()
                .plans
                .submit(
                        planner ->
                                planner.addWitness(host, zone, new HostAddressCheck(runtime()).checked(host, address)),
                        timeout);
    }

    /**
     * Moves all replicas off a host, which may be dead, and then removes it. It may stop once it has left the layout.
     */
    public CompletableFuture<Void> drainHost(NodeId host, Duration timeout) {
        return running().plans.submit(planner -> planner.drainHost(host, false), timeout);
    }

    /**
     * Like {@link #drainHost}, but {@link #restoreGroup} no longer waits for the host, and its groups do not wait for
     * capacity. <b>It must never start again</b>, because its old replicas could still accept commands.
     */
    public CompletableFuture<Void> abandonHost(NodeId host, Duration timeout) {
        return running().plans.submit(planner -> planner.drainHost(host, true), timeout);
    }

    /**
     * Gives a host its votes back, after it has lost its directory or that of a replica. The host also replaces each
     * replica that cannot run on its files, if the group's other voters are a working majority. It keeps those files.
     * The replacement stays {@linkplain ClusterLayout#pendingWork pending} while any replica of the host has failed.
     */
    public CompletableFuture<Void> replaceHost(NodeId host, Duration timeout) {
        return running().plans.submit(planner -> planner.replaceHost(host), timeout);
    }

    /** Gives all replicas of a host to a new one, and drains the old host. An empty zone keeps the old host's. */
    public CompletableFuture<Void> replaceHost(
            NodeId host, NodeId successor, String address, String zone, Duration timeout) {
        return running()
                .plans
                .submit(
                        planner -> planner.replaceHost(
                                host, successor, zone, new HostAddressCheck(runtime()).checked(successor, address)),
                        timeout);
    }

    /** Moves a group to these hosts, and pins it there. The first one leads it. */
    public CompletableFuture<Void> moveGroup(int group, List<NodeId> hosts, Duration timeout) {
        List<NodeId> copy = List.copyOf(hosts);
        return running().plans.submit(planner -> planner.pinGroup(group, copy), timeout);
    }

    /** Lets the cluster place a pinned group again. */
    public CompletableFuture<Void> unpinGroup(int group, Duration timeout) {
        return running().plans.submit(planner -> planner.unpinGroup(group), timeout);
    }

    /**
     * Adds a group that owns no keys, for example for a tenant. Succeeds also if an earlier call has added it.
     *
     * @param group above {@link ClusterLayout#hashSlotGroups}, and at most 1,000,000
     */
    public CompletableFuture<Void> createGroup(int group, Duration timeout) {
        return running().plans.submit(planner -> planner.createGroup(group), timeout);
    }

    /**
     * Like {@link #createGroup}, but the result is false if the group exists already. Of all calls with one number, at
     * most one gets true. So two tenants that choose the same number do not share a group by mistake.
     */
    public CompletableFuture<Boolean> createGroupIfAbsent(int group, Duration timeout) {
        return running().plans.change(planner -> planner.createGroup(group), timeout);
    }

    /**
     * Deletes a group from {@link #createGroup}, with all its data. Its number is never used again.
     *
     * <p>Its undelivered messages are lost, and messages to it return to their senders. Its open transactions may stay
     * applied in only some groups, because the others abort their parts. So first check that {@link #listTransactions}
     * does not name the group.
     */
    public CompletableFuture<Void> deleteGroup(int group, Duration timeout) {
        return running().deleteGroup(group, timeout);
    }

    /**
     * Gives the upper half of a group's hash slots to a new group, and waits until that has a leader. The new group
     * begins on the same hosts, and moves afterwards if others have fewer replicas. Blocks. If the group is being split
     * already, this call waits for that split.
     *
     * <p>The moving keys pause until a majority has copied the state. The other keys continue. The state machine
     * must be a {@link KeyedStateMachine}, and all hosts and clients need this version of the library.
     *
     * <p>A split is cancelled if too few copies can succeed. It is also cancelled if an operator moves, stops or
     * replaces the group's replicas, as adding a host may do. A split is refused while the group moves or one of its
     * hosts is down.
     *
     * @param timeout bounds each wait. The split continues after a timeout or a crash
     * @return the number of the new group
     * @throws IllegalArgumentException if the split is impossible. Nothing has changed then
     * @throws IllegalStateException if the split was cancelled, for example for lack of disk space. Nothing is lost
     * @throws PaxosException after a timeout
     */
    public int splitGroup(int group, Duration timeout) throws InterruptedException {
        return running().splits.split(group, running().splits.boundaryOf(group, timeout), timeout);
    }

    /** Like {@link #splitGroup(int, Duration)}, for the hash slots from this one on. Repeating the call is harmless. */
    public int splitGroup(int group, int firstHashSlotOfChild, Duration timeout) throws InterruptedException {
        return running().splits.split(group, firstHashSlotOfChild, timeout);
    }

    /**
     * Halves the largest ranges, one after another, until this many groups own hash slots. Blocks, and fails like
     * {@link #splitGroup(int, Duration)}. The cluster continues the series after a timeout or a crash.
     *
     * <p>The series waits while a group moves or one of its hosts is down. It ends after a failed copy, after six
     * interrupted attempts, or with {@link #cancelSplit}.
     *
     * @return the numbers of the new groups
     */
    public List<Integer> splitUntil(int groups, Duration timeout) throws InterruptedException {
        return running().splits.splitUntil(groups, timeout);
    }

    /** Like {@link #splitGroup(int, int, Duration)}, but only stores the goal. See {@link ClusterLayout#splits}. */
    public CompletableFuture<Void> beginSplit(int group, int firstHashSlotOfChild, Duration timeout) {
        return running().splits.order(group, firstHashSlotOfChild, timeout);
    }

    /** Like {@link #splitUntil}, but only stores the goal. See {@link ClusterLayout#splitsInProgress}. */
    public CompletableFuture<Void> beginSplits(int groups, Duration timeout) {
        return running().splits.orderUntil(groups, timeout);
    }

    /**
     * Cancels the split of a group, which then serves all its keys. Also ends a series of {@link #splitUntil}. The
     * result is false if neither is in progress.
     */
    public CompletableFuture<Boolean> cancelSplit(int group, Duration timeout) {
        return running().plans.change(planner -> planner.cancelSplit(group), timeout);
    }

    /**
     * Replaces a group's data, for example after the loss of its majority. All hosts first stop their replicas, and
     * keep them as {@code groups/*.kept}. The group restarts on this host, and then gets its other voters. Blocks.
     *
     * <p>This also discards the later commands of a group that still serves. If the cluster or the source uses
     * transactions or messages, only the variant with {@code isForced} restores.
     *
     * @param source a backup of the group, a directory of {@link #backup}s, or the directory of a replica or a host.
     *     That may be this running host's. The newest data of the group is used
     * @param timeout bounds each wait for the other hosts
     * @throws IllegalArgumentException if the source holds another group, or holds a store while this host keeps its
     *     state in memory. Nothing has changed then
     * @throws IOException if the source is unusable, or a host did not answer. The message states what to do
     */
    public RestoreReport restoreGroup(int group, Path source, BackupListener listener, Duration timeout)
            throws IOException, InterruptedException {
        return restoreGroup(group, source, listener, timeout, false);
    }

    /**
     * Like {@link #restoreGroup(int, Path, BackupListener, Duration)}.
     *
     * @param isForced accepts the {@link #restoreRisk}. Otherwise that causes an {@link IllegalArgumentException}.
     *     It also accepts an empty log as the source, although other voters may have stored commands. If the
     *     source waited at a failed command, it acts like {@link RestoreOption#SKIP_FAILED_COMMANDS}
     */
    public RestoreReport restoreGroup(
            int group, Path source, BackupListener listener, Duration timeout, boolean isForced)
            throws IOException, InterruptedException {
        return running().restores.restoreOne(group, source, listener, timeout, isForced);
    }

    /**
     * Describes what a restore can break in other groups. Returns empty while this cluster has used no transaction and
     * no message. A source that has used them carries the same risk.
     */
    public Optional<String> restoreRisk() {
        return running().restores.isExchangeInUse() ? Optional.of(HostRestores.RISK) : Optional.empty();
    }

    /**
     * Calls {@link #restoreGroup} for each stopped group, as {@code group restore all} does. Running groups stay as
     * they are, so a second call continues the first. See {@link HostBuilder#restoring}.
     *
     * <p>The new cluster repeats the splits of the old one. So if the groups can split, it refuses the directory of a
     * host whose placement is unreadable.
     *
     * @param source a directory of {@link #backup}s, or the directory of a host
     * @return the reports by group
     * @throws IllegalArgumentException if no group is stopped, or the source does not fit. Nothing has changed then
     * @throws IOException if a group stays stopped, or the source has a group that the cluster lacks or has created
     *     itself. The message names the restored groups
     */
    public SortedMap<Integer, RestoreReport> restoreStoppedGroups(
            Path source, BackupListener listener, Duration timeout) throws IOException, InterruptedException {
        return restoreStoppedGroups(source, listener, timeout, false);
    }

    /**
     * Like {@link #restoreStoppedGroups(Path, BackupListener, Duration)}.
     *
     * @param isForced accepts the {@link #restoreRisk}. It exists here too, because the backups show different moments.
     *     It also accepts an empty log as the source of a group, and skips the failed commands of a source
     */
    public SortedMap<Integer, RestoreReport> restoreStoppedGroups(
            Path source, BackupListener listener, Duration timeout, boolean isForced)
            throws IOException, InterruptedException {
        return running().restores.restoreStopped(source, listener, timeout, isForced);
    }

    /** Waits until the layout has no {@linkplain ClusterLayout#pendingWork pending work}. Returns false on timeout. */
    public boolean awaitSettled(Duration timeout) throws InterruptedException {
        return running().awaitSettled(timeout);
    }

    // ---- transactions and messages ----

    /**
     * Lists the old locks, the open transactions and the outboxes of the whole cluster. This wakes the groups, except
     * most of this host's dormant ones. The future fails if the placement has no quorum.
     *
     * @param timeout bounds the wait for each answer. The result names the groups that have not answered
     */
    public CompletableFuture<TransactionListing> listTransactions(Duration timeout) {
        return new TransactionSurvey(runtime().relay, timeout).run();
    }

    /**
     * Aborts one group's parts of all transactions of a coordinator, and removes their locks. <b>This can break
     * atomicity</b>, because other groups may apply their parts. Use it for the locks that a restore has left. If
     * there is no such lock, it lets a held outbox send, whose messages can then overtake those of the group's parent.
     *
     * @param timeout bounds each wait
     * @return the number of removed locks
     * @throws IllegalArgumentException if a number is out of range, or both are equal
     */
    public CompletableFuture<Integer> resolveTransactions(int group, int coordinator, Duration timeout) {
        return new LockResolution(runtime().relay, group, coordinator, timeout).run();
    }

    // ---- backups and files ----

    /**
     * Backs up each group that votes here into one file, as {@link PaxosNode#backup} does. Blocks. The files show
     * different moments. Call this on every host, and check the collected files with {@link Backup#verifyGroups}.
     *
     * @param directory a place outside the host's directory, whose parent exists. All hosts may share it
     * @return the covered groups, and the lacking ones. Those vote on other hosts, or wait for their start or restore
     * @throws IOException if the host is starting or has stopped. Also if a group that votes here has failed, after the
     *     others are written. The message names the failed groups
     */
    @Override
    public BackupReport backup(Path directory) throws IOException, InterruptedException {
        return new GroupBackups().write(running(), directory);
    }

    /**
     * Writes a backup of <b>all</b> groups at one commit time, wherever their replicas run. Call it on one host. No
     * write waits for it. A cluster that is restored from it has each transaction whole or not at all, and each message
     * once. It needs {@link HostBuilder#commitTime}, and blocks until the files are durable.
     *
     * <p>The backup leaves out a group that still waits for its first start, such as the child of an open split. If
     * another host fails meanwhile, the backup begins again, at most twice.
     *
     * @param directory a missing or empty directory outside the host's own
     * @throws IOException if three attempts have failed, or if the dormant groups do not fit into the heap together.
     *     The directory is then empty
     */
    public BackupReport backupConsistently(Path directory, BackupListener listener)
            throws IOException, InterruptedException {
        return new ConsistentBackup(runtime(), listener).write(directory);
    }

    @Override
    public Instant presentTime() {
        return runtime().presentTime();
    }

    /**
     * Calls {@link PaxosNode#snapshot} on each replica. A dormant one starts first.
     *
     * @return the future of each snapshot's slot, by group
     */
    public Map<Integer, CompletableFuture<Long>> snapshot() {
        return Collections.unmodifiableSortedMap(running().snapshot());
    }

    /**
     * Moves a crashed host's last records from its host log into its replicas, as {@code journal settle} does. Each
     * start does that too. Call this method before a rollback, or before you copy the directory of one replica. It also
     * formats the replicas that have been {@linkplain HostBuilder#dormantAtFounding dormant since their founding}.
     *
     * @throws IOException if the directory holds no host, the host runs, or a replica cannot take its records
     */
    public static void settle(Path directory) throws IOException {
        HostFiles.require(directory).settle();
    }

    /**
     * Returns the directories of a host's logs by group, for {@link io.paxos.journal.JournalInspection}. Group 0 is the
     * placement.
     *
     * @throws IOException if the directory holds no host
     */
    public static SortedMap<Integer, Path> logDirectories(Path directory) throws IOException {
        HostFiles files = HostFiles.require(directory);
        SortedMap<Integer, Path> logs = new TreeMap<>(files.replicas());
        logs.put(0, files.placement());
        return Collections.unmodifiableSortedMap(logs);
    }

    // ---- monitoring and the end ----

    /**
     * Waits until the replicas have replayed their logs, and commands are likely to succeed. A group that has failed,
     * hangs or finds no leader delays this by at most 15 election timeouts, if another group on this host serves.
     *
     * @throws NoLeaderException after the timeout or an interrupt. The message states what is missing
     */
    @Override
    public void awaitReady(Duration timeout) {
        running().awaitReady(timeout);
    }

    /**
     * Returns the health. A host is ready once its replicas have replayed their logs, while one of them can serve
     * commands. A host without a replica is ready while the placement has a leader. A failed group adds a reason.
     */
    @Override
    public NodeHealth health() {
        return running().health.judge();
    }

    /** Returns the readiness of {@link #health}, without the cost of finding the reasons of all groups. */
    @Override
    public boolean isReady() {
        return running().health.isReady();
    }

    /** Returns the gauges and counters. The first call starts their measurement. */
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
    public Set<RestartHazard> restartHazards() {
        return runtime().placementNode.restartHazards();
    }

    /** Returns why each failed replica of this host serves nothing, by group. It includes {@link #waitingGroups}. */
    public Map<Integer, String> failedGroups() {
        return Collections.unmodifiableSortedMap(runtime().problems());
    }

    /**
     * Returns the replicas that wait at a {@linkplain PaxosNode#failedCommand failed command}, by group. Use them to
     * {@linkplain PaxosNode#skipCommand skip} it. Their state is invalid, so {@link #group} and {@link #groups} omit
     * them.
     */
    public Map<Integer, PaxosNode> waitingGroups() {
        return Collections.unmodifiableSortedMap(runtime().waitingGroups());
    }

    /** Returns the node of group 0, for its status and the transport's counters. It accepts no commands of yours. */
    public PaxosNode placementNode() {
        return start.get().placementNode;
    }

    /** Waits until the host was closed or has failed, and returns the reason. */
    @Override
    public NodeEnd awaitEnd() throws InterruptedException {
        runtime().thread.awaitEnd();
        return Objects.requireNonNull(runtime().end());
    }

    /** Returns whether the host has failed in a way that a restart would repeat, or make worse. */
    @Override
    public boolean needsOperator() {
        return runtime().needsOperator();
    }

    @Override
    public CompletableFuture<Void> confirmRelease(int release, Duration timeout) {
        return runtime().relay.confirmRelease(release, timeout);
    }

    /**
     * Stops the leader tasks, transfers the leadership of all groups, and ends the host. Idempotent. Waits for the end,
     * unless the caller is interrupted, or is a leader task or another of the host's own threads.
     */
    @Override
    public void close() {
        start.forbidStart().ifPresent(started -> started.running.close());
    }

    HostRuntime<M> runtime() {
        return running().runtime;
    }
}
