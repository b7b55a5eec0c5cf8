// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import io.paxos.internal.base.UserFailures;
import io.paxos.internal.base.admission.ReleaseMemory;
import io.paxos.internal.host.agent.AbandonedHoldWarnings;
import io.paxos.internal.host.agent.CapacitySource;
import io.paxos.internal.host.agent.DormantReplicas;
import io.paxos.internal.host.agent.DormantTable;
import io.paxos.internal.host.agent.HostAgent;
import io.paxos.internal.host.agent.HostIdentity;
import io.paxos.internal.host.agent.HostPorts;
import io.paxos.internal.host.agent.HostStorage;
import io.paxos.internal.host.agent.HostedNode;
import io.paxos.internal.host.agent.MemoryFailures;
import io.paxos.internal.host.agent.ReplicaDirectories;
import io.paxos.internal.host.link.GroupTable;
import io.paxos.internal.host.link.HostBeats;
import io.paxos.internal.host.link.HostLinks;
import io.paxos.internal.host.link.HostTicks;
import io.paxos.internal.host.link.SlotWaves;
import io.paxos.internal.host.link.TickGate;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Lineage;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementCommand;
import io.paxos.internal.host.relay.Relay;
import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.node.driver.failure.FailureAdvice;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.node.time.NodeTime;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.ReleaseFile;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.Storage;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Assembles a host without threads, and decides which failures stop it. The {@link HostPlatform} starts the node of
 * group 0 on the {@link #links}, and then calls {@link #step} and {@link HostTicks#tick} periodically.
 *
 * <pre>
 *   a replica fails ────────────────────────▶ the agent restarts it, or leaves it to the operator
 *   a replica waits at a command ───────────▶ it counts as failed, but keeps voting
 *   a replica proves to be a copy ──────────▶ the node of group 0 stops as a copy
 *   group 0, the agent or the timer fails ──▶ the host stops permanently
 * </pre>
 *
 * <p>One thread at a time may call {@link #step} and use the {@link #agent}. The other methods are thread-safe.
 *
 * @param <N> the platform's form of a started replica
 */
public final class HostCore<N extends HostedNode> {
    /** A host locks its whole directory, so its replicas check their own less often, and not at all when idle. */
    private static final long IDLE_CHECK_MILLIS = 10 * Journal.OWNERSHIP_CHECK_MILLIS;

    /** The pause after a failed write of the members' releases. */
    private static final long RELEASES_RETRY_MILLIS = 60_000;

    private final NodeId self;
    private final HostStorage storage;
    private final Transport transport;
    private final HostPlatform<N> platform;
    private final HostLinks links;
    private final HostLimits limits;
    private final HostTicks ticks;
    private final SlotWaves waves;
    private final HostJournals journals;
    private final MemoryFailures memory;
    private final DormantReplicas dormant;
    private final HostAgent agent;
    private final ReplicaFiles files;
    private final Relay relay;
    private final CommitClock commitClock;
    private final ReleaseMemory releases = new ReleaseMemory();
    private final ReleaseFile releaseFile;
    private final AbandonedHoldWarnings holdWarnings = new AbandonedHoldWarnings();

    // Guarded by this object.
    private final SortedMap<Integer, String> problems = new TreeMap<>();
    private final SortedMap<String, String> unlisted = new TreeMap<>();

    /** Commands find their replica without a lock. */
    private final GroupTable<N> replicas = new GroupTable<>();

    private final GroupTable<TickGate> gates = new GroupTable<>();

    /** The placement that the agent has read last. */
    private volatile Placement agentPlacement = Placement.EMPTY;

    private long storeReleasesAtMillis = Long.MIN_VALUE;

    private volatile String roleProblem = "";
    private volatile HostedNode.@Nullable Failure failure;

    /**
     * Reads the directories of the replicas. Starts none.
     *
     * @param root the host's locked directory, with this identity
     * @param transport {@linkplain Transport#carryGroups carries groups}, and is not started yet
     * @param random the source of incarnations and founding ids; must differ at each start
     */
    public HostCore(
            HostSettings settings,
            HostIdentity identity,
            Storage root,
            HostStorage storage,
            Transport transport,
            HostPlatform<N> platform,
            RandomGenerator random)
            throws IOException {
        this.self = identity.node();
        this.storage = storage;
        this.files = new ReplicaFiles(storage.openFilesMax());
        this.transport = transport;
        this.platform = platform;
        this.commitClock = platform.newCommitClock();
        this.links = new HostLinks(transport, platform, platform::nowNanos);
        LongSupplier clockMillis = () -> TimeUnit.NANOSECONDS.toMillis(platform.nowNanos());
        this.limits =
                new HostLimits(settings.backlogBytesMax(), new WritePermits(settings.stateWritersMax(), clockMillis));
        var beats = new HostBeats(settings.timing(), transport, random.nextLong(1, Long.MAX_VALUE));
        this.ticks = new HostTicks(settings.timing(), settings.crowding(), links, limits, beats);
        this.waves = new SlotWaves(settings.crowding().waves(), platform);
        var log = new HostLog(
                storage.logDirectory(), settings.hostLog(), platform, new SplittableRandom(random.nextLong()));
        this.journals = new HostJournals(storage, settings.journal(), log);
        this.memory = new MemoryFailures(root);
        this.releaseFile = new ReleaseFile(root, identity.cluster().toString(), releases);
        releaseFile.load(() -> {}, warning -> platform.logger().warn("{}: {}", self, warning));
        var directories = new ReplicaDirectories(storage, journals, identity.cluster(), self);
        this.dormant =
                new DormantReplicas(settings.dormancy().forHost(identity), root, beats, limits.volumeUsage(), platform);
        links.reportUnroutedTo(dormant::wakeForPeer);
        this.agent = new HostAgent(
                settings.agent(), identity, root, directories, dormant, ticks.budget(), new AgentPorts(), random);
        this.relay = new Relay(
                self,
                settings.relay(),
                new HostRelayPorts<>(this, platform, transport, new WakeWaits(platform, platform::executeInRelay)),
                platform.newRelayRandom());
        links.passRelayedTo((from, frame) -> {
            commitClock.observe(frame.seenMicros());
            platform.executeInRelay(() -> relay.receive(from, frame, clockMillis.getAsLong()));
        });
    }

    public CommitClock commitClock() {
        return commitClock;
    }

    public HostLinks links() {
        return links;
    }

    public HostTicks ticks() {
        return ticks;
    }

    public HostJournals journals() {
        return journals;
    }

    public HostAgent agent() {
        return agent;
    }

    public DormantReplicas dormant() {
        return dormant;
    }

    /** Returns this host's dormant groups, and the groups on other hosts that have never started. */
    public Set<Integer> dormantGroups() {
        Set<Integer> groups = new TreeSet<>(dormant.groups());
        if (dormant.settings.includesNewGroups()) {
            platform.placement().groups().values().stream()
                    .filter(group -> group.isAtTarget()
                            && !group.hasHadLeader()
                            && !group.target().contains(self))
                    .forEach(group -> groups.add(group.number()));
        }
        return groups;
    }

    /** Returns the relay, which only inputs of {@link HostPlatform#executeInRelay} may use. */
    public Relay relay() {
        return relay;
    }

    /** Lets the group's replica start before the others, if it is dormant or waits. Repeat the call meanwhile. */
    public void requestStart(int group) {
        dormant.wakeForCaller(group);
        if (platform.placement().replicaOf(group, self) != null) {
            agent.onRequested(group);
        }
    }

    /** The node of group 0 shares only the links, so that overloaded replicas cannot stall the placement. */
    public NodeEnvironment placementEnvironment() {
        return NodeEnvironment.unshared(nameOf(0), false, "host", ticks.ofPlacement())
                .with(NodeTime.ofPlacement(commitClock));
    }

    private HostPlatform.ReplicaParts partsFor(HostPorts.ReplicaStart start) {
        int group = start.group();
        var gate = new TickGate(ticks, ticks.newPresence(group, () -> targetOf(group)), waves.newGate());
        gates.set(group, gate);
        NodeTime time = NodeTime.ofReplica(commitClock);
        var environment = new NodeEnvironment(
                nameOf(group),
                false,
                "",
                IDLE_CHECK_MILLIS,
                gate,
                limits.newShare(gate),
                time,
                releases,
                platform.placementNode()::usesNewFormats);
        return new HostPlatform.ReplicaParts(
                environment, links.replicaTransport(group, start.founding()), files.pooling(journals::open));
    }

    private List<NodeId> targetOf(int group) {
        GroupRecord known = agentPlacement.groups().get(group);
        return known == null
                ? List.of()
                : known.target().stream().filter(host -> !known.isWitness(host)).toList();
    }

    private String nameOf(int group) {
        return self + "/g" + group;
    }

    /** Begins all work that is due. The platform passes anything that this method throws to {@link #onFailure}. */
    public void step(long nowMillis) throws IOException {
        ticks.requireProgress(nowMillis);
        agent.step(nowMillis);
        if (agentPlacement.hasExchange()) { // Only commit time lets a backup or a read see such groups at one moment.
            commitClock.want();
        }
        files.step(platform, nowMillis);
        storeReleases(nowMillis);
        holdWarnings
                .poll(platform.placement())
                .forEach(warning -> platform.logger().warn("{}: {}", self, warning));
        HostedNode.Failure ofPlacement = platform.placementNode().failure();
        if (ofPlacement != null) {
            platform.releaseReserve();
            fail(ofPlacement.reason(), ofPlacement.needsOperator(), ofPlacement.cause());
        }
    }

    private void storeReleases(long nowMillis) {
        try {
            if (nowMillis >= storeReleasesAtMillis) {
                releaseFile.storeChanges();
            }
        } catch (IOException failed) {
            storeReleasesAtMillis = nowMillis + RELEASES_RETRY_MILLIS;
            platform.logger().warn("{}: cannot store the releases of the hosts: {}", self, failed.getMessage());
        }
    }

    public boolean isReachable(NodeId host) {
        return host.equals(self) || transport.isReachable(host);
    }

    /** Returns the group's replica from its start until its close. It may have failed. */
    public @Nullable N replica(int group) {
        return replicas.get(group);
    }

    /** Like {@link #replica}, for a request. It counts as a use, and starts a missing replica before the others. */
    public @Nullable N requestReplica(int group) {
        dormant.onRequest(group);
        N replica = replicas.get(group);
        if (replica == null) {
            requestStart(group);
        }
        return replica;
    }

    /** Returns all such replicas, in the order of their groups. */
    public List<N> replicas() {
        return List.copyOf(replicas.toMap().values());
    }

    /** Removes and returns all replicas. The platform closes them. */
    public synchronized List<N> takeReplicas() {
        SortedMap<Integer, N> taken = replicas.toMap();
        taken.keySet().forEach(group -> replicas.set(group, null));
        return List.copyOf(taken.values());
    }

    /** Returns whether any such replica meets the condition. */
    public boolean hasReplica(Predicate<N> condition) {
        return replicas.anyMatch(condition);
    }

    /** Returns why replicas do not run, by group. */
    public synchronized SortedMap<Integer, String> problems() {
        return new TreeMap<>(problems);
    }

    /** Returns how the host's role differs from the planned one, or the empty string. */
    public String roleProblem() {
        return roleProblem;
    }

    /** Describes the directories that the placement does not list, by their names. They may have been removed since. */
    public synchronized SortedMap<String, String> unlistedDirectories() {
        return new TreeMap<>(unlisted);
    }

    // ---- failures ----

    /** Returns why the host has failed, or null. */
    public HostedNode.@Nullable Failure failure() {
        return failure;
    }

    /** Handles the end of a replica. Only a copy concerns the host, because its other directories may be copies too. */
    public void onEnded(int group, HostedNode replica) {
        agent.onStatus(group);
        HostedNode.Failure ended = replica.failure();
        if (ended != null && replica.hasStoppedAsCopy()) {
            platform.stopAsCopy("group " + group + ": " + ended.reason());
        }
    }

    /** Stops the host, because a part that all groups share has thrown. */
    public void onFailure(Throwable thrown) {
        platform.releaseReserve();
        String reason = thrown instanceof IOException io ? IoFailures.describe(io) : thrown.toString();
        fail(UserFailures.openTextOf(thrown).orElse(reason), thrown instanceof JournalException, thrown);
    }

    private void fail(String reason, boolean needsOperator, @Nullable Throwable cause) {
        SortedSet<Integer> suspects =
                cause instanceof OutOfMemoryError ? MemoryFailures.suspectsAmong(replicas.toMap()) : new TreeSet<>();
        String hint = suspects.isEmpty()
                ? ""
                : ". Groups " + suspects + " were changing their state, so the next start leaves them stopped";
        var first = new HostedNode.Failure("the host stopped permanently: " + reason + hint, needsOperator, cause);
        synchronized (this) {
            if (failure != null) {
                return;
            }
            failure = first;
        }
        try {
            if (!suspects.isEmpty()) {
                memory.store(suspects);
            }
        } catch (IOException failed) {
            platform.logger().warn("{}: cannot record the groups {}: {}", self, suspects, IoFailures.describe(failed));
        }
        platform.requestStop();
        platform.logger().error("{}: {}", self, first.reason(), cause);
    }

    private final class AgentPorts implements HostPorts {
        @Override
        public Placement placement() {
            Placement current = platform.placement();
            agentPlacement = current;
            return current;
        }

        @Override
        public HostedNode placementNode() {
            return platform.placementNode();
        }

        @Override
        public CompletableFuture<?> submit(PlacementCommand command) {
            return platform.submit(command);
        }

        @Override
        public boolean isReachable(NodeId host) {
            return HostCore.this.isReachable(host);
        }

        @Override
        public CapacitySource capacity() {
            return platform.capacity();
        }

        @Override
        public <T> CompletableFuture<T> runInBackground(Supplier<T> work) {
            return platform.runInBackground(work);
        }

        @Override
        public HostedNode start(ReplicaStart start) throws IOException {
            if (memory.hasStoppedHost(start.group())) {
                throw new StartRefusedException(
                        "its state machine was applying a command when the host last ran out of memory");
            }
            N replica = platform.start(start, partsFor(start));
            dormant.onStarted(
                    start.group(), group -> platform.relayMachineOf(group).release());
            replicas.set(start.group(), replica);
            platform.onStarted(replica);
            replica.setCourier(
                    () -> platform.executeInRelay(() -> relay.exchange().wakeCourier(start.group())));
            return replica;
        }

        @Override
        public void close(int group, HostedNode replica) {
            replicas.set(group, null);
            gates.set(group, null);
            replica.close();
        }

        @Override
        public boolean tryCloseUnused(DormantTable.Row row, HostedNode replica) {
            N running = replicas.get(row.group());
            boolean isUnused =
                    dormant.tryBeginClose(row, isVisible -> replicas.set(row.group(), isVisible ? running : null));
            if (isUnused) {
                gates.set(row.group(), null);
                journals.sharing().expectNextStart(row.claim().incarnation());
                replica.closeUnused();
            }
            return isUnused;
        }

        @Override
        public TickGate.@Nullable IdleState idleStateOf(int group) {
            TickGate gate = gates.get(group);
            return gate == null ? null : gate.idleState();
        }

        @Override
        public boolean repeatsFailure(int group, HostedNode replica) {
            return replica.hasApplyLackedMemory()
                    && memory.repeats(group, replica.status().applied());
        }

        @Override
        public void onNewDirectory(int group) {
            memory.forget(group);
        }

        @Override
        public void onProblem(int group, String problem) {
            String forGroup = FailureAdvice.forGroup(problem, group);
            String text = problem.isEmpty() ? null : "group " + group + " has stopped on " + self + ": " + forGroup;
            synchronized (HostCore.this) {
                problems.compute(group, (key, old) -> text);
            }
            if (text != null) {
                platform.logger().error("{}", text);
            }
        }

        @Override
        public void onApplicationFailure(int group, Throwable failure) {
            platform.logger().error("{}: the application's code has failed in group {}", self, group, failure);
        }

        @Override
        public void onGivenUp(int group, String kept) {
            platform.logger()
                    .warn(
                            "{}: replacing the failed replica of group {}. Delete {} when no restore needs it",
                            self,
                            group,
                            storage.directory(kept));
        }

        @Override
        public void onRoleProblem(String problem) {
            roleProblem = problem;
            if (!problem.isEmpty()) {
                platform.logger().warn("{}", problem);
            }
        }

        @Override
        public void onFork(int child, Lineage.Origin origin) {
            platform.logger()
                    .info(
                            "{}: copying the hash slots {} of group {} into group {}",
                            self,
                            origin.hashSlots(),
                            origin.parent(),
                            child);
        }

        @Override
        public void onUnlisted(String name, String explanation) {
            String text = explanation.isEmpty() ? null : storage.directory(name) + " " + explanation;
            synchronized (HostCore.this) {
                unlisted.compute(name, (key, old) -> text);
            }
            if (text != null) {
                platform.logger().warn("{}: {}", self, text);
            }
        }
    }
}
