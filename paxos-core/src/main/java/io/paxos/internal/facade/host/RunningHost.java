// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.facade.ApiAccess.api;

import io.paxos.ClusterLayout;
import io.paxos.NodeEnd;
import io.paxos.PaxosHost;
import io.paxos.ReplicatedLog;
import io.paxos.StateMachine;
import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.facade.backup.HostRestores;
import io.paxos.internal.facade.node.MachineKeys;
import io.paxos.internal.facade.routed.HashSlotLog;
import io.paxos.internal.host.HostCore;
import io.paxos.internal.host.agent.DormantReplicas;
import io.paxos.internal.host.placement.FailedReplicas;
import io.paxos.internal.host.placement.HostRecord;
import io.paxos.internal.host.placement.HostUsage;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.member.MembersView;
import io.paxos.model.HashSlots;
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
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link PaxosHost}, whose methods state the contracts. Holds the parts that serve the application's calls
 * on top of the {@link HostRuntime}. Thread-safe.
 */
public final class RunningHost<M extends StateMachine> {
    private static final Logger LOG = LoggerFactory.getLogger(PaxosHost.class);
    private static final int READY_ELECTIONS_MAX = 10;

    private record CachedLayout(@Nullable MembershipHistory members, ClusterLayout layout) {}

    public final HostRuntime<M> runtime;
    public final PlanSubmitter plans;
    public final HostHealth health;
    public final HostRestores restores;
    public final GroupSplits splits;
    private volatile @Nullable CachedLayout cachedLayout;

    /** Guarded by itself. */
    private final SortedMap<String, String> services = new TreeMap<>();

    /** Guarded by {@link #services}. */
    private final Set<String> fixedServices = new TreeSet<>();

    public RunningHost(HostRuntime<M> runtime) {
        this.runtime = runtime;
        this.plans = new PlanSubmitter(runtime.placementNode, runtime.machine, runtime::isReachable);
        this.health = new HostHealth(runtime, plans, this::layout);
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

    /** Implements {@link PaxosHost#wakeGroup}. The lookup comes first, so that no close can begin after it. */
    public CompletableFuture<Optional<NodeHandle<M>>> wakeGroup(int number) {
        Optional<NodeHandle<M>> replica = group(number);
        runtime.core.dormant().wake(number); // This caller does not repeat its request.
        return afterStart(number, replica);
    }

    private CompletableFuture<Optional<NodeHandle<M>>> afterStart(int number, Optional<NodeHandle<M>> replica) {
        CompletableFuture<Boolean> started = runtime.core.dormant().startOf(number);
        return started.isDone()
                ? CompletableFuture.completedFuture(replica.or(() -> runtime.group(number)))
                : started.thenApplyAsync(any -> runtime.group(number), runtime.relay::runCallback);
    }

    /** Implements {@link PaxosHost#snapshot}. A replica may close or wake between two listings, so there are three. */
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
        CompletableFuture<Long> slot = afterStart(number, Optional.empty()).thenCompose(replica -> replica.orElseThrow(
                        () -> new IllegalStateException("group " + number + " does not run"))
                .node()
                .snapshot());
        var unused = slot.whenComplete((taken, failed) -> runtime.core.dormant().release(number));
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

    public ReplicatedLog forKeys(List<byte[]> keys) {
        int hashSlot = MachineKeys.hashSlotOf(keys);
        checkArgument(
                hashSlot >= 0,
                "the command has no keys; implement KeyedStateMachine, or name its group with forKey or log");
        return forHashSlot(hashSlot);
    }

    public ReplicatedLog forHashSlot(int hashSlot) {
        ClusterLayout layout = layout();
        if (layout.hosts().isEmpty()) {
            throw api().noLeader("this host does not know the groups yet; call awaitReady, or try again");
        }
        return new HashSlotLog(runtime.relay, hashSlot, ownerOf(hashSlot, layout), this::layout);
    }

    public int groupOf(byte[] key) {
        return ownerOf(HashSlots.of(key), layout());
    }

    private static int ownerOf(int hashSlot, ClusterLayout layout) {
        return layout.groupOfHashSlot(hashSlot)
                .orElseThrow(
                        () -> new IllegalStateException("no group owns keys yet; call awaitReady, and check groups(n)"))
                .number();
    }

    // ---- the layout ----

    public ClusterLayout layout() {
        MembersView view = runtime.placementNode.runtime().status().cluster().members();
        MembershipHistory members = view == null ? null : view.history();
        Placement placement = runtime.placement();
        CachedLayout cached = cachedLayout;
        if (cached == null
                || cached.layout.revision() != placement.revision()
                || !Objects.equals(cached.members, members)) {
            cached = new CachedLayout(members, api().layout(placement, members, cached == null ? null : cached.layout));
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

    public CompletableFuture<Void> deleteGroup(int group, Duration timeout) {
        return plans.change(planner -> planner.deleteGroup(group), timeout).thenAccept(isDeleted -> {
            if (isDeleted && runtime.placement().hasExchange()) {
                LOG.warn(
                        "{}: group {} is deleted with its outbox and its open transactions, which other"
                                + " groups now abort",
                        node(),
                        group);
            }
        });
    }

    public boolean awaitSettled(Duration timeout) throws InterruptedException {
        return await(() -> layout().pendingWork().isEmpty(), timeout);
    }

    private boolean await(BooleanSupplier condition, Duration timeout) throws InterruptedException {
        runtime.placementNode.prepareToBlock(); // A group's state machine may wait, because the condition may hold.
        return runtime.thread.await(condition, Timeouts.millisOf(timeout));
    }

    // ---- start and end ----

    public void awaitReady(Duration timeout) {
        try {
            if (await(() -> runtime.end() == null && runtime.readiness.isReady(), timeout)) {
                long electionsMillis = READY_ELECTIONS_MAX
                        * runtime.configuration.agentSettings().electionTimeoutMillis();
                var unused = runtime.thread.await(
                        runtime.readiness::servesAllCommands, Math.min(electionsMillis, timeout.toMillis()));
                return;
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        NodeEnd end = runtime.end();
        if (end != null) {
            throw end.failed()
                    ? api().failed(end.reason(), end.cause().orElse(null), false)
                    : api().closed(end.reason());
        }
        throw api().noLeader("not ready within " + timeout + ": " + health.judge());
    }

    public void close() {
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
}
