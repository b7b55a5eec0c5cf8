// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.base.jvm.OldestVersions;
import io.paxos.internal.host.runtime.HostFiles;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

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
 * <p>You can wrap or fake this interface, like {@link PaxosNode}.
 *
 * @param <M> the type of the state machines
 */
public interface PaxosHost<M extends StateMachine> extends PaxosServer, ReplicatedGroups {

    /**
     * Returns a builder.
     *
     * @param stateMachines creates an empty state machine for the group with this number. It is called for each start
     *     of a replica, on several threads at once. If it returns an instance again, that replica fails. It is also
     *     called when {@link #log} submits to a group without a replica here. That instance only reports
     *     {@linkplain StateMachine#requiredRelease releases}, and is never opened or closed. If a replica skips a
     *     {@link FailedCommand} before its first snapshot, another instance supplies the empty state
     */
    static <M extends StateMachine> HostBuilder<M> builder(IntFunction<M> stateMachines) {
        OldestVersions.requireSlf4j();
        return new HostBuilder<>(stateMachines);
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
    Optional<HostedGroup<M>> group(int number);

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
    ReplicatedLog log(int group);

    /**
     * Returns the {@link #log} of the group that owns the key. Its commands, queries and watches follow the key into
     * the new group of a split. Its reader stays with one group.
     *
     * @throws NoLeaderException while this host knows no groups yet, which is transient
     * @throws IllegalStateException if the cluster was founded with 0 groups
     */
    @Override
    ReplicatedLog forKey(byte[] key);

    /**
     * Returns {@link #forKey} of the {@linkplain KeyedStateMachine#keys keys} of a command.
     *
     * @throws IllegalArgumentException if it has no keys, or they have different hash slots
     */
    ReplicatedLog forCommand(byte[] command);

    /** Submits a command of a {@link KeyedStateMachine} to the group of its keys. See {@link #forCommand}. */
    CompletableFuture<byte[]> submit(byte[] command);

    /** Queries the group that owns the query's keys. See {@link #forCommand}. */
    CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query);

    /**
     * Returns the replicas with a state, in ascending order. Like {@link #group}, the call first starts the dormant
     * ones, and keeps them all running. Use {@link #runningGroups} for monitoring.
     */
    List<HostedGroup<M>> groups();

    /** Like {@link #groups}, without the dormant replicas. Never waits. A returned replica may become dormant later. */
    List<HostedGroup<M>> runningGroups();

    /**
     * Returns the number of the group that owns the key; see {@link HashSlots}. Only a split changes the answer.
     *
     * @throws IllegalStateException before the host is ready, or if the cluster was founded with 0 groups
     */
    int groupOf(byte[] key);

    /** Like {@link #groupOf(byte[])}, for the key's UTF-8 bytes. */
    int groupOf(String key);

    /** Returns the hosts and groups as this host knows them. Cheap while they do not change. */
    ClusterLayout layout();

    /** Returns whether this host is, or currently reaches, the other one. */
    boolean isReachable(NodeId host);

    /** Returns the value that an endpoint for remote clients needs. A wrapper must return it unchanged. */
    HostGateway clients();

    /**
     * Publishes an address of this host in {@link HostLayout#addresses}, so that other hosts can redirect clients.
     *
     * @throws IllegalArgumentException for a ninth service, for the reserved names {@code paxos.usage} and
     *     {@code paxos.failed}, or if a text is long or has spaces
     */
    void advertise(String service, String address);

    // ---- changing the layout ----

    /**
     * Adds a host, and moves its share of the replicas to it. Start it with {@link HostBuilder#join}. For a known host,
     * this changes the zone or cancels its drain.
     *
     * @param address where the other hosts reach it; empty if their transports know that
     * @param zone its failure domain, or the empty string
     */
    CompletableFuture<Void> addHost(NodeId host, String address, String zone, Duration timeout);

    /** Like {@link #addHost}, for a host that runs as a {@linkplain HostBuilder#witness witness}. */
    CompletableFuture<Void> addWitnessHost(NodeId host, String address, String zone, Duration timeout);

    /**
     * Moves all replicas off a host, which may be dead, and then removes it. It may stop once it has left the layout.
     */
    CompletableFuture<Void> drainHost(NodeId host, Duration timeout);

    /**
     * Like {@link #drainHost}, but {@link #restoreGroup} no longer waits for the host, and its groups do not wait for
     * capacity. <b>It must never start again</b>, because its old replicas could still accept commands.
     */
    CompletableFuture<Void> abandonHost(NodeId host, Duration timeout);

    /**
     * Gives a host its votes back, after it has lost its directory or that of a replica. The host also replaces each
     * replica that cannot run on its files, if the group's other voters are a working majority. It keeps those files.
     * The replacement stays {@linkplain ClusterLayout#pendingWork pending} while any replica of the host has failed.
     */
    CompletableFuture<Void> replaceHost(NodeId host, Duration timeout);

    /** Gives all replicas of a host to a new one, and drains the old host. An empty zone keeps the old host's. */
    CompletableFuture<Void> replaceHost(NodeId host, NodeId successor, String address, String zone, Duration timeout);

    /** Moves a group to these hosts, and pins it there. The first one leads it. */
    CompletableFuture<Void> moveGroup(int group, List<NodeId> hosts, Duration timeout);

    /** Lets the cluster place a pinned group again. */
    CompletableFuture<Void> unpinGroup(int group, Duration timeout);

    /**
     * Adds a group that owns no keys, for example for a tenant. The result is false if the group exists already. Of all
     * calls with one number, at most one gets true. So two tenants that choose the same number do not share a group by
     * mistake.
     *
     * @param group above {@link ClusterLayout#hashSlotGroups}, and at most 1,000,000
     */
    CompletableFuture<Boolean> createGroupIfAbsent(int group, Duration timeout);

    /**
     * Deletes a group from {@link #createGroupIfAbsent}, with all its data. Its number is never used again.
     *
     * <p>Its undelivered messages are lost, and messages to it return to their senders. Its open transactions may stay
     * applied in only some groups, because the others abort their parts. So first check that {@code transaction list}
     * does not name the group.
     */
    CompletableFuture<Void> deleteGroup(int group, Duration timeout);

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
    int splitGroup(int group, Duration timeout) throws InterruptedException;

    /** Like {@link #splitGroup(int, Duration)}, for the hash slots from this one on. Repeating the call is harmless. */
    int splitGroup(int group, int firstHashSlotOfChild, Duration timeout) throws InterruptedException;

    /**
     * Halves the largest ranges, one after another, until this many groups own hash slots. Blocks, and fails like
     * {@link #splitGroup(int, Duration)}. The cluster continues the series after a timeout or a crash.
     *
     * <p>The series waits while a group moves or one of its hosts is down. It ends after a failed copy, after six
     * interrupted attempts, or with {@link #cancelSplit}.
     *
     * @return the numbers of the new groups
     */
    List<Integer> splitUntil(int groups, Duration timeout) throws InterruptedException;

    /**
     * Cancels the split of a group, which then serves all its keys. Also ends a series of {@link #splitUntil}. The
     * result is false if neither is in progress.
     */
    CompletableFuture<Boolean> cancelSplit(int group, Duration timeout);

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
    RestoreReport restoreGroup(int group, Path source, BackupListener listener, Duration timeout)
            throws IOException, InterruptedException;

    /**
     * Like {@link #restoreGroup(int, Path, BackupListener, Duration)}.
     *
     * @param isForced accepts that transactions can become partial, and messages be lost or repeated. Otherwise that
     *     risk causes an {@link IllegalArgumentException}.
     *     It also accepts an empty log as the source, although other voters may have stored commands. If the
     *     source waited at a failed command, it acts like {@link RestoreOption#SKIP_FAILED_COMMANDS}
     */
    RestoreReport restoreGroup(int group, Path source, BackupListener listener, Duration timeout, boolean isForced)
            throws IOException, InterruptedException;

    /**
     * Calls {@link #restoreGroup} for each stopped group, as {@code group restore all} does. Running groups stay as
     * they are, so a second call continues the first. See {@link HostBuilder#restoring}.
     *
     * <p>The new cluster creates the tenants of the old one, and repeats its splits. So if the groups can split, it
     * refuses the directory of a host whose placement is unreadable.
     *
     * @param source a directory of {@link #backup}s, or the directory of a host
     * @return the reports by group
     * @throws IllegalArgumentException if no group is stopped, or the source does not fit. Nothing has changed then
     * @throws IOException if a group stays stopped, or the source has a group that the cluster lacks or has created
     *     itself. The message names the restored groups
     */
    SortedMap<Integer, RestoreReport> restoreStoppedGroups(Path source, BackupListener listener, Duration timeout)
            throws IOException, InterruptedException;

    /**
     * Like {@link #restoreStoppedGroups(Path, BackupListener, Duration)}.
     *
     * @param isForced accepts the risk for transactions. It exists here too, because the backups show different
     *     moments. It also accepts an empty log as the source of a group, and skips the failed commands of a source
     */
    SortedMap<Integer, RestoreReport> restoreStoppedGroups(
            Path source, BackupListener listener, Duration timeout, boolean isForced)
            throws IOException, InterruptedException;

    /** Waits until the layout has no {@linkplain ClusterLayout#pendingWork pending work}. Returns false on timeout. */
    boolean awaitSettled(Duration timeout) throws InterruptedException;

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
    BackupReport backup(Path directory) throws IOException, InterruptedException;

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
    BackupReport backupConsistently(Path directory, BackupListener listener) throws IOException, InterruptedException;

    /**
     * Calls {@link PaxosNode#snapshot} on each replica. A dormant one starts first.
     *
     * @return the future of each snapshot's slot, by group
     */
    Map<Integer, CompletableFuture<Long>> snapshot();

    /**
     * Moves a crashed host's last records from its host log into its replicas, as {@code journal settle} does. Each
     * start does that too. Call this method before a rollback, or before you copy the directory of one replica. It also
     * formats the replicas that have been {@linkplain HostBuilder#dormantAtFounding dormant since their founding}.
     *
     * @throws IOException if the directory holds no host, the host runs, or a replica cannot take its records
     */
    static void settle(Path directory) throws IOException {
        HostFiles.require(directory).settle();
    }

    // ---- monitoring and the end ----

    /**
     * Waits until the replicas have replayed their logs, and commands are likely to succeed. A group that has failed,
     * hangs or finds no leader delays this by at most 15 election timeouts, if another group on this host serves.
     *
     * @throws NoLeaderException after the timeout or an interrupt. The message states what is missing
     */
    @Override
    void awaitReady(Duration timeout);

    /**
     * Returns the health. A host is ready once its replicas have replayed their logs, while one of them can serve
     * commands. A host without a replica is ready while the placement has a leader. A failed group adds a reason.
     */
    @Override
    NodeHealth health();

    /** Returns the readiness of {@link #health}, without the cost of finding the reasons of all groups. */
    @Override
    boolean isReady();

    /** Returns the gauges and counters. The first call starts their measurement. */
    @Override
    ServerMetrics metrics();

    /** Returns why each failed replica of this host serves nothing, by group. It includes {@link #waitingGroups}. */
    Map<Integer, String> failedGroups();

    /**
     * Returns the replicas that wait at a {@linkplain PaxosNode#failedCommand failed command}, by group. Use them to
     * {@linkplain PaxosNode#skipCommand skip} it. Their state is invalid, so {@link #group} and {@link #groups} omit
     * them.
     */
    Map<Integer, PaxosNode> waitingGroups();

    /** Waits until the host was closed or has failed, and returns the reason. */
    @Override
    NodeEnd awaitEnd() throws InterruptedException;

    /** Returns whether the host has failed in a way that a restart would repeat, or make worse. */
    @Override
    boolean needsOperator();

    /**
     * Stops the leader tasks, transfers the leadership of all groups, and ends the host. Idempotent. Waits for the end,
     * unless the caller is interrupted, or is a leader task or another of the host's own threads.
     */
    @Override
    void close();
}
