// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.facade.node.CommitTimeOptions;
import io.paxos.internal.facade.node.ListenerPair;
import io.paxos.internal.facade.node.LocalNode;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.driver.member.PreferredLeaders;
import io.paxos.internal.node.driver.state.SnapshotOptions;
import io.paxos.internal.node.failure.FailurePolicy;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts a node. Not thread-safe.
 *
 * <p><b>A first program needs six setters:</b> {@link #cluster(String) cluster}, {@link #node(String) node},
 * {@link #voters(String...) voters}, {@link #directory}, {@link #transport} and {@link #stateMachine}. Then call
 * {@link #start}. On loopback, a new cluster also needs {@link #autoJoin} or {@link #formatIfEmpty}.
 *
 * <p>All other settings have defaults:
 *
 * <ul>
 *   <li>Members: {@link #autoJoin}, {@link #join}, {@link #learners}, {@link #quorums},
 *       {@link #alpha}, {@link #witness}, {@link #witnessDropsLog}
 *   <li>The leader: {@link #preferredLeaders}, {@link #preferredLeaderWait}
 *   <li>Timing: {@link #heartbeat}, {@link #electionTimeout}, {@link #retransmit}, {@link #submitTimeout}
 *   <li>Clients and reads: {@link #clientAddress}, {@link #leasedReads}, {@link #localReaders}
 *   <li>Commit time: {@link #commitTime}, {@link #clockErrorMax}
 *   <li>The state machine: {@link #automaticReleaseMax}, {@link #onFailedCommand}
 *   <li>Callbacks: {@link #listener}, {@link #completionExecutor}, {@link #completeInline}
 *   <li>The disk: {@link #directWrites}, {@link #diskResignAfter}, {@link #diskWellAfter}, {@link #diskStopAfter}
 *   <li>Snapshots: {@link #snapshotEveryBytes}, {@link #snapshotEverySlots}, {@link #snapshotRetainedBytesMax},
 *       {@link #snapshotWritePercentMax}, {@link #snapshotFetchBytesPerSecond}
 *   <li>The log that readers need: {@link #logRetainedBytes}, {@link #logRetainedAge}, {@link #logRetainedBytesMax}
 *   <li>Batches and messages: {@link #batchBytesMax}, {@link #batchCommandsMax}, {@link #inFlightSlotsMax},
 *       {@link #pageBytesMax}, {@link #pageSlotsMax}, {@link #openVotesMax}
 *   <li>Limits of queues: {@link #submittedCommandsMax}, {@link #submittedBytesMax}, {@link #readsMax},
 *       {@link #leaderPendingBytesMax}, {@link #inboxBytesMax}, {@link #applyBacklogBytesMax},
 *       {@link #journalBacklogBytesMax}
 * </ul>
 *
 * <p>{@link #start()} checks the values. Its exception names the setting, the value and the allowed range.
 */
public final class NodeBuilder {
    @Nullable
    ClusterId cluster;

    @Nullable
    NodeId node;

    @Nullable
    List<NodeId> voters;

    List<NodeId> learners = List.of();
    int automaticReleaseMax;

    List<NodeId> preferredLeaders = List.of();
    List<NodeId> localReaders = List.of();
    FailurePolicy failurePolicy = FailurePolicy.WAIT_AFTER_RESTART;

    /** Null except for the placement of a host. It always runs, so it compares the settings of the host's replicas. */
    @Nullable
    Map<String, String> hostSettings;

    Duration preferredLeaderWait = Duration.ofMillis(PreferredLeaders.NONE.waitMillis());

    @Nullable
    Path directory;

    @Nullable
    Transport transport;

    @Nullable
    StateMachine stateMachine;

    @Nullable
    Executor completionExecutor;

    QuorumSystem quorums = new QuorumSystem.Majority();
    int alpha = 1_024;
    boolean directWrites = true;

    @Nullable
    Boolean formatIfEmpty;

    /** Whether this node is the replica of a group. */
    boolean isGroupReplica;

    /** The directory of the host, if this node is its placement. */
    @Nullable
    Path hostDirectory;

    boolean join;
    boolean autoJoin;
    boolean witness;
    boolean witnessDropsLog;
    String clientAddress = "";
    NodeListener listener = ListenerPair.NONE;
    Duration submitTimeout = Duration.ofSeconds(10);
    Duration heartbeat = Duration.ofMillis(Timing.DEFAULT.heartbeatMillis());
    Duration electionTimeoutMin = Duration.ofMillis(Timing.DEFAULT.electionTimeoutMinMillis());
    Duration electionTimeoutMax = Duration.ofMillis(Timing.DEFAULT.electionTimeoutMaxMillis());
    Duration retransmit = Duration.ofMillis(Timing.DEFAULT.retransmitMillis());
    int batchBytesMax = ProtocolLimits.DEFAULT.batchBytesMax();
    int batchCommandsMax = ProtocolLimits.DEFAULT.batchCommandsMax();
    int pageSlotsMax = ProtocolLimits.DEFAULT.pageSlotsMax();
    int submittedCommandsMax = 16_384;
    int readsMax = 65_536;
    Duration diskStopAfter = Duration.ofSeconds(30);

    // Null selects the value of DerivedLimits.
    @Nullable
    Integer inFlightSlotsMax;

    @Nullable
    Long leaderPendingBytesMax;

    @Nullable
    Integer pageBytesMax;

    @Nullable
    Integer openVotesMax;

    @Nullable
    Long submittedBytesMax;

    @Nullable
    Long inboxBytesMax;

    @Nullable
    Long applyBacklogBytesMax;

    @Nullable
    Long journalBacklogBytesMax;

    @Nullable
    Long snapshotEveryBytes;

    long defaultSnapshotEveryBytes = SnapshotOptions.DEFAULT.everyBytes();
    long snapshotEverySlots = SnapshotOptions.DEFAULT.everySlots();
    long snapshotRetainedBytesMax = SnapshotOptions.DEFAULT.retainedBytesMax();
    int snapshotWritePercentMax = 25;
    long snapshotFetchBytesPerSecond = SnapshotOptions.DEFAULT.bytesPerSecond();

    @Nullable
    Long logRetainedBytes;

    @Nullable
    Duration logRetainedAge;

    @Nullable
    Long logRetainedBytesMax;

    @Nullable
    Integer clockDriftPartsPerMillion;

    final CommitTimeOptions time = new CommitTimeOptions();

    @Nullable
    Duration diskResignAfter;

    @Nullable
    Duration diskWellAfter;

    int foundingLearnersMax = Membership.LEARNERS_MAX;

    NodeBuilder() {}

    // ---- identity and membership ------------------------------------------------------------------------------------

    /** Sets the cluster's name, which must be the same on every member. The node refuses members of other clusters. */
    public NodeBuilder cluster(ClusterId cluster) {
        this.cluster = cluster;
        return this;
    }

    /** Calls {@link #cluster(ClusterId)} with the given name. */
    public NodeBuilder cluster(String name) {
        return cluster(new ClusterId(name));
    }

    /**
     * Sets this node's id. At the cluster's first start, it must be among the {@link #voters(List)} or
     * {@link #learners(List)}.
     */
    public NodeBuilder node(NodeId node) {
        this.node = node;
        return this;
    }

    /** Calls {@link #node(NodeId)} with a name such as {@code n1}. */
    public NodeBuilder node(String node) {
        return node(NodeId.parse(node));
    }

    /**
     * Sets the voters for the cluster's first start (the founding). The list must be the same on every founding member.
     * Afterwards the log defines the members: see {@link #autoJoin} and {@link PaxosNode#changeMembership}.
     */
    public NodeBuilder voters(List<NodeId> voters) {
        this.voters = List.copyOf(voters);
        return this;
    }

    /** Calls {@link #voters(List)}. */
    public NodeBuilder voters(NodeId... voters) {
        return voters(List.of(voters));
    }

    /** Calls {@link #voters(List)} with names such as {@code n1}. */
    public NodeBuilder voters(String... voters) {
        return voters(parseNodeIds(voters));
    }

    private static List<NodeId> parseNodeIds(String... nodes) {
        return Stream.of(nodes).map(NodeId::parse).toList();
    }

    /**
     * Sets the learners for the founding. The list must be the same on every founding member. Default: none.
     *
     * <p>A learner applies the log, takes snapshots and accepts commands, but never votes. The founding, elections and
     * commands never wait for it. Start it at any time, with the same configuration and its own id. If its directory is
     * lost, start it with {@link #formatIfEmpty}.
     */
    public NodeBuilder learners(List<NodeId> learners) {
        this.learners = List.copyOf(learners);
        return this;
    }

    /** Calls {@link #learners(List)}. */
    public NodeBuilder learners(NodeId... learners) {
        return learners(List.of(learners));
    }

    /** Calls {@link #learners(List)} with names such as {@code n4}. */
    public NodeBuilder learners(String... learners) {
        return learners(parseNodeIds(learners));
    }

    /**
     * Sets which voters form a quorum at the founding. The value must be the same on every founding member.
     * Default: a majority.
     */
    public NodeBuilder quorums(QuorumSystem quorums) {
        this.quorums = quorums;
        return this;
    }

    /**
     * Sets how many slots a leader may propose beyond the point up to which all slots are chosen (committed). The Paxos
     * literature calls this limit alpha. The value must be the same on every member, and is fixed at the first start.
     * Default: 1,024. Range: 1 to 65,536.
     */
    public NodeBuilder alpha(int slots) {
        this.alpha = slots;
        return this;
    }

    /**
     * Sets the nodes that should lead, the best first. Use the same list on every member. Default: none.
     *
     * <p>Any voter can win an election. The leader then transfers to a better node, once that has been healthy and
     * caught up for {@link #preferredLeaderWait}. That happens even after a transfer by hand. Nodes that are no voters
     * are ignored.
     */
    public NodeBuilder preferredLeaders(List<NodeId> nodes) {
        this.preferredLeaders = List.copyOf(nodes);
        return this;
    }

    /** Calls {@link #preferredLeaders(List)} with names such as {@code n1}. */
    public NodeBuilder preferredLeaders(String... nodes) {
        return preferredLeaders(parseNodeIds(nodes));
    }

    /**
     * Sets how long a preferred leader must be healthy and caught up before it takes over. The wait doubles each time
     * that node loses the leadership again, up to 256 times this value. Default: 10 s. Range: 1 ms to 1 day.
     */
    public NodeBuilder preferredLeaderWait(Duration wait) {
        this.preferredLeaderWait = wait;
        return this;
    }

    // ---- storage, transport and application -------------------------------------------------------------------------

    /**
     * Sets the directory for log and snapshots. Each member needs its own, on a disk that honours fsync. The path must
     * not be empty. Unless it exists, it must not contain shell syntax such as {@code ~} or {@code $HOME}.
     *
     * <p>The directory of a node with a {@link DiskStateMachine} contains {@code store}, which may be a separate
     * volume. The node then refuses to start unless that volume is mounted. During a backup, both volumes need space
     * for another copy of the state.
     */
    public NodeBuilder directory(Path directory) {
        this.directory = directory;
        return this;
    }

    /**
     * Sets whether the log may bypass the page cache. On Linux with ext4 or xfs, one system call then writes and forces
     * a batch. Otherwise the node writes to the page cache and forces the file, which is equally durable but slower.
     * The value may change between starts. Default: true.
     */
    public NodeBuilder directWrites(boolean allowed) {
        this.directWrites = allowed;
        return this;
    }

    /**
     * Overrides what the node does with a directory that is missing or has no journal. With true, empty voters create
     * a cluster at once, also if their disks are only not mounted. So use it for tests. With false, the node refuses to
     * start, unless it has {@link #autoJoin} or {@link #join}.
     *
     * <p>By default, a node on a network waits until an operator creates the file {@code found} in the directory of the
     * voter with the lowest id. On loopback, the default is false.
     */
    public NodeBuilder formatIfEmpty(boolean formatIfEmpty) {
        this.formatIfEmpty = formatIfEmpty;
        return this;
    }

    /**
     * Lets one configuration serve all members at all times. {@link #voters(List)} then declares the wanted voters, and
     * the cluster follows that list. Set it on every member. Default: false.
     * <ul>
     *   <li>A node with an empty directory asks the listed nodes. If one belongs to a cluster, the node catches up, and
     *       gets its vote through a membership change. That needs a majority of the voters.
     *   <li>A node that is no voter yet waits until every voter lists it. A node that replaces a lost directory waits
     *       until the old one has been silent for four maximum election timeouts.
     *   <li>If all listed nodes are empty, they create a new cluster. On a network, they first wait until an operator
     *       creates the file {@code found} in the directory of the voter with the lowest id.
     *   <li>No node is removed automatically. Take it out of the list, and then use {@link MembershipChange#remove}.
     * </ul>
     *
     * <p>The transport needs the address of each listed node. See {@code docs/one-log/membership.md}.
     */
    public NodeBuilder autoJoin(boolean autoJoin) {
        this.autoJoin = autoJoin;
        return this;
    }

    /**
     * Lets a node wait <em>without a vote</em> until {@link PaxosNode#changeMembership} gives it one. Default: false.
     *
     * <p>A new node needs {@link MembershipChange#add(NodeId, String)}. A voter that has lost its directory needs
     * {@link MembershipChange#replace(NodeId)}, because it has forgotten its promises. Meanwhile it applies the log and
     * accepts commands.
     *
     * <p>The node formats an empty directory, and never bootstraps a cluster. A directory that was formatted by
     * mistake, and has never voted, becomes one without a vote. {@link #voters(List)} only names the members to ask.
     * The setting has no effect once the node is a member, so it may stay.
     */
    public NodeBuilder join(boolean join) {
        this.join = join;
        return this;
    }

    /**
     * Sets the address at which this node serves remote clients, such as {@code 10.0.0.4:7001}. From the first
     * membership change on, the log carries it to the other members so that they can redirect clients to this node.
     * Default: the address of the node's endpoint for clients.
     */
    public NodeBuilder clientAddress(String address) {
        this.clientAddress = address;
        return this;
    }

    /** Sets the transport to the other members. The node starts and closes it. */
    public NodeBuilder transport(Transport transport) {
        this.transport = transport;
        return this;
    }

    /**
     * Sets the state machine. It must be in its initial state, because the node restores it from the directory. So
     * {@link #start} refuses an instance that another node has used, unless it has no fields. A store
     * ({@link DiskStateMachine}) may be used again after its node has ended.
     */
    public NodeBuilder stateMachine(StateMachine stateMachine) {
        this.stateMachine = stateMachine;
        return this;
    }

    /**
     * Sets the executor that completes the node's futures, and therefore runs their callbacks. The node does not shut
     * it down. Default: a thread of the library.
     *
     * <p>Callbacks may block, with any executor. Other futures still complete, and timeouts hold:
     * <ul>
     *   <li>If a callback blocks the library's thread, another thread takes over after 30 to 200 ms. Callbacks then run
     *       concurrently.
     *   <li>The library's thread also calls the executor, so {@code Runnable::run} behaves like the default. To avoid
     *       that thread switch, see {@link #completeInline()}.
     *   <li>If the executor refuses a task or is stalled for 500 ms, the library's threads run the callbacks instead.
     *       If a callback requires a particular thread, chain it with a method such as {@code thenAcceptAsync}.
     * </ul>
     *
     * <p>The node refuses new requests as overload while more than 2,048 callbacks block. It does the same while the
     * waiting results reach the sum of {@link #submittedCommandsMax} and {@link #readsMax}. Each replica of a
     * {@link PaxosHost} counts for itself. Without an executor, it allows 256 blocked callbacks.
     *
     * <p>If the executor throws an {@link Error}, or no thread can be started, the node stops. All futures still
     * complete.
     */
    public NodeBuilder completionExecutor(Executor executor) {
        this.completionExecutor = executor;
        return this;
    }

    /**
     * Completes futures directly on the threads of the node and its transport, which saves a thread switch. Replaces
     * the {@link #completionExecutor}.
     *
     * <p>Use it only if every callback returns within microseconds and <b>never blocks</b>. No thread can take over in
     * this mode. A blocked callback stalls the node with all its timeouts, and can stop it.
     */
    public NodeBuilder completeInline() {
        return completionExecutor(CallbackDispatcher.INLINE);
    }

    /** Adds a listener for rare events, such as a change of leader. Listeners are called in this order. */
    public NodeBuilder listener(NodeListener listener) {
        this.listener = ListenerPair.of(this.listener, Objects.requireNonNull(listener, "listener"));
        return this;
    }

    /** Sets the timeout of commands and reads that do not specify one. Default: 10 s. Range: 1 ms to 1 day. */
    public NodeBuilder submitTimeout(Duration timeout) {
        this.submitTimeout = timeout;
        return this;
    }

    // ---- timing: raise these values for slow networks and disks -----------------------------------------------------

    /**
     * Sets the leader's heartbeat interval. Default: 50 ms. Range: 1 ms to a third of the minimum
     * {@link #electionTimeout}.
     */
    public NodeBuilder heartbeat(Duration interval) {
        this.heartbeat = interval;
        return this;
    }

    /**
     * Sets the bounds of the random time that a follower waits for its leader before it starts an election. Default:
     * 300 to 450 ms.
     *
     * @param min at least three heartbeat intervals
     * @param max above the minimum, and at most 1 hour
     */
    public NodeBuilder electionTimeout(Duration min, Duration max) {
        this.electionTimeoutMin = min;
        this.electionTimeoutMax = max;
        return this;
    }

    /** Sets the time after which the node repeats an unanswered message. Default: 100 ms. Range: 1 ms to 1 hour. */
    public NodeBuilder retransmit(Duration interval) {
        this.retransmit = interval;
        return this;
    }

    /**
     * Sets how long a write may wait for its fsync before the disk counts as slow. The node then transfers leadership,
     * and leads only if no healthy voter can. Default: the maximum election timeout, but at least 500 ms.
     * Range: 1 ms to {@link #diskStopAfter}.
     */
    public NodeBuilder diskResignAfter(Duration age) {
        this.diskResignAfter = age;
        return this;
    }

    /**
     * Sets how long a slow disk must be fast before it counts as healthy. During this time, no write may take more than
     * half of {@link #diskResignAfter}. Default: four maximum election timeouts, but at least twice
     * {@link #diskResignAfter}. Range: 1 ms to 1 day.
     */
    public NodeBuilder diskWellAfter(Duration time) {
        this.diskWellAfter = time;
        return this;
    }

    /** Sets how long a write may wait for its fsync before the node stops. Default: 30 s. Range: 1 ms to 1 day. */
    public NodeBuilder diskStopAfter(Duration age) {
        this.diskStopAfter = age;
        return this;
    }

    /**
     * Lets the leader answer {@link ReadLevel#LEASED} reads without contacting other members. The setting must be the
     * same on every member. Default: off.
     *
     * <p>Leases depend on clocks. A read can return stale data if a virtual machine is suspended, or a monotonic clock
     * drifts more than declared. See {@code docs/one-log/reads.md}.
     *
     * <p><b>Use 100,000</b>, unless you have limited chrony's {@code maxslewrate} on every host. By default, chrony
     * changes the speed of the monotonic clock by up to 83,333 ppm while it corrects the time.
     *
     * <p>After a member grants a lease or starts, it supports no other leader for one minimum election timeout. To
     * change this setting or that timeout, keep each member stopped for longer than the timeout.
     *
     * @param clockDriftPartsPerMillion the maximum deviation of any member's clock rate from true time, 0 to 100,000
     */
    public NodeBuilder leasedReads(int clockDriftPartsPerMillion) {
        this.clockDriftPartsPerMillion = clockDriftPartsPerMillion;
        return this;
    }

    /**
     * Runs this node as a witness: a voter that stores the log, but no state. It uses no {@link #stateMachine}, never
     * leads, and refuses commands and reads. The directory keeps the role. Default: false.
     *
     * <p>It keeps the log that any full voter lacks. At {@link #logRetainedBytesMax}, or if its disk runs short, the
     * cluster refuses commands until that voter has caught up or is removed. See {@code docs/one-log/regions.md}.
     *
     * <p>A <em>full voter</em> is a voter that has the state. Every quorum must contain one. The witness keeps the log
     * while one of two full voters is down, or two of four. It needs the cluster's name and timeouts, but not
     * {@link #leasedReads}. It sees all commands. It cannot be the source of a backup or a restore.
     *
     * <p>A witness cannot tell which state is right. So if the digests of two full voters differ, only the one with the
     * lower id serves. If a full voter is lost during a membership change, remove it with
     * {@link MembershipChange#force}.
     * <table>
     *   <caption>What the health reports about a witness</caption>
     *   <tr><th>Text</th><th>Meaning</th></tr>
     *   <tr><td>{@code nears the limit}</td><td>The witness has reached 80% of its limit</td></tr>
     *   <tr><td>{@code is full}</td><td>Writes fail as under overload. The nodes stay ready, because reads
     *     work</td></tr>
     *   <tr><td>{@code lacks log}</td><td>The witness has {@linkplain #witnessDropsLog deleted old slots}. If the
     *     running full voter is lost now, acknowledged writes are lost</td></tr>
     * </table>
     */
    public NodeBuilder witness(boolean isWitness) {
        this.witness = isWitness;
        return this;
    }

    /**
     * Lets a full {@link #witness} delete its oldest log, so that writes continue. <b>Acknowledged writes are then
     * lost if the remaining full voter loses its data.</b> Default: false.
     */
    public NodeBuilder witnessDropsLog(boolean drops) {
        this.witnessDropsLog = drops;
        return this;
    }

    /**
     * Sets what the node does when its state machine throws for a command. Set the same on all members, because a skip
     * needs the answer of every member.
     *
     * <p>Without this call, the node uses {@code SKIP} for a command that the state machine has undone. A
     * {@link io.paxos.typed.ValueMachine} and the bundled stores do that. It also uses {@code SKIP} for a value that
     * the library's JSON codec refuses. At any other exception, the node stops. If its next start meets the same
     * failure, it uses {@code WAIT}. No policy applies to {@linkplain io.paxos.model.Entry#emit oversized events}, or
     * to an unpaired surrogate in an event or a message.
     *
     * <p>The replicas of a host wait at once instead. They stop, and the host restarts them, only after an
     * {@link OutOfMemoryError} or the first failure of a store. A replica with a {@link #listener} behaves like a lone
     * node, because {@link NodeListener#failed} reports only a stop.
     */
    public NodeBuilder onFailedCommand(FailedCommand.Policy policy) {
        this.failurePolicy =
                FailurePolicy.valueOf(Objects.requireNonNull(policy, "policy").name());
        return this;
    }

    /** Like {@link #localReaders(List)}, with names such as {@code "n2"}. */
    public NodeBuilder localReaders(String... nodes) {
        return localReaders(Stream.of(nodes).map(NodeId::parse).toList());
    }

    /**
     * Lets these voters or learners answer {@link ReadLevel#LEASED} reads without a message, also while they follow.
     * <b>Each write then waits for the farthest of them.</b> If one fails, writes pause once for a minimum election
     * timeout. That timeout should be at least six round trips. Default: none. See {@code docs/one-log/regions.md}.
     *
     * <p>It needs {@link #leasedReads} on every member, and has the same assumptions about clocks.
     *
     * <p>A read waits about one round trip for the commands in flight. {@link KeyedStateMachine#dependsOnlyOnKeys}
     * avoids the wait for unrelated commands. A reader that confirms writes too slowly loses its lease for a while. It
     * then reads linearizably, and its metric {@code reader_lease} is 0.
     *
     * @param nodes each node only checks whether it is listed, so the lists may differ
     */
    public NodeBuilder localReaders(List<NodeId> nodes) {
        this.localReaders = List.copyOf(nodes);
        return this;
    }

    /**
     * Selects when the {@linkplain io.paxos.model.Entry#agreedRelease agreed release} rises. Most applications need no
     * value: the first command that needs a new {@link StateMachine#release} raises it, and so does
     * {@link PaxosServer#confirmRelease}. <b>After a rise, no member can return to an older release.</b>
     *
     * <table>
     *   <caption>When a command that needs release 3 enters the log</caption>
     *   <tr><th>Value</th><th>The command is accepted</th><th>A rollback to release 2 is possible</th></tr>
     *   <tr><td>0, the default: no maximum</td><td>Once all members have reported release 3</td>
     *       <td>Until the first such command, or a confirmation</td></tr>
     *   <tr><td>1 or 2</td><td>Once the operator has confirmed release 3</td><td>Until then</td></tr>
     *   <tr><td>3 or more, such as {@code Integer.MAX_VALUE}</td><td>Once all members run release 3</td>
     *       <td>Until the last member is upgraded</td></tr>
     * </table>
     *
     * <p>Give all members the same value. If they differ, the lowest one above 0 among the members of a log counts, and
     * witnesses are ignored. It must cover the releases whose commands are already in use. On a host, set it with
     * {@link HostBuilder#eachReplica}. All groups of a host follow the group with the highest agreed release, so only a
     * value on every host holds the release back.
     */
    public NodeBuilder automaticReleaseMax(int release) {
        this.automaticReleaseMax = release;
        return this;
    }

    /**
     * Gives each entry a {@linkplain io.paxos.model.Entry#commitTime commit time}, and allows {@link ReadLevel#at}. It
     * takes effect once all members run this version. <b>It then stays on, and no member can return to 0.3.</b>
     * Default: off. See {@code docs/groups/commit-time.md}.
     *
     * <p>Members compare their clocks with the voters every second. With groups, those are the voters of the placement.
     * A clock is <em>wrong</em> if it differs from their majority by over 500 ms plus twice the
     * {@linkplain #clockErrorMax declared error}. A host ignores a client's time that is over a second ahead.
     *
     * <table>
     *   <caption>Problems of clocks, which the health reports</caption>
     *   <tr><th>Situation</th><th>Without a declared error</th><th>With one</th></tr>
     *   <tr><td>A leader's clock is wrong</td><td>It uses the majority's time</td><td>Another member leads</td></tr>
     *   <tr><td>No majority has answered since the start</td><td>Times rise by a microsecond per slot</td>
     *       <td>The member's groups take no commands while it leads</td></tr>
     *   <tr><td>Most clocks were ahead, and are corrected</td><td>Times rise slowly until the clocks catch up</td>
     *       <td>Commands wait that long</td></tr>
     * </table>
     */
    public NodeBuilder commitTime(boolean isOn) {
        time.setWanted(isOn);
        return this;
    }

    /**
     * Declares that no member's clock differs from true time by more than this, and implies {@link #commitTime}. A
     * command's commit time then lies between its submission and its result. Each command waits for twice the error.
     * The setting must be the same on every member. Default: none. Range: 1 µs to a quarter of the minimum election
     * timeout.
     *
     * <p>Without this setting, reads at a time are serializable, but not strictly. Suppose that one client writes in a
     * group with a fast clock, and telephones another client. That client's write to a slow group can get the lower
     * time, and a read at a time can see only this second write. With it, they have Spanner's <em>external
     * consistency</em>. Use it only with a time service that you monitor.
     */
    public NodeBuilder clockErrorMax(Duration error) {
        time.setClockErrorMax(error);
        return this;
    }

    // ---- snapshots ------------------------------------------------------------------------------------------

    /**
     * Sets the number of log bytes between snapshots. The node varies it by up to a quarter, so that members take
     * snapshots at different times. It keeps two snapshots and the log after the older one. With a
     * {@link DiskStateMachine}, it flushes the store instead, and also counts the results and 128 bytes for each
     * command. Default: 64 MiB, or 16 MiB with a store. Range: 0 (off) to 1 PiB.
     *
     * <p>Unless this method or {@link #snapshotEverySlots} sets an interval, a state in memory also gets early
     * snapshots. They are due when a replay would take much longer than a snapshot, also at a close. They trim no log.
     *
     * <p>If both intervals are 0, the members do not {@linkplain StateMachine#snapshot compare} their encoded states.
     */
    public NodeBuilder snapshotEveryBytes(long bytes) {
        this.snapshotEveryBytes = bytes;
        return this;
    }

    /**
     * Sets the number of slots between snapshots. The node takes a snapshot when it reaches either this limit or
     * {@link #snapshotEveryBytes}. Default: 0 (off).
     */
    public NodeBuilder snapshotEverySlots(long slots) {
        this.snapshotEverySlots = slots;
        return this;
    }

    /**
     * Limits the log bytes that the node retains for a member that fetches a snapshot. Beyond the limit, that member
     * logs a warning and begins again with a newer snapshot. So allow for all writes during one transfer. Default: 1
     * GiB.
     */
    public NodeBuilder snapshotRetainedBytesMax(long bytes) {
        this.snapshotRetainedBytesMax = bytes;
        return this;
    }

    /**
     * Keeps at least this many bytes of log for readers, although snapshots cover them. The node trims only at
     * snapshots, so it keeps up to two more intervals of {@link #snapshotEveryBytes}. Default: 0. With a
     * {@link DiskStateMachine} it is 1 GiB, within {@link #logRetainedBytesMax}, so that a member that was briefly down
     * needs no copy of the state. That default is at most an eighth of the volume, and a host's replicas divide it.
     *
     * <p>The size includes the journal's headers. If the volume is nearly full, the node keeps less and logs a warning.
     *
     * <p>A volume is nearly full below its reserve of free space. The node then deletes the log that this setting and
     * {@link #logRetainedAge} keep, unless it runs {@link StateMachine#NONE}. Below half of the reserve, it also drops
     * holds. When you size the volume, count the events, and 200 to 400 bytes of headers per slot.
     */
    public NodeBuilder logRetainedBytes(long bytes) {
        this.logRetainedBytes = bytes;
        return this;
    }

    /**
     * Keeps entries for readers until they are this old, in agreed time, within {@link #logRetainedBytesMax}. This is
     * no deadline for their deletion. Default: 0, or {@link NodeAwareStateMachine#logRetainedAge}.
     *
     * <p>With this setting or {@link #logRetainedBytes}, a state in memory also keeps up to four older snapshots,
     * within an eighth of the volume. A {@link PastState} then reaches back at least half of this age. A host's
     * replicas keep none.
     */
    public NodeBuilder logRetainedAge(Duration age) {
        this.logRetainedAge = Objects.requireNonNull(age, "logRetainedAge");
        return this;
    }

    /**
     * Limits the log that {@link #logRetainedAge} and {@link LogReader#hold} retain. The node drops a hold beyond it,
     * and logs a warning. Default: 4 GiB or a quarter of the volume, whichever is less, for all replicas of a host
     * together. It is at least {@link #logRetainedBytes}.
     */
    public NodeBuilder logRetainedBytesMax(long bytes) {
        this.logRetainedBytesMax = bytes;
        return this;
    }

    /**
     * Limits the share of time that the snapshot thread spends writing. Its pauses keep the disk free for the log.
     * Default: 25. Range: 1 to 100.
     */
    public NodeBuilder snapshotWritePercentMax(int percent) {
        this.snapshotWritePercentMax = percent;
        return this;
    }

    /**
     * Limits the average rate at which this node fetches a snapshot, in pieces of at least 128 KiB. Set it to leave
     * part of a slow link to the commands. Default: 0 (no limit).
     */
    public NodeBuilder snapshotFetchBytesPerSecond(long bytes) {
        this.snapshotFetchBytesPerSecond = bytes;
        return this;
    }

    // ---- limits: the defaults suit most applications ----------------------------------------------------------------

    /**
     * Limits the slots that a leader has in flight. {@link #alpha} limits them too. Default: a sixteenth of
     * {@code alpha}, and at least 64.
     */
    public NodeBuilder inFlightSlotsMax(int slots) {
        this.inFlightSlotsMax = slots;
        return this;
    }

    /**
     * Limits the size of a slot, and therefore of a command. Default: 1 MiB. Range: 1 KiB to 64 MiB.
     *
     * <p>For larger commands, raise only this setting. The node's other limits, the Netty transport and the endpoint
     * for clients follow it, unless you have set their limits. The heap must exceed eight times the value.
     *
     * <p>Give all members the same value. While the values differ, a node also refuses the commands that exceed the
     * leader's limit. A command that a member has already accepted gets a slot of its own, whatever its size. See
     * {@code docs/one-log/restarts.md} for a change of this setting.
     */
    public NodeBuilder batchBytesMax(int bytes) {
        this.batchBytesMax = bytes;
        return this;
    }

    /** Limits the number of commands in a slot. Default: 4,096. Range: 1 to 65,536. */
    public NodeBuilder batchCommandsMax(int commands) {
        this.batchCommandsMax = commands;
        return this;
    }

    /**
     * Limits the total size of the commands that wait for a slot at the leader. Default: 32 MiB, and at least two
     * batches.
     */
    public NodeBuilder leaderPendingBytesMax(long bytes) {
        this.leaderPendingBytesMax = bytes;
        return this;
    }

    /**
     * Limits the size of a page. A page is one message of a long transfer: of votes to a candidate, of chosen values to
     * a lagging member, or of commands to the leader. Default: 2 MiB, and at least one batch. Range:
     * {@link #batchBytesMax} to 128 MiB.
     */
    public NodeBuilder pageBytesMax(int bytes) {
        this.pageBytesMax = bytes;
        return this;
    }

    /** Limits the number of slots in a page. Default: 1,024. Range: 1 to 65,536. */
    public NodeBuilder pageSlotsMax(int slots) {
        this.pageSlotsMax = slots;
        return this;
    }

    /**
     * Limits the votes (accepted proposals) that a node holds for slots that it does not know as chosen. Their
     * total size is also limited to an eighth of the heap, from 16 to 128 full batches. At either limit, the node casts
     * no further votes. Default: eight times {@link #alpha}, and at least 8,192. Minimum: twice {@code alpha}.
     */
    public NodeBuilder openVotesMax(int votes) {
        this.openVotesMax = votes;
        return this;
    }

    /** Limits the number of local commands in flight. The node refuses more as overload. Default: 16,384. */
    public NodeBuilder submittedCommandsMax(int commands) {
        this.submittedCommandsMax = commands;
        return this;
    }

    /**
     * Limits the total size of local commands in flight. The node refuses more as overload. Default: 16 MiB, and at
     * least two batches.
     */
    public NodeBuilder submittedBytesMax(long bytes) {
        this.submittedBytesMax = bytes;
        return this;
    }

    /**
     * Limits the number of unanswered reads. The node refuses more as overload. Default: 65,536. It also refuses reads
     * while the queries of the whole process take about a quarter of the heap.
     */
    public NodeBuilder readsMax(int reads) {
        this.readsMax = reads;
        return this;
    }

    /**
     * Limits the total size of received frames that wait to be processed. The node drops more. Default: an eighth of
     * the heap, from 4 to 64 MiB, and at least two pages.
     */
    public NodeBuilder inboxBytesMax(long bytes) {
        this.inboxBytesMax = bytes;
        return this;
    }

    /**
     * Limits the total size of chosen values that wait in memory for the state machine. The node reads further values
     * from the log later. Default: 1/32 of the heap, from 1 to 16 MiB, and at least two batches.
     */
    public NodeBuilder applyBacklogBytesMax(long bytes) {
        this.applyBacklogBytesMax = bytes;
        return this;
    }

    /**
     * Limits the total size of records that wait for the disk. Above the limit, the node drops frames that carry
     * values. Default: an eighth of the heap, from 4 to 64 MiB, and at least two batches.
     */
    public NodeBuilder journalBacklogBytesMax(long bytes) {
        this.journalBacklogBytesMax = bytes;
        return this;
    }

    /**
     * Starts the node. It opens the directory, recovers the log, records this start and opens the transport. The node
     * may still be replaying its log when this method returns. See {@link PaxosNode#awaitReady}.
     *
     * @throws IllegalArgumentException if a value is missing or out of range, or if the state machine was used before
     * @throws NodeStartException if the transport cannot be opened, or the directory cannot be used. The directory may
     *     be unformatted, in use, damaged, or belong to another cluster or node. See also {@link #formatIfEmpty} and
     *     {@link #join}
     */
    public PaxosNode start() {
        LocalNode node = LocalNode.prepare(NodeSetup.check(this));
        var _ = node.deferredStart().get();
        return node;
    }

    /**
     * Checks the settings, and returns a node that starts at its first use. That call then fails as {@link #start}
     * does. A framework can thus inject the node before the state machine runs. {@code cluster}, {@code node},
     * {@code whileLeading} and {@code close} do not start it.
     *
     * @throws IllegalArgumentException if a setting is missing or invalid
     */
    public PaxosNode prepare() {
        return LocalNode.prepare(NodeSetup.check(this));
    }
}
