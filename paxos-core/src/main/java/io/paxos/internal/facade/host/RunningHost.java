// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.HostedGroup;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.StateMachine;
import io.paxos.internal.facade.RunningServer;
import io.paxos.internal.facade.ServerProbes;
import io.paxos.internal.facade.backup.HostRestores;
import io.paxos.internal.facade.node.LocalNode;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.facade.routed.LockResolution;
import io.paxos.internal.facade.routed.TransactionListing;
import io.paxos.internal.facade.routed.TransactionSurvey;
import io.paxos.internal.host.HostCore;
import io.paxos.internal.host.agent.DormantReplicas;
import io.paxos.internal.host.placement.FailedReplicas;
import io.paxos.internal.host.placement.HostRecord;
import io.paxos.internal.host.placement.HostUsage;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.member.MembersView;
import io.paxos.internal.transport.RestartHazard;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A started host, as the library itself uses it. Holds the parts that serve calls on top of the {@link HostRuntime}.
 * Applications hold a {@code LocalHost} instead. Thread-safe.
 */
public final class RunningHost<M extends StateMachine> implements RunningServer {

    private record CachedLayout(@Nullable MembershipHistory members, PlacementLayout layout) {}

    public final HostRuntime<M> runtime;
    public final PlanSubmitter plans;
    public final HostHealth health;
    public final HostRestores restores;
    public final GroupSplits splits;
    private final PaxosNode placementNode;
    private volatile @Nullable CachedLayout cachedLayout;

    /** Guarded by itself. */
    private final SortedMap<String, String> services = new TreeMap<>();

    /** Guarded by {@link #services}. */
    private final Set<String> fixedServices = new TreeSet<>();

    public RunningHost(HostRuntime<M> runtime) {
        this.runtime = runtime;
        this.placementNode = new LocalNode(runtime.placementNode());
        this.plans = new PlanSubmitter(runtime.placementNode(), runtime.machine, runtime::isReachable);
        this.health = new HostHealth(runtime, this::layout);
        this.restores = new HostRestores(runtime, plans, this::layout);
        this.splits = new GroupSplits(runtime, plans);
    }

    public NodeId node() {
        return runtime.configuration.node();
    }

    // ---- groups and keys ----

    /** Keeps a replica running, because the application may keep its node. Waits for the start of a dormant one. */
    public Optional<NodeHandle<M>> keepGroup(int number) {
        DormantReplicas dormant = runtime.core.dormant();
        if (group(number).isEmpty() && !dormant.contains(number) && runtime.core.replica(number) == null) {
            return Optional.empty(); // This host has no replica of the group.
        }
        dormant.keepRunning(number);
        if (dormant.contains(number)) {
            wake(List.of(number));
        }
        return runtime.group(number);
    }

    /** Like {@link #keepGroup}, but does not block, and lets the replica become dormant again once it is unused. */
    public CompletableFuture<Optional<HostedGroup<M>>> wakeGroup(int number) {
        Optional<NodeHandle<M>> replica = group(number); // This comes first, so that no close can begin after it.
        runtime.core.dormant().wake(number); // This caller does not repeat its request.
        return afterStart(number, replica).thenApply(started -> started.map(NodeHandle::exported));
    }

    private CompletableFuture<Optional<NodeHandle<M>>> afterStart(int number, Optional<NodeHandle<M>> replica) {
        CompletableFuture<Boolean> started = runtime.core.dormant().startOf(number);
        return started.isDone()
                ? CompletableFuture.completedFuture(replica.or(() -> runtime.group(number)))
                : started.thenApplyAsync(any -> runtime.group(number), runtime.relay::runCallback);
    }

    /** Implements {@code PaxosHost.snapshot}. A replica may close or wake between two listings, so there are three. */
    public SortedMap<Integer, CompletableFuture<Long>> snapshot() {
        SortedMap<Integer, CompletableFuture<Long>> slots = new TreeMap<>();
        if (!runtime.configuration.agentSettings().isWitness()) {
            Set<Integer> groups = new TreeSet<>(runtime.core.dormant().groups());
            runtime.groups().forEach(replica -> groups.add(replica.number()));
            groups.addAll(runtime.core.dormant().groups());
            groups.forEach(number -> slots.put(number, snapshotOf(number)));
        }
        return slots;
    }

    /** Callers of single groups overtake the wake, and the replica may close again soon after its snapshot. */
    private CompletableFuture<Long> snapshotOf(int number) {
        runtime.core.dormant().hold(number);
        CompletableFuture<Long> slot = afterStart(number, Optional.empty())
                .thenApply(replica -> replica.orElseThrow(
                                () -> new IllegalStateException("group " + number + " does not run"))
                        .node())
                // A replica that has just woken still replays its log. The snapshot reports any other obstacle itself.
                .thenCompose(node -> node.read(ReadLevel.LOCAL, () -> number).handle((_, _) -> node))
                .thenCompose(RunningNode::snapshot);
        var _ = slot.whenComplete((taken, failed) -> runtime.core.dormant().release(number));
        return slot;
    }

    /** Like {@link #keepGroup}, for all replicas with a state. */
    public List<NodeHandle<M>> keepGroups() {
        DormantReplicas dormant = runtime.core.dormant();
        runtime.core.replicas().forEach(replica -> dormant.keepRunning(replica.number()));
        List<Integer> others = dormant.groups();
        others.forEach(dormant::keepRunning);
        wake(others);
        List<NodeHandle<M>> groups = runtime.groups();
        groups.forEach(replica -> dormant.keepRunning(replica.number())); // Some may have started meanwhile.
        return groups;
    }

    private void wake(List<Integer> groups) {
        try {
            runtime.wakeAndAwait(groups);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** See {@link HostCore#requestReplica}. */
    public Optional<NodeHandle<M>> group(int number) {
        return Optional.ofNullable(runtime.core.requestReplica(number))
                .filter(NodeHandle::isRunning)
                .filter(NodeHandle::hasValidState);
    }

    // ---- the layout ----

    public PlacementLayout layout() {
        MembersView view = runtime.placementNode().runtime().status().cluster().members();
        MembershipHistory members = view == null ? null : view.history();
        Placement placement = runtime.placement();
        CachedLayout cached = cachedLayout;
        if (cached == null
                || cached.layout.revision() != placement.revision()
                || !Objects.equals(cached.members, members)) {
            cached = new CachedLayout(
                    members, new PlacementLayout(placement, members, cached == null ? null : cached.layout));
            cachedLayout = cached;
        }
        return cached.layout;
    }

    public void advertise(String service, String address) {
        if (service.equals(HostUsage.SERVICE) || service.equals(FailedReplicas.SERVICE)) {
            throw new IllegalArgumentException("service: the name " + service + " is reserved");
        }
        advertise(service, address, true);
    }

    /** @param isFixed whether later calls without this flag leave the address unchanged */
    void advertise(String service, String address, boolean isFixed) {
        synchronized (services) {
            if (!isFixed && fixedServices.contains(service)) {
                return;
            }
            SortedMap<String, String> next = new TreeMap<>(services);
            next.put(service, address);
            SortedMap<String, String> checked = HostRecord.checkedCopy(next);
            services.putAll(checked);
            if (isFixed) {
                fixedServices.add(service);
            }
            runtime.thread.execute(agent -> agent.advertise(checked));
        }
    }

    // ---- for operators ----

    /**
     * Like {@link io.paxos.PaxosHost#splitGroup(int, int, Duration)}, but only stores the goal. See
     * {@link PlacementLayout#splits}.
     */
    public CompletableFuture<Void> beginSplit(int group, int firstHashSlotOfChild, Duration timeout) {
        return splits.order(group, firstHashSlotOfChild, timeout);
    }

    /**
     * Like {@link io.paxos.PaxosHost#splitUntil}, but only stores the goal. See
     * {@link PlacementLayout#splitsInProgress}.
     */
    public CompletableFuture<Void> beginSplits(int groups, Duration timeout) {
        return splits.orderUntil(groups, timeout);
    }

    /**
     * Describes what a restore can break in other groups. Returns empty while this cluster has used no transaction and
     * no message. A source that has used them carries the same risk.
     */
    public Optional<String> restoreRisk() {
        return restores.isExchangeInUse() ? Optional.of(HostRestores.RISK) : Optional.empty();
    }

    /**
     * Lists the old locks, the open transactions and the outboxes of the whole cluster. This wakes the groups, except
     * most of this host's dormant ones. The future fails if the placement has no quorum.
     *
     * @param timeout bounds the wait for each answer. The result names the groups that have not answered
     */
    public CompletableFuture<TransactionListing> listTransactions(Duration timeout) {
        return new TransactionSurvey(runtime.relay, timeout).run();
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
        return new LockResolution(runtime.relay, group, coordinator, timeout).run();
    }

    @Override
    public Set<RestartHazard> restartHazards() {
        return runtime.placementNode().restartHazards();
    }

    @Override
    public void prepareToClose() {
        runtime.leaderships.giveUp();
    }

    /** Returns the node of group 0, for its status and the transport's counters. It accepts no commands of users. */
    public PaxosNode placementNode() {
        return placementNode;
    }

    /**
     * Returns the groups whose replica is dormant, or has not finished its start after that. Adds the groups on other
     * hosts that have been dormant since their founding.
     */
    public Set<Integer> dormantGroups() {
        return runtime.core.dormantGroups();
    }

    @Override
    public ServerProbes probes() {
        return new HostProbes(runtime, this::layout);
    }
}
