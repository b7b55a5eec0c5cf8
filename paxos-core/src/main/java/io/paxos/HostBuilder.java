// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.facade.host.HostMetrics;
import io.paxos.internal.facade.host.LocalHost;
import io.paxos.internal.facade.node.CommitTimeOptions;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts a {@link PaxosHost}. Not thread-safe. {@link #start} checks all settings.
 *
 * <p><b>A first program needs six setters:</b> {@link #cluster(String) cluster}, {@link #node(String) node},
 * {@link #hosts(String...) hosts}, {@link #groups}, {@link #directory} and {@link #transport}. The state machines come
 * from {@link PaxosHost#builder}. On loopback, a new cluster also needs {@link #formatIfEmpty}.
 *
 * <p>All other settings have defaults:
 *
 * <ul>
 *   <li>Other ways to start: {@link #join}, {@link #restoring}, {@link #witness}
 *   <li>The placement: {@link #replicas}, {@link #zone}, {@link #stateBytesMax}, {@link #leaderWait}
 *   <li>Each group: {@link #eachReplica(Consumer)}, {@link #whileLeading(BiFunction)}
 *   <li>Shared resources: {@link #sharedForce}, {@link #backlogBytesMax}, {@link #incomingReplicasMax},
 *       {@link #snapshotWritersMax}, {@link #dormantAfter}, {@link #dormantAtFounding}
 *   <li>Commit time: {@link #commitTime}, {@link #clockErrorMax}
 *   <li>Metrics: {@link #meteredGroupsMax}
 * </ul>
 *
 * <p>The <em>founding</em> settings count only at the cluster's first start, and must then be equal on all hosts.
 */
public final class HostBuilder<M extends StateMachine> {
    final IntFunction<M> stateMachines;

    @Nullable
    ClusterId cluster;

    @Nullable
    NodeId node;

    @Nullable
    List<NodeId> hosts;

    @Nullable
    Integer groups;

    @Nullable
    Path directory;

    @Nullable
    Transport transport;

    final Map<NodeId, String> zones = new TreeMap<>();
    int replicas = 3;

    @Nullable
    Boolean formatIfEmpty;

    boolean join;
    boolean restoring;
    boolean witness;
    final CommitTimeOptions time = new CommitTimeOptions();
    ObjIntConsumer<NodeBuilder> eachReplica = (replica, group) -> {};
    final List<BiFunction<PaxosHost<M>, Integer, @Nullable LeaderTask>> leaderTasks = new ArrayList<>();
    long stateBytesMax = Long.MAX_VALUE;

    @Nullable
    ToLongFunction<? super M> stateBytes;

    boolean sharedForce = true;
    int incomingReplicasMax = 2;
    int snapshotWritersMax = 2;
    OptionalInt meteredGroupsMax = OptionalInt.empty();

    @Nullable
    Long backlogBytesMax;

    Duration leaderWait = Duration.ofSeconds(30);
    Duration dormantAfter = Duration.ofMinutes(10);
    boolean hasDormantAfter;
    boolean dormantAtFounding;

    HostBuilder(IntFunction<M> stateMachines) {
        this.stateMachines = Objects.requireNonNull(stateMachines, "stateMachines");
    }

    /** Sets the cluster's name, with at most 48 characters. Required. */
    public HostBuilder<M> cluster(ClusterId cluster) {
        this.cluster = cluster;
        return this;
    }

    /** Like {@link #cluster(ClusterId)}. */
    public HostBuilder<M> cluster(String name) {
        return cluster(new ClusterId(name));
    }

    /** Sets this host's id. Required. */
    public HostBuilder<M> node(NodeId node) {
        this.node = node;
        return this;
    }

    /** Like {@link #node(NodeId)}, with an id such as {@code n1}. */
    public HostBuilder<M> node(String node) {
        return node(NodeId.parse(node));
    }

    /** Sets the first hosts, at most 100. Required; founding. With {@link #join}, it names the hosts to ask. */
    public HostBuilder<M> hosts(List<NodeId> hosts) {
        this.hosts = List.copyOf(hosts);
        return this;
    }

    /** Like {@link #hosts(List)}. */
    public HostBuilder<M> hosts(String... hosts) {
        return hosts(Arrays.stream(hosts).map(NodeId::parse).toList());
    }

    /** Sets the failure domain of one of the first hosts. A group uses as many zones as possible. Founding. */
    public HostBuilder<M> zone(NodeId host, String zone) {
        zones.put(host, Objects.requireNonNull(zone, "zone"));
        return this;
    }

    /**
     * Sets how many groups share the keys, 0 to 16,384. Required; founding. Choose twice the number of hosts that you
     * expect to reach, unless the groups can be split. Later starts ignore another number, with a warning.
     */
    public HostBuilder<M> groups(int groups) {
        this.groups = groups;
        return this;
    }

    /** Sets the voters per group: 1, 3 or 5. The default is 3. Founding. */
    public HostBuilder<M> replicas(int replicas) {
        this.replicas = replicas;
        return this;
    }

    /** Sets the directory for the placement and all replicas. Required. */
    public HostBuilder<M> directory(Path directory) {
        this.directory = directory;
        return this;
    }

    /** Overrides what the host does with an empty directory, as {@link NodeBuilder#formatIfEmpty} does. */
    public HostBuilder<M> formatIfEmpty(boolean formatIfEmpty) {
        this.formatIfEmpty = formatIfEmpty;
        return this;
    }

    /**
     * Lets an empty directory join a running cluster. A new host then needs {@link PaxosHost#addHost}. A host that has
     * lost its directory needs {@link PaxosHost#replaceHost(NodeId, Duration)}. No effect on a directory with data.
     */
    public HostBuilder<M> join(boolean join) {
        this.join = join;
        return this;
    }

    /** Founds the cluster with stopped groups, which wait for {@link PaxosHost#restoreGroup}. Founding. */
    public HostBuilder<M> restoring(boolean restoring) {
        this.restoring = restoring;
        return this;
    }

    /**
     * Makes all replicas on this host {@linkplain NodeBuilder#witness witnesses}. It gets a minority of each of its
     * groups, and leads none. The other hosts need no setting for it. The directory must be new, or that of a witness.
     *
     * <p>The host creates a state machine only to submit through {@link PaxosHost#log}. Set the limit of all its logs
     * with {@link NodeBuilder#logRetainedBytesMax} in {@link #eachReplica(Consumer)}.
     */
    public HostBuilder<M> witness(boolean isWitness) {
        this.witness = isWitness;
        return this;
    }

    /** Like {@link NodeBuilder#commitTime}, for all groups. The first transaction or message switches it on too. */
    public HostBuilder<M> commitTime(boolean isOn) {
        time.setWanted(isOn);
        return this;
    }

    /** Like {@link NodeBuilder#clockErrorMax}, for all groups. */
    public HostBuilder<M> clockErrorMax(Duration error) {
        time.setClockErrorMax(error);
        return this;
    }

    /** Sets the transport, which the host starts and closes. Required. It must {@link Transport#carryGroups}. */
    public HostBuilder<M> transport(Transport transport) {
        this.transport = transport;
        return this;
    }

    /**
     * Adjusts the settings of each replica before its start. The host sets its identity, members, directory, transport
     * and state machine. Replicas default to α 128 and a snapshot every 16 MiB. Several adjustments run in order.
     */
    public HostBuilder<M> eachReplica(Consumer<NodeBuilder> settings) {
        Objects.requireNonNull(settings, "eachReplica");
        return eachReplica((replica, group) -> settings.accept(replica));
    }

    /**
     * Like {@link #eachReplica(Consumer)}, with the group's number. One call has the number 0. The host checks those
     * settings, and uses their timing for the placement. The α of all groups also comes from that call.
     */
    public HostBuilder<M> eachReplica(ObjIntConsumer<NodeBuilder> settings) {
        Objects.requireNonNull(settings, "eachReplica");
        ObjIntConsumer<NodeBuilder> earlier = eachReplica;
        eachReplica = (replica, group) -> {
            earlier.accept(replica, group);
            settings.accept(replica, group);
        };
        return this;
    }

    /** Like {@link #whileLeading(BiFunction)}, for tasks that do not use the host. */
    public HostBuilder<M> whileLeading(IntFunction<@Nullable LeaderTask> tasks) {
        Objects.requireNonNull(tasks, "whileLeading");
        return whileLeading((host, group) -> tasks.apply(group));
    }

    /**
     * Runs a task for each group while this host leads it, as {@link PaxosNode#whileLeading} does. The task follows the
     * leader through moves and restarts, and continues while the group sleeps. Set it on all hosts. Each call of this
     * method adds a task.
     * <pre>{@code
     * builder.whileLeading((host, group) -> leadership -> {
     *     var job = scheduler.scheduleAtFixedRate(() -> expireOrders(host, group), 0, 1, MINUTES);
     *     return () -> job.cancel(false);
     * });
     * }</pre>
     *
     * <p>A task has a thread only while its replica leads. {@link PaxosHost#close} first stops all tasks, and waits at
     * most five seconds for them. The replicas accept commands during that time.
     *
     * @param tasks gets the host and a group's number, and returns the task, or null if the group needs none. It runs
     *     on the task's thread when a started replica first leads, possibly before {@link #start} returns. Several
     *     threads call it at once. An exception counts as a failed {@link LeaderTask#start}, and stops no replica
     */
    public HostBuilder<M> whileLeading(BiFunction<PaxosHost<M>, Integer, @Nullable LeaderTask> tasks) {
        leaderTasks.add(Objects.requireNonNull(tasks, "whileLeading"));
        return this;
    }

    /**
     * Limits the states of all replicas on this host together. Plans avoid a full host, and a move waits while it would
     * take this host more than 5 % beyond the limit; see {@link ClusterLayout#capacityWaits}. Commands are not limited;
     * see {@link ClusterLayout#fullHosts}.
     *
     * <p>By default there is no limit, and a state's size is that of its last snapshot. A move always waits until the
     * host's volume has space for twice that size.
     *
     * @param bytes the limit, at least 1
     * @param stateBytes returns the approximate size of one state. Another thread calls it during {@code apply}, about
     *     once a second, so it should only read a volatile field
     */
    public HostBuilder<M> stateBytesMax(long bytes, ToLongFunction<? super M> stateBytes) {
        this.stateBytesMax = bytes;
        this.stateBytes = Objects.requireNonNull(stateBytes, "stateBytes");
        return this;
    }

    /**
     * Sets how many groups have their own {@linkplain HostMetrics metrics}, 0 to 16,384. They are those with the lowest
     * numbers in the cluster. By default, all have them in a cluster of up to 4,096 groups, and 256 in a larger one.
     * Use the same value on all hosts.
     */
    public HostBuilder<M> meteredGroupsMax(int groups) {
        this.meteredGroupsMax = OptionalInt.of(groups);
        return this;
    }

    /** Sets how many new replicas catch up at once, 1 to 64. The default is 2. */
    public HostBuilder<M> incomingReplicasMax(int replicas) {
        this.incomingReplicasMax = replicas;
        return this;
    }

    /**
     * Sets how many replicas write a snapshot, or flush or copy their store, at once: 1 to 64. The default is 2.
     *
     * <p>A write stops counting while it hangs: after 10 s without another MiB of a snapshot, or after 60 s in a store.
     * A flush that has waited for 60 s counts only other flushes.
     */
    public HostBuilder<M> snapshotWritersMax(int writers) {
        this.snapshotWritersMax = writers;
        return this;
    }

    /**
     * Sets whether busy groups share their forces (fsyncs) through the host log. The default is true. Without it, each
     * replica's directory is complete even after a crash. The setting may change at any start.
     */
    public HostBuilder<M> sharedForce(boolean isShared) {
        this.sharedForce = isShared;
        return this;
    }

    /**
     * Limits the queued bytes of all replicas together, from 16 MiB. Above it, a replica with more than an equal share
     * refuses commands and values. The host's own commands in flight have the same limit, and so have its queries.
     * Default: 256 MiB, or a quarter of a smaller heap, but at least {@link NodeBuilder#submittedBytesMax}.
     */
    public HostBuilder<M> backlogBytesMax(long bytes) {
        this.backlogBytesMax = bytes;
        return this;
    }

    /** Sets how long a host that was down must be reachable before it leads again, up to 1 day. The default is 30 s. */
    public HostBuilder<M> leaderWait(Duration wait) {
        this.leaderWait = wait;
        return this;
    }

    /**
     * Sets after how long without a command or a read a replica becomes <em>dormant</em>, up to 30 minutes. The
     * default is 10 minutes, and zero keeps all replicas running. A dormant replica has no node and no state machine.
     * The next request starts it, and waits for an election. The factory of state machines is then called again, so it
     * must not block. The host closes a store, but only drops a state machine in memory. A time below two election
     * timeouts acts like two.
     *
     * <p>If you call this method, or use {@link #dormantAtFounding}, a restart of the host does not read dormant
     * replicas. It then only asks a new state machine of each for its release. Otherwise the host loads each state
     * once before it is ready, so that a map of state machines or an index that they fill is complete.
     *
     * <p>A host with fewer than 32 replicas, or with {@linkplain #whileLeading(BiFunction) leader tasks}, keeps all
     * running. These replicas keep running too:
     *
     * <ul>
     *   <li>Those that {@link PaxosHost#group} or {@link PaxosHost#groups} has returned.
     *   <li>Those that a connected remote client has used, and those with a {@link NodeListener}.
     *   <li>Those with a hold, a watch, an open read, a leader task or a backup in progress. A consumer sets holds.
     *   <li>Those with a learner, a lock, a message or a transaction, and those that move or split.
     *   <li>Those whose start would read over 4 MiB or replay over 10,000 slots, and those with a damaged log.
     *   <li>Those whose retained log must give way, because the volume is short of space.
     *   <li>A leader, while one of its followers runs, and a pinned group, until its first host leads.
     * </ul>
     *
     * <p>A few replicas wake at a time. A woken one closes earlier if the heap is short, or if work on
     * many groups has only read it. So the dormant states need not fit into the heap together.
     *
     * <p>The host checks the log and the snapshots of one dormant replica every 20 election timeouts, and starts each
     * once in this process. It is not ready before it has started each replica whose {@link StateMachine#release} has
     * changed.
     */
    public HostBuilder<M> dormantAfter(Duration unused) {
        this.dormantAfter = Objects.requireNonNull(unused, "dormantAfter");
        this.hasDormantAfter = true;
        return this;
    }

    /**
     * Sets whether the groups of a new cluster are {@linkplain #dormantAfter dormant} from their founding. The default
     * is false. A cluster with thousands of groups is then ready within seconds. Only the first replica of each host
     * starts. Each other group gets its files and its first leader at its first request.
     *
     * <p>Until then, {@link GroupLayout#leader} is empty, and only the running host can back up the group. A backup
     * starts all groups.
     *
     * <p>Such a group begins with the agreed release 1. If one of its hosts is down at the first request, a later
     * release is usable only if that host has reported it for another group. To be sure of that, call
     * {@link PaxosHost#confirmRelease} once, which starts all groups.
     *
     * <p>Set it on all hosts, also on those that join later. Only a host's first start reads the setting. A host
     * without it starts its replicas, and their peers then start too.
     *
     * <p>{@link #start} refuses the setting
     * together with leader tasks, a {@link NodeListener} or a {@code dormantAfter} of zero.
     */
    public HostBuilder<M> dormantAtFounding(boolean isDormant) {
        this.dormantAtFounding = isDormant;
        return this;
    }

    /**
     * Starts the host. Its replicas start in the background; see {@link PaxosHost#awaitReady}.
     *
     * @throws IllegalArgumentException if a setting is missing or invalid
     * @throws NodeStartException if the directory or the transport cannot be opened
     */
    public PaxosHost<M> start() {
        LocalHost<M> host = LocalHost.prepare(HostSetup.check(this), leaderTasks);
        var _ = host.deferredStart().get();
        return host;
    }

    /**
     * Checks the settings, and returns a host that starts at its first use, like {@link NodeBuilder#prepare}.
     *
     * @throws IllegalArgumentException if a setting is missing or invalid
     */
    public PaxosHost<M> prepare() {
        return LocalHost.prepare(HostSetup.check(this), leaderTasks);
    }
}
