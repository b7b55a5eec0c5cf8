// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.NodeEnd;
import io.paxos.NodeStartException;
import io.paxos.Outcome;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.StateMachine;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.base.jvm.Pass;
import io.paxos.internal.facade.node.CheckedConfiguration;
import io.paxos.internal.facade.node.InitialState;
import io.paxos.internal.facade.node.LocalNode;
import io.paxos.internal.facade.node.NodeStarter;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.facade.node.StartedLog;
import io.paxos.internal.facade.routed.HostRelay;
import io.paxos.internal.facade.routed.NodeRelayTarget;
import io.paxos.internal.host.HostCore;
import io.paxos.internal.host.HostPlatform;
import io.paxos.internal.host.agent.CapacitySource;
import io.paxos.internal.host.agent.HostPorts;
import io.paxos.internal.host.agent.HostedNode;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementCodec;
import io.paxos.internal.host.placement.PlacementCommand;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.host.relay.RelayTarget;
import io.paxos.internal.host.runtime.AgentThread;
import io.paxos.internal.host.runtime.HostLogWriter;
import io.paxos.internal.host.runtime.SharedThreads;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.runtime.NodeRuntime;
import io.paxos.internal.node.runtime.report.StatusObserver;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.Storage;
import io.paxos.model.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a {@link HostCore} threads, files and the nodes of the API, and shuts it down. */
public final class HostRuntime<M extends StateMachine> implements HostPlatform<NodeHandle<M>>, AgentThread.Host {
    private static final Logger LOG = LoggerFactory.getLogger("io.paxos.PaxosHost");

    private static final int RESERVE_BYTES = 1 << 20;
    private static final int CLOSING_TRANSFERS_MAX = 32;
    private static final long WAKE_MILLIS_MAX = 60_000;

    public final HostConfiguration<M> configuration;
    public final HostDirectory directory;
    public final AgentThread thread;
    public final HostCore<NodeHandle<M>> core;
    final PlacementStateMachine machine;
    public final RunningNode placementNode;
    public final HostReadiness readiness;
    public final HostLeaderTasks<M> leaderTasks;
    public final HostRelay relay;

    /** The tasks that belong to no replica. */
    final TaskHealth tasks = new TaskHealth(SharedThreads::nowNanos);

    private final SharedThreads threads;
    private final HostLogWriter logWriter;
    private final HostedNode placementHandle;
    private final Map<Integer, GroupMachines<M>> machines = new ConcurrentHashMap<>();
    private final ReentrantLock sendLock = new ReentrantLock();

    /** Leaves space for the shutdown while a state machine fills the heap. */
    @SuppressWarnings("UnusedVariable")
    private volatile byte @Nullable [] reserve = new byte[RESERVE_BYTES];

    private volatile Consumer<NodeHandle<?>> startListener = group -> {};

    // Only the agent's thread uses these fields.
    private boolean hasCheckedSettings;
    private long lockRenewalMillis;

    private HostRuntime(HostConfiguration<M> configuration, HostDirectory directory) throws IOException {
        this.configuration = configuration;
        this.directory = directory;
        this.readiness = new HostReadiness(this);
        this.leaderTasks = new HostLeaderTasks<>(configuration.leaderTaskCount());
        String name = configuration.node().toString();
        this.thread =
                new AgentThread(name, 2 * configuration.coreSettings().timing().heartbeatMillis(), tasks);
        this.machine = new PlacementStateMachine(thread::wake);
        this.relay = new HostRelay(this, configuration);
        this.core = new HostCore<>(
                configuration.coreSettings(),
                directory.identity(),
                directory.root(),
                directory.replicas(),
                configuration.transport(),
                this,
                new SecureRandom());
        this.threads = new SharedThreads(name, core.ticks(), core::onFailure);
        this.logWriter = new HostLogWriter(name, core.journals(), core::onFailure);
        tasks.include(
                MonitoredTask.HOST_LOG,
                () -> core.journals().log().isPaused()
                        ? List.of("the host log cannot be written, so each group forces alone; check the disk")
                        : List.of());
        threads.setTickListener(core.journals().log()::tick);
        CheckedConfiguration ofPlacement = configuration
                .nodes()
                .placement(
                        directory.identity().founding().isNone(), core.links().placementTransport(), machine);
        StartedLog started = NodeStarter.start(
                ofPlacement,
                core.placementEnvironment(),
                configuration.coreSettings().journal(),
                HostDirectory.measuredIn(configuration.directory()));
        this.placementNode = new RunningNode(ofPlacement, started, true);
        this.placementHandle = new NodeHandle<M>(0, placementNode, null, this);
    }

    public static <M extends StateMachine> HostRuntime<M> start(HostConfiguration<M> configuration) {
        try {
            configuration.transport().carryGroups();
        } catch (UnsupportedOperationException unsupported) {
            throw new IllegalArgumentException("transport: " + unsupported.getMessage(), unsupported);
        }
        try {
            return start(configuration, HostDirectory.open(configuration));
        } catch (IOException failed) {
            throw new NodeStartException(
                    "directory " + configuration.directory() + " cannot be opened: " + IoFailures.describe(failed),
                    failed,
                    "directory");
        }
    }

    private static <M extends StateMachine> HostRuntime<M> start(
            HostConfiguration<M> configuration, HostDirectory directory) throws IOException {
        HostRuntime<M> host = null;
        boolean isStarted = false;
        try {
            host = new HostRuntime<>(configuration, directory);
            List<String> kept = directory.keptReplicas();
            if (!kept.isEmpty()) {
                LOG.warn(
                        "{}: {} holds the ended replicas {}. Delete them once no restore needs them",
                        configuration.node(),
                        directory.replicas().pathOf(""),
                        kept);
            }
            host.threads.start();
            host.placementNode.runtime().runAtEnd(host.thread::wake);
            host.thread.start(host.core, host);
            isStarted = true;
            return host;
        } finally {
            if (host == null) {
                directory.lock().close();
            } else if (!isStarted) {
                host.shutDown();
            }
        }
    }

    /** Returns the running replica of the group, unless it is a witness or waits at a failed command. */
    public Optional<NodeHandle<M>> group(int number) {
        return replica(number).filter(NodeHandle::hasValidState);
    }

    /** Returns the running replica of the group, even if it is a witness. */
    Optional<NodeHandle<M>> replica(int number) {
        return Optional.ofNullable(core.replica(number)).filter(NodeHandle::isRunning);
    }

    /** Returns the running replicas that are no witnesses, and wait at no failed command. */
    public List<NodeHandle<M>> groups() {
        return replicas().stream().filter(NodeHandle::hasValidState).toList();
    }

    /** Precedes a wait that can involve any group. Throws if the calling thread would wait for itself. */
    public void prepareToBlock() {
        replicas().forEach(NodeHandle::requireOutsideStateMachine);
        placementNode.prepareToBlock();
    }

    /** Starts the dormant ones among these replicas, and waits until each is ready or cannot become ready. */
    public void wakeAndAwait(Collection<Integer> groups) throws InterruptedException {
        groups.forEach(core.dormant()::onRequest);
        groups.forEach(core.dormant()::wake);
        awaitWakes(groups);
    }

    /** Like {@link #wakeAndAwait}, for replicas that the caller has woken. This does not count as a use of them. */
    public void awaitWakes(Collection<Integer> groups) throws InterruptedException {
        for (int group : groups) {
            if (core.dormant().contains(group) && !thread.isThreadOfAgent()) {
                CallbackDispatcher.beforeBlocking();
                if (!thread.await(() -> hasWoken(group), WAKE_MILLIS_MAX)) {
                    return;
                }
            }
        }
    }

    private boolean hasWoken(int group) {
        core.agent().onRequested(group);
        return !core.dormant().contains(group);
    }

    /** Implements {@code PaxosHost.waitingGroups}. */
    public SortedMap<Integer, PaxosNode> waitingGroups() {
        SortedMap<Integer, PaxosNode> waiting = new TreeMap<>();
        replicas().stream()
                .filter(NodeHandle::isWaiting)
                .forEach(each -> waiting.put(
                        each.number(), Objects.requireNonNull(each.exported()).node()));
        return waiting;
    }

    /** Returns all running replicas. */
    List<NodeHandle<M>> replicas() {
        return core.replicas().stream().filter(NodeHandle::isRunning).toList();
    }

    /** @param listener receives each replica after its start */
    void setStartListener(Consumer<NodeHandle<?>> listener) {
        startListener = listener;
    }

    /** Returns why replicas do not run, by group. */
    public SortedMap<Integer, String> problems() {
        return core.problems();
    }

    /** Describes the directories that the placement does not list, and that the operator has not removed yet. */
    List<String> unlistedDirectories() {
        SortedMap<String, String> unlisted = core.unlistedDirectories();
        unlisted.keySet().removeIf(name -> Files.notExists(directory.replicas().pathOf(name)));
        return List.copyOf(unlisted.values());
    }

    /** Returns why the host has stopped or is stopping, or null while it runs. */
    public @Nullable NodeEnd end() {
        HostedNode.Failure failure = core.failure();
        if (failure != null) {
            return new NodeEnd(true, failure.reason(), Optional.ofNullable(failure.cause()));
        }
        return thread.isStopping() ? new NodeEnd(false, "the host was closed", Optional.empty()) : null;
    }

    public boolean needsOperator() {
        HostedNode.Failure failure = core.failure();
        return failure != null && failure.needsOperator();
    }

    public Instant presentTime() {
        return CommitTimes.toInstant(core.commitClock().presentMicros());
    }

    public boolean isReachable(NodeId host) {
        return core.isReachable(host);
    }

    // ---- the core's platform ----

    @Override
    public long nowNanos() {
        return SharedThreads.nowNanos();
    }

    @Override
    public Pass passOfCurrentThread() {
        return Pass.ofCurrentThread();
    }

    @Override
    public void lockTransport() {
        sendLock.lock();
    }

    @Override
    public void unlockTransport() {
        sendLock.unlock();
    }

    @Override
    public Logger logger() {
        return LOG;
    }

    @Override
    public void runAfter(long nanos, Runnable action) {
        threads.runAfter(nanos, action);
    }

    @Override
    public void wakeLogWriter() {
        logWriter.wake();
    }

    @Override
    public Placement placement() {
        return machine.placement();
    }

    @Override
    public HostedNode placementNode() {
        return placementHandle;
    }

    @Override
    public CompletableFuture<?> submit(PlacementCommand command) {
        return placementNode
                .submitter
                .execute(
                        PlacementCodec.encode(command),
                        placementNode.configuration().submitTimeout())
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Done) {
                        thread.wake();
                    }
                });
    }

    @Override
    public CapacitySource capacity() {
        return new MeasuredCapacity<>(this);
    }

    @Override
    public <T> CompletableFuture<T> runInBackground(Supplier<T> work) {
        return thread.runInBackground(work);
    }

    @Override
    public NodeHandle<M> start(HostPorts.ReplicaStart start, ReplicaParts parts) {

        if (start.isWitness()) {
            return new NodeHandle<>(start.group(), startNode(start, null, parts), null, this);
        }
        M stateMachine = relayMachineOf(start.group()).createForReplica();
        RunningNode node = startNode(start, stateMachine, parts);
        var group = new LocalGroup<>(start.group(), new LocalNode(node), stateMachine);
        return new NodeHandle<>(start.group(), node, group, this);
    }

    private RunningNode startNode(HostPorts.ReplicaStart start, @Nullable M stateMachine, ReplicaParts parts) {
        CheckedConfiguration ofReplica = configuration
                .nodes()
                .replica(start, directory.replicas().pathOf(start.directory()), parts.link(), stateMachine);
        Storage files = directory.replicas().directory(start.directory(), ofReplica.directWrites());
        InitialState initial =
                InitialState.from(() -> configuration.stateMachines().apply(start.group()), ofReplica.stateMachine());
        StartedLog started =
                NodeStarter.startReplica(ofReplica, files, parts, placementNode::diskFreeBytes, threads, initial);
        RunningNode node = new RunningNode(ofReplica, started, true);
        node.logReader.useOrigin(() -> relay.log(start.group()).reader().origin());
        node.gateway.admitTransactionsIf(
                () -> placement().hasExchange(), core.relay().exchange());
        return node;
    }

    @Override
    public void wakeAgent() {
        thread.wake();
    }

    @Override
    public void onStarted(NodeHandle<M> replica) {
        var unused = replica.runtime().observeStatus(new StatusObserver() {
            @Override
            public void onStatus(DriverStatus status) {
                core.agent().onStatus(replica.number());
            }

            @Override
            public void onStop() {
                core.agent().onStatus(replica.number());
            }
        });
        startListener.accept(replica);
        if (replica.hasState()) {
            leaderTasks.addTo(replica);
        }
        replica.runtime().runAtEnd(() -> {
            core.onEnded(replica.number(), replica);
            thread.wake();
        });
        if (thread.isStopping()) {
            replica.close(); // The shutdown may have missed it.
        }
    }

    @Override
    public GroupMachines<M> relayMachineOf(int group) {
        return machines.computeIfAbsent(group, key -> new GroupMachines<>(configuration, key, threads, tasks));
    }

    @Override
    public void executeInRelay(Runnable input) {
        relay.execute(input);
    }

    @Override
    public void confirmPlacement(Consumer<Boolean> result) {
        var unused = placementNode
                .read(ReadLevel.LINEARIZABLE, () -> true)
                .whenComplete((state, thrown) -> result.accept(thrown == null));
    }

    @Override
    public RelayTarget relayTargetOf(NodeHandle<M> replica) {
        return new NodeRelayTarget(
                replica.node(), relayMachineOf(replica.number()).replicaChecks(), relay.answerLimit());
    }

    @Override
    public RandomGenerator newRelayRandom() {
        return new SecureRandom();
    }

    @Override
    public CommitClock newCommitClock() {
        return configuration.commitClocks().get();
    }

    @Override
    public void stopAsCopy(String reason) {
        placementNode.runtime().stopAsCopy(reason);
    }

    @Override
    public void releaseReserve() {
        reserve = null;
    }

    @Override
    public void requestStop() {
        thread.requestStop();
    }

    // ---- the agent's thread ----

    @Override
    public void afterStep(long nowMillis) throws IOException {
        if (nowMillis >= lockRenewalMillis) {
            lockRenewalMillis = nowMillis + Journal.OWNERSHIP_CHECK_MILLIS;
            directory.replicas().renewLock();
        }
        if (!readiness.hasLoaded()) {
            readiness.observe(core.agent().isWorking(), nowMillis);
        }
        PlacementSettings founded = placement().settings();
        if (founded != null && !hasCheckedSettings) {
            hasCheckedSettings = true;
            warnIfIgnored("groups", configuration.settings().groups(), founded.groups());
            warnIfIgnored("replicas", configuration.settings().replicas(), founded.replicas());
        }
    }

    private void warnIfIgnored(String setting, int configured, int founded) {
        if (configured != founded) {
            LOG.warn(
                    "{}: {}: {} is ignored, because the cluster was founded with {}",
                    configuration.node(),
                    setting,
                    configured,
                    founded);
        }
    }

    @Override
    public void shutDown() {
        try {
            leaderTasks.stopAndAwait(this::groups); // before the transfers, so that two leaders' tasks do not overlap
            transferLeaderships();
            thread.runAll(leadersFirst(core.takeReplicas())
                    .<Runnable>map(replica -> replica::close)
                    .toList());
        } finally {
            core.dormant().close();
            relay.requestClose();
            placementHandle.close();
            logWriter.close();
            threads.close();
            unlock();
        }
    }

    private Stream<NodeHandle<M>> leadersFirst(List<NodeHandle<M>> replicas) {
        Map<Boolean, List<NodeHandle<M>>> leads = replicas.stream()
                .collect(Collectors.partitioningBy(replica -> replica.status().fencingToken() != 0));
        return Stream.of(true, false).flatMap(key -> leads.getOrDefault(key, List.of()).stream());
    }

    /**
     * Transfers the first groups at once. The others transfer when they close, so that no transfer times out behind
     * thousands of others.
     */
    private void transferLeaderships() {
        CompletableFuture<?> transfers = CompletableFuture.allOf(core.replicas().stream()
                .map(NodeHandle::runtime)
                .filter(node -> node.status().fencingToken() != 0 && reachesOtherVoter(node))
                .limit(CLOSING_TRANSFERS_MAX)
                .map(NodeRuntime::transferBeforeClose)
                .toArray(CompletableFuture<?>[]::new));
        try {
            var unused = thread.await(
                    transfers::isDone, configuration.agentSettings().electionTimeoutMillis());
        } catch (InterruptedException ignored) {
            // The shutdown must continue, and an interrupt would close its files.
        }
    }

    private boolean reachesOtherVoter(NodeRuntime node) {
        Membership members = node.status().cluster().membership();
        return members != null
                && members.voters().stream()
                        .anyMatch(voter -> !voter.node().equals(configuration.node()) && isReachable(voter.node()));
    }

    private void unlock() {
        Closeable lock = directory.lock();
        try (lock) {
            directory.replicas().deleteUnusedLocks();
        } catch (IOException failed) {
            LOG.warn("{}: cannot unlock {}: {}", configuration.node(), directory.root(), IoFailures.describe(failed));
        }
    }
}
