// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.NodeEnd;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.facade.routed.HostRelay;
import io.paxos.internal.host.HostCore;
import io.paxos.internal.host.agent.HostedNode;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.runtime.AgentThread;
import io.paxos.internal.host.runtime.SharedThreads;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.model.NodeId;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives the facade the replicas, the placement and the state of a started host. {@code HostAssembly} creates it.
 * Thread-safe.
 */
public final class HostRuntime<M extends StateMachine> {
    private static final long WAKE_MILLIS_MAX = 60_000;

    public final HostConfiguration<M> configuration;
    public final HostDirectory directory;
    public final AgentThread thread;
    public final HostCore<NodeHandle<M>> core;
    final PlacementStateMachine machine;
    public final HostReadiness readiness;
    public final HostLeaderTasks<M> leaderTasks;
    public final HostRelay relay;
    final HostLeaderships<M> leaderships = new HostLeaderships<>(this);

    /** The tasks that belong to no replica. */
    final TaskHealth tasks;

    private final SharedThreads threads;
    private final Supplier<RunningNode> placementNode;
    private final Map<Integer, GroupMachines<M>> machines = new ConcurrentHashMap<>();

    private volatile Consumer<NodeHandle<?>> startListener = group -> {};

    /** @param placementNode returns the node of group 0, which starts after this call */
    HostRuntime(
            HostConfiguration<M> configuration,
            HostDirectory directory,
            AgentThread thread,
            TaskHealth tasks,
            PlacementStateMachine machine,
            HostCore<NodeHandle<M>> core,
            SharedThreads threads,
            Supplier<RunningNode> placementNode) {
        this.configuration = configuration;
        this.directory = directory;
        this.thread = thread;
        this.tasks = tasks;
        this.machine = machine;
        this.core = core;
        this.threads = threads;
        this.placementNode = placementNode;
        this.readiness = new HostReadiness(this);
        this.leaderTasks = new HostLeaderTasks<>(configuration.leaderTaskCount());
        this.relay = new HostRelay(this, configuration);
    }

    /** Returns the node of group 0. */
    public RunningNode placementNode() {
        return placementNode.get();
    }

    public Placement placement() {
        return machine.placement();
    }

    long placementSlot() {
        return machine.lastSlot();
    }

    public GroupMachines<M> relayMachineOf(int group) {
        return machines.computeIfAbsent(group, key -> new GroupMachines<>(configuration, key, threads, tasks));
    }

    /** Returns the running replica of the group, unless it is a witness, or its state is failed or withheld. */
    public Optional<NodeHandle<M>> group(int number) {
        return replica(number).filter(NodeHandle::hasValidState);
    }

    /** Returns the running replica of the group, even if it is a witness. */
    Optional<NodeHandle<M>> replica(int number) {
        return Optional.ofNullable(core.replica(number)).filter(NodeHandle::isRunning);
    }

    /** Returns the running replicas that are no witnesses, and whose states are neither failed nor withheld. */
    public List<NodeHandle<M>> groups() {
        return replicas().stream().filter(NodeHandle::hasValidState).toList();
    }

    /** Precedes a wait that can involve any group. Throws if the calling thread would wait for itself. */
    public void prepareToBlock() {
        replicas().forEach(NodeHandle::requireOutsideStateMachine);
        placementNode().prepareToBlock();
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

    void reportStart(NodeHandle<M> replica) {
        startListener.accept(replica);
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
}
