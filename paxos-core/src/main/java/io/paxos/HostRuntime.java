// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.host.AbandonedHoldWarnings;
import io.paxos.host.CapacitySource;
import io.paxos.host.HostAgent;
import io.paxos.host.HostPorts;
import io.paxos.host.HostedNode;
import io.paxos.host.PlacementMachine;
import io.paxos.instance.UsedMachines;
import io.paxos.journal.JournalException;
import io.paxos.model.Membership;
import io.paxos.model.NodeId;
import io.paxos.placement.Placement;
import io.paxos.placement.PlacementCodec;
import io.paxos.placement.PlacementCommand;
import io.paxos.placement.PlacementSettings;
import io.paxos.runtime.AgentThread;
import io.paxos.runtime.GroupMultiplexer;
import io.paxos.runtime.HostResources;
import io.paxos.runtime.NodeRuntime;
import io.paxos.session.client.CommandOutcome;
import io.paxos.storage.IoFailures;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles a host, connects its agent to real nodes, and shuts it down. */
final class HostRuntime<M extends StateMachine> implements HostPorts, AgentThread.Host {
    private static final Logger LOG = LoggerFactory.getLogger(PaxosHost.class);

    /** A state machine that has not returned for this long may be filling the heap. */
    private static final long BUSY_MILLIS_MIN = 10;

    final HostConfiguration<M> configuration;
    final HostDirectory directory;
    final AgentThread thread;
    final PlacementMachine machine;
    final PaxosNode placementNode;
    final HostReadiness readiness;

    private final GroupMultiplexer multiplexer;
    private final HostResources resources;
    private final NodeHandle placementHandle;
    private final MemoryFailures memory;
    private final Map<Integer, HostedGroup<M>> running = new ConcurrentHashMap<>();
    private final Map<Integer, String> problems = new ConcurrentHashMap<>();
    private final Map<String, String> unlisted = new ConcurrentSkipListMap<>();
    private final AtomicReference<@Nullable NodeEnd> failure = new AtomicReference<>();
    private volatile boolean needsOperator;

    /** Receives each replica after its start. */
    volatile Consumer<HostedGroup<?>> startListener = group -> {};

    // Only the agent's thread uses these fields.
    private final AbandonedHoldWarnings holdWarnings = new AbandonedHoldWarnings();
    private boolean hasCheckedSettings;

    private HostRuntime(HostConfiguration<M> configuration, HostDirectory directory, GroupMultiplexer multiplexer)
            throws IOException {
        this.configuration = configuration;
        this.directory = directory;
        this.multiplexer = multiplexer;
        this.memory = new MemoryFailures(directory.root());
        this.readiness = new HostReadiness(this);
        String name = configuration.node.toString();
        this.thread = new AgentThread(name, 2 * configuration.heartbeatMillis());
        this.machine = new PlacementMachine(thread::wake);
        this.placementNode = PaxosNode.start(configuration.placementNode(
                new PlacementStateMachine(machine),
                multiplexer.placementTransport(),
                directory.identity().founding().isNone()));
        this.resources = new HostResources(
                name,
                configuration.heartbeatMillis(),
                configuration.backlogBytesMax,
                configuration.snapshotWritersMax,
                multiplexer,
                placementNode::diskFreeBytes,
                this::onFailure);
        this.placementHandle = new NodeHandle(placementNode, () -> false, () -> {});
    }

    static <M extends StateMachine> HostRuntime<M> start(HostConfiguration<M> configuration) {
        GroupMultiplexer multiplexer;
        try {
            multiplexer = new GroupMultiplexer(configuration.transport);
        } catch (UnsupportedOperationException unsupported) {
            throw new IllegalArgumentException("transport: " + unsupported.getMessage(), unsupported);
        }
        try {
            return start(configuration, HostDirectory.open(configuration), multiplexer);
        } catch (IOException failed) {
            throw new NodeStartException(
                    "directory " + configuration.directory + " cannot be opened: " + IoFailures.describe(failed),
                    failed);
        }
    }

    private static <M extends StateMachine> HostRuntime<M> start(
            HostConfiguration<M> configuration, HostDirectory directory, GroupMultiplexer multiplexer)
            throws IOException {
        HostRuntime<M> host = null;
        boolean isStarted = false;
        try {
            host = new HostRuntime<>(configuration, directory, multiplexer);
            HostAgent agent = new HostAgent(
                    configuration.agentSettings,
                    directory.identity(),
                    directory.root(),
                    directory.replicas(),
                    host,
                    new SecureRandom());
            List<String> kept = directory.keptReplicas();
            if (!kept.isEmpty()) {
                LOG.warn(
                        "{}: {} holds the ended replicas {}. Delete them once no restore needs them",
                        configuration.node,
                        directory.replicas().pathOf(""),
                        kept);
            }
            host.resources.start();
            host.placementNode.runtime().runAtEnd(host.thread::wake);
            host.thread.start(agent, host);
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

    Optional<HostedGroup<M>> group(int number) {
        HostedGroup<M> group = running.get(number);
        return group == null || hasStopped(group) ? Optional.empty() : Optional.of(group);
    }

    List<HostedGroup<M>> groups() {
        return running.values().stream()
                .filter(group -> !hasStopped(group))
                .sorted(Comparator.comparingInt(HostedGroup::number))
                .toList();
    }

    private static boolean hasStopped(HostedGroup<?> group) {
        return group.node().runtime().stopOutcome() != null;
    }

    /** Returns why replicas do not run, by group. */
    SortedMap<Integer, String> problems() {
        return new TreeMap<>(problems);
    }

    /** Describes the directories that the placement does not list, and that the operator has not removed yet. */
    List<String> unlistedDirectories() {
        unlisted.keySet().removeIf(name -> Files.notExists(directory.replicas().pathOf(name)));
        return List.copyOf(unlisted.values());
    }

    /** Returns why the host has stopped or is stopping, or null while it runs. */
    @Nullable
    NodeEnd end() {
        NodeEnd failed = failure.get();
        return failed != null || !thread.isStopping()
                ? failed
                : new NodeEnd(false, "the host was closed", Optional.empty());
    }

    boolean needsOperator() {
        return needsOperator;
    }

    // ---- the agent's ports ----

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
        return placementNode.execute(PlacementCodec.encode(command)).thenAccept(outcome -> {
            if (outcome instanceof Outcome.Done) {
                thread.wake();
            }
        });
    }

    @Override
    public boolean isReachable(NodeId host) {
        return host.equals(configuration.node) || configuration.transport.isReachable(host);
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
    public HostedNode start(ReplicaStart start) {
        if (memory.hasStoppedHost(start.group())) {
            throw new StartRefusedException(
                    "its state machine was applying a command when the host last ran out of memory");
        }
        M stateMachine = newStateMachine(start.group());
        PaxosNode node = PaxosNode.start(configuration
                .replica(start, resources)
                .directory(directory.replicas().pathOf(start.directory()))
                .transport(multiplexer.replicaTransport(start.group(), start.founding()))
                .stateMachine(stateMachine)
                .build());
        HostedGroup<M> group = new HostedGroup<>(start.group(), node, stateMachine);
        running.put(group.number(), group);
        startListener.accept(group);
        node.runtime().runAtEnd(() -> onReplicaEnded(group));
        NodeHandle handle = new NodeHandle(
                node,
                () -> node.runtime().hasApplyLackedMemory()
                        && memory.repeats(
                                group.number(), node.runtime().status().applied()),
                () -> running.remove(group.number(), group));
        if (thread.isStopping()) {
            handle.close(); // The shutdown may have missed it.
        }
        return handle;
    }

    private M newStateMachine(int group) {
        try {
            M machine = Objects.requireNonNull(configuration.stateMachines.apply(group), "the result is null");
            String user = "group " + group + " in " + configuration.directory;
            UsedMachines.claim(machine, user, machine instanceof DiskStateMachine);
            return machine;
        } catch (Throwable thrown) {
            throw new NodeStartException("its state machine cannot be created: " + thrown, thrown);
        }
    }

    /** Only a copy concerns the whole host, because its other directories may be copies too. */
    private void onReplicaEnded(HostedGroup<M> group) {
        NodeRuntime runtime = group.node().runtime();
        if (runtime.stopOutcome() instanceof CommandOutcome.Failed failed && runtime.isMarkedAsCopy()) {
            placementNode.runtime().stopAsCopy("group " + group.number() + ": " + failed.reason());
        }
        thread.wake();
    }

    @Override
    public void onNewDirectory(int group) {
        memory.forget(group);
    }

    @Override
    public void onProblem(int group, String problem) {
        if (problem.isEmpty()) {
            problems.remove(group);
        } else {
            String text = "group " + group + " has stopped on " + configuration.node + ": " + problem;
            problems.put(group, text);
            LOG.error("{}", text);
        }
    }

    @Override
    public void onUnlisted(String name, String explanation) {
        if (explanation.isEmpty()) {
            unlisted.remove(name);
        } else {
            String text = directory.replicas().pathOf(name) + " " + explanation;
            unlisted.put(name, text);
            LOG.warn("{}: {}", configuration.node, text);
        }
    }

    // ---- the agent's thread ----

    @Override
    public boolean afterStep(HostAgent agent, long nowMillis) {
        if (!readiness.hasLoaded()) {
            readiness.observe(agent.isWorking(), nowMillis);
        }
        PlacementSettings founded = placement().settings();
        if (founded != null && !hasCheckedSettings) {
            hasCheckedSettings = true;
            warnIfIgnored("groups", configuration.settings.groups(), founded.groups());
            warnIfIgnored("replicas", configuration.settings.replicas(), founded.replicas());
        }
        holdWarnings.poll(placement()).forEach(warning -> LOG.warn("{}: {}", configuration.node, warning));
        if (placementNode.runtime().stopOutcome() instanceof CommandOutcome.Failed failed) {
            memory.releaseReserve();
            needsOperator = placementNode.needsOperator();
            fail(failed.reason(), failed.cause());
        }
        return failure.get() == null;
    }

    private void warnIfIgnored(String setting, int configured, int founded) {
        if (configured != founded) {
            LOG.warn(
                    "{}: {}: {} is ignored, because the cluster was founded with {}",
                    configuration.node,
                    setting,
                    configured,
                    founded);
        }
    }

    @Override
    public void onFailure(Throwable thrown) {
        memory.releaseReserve();
        needsOperator = thrown instanceof JournalException;
        fail(thrown instanceof IOException io ? IoFailures.describe(io) : thrown.toString(), thrown);
    }

    private void fail(String reason, @Nullable Throwable cause) {
        SortedSet<Integer> suspects = cause instanceof OutOfMemoryError ? applyingGroups() : new TreeSet<>();
        String hint = suspects.isEmpty()
                ? ""
                : ". Groups " + suspects + " were applying commands, so the next start leaves them stopped";
        NodeEnd end = new NodeEnd(true, "the host stopped permanently: " + reason + hint, Optional.ofNullable(cause));
        if (failure.compareAndSet(null, end)) {
            storeSuspects(suspects);
            thread.requestStop();
            LOG.error("{}: {}", configuration.node, end.reason(), cause);
        }
    }

    /** Returns the groups whose {@code apply} has run out of memory, or else those whose state machine is busy. */
    private SortedSet<Integer> applyingGroups() {
        SortedSet<Integer> failed = new TreeSet<>();
        SortedSet<Integer> busy = new TreeSet<>();
        running.forEach((number, group) -> {
            if (group.node().runtime().hasApplyLackedMemory()) {
                failed.add(number);
            } else if (group.node().status().applyStalledMillis() >= BUSY_MILLIS_MIN) {
                busy.add(number);
            }
        });
        return failed.isEmpty() ? busy : failed;
    }

    private void storeSuspects(SortedSet<Integer> groups) {
        try {
            if (!groups.isEmpty()) {
                memory.store(groups);
            }
        } catch (IOException failed) {
            LOG.warn("{}: cannot record the groups {}: {}", configuration.node, groups, IoFailures.describe(failed));
        }
    }

    @Override
    public void shutDown() {
        List<HostedGroup<M>> groups = List.copyOf(running.values());
        try {
            transferLeaderships(groups);
            running.clear();
            thread.runAll(groups.stream()
                    .<Runnable>map(group -> group.node().runtime()::close)
                    .toList());
        } finally {
            placementHandle.close();
            resources.close();
            unlock();
        }
    }

    /** Transfers all groups at once. A group with leader tasks transfers when it closes, after they have stopped. */
    private void transferLeaderships(List<HostedGroup<M>> groups) {
        CompletableFuture<?> transfers = CompletableFuture.allOf(groups.stream()
                .map(group -> group.node().runtime())
                .filter(node ->
                        node.status().fencingToken() != 0 && node.leaderTasks().isEmpty() && reachesOtherVoter(node))
                .map(NodeRuntime::transferBeforeClose)
                .toArray(CompletableFuture<?>[]::new));
        try {
            var unused = thread.await(transfers::isDone, configuration.agentSettings.electionTimeoutMillis());
        } catch (InterruptedException ignored) {
            // The shutdown must continue, and an interrupt would close its files.
        }
    }

    private boolean reachesOtherVoter(NodeRuntime node) {
        Membership members = node.status().cluster().membership();
        return members != null
                && members.voters().stream()
                        .anyMatch(voter -> !voter.node().equals(configuration.node) && isReachable(voter.node()));
    }

    private void unlock() {
        try {
            directory.lock().close();
        } catch (IOException failed) {
            LOG.warn("{}: cannot unlock {}: {}", configuration.node, directory.root(), IoFailures.describe(failed));
        }
    }
}
