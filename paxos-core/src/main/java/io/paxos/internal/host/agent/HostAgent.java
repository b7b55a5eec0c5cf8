// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.link.BackgroundBudget;
import io.paxos.internal.host.placement.FailedReplicas;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.HostRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementCommand;
import io.paxos.internal.host.placement.Plan;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.storage.Storage;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Compares the placement with the local replicas, and acts on the difference. The host calls {@link #step}
 * periodically and after each event, from one thread at a time.
 *
 * <p>A replica that has joined its group starts without a recent placement. So groups restart while group 0 has no
 * quorum.
 *
 * <p>A step visits only the <em>active</em> replicas. A replica becomes active when its group's record or its status
 * changes, or when its turn in a queue comes. It stays active while time alone can make work due.
 */
public final class HostAgent {
    private static final int PLACEMENT_GROUP = 0;

    /** Each command costs all hosts a copy of the list of groups. So reports pause for 1 ms per this many groups. */
    private static final int GROUPS_PER_PAUSE_MILLI = 32;

    private final AgentSettings settings;
    private final Storage root;
    private final HostPorts ports;
    private final RandomGenerator random;
    private final NodeId self;
    private final ReplicaWork work;
    private final LeaderSpreading spreading;
    private final HostAbsences absences;
    private final StartupGuard guard;
    private final NavigableMap<Integer, LocalReplica> replicas = new TreeMap<>();
    private final SortedMap<Integer, LocalReplica> active = new TreeMap<>();
    private final SortedSet<Integer> failed = new TreeSet<>();
    private final GroupSignals changedStatuses = new GroupSignals();
    private final GroupSignals requested = new GroupSignals();
    private final StartQueue starts;
    private final ChangeRequests changes;
    private final UsageMeter usage;
    private final HostSplits splits;
    private final AgentPlans plans;
    private final DormancySteps dormancy;
    private final BulkFounding founding;

    private HostIdentity identity;
    private boolean isBound;
    private Placement known = Placement.EMPTY;
    private long nextCommandMillis = Long.MIN_VALUE;
    private CompletableFuture<?> command = CompletableFuture.completedFuture(true);
    private SortedMap<String, String> services = new TreeMap<>();

    /**
     * Reads the directories of the replicas. Starts none.
     *
     * @param root the host's locked directory, with this identity
     * @param random the source of incarnations and founding ids; must differ at each start
     */
    public HostAgent(
            AgentSettings settings,
            HostIdentity identity,
            Storage root,
            ReplicaDirectories directories,
            DormantReplicas dormant,
            BackgroundBudget budget,
            HostPorts ports,
            RandomGenerator random)
            throws IOException {
        this.settings = settings;
        this.identity = identity;
        this.root = root;
        this.ports = ports;
        this.random = random;
        this.self = identity.node();
        this.work = new ReplicaWork(directories, ports);
        this.spreading = new LeaderSpreading(settings, budget);
        this.absences = new HostAbsences(settings.electionTimeoutMillis());
        this.changes = new ChangeRequests(settings.electionTimeoutMillis());
        CapacitySource capacity = ports.capacity();
        this.usage = new UsageMeter(self, capacity, settings.electionTimeoutMillis());
        var recent = new RecentStarts(capacity, settings.electionTimeoutMillis(), dormant.settings.unusedMillis());
        this.starts = new StartQueue(budget, recent);
        this.splits = new HostSplits(self, ports, directories, replicas, settings.electionTimeoutMillis());
        this.plans = new AgentPlans(self, settings, ports);
        this.dormancy = new DormancySteps(
                self, dormant, work, capacity, budget, recent, replicas, active, settings.electionTimeoutMillis());
        this.founding = new BulkFounding(self, dormant, work, replicas);
        dormancy.openDirectories(settings.isWitness())
                .forEach((group, found) -> replicas.put(group, newReplica(group, found)));
        requireRoleOfDirectories();
        active.putAll(replicas);
        boolean mayLackDisk = !settings.mayLackReplicas() && work.directories().isUnused();
        this.guard = new StartupGuard(self, settings.electionTimeoutMillis(), mayLackDisk);
    }

    private void requireRoleOfDirectories() throws IOException {
        for (LocalReplica replica : replicas.values()) {
            InspectedJournal.Owner owner =
                    Objects.requireNonNull(replica.directory()).owner();
            if (settings.isWitness() && owner != null && !owner.member().isWitness()) {
                throw new JournalException(
                        JournalException.Kind.FOREIGN,
                        root + " holds the state of group " + replica.group + ", and cannot start as a witness;"
                                + " a change of role needs a drain, and a new directory");
            }
        }
    }

    private LocalReplica newReplica(int group, @Nullable ReplicaDirectory found) {
        return new LocalReplica(group, self, found, work, starts, settings.electionTimeoutMillis());
    }

    /** Sets the addresses at which clients reach this host. */
    public void advertise(SortedMap<String, String> addresses) {
        services = addresses;
    }

    /** Takes the result of a restore. The caller must not change that directory any more. */
    public void offer(RestoredDirectory restored) {
        replicas.computeIfAbsent(restored.group(), number -> newReplica(number, null))
                .offer(restored);
        activate(restored.group());
    }

    /** Reports that a replica has a new status, or has ended. Any thread may call this method. */
    public void onStatus(int group) {
        changedStatuses.add(group);
    }

    /** Lets the group's replica start before the others. Any thread may call this method. */
    public void onRequested(int group) {
        requested.add(group);
    }

    private void activate(int group) {
        LocalReplica replica = replicas.get(group);
        if (replica != null) {
            active.put(group, replica);
        }
    }

    /** Returns whether the host is creating, starting or closing a replica that has not failed. */
    public boolean isWorking() {
        return !starts.isEmpty()
                || dormancy.hasWaitingWakes()
                || active.values().stream().anyMatch(LocalReplica::isWorking);
    }

    /**
     * Begins all work that is due.
     *
     * @throws IOException if the placement belongs to another cluster than the replicas, or their disk is missing. The
     *     host must stop
     */
    public void step(long nowMillis) throws IOException {
        DriverStatus placementNode = ports.placementNode().status(); // The placement must be at least as new.
        Placement placement = bind(placementNode.replica()) ? ports.placement() : Placement.EMPTY;
        if (!guard.allowsReplicas(placementNode, placement, nowMillis)) {
            return;
        }
        Set<Integer> callers = requested.take(); // A caller wakes its replica first, so the step sees both.
        starts.request(callers);
        spreading.observe(placement, ports::isReachable, nowMillis);
        activateChanged(placement);
        usage.observe(placement, nowMillis);
        boolean isPlacementRecent = placementNode.ready() && !plans.hasWrongRole(placement);
        dormancy.activateDue(placementNode, isPlacementRecent, random);
        if (isPlacementRecent) {
            founding.reserveNew(active.values(), placement, random);
        }
        advanceReplicas(placement, callers, isPlacementRecent, nowMillis);
        absences.observe(placement.hosts().keySet(), host -> host.equals(self) || ports.isReachable(host), nowMillis);
        HostReports reports = new HostReports(placement, self, random);
        active.values().removeIf(replica -> {
            int earlierReports = reports.count();
            reports.addReplica(replica);
            reports.add(splits.reportOf(replica, placement));
            boolean lacksRange = splits.followRange(replica, placement);
            boolean hasLeaderWork = leadGroup(replica, placement, reports, nowMillis);
            return !hasLeaderWork && !lacksRange && reports.count() == earlierReports && replica.isSettled(nowMillis);
        });
        splits.forgetUnneeded(placement);
        dormancy.sweep(placement);
        reports.addHost(placementNode, services, usage, FailedReplicas.of(failed));
        PlacementCommand next =
                isBound && placement.settings() == null ? firstPlan(placementNode) : reports.toCommand();
        if (command.isDone() && placementNode.ready() && nowMillis >= nextCommandMillis) {
            submit(next != null ? next : plans.next(placement, placementNode.fencingToken() != 0), nowMillis);
        }
        leadPlacement(placement, placementNode);
        changes.forgetEnded();
    }

    private void submit(@Nullable PlacementCommand next, long nowMillis) {
        if (next != null) {
            nextCommandMillis = nowMillis + known.groups().size() / GROUPS_PER_PAUSE_MILLI;
            command = ports.submit(next);
        }
    }

    /** A founding that is only adopted may never take effect, so it neither binds nor stops the host. */
    private boolean bind(ReplicaStatus placementNode) throws IOException {
        if (!isBound && !placementNode.founding().isNone() && placementNode.role() != ReplicaStatus.Role.FOUNDING) {
            identity = identity.bind(placementNode.founding(), root);
            isBound = true;
        }
        return isBound;
    }

    private void activateChanged(Placement placement) {
        SortedSet<Integer> changed = changedStatuses.take();
        if (placement.revision() != known.revision()) {
            for (int group : placement.groupsChangedSince(known)) {
                changed.add(group);
                if (placement.replicaOf(group, self) != null) {
                    replicas.computeIfAbsent(group, number -> newReplica(number, null));
                }
            }
            if (!replaceOrdersIn(placement).equals(replaceOrdersIn(known))) {
                active.putAll(replicas);
            }
            known = placement;
        }
        if (placement.isBeingReplaced(self)) {
            active.putAll(replicas); // The report that ends the order needs the state of each one.
        }
        changed.forEach(this::activate);
        changed.forEach(usage::onChange);
        spreading.takeDue().forEach(this::activate);
    }

    private static List<Long> replaceOrdersIn(Placement placement) {
        return placement.hosts().values().stream().map(HostRecord::replaceOrder).toList();
    }

    private void advanceReplicas(Placement placement, Set<Integer> callers, boolean isPlacementRecent, long nowMillis) {
        int incoming = 0;
        for (LocalReplica replica : active.values()) {
            replica.collect(nowMillis);
            founding.follow(replica, placement);
            dormancy.follow(replica, placement, nowMillis);
            if (replica.condition.hasFailed() && placement.replicaOf(replica.group, self) != null) {
                failed.add(replica.group);
            } else {
                failed.remove(replica.group);
            }
            incoming += replica.isIncoming() ? 1 : 0;
        }
        if (!failed.isEmpty()) {
            founding.onFailedReplica();
        }
        dormancy.beginDueWakes(callers, nowMillis);
        starts.takeDue(group -> isStarting(group, nowMillis)).forEach(this::activate);
        for (LocalReplica replica : active.values()) {
            if (!splits.advanceChild(replica, placement, nowMillis)) {
                replica.postpone();
                continue;
            }
            boolean wasIncoming = replica.isIncoming();
            boolean mayCatchUp = incoming < settings.incomingReplicasMax()
                    && !(replica.isAbsent() && usage.mustWait(placement, replica.group));
            replica.advance(placement, nowMillis, isPlacementRecent, mayCatchUp, random);
            incoming += replica.isIncoming() && !wasIncoming ? 1 : 0;
        }
        active.values().removeIf(replica -> forgetIfUnused(replica, placement));
    }

    private boolean isStarting(int group, long nowMillis) {
        LocalReplica replica = replicas.get(group);
        return replica != null && replica.isStarting(nowMillis);
    }

    private boolean forgetIfUnused(LocalReplica replica, Placement placement) {
        boolean isUnused = replica.isAbsent()
                && !replica.awaitsAssignment(placement)
                && placement.replicaOf(replica.group, self) == null;
        if (isUnused) {
            replicas.remove(replica.group);
            dormancy.forget(replica.group);
            ports.onProblem(replica.group, "");
        }
        return isUnused;
    }

    /** Returns whether the replica leads, and must be visited again even if nothing changes. */
    private boolean leadGroup(LocalReplica replica, Placement placement, HostReports reports, long nowMillis) {
        HostedNode node = replica.node();
        LeaderView leader = node == null ? null : viewOf(node.status());
        GroupRecord group = leader == null ? null : placement.groups().get(replica.group);
        if (node == null || leader == null || group == null || !isSameLog(group.log(), leader)) {
            spreading.onNotLeading(replica.group);
            return false;
        }
        reports.addLeader(group, leader);
        boolean isQuiet = group.isAtTarget() && group.target().stream().noneMatch(placement::isBeingReplaced);
        if (!isQuiet) {
            absences.observeVoters(group, leader);
        }
        if (changes.isOpen(group.number(), node)) {
            return true;
        }
        // A move cures no failed command, and a skip after a change of the members needs force.
        List<MembershipEdits> due =
                isQuiet || replica.isWaiting() ? List.of() : MoveSteps.due(placement, group, leader, absences);
        if (changes.requestOneOf(due, group.number(), node)) {
            return true;
        }
        NodeId successor = spreading.next(group, leader, nowMillis);
        if (successor != null) {
            node.transferLeadership(successor);
        }
        return !isQuiet || spreading.mayRetry(group.number(), nowMillis);
    }

    private static boolean isSameLog(GroupRecord.@Nullable Log log, LeaderView leader) {
        return log != null
                && log.founding().id().equals(leader.status().replica().founding());
    }

    /**
     * Returns the first plan once all configured hosts follow this leader. Otherwise wiped voters could found empty
     * groups while other hosts still hold the old cluster.
     */
    private @Nullable Plan firstPlan(DriverStatus placementNode) {
        LeaderView leader = viewOf(placementNode);
        Supplier<Plan> plan = settings.firstPlan();
        boolean isDue = leader != null
                && command.isDone()
                && leader.history().current().learners().stream().allMatch(leader::answers);
        return plan != null && isDue ? plan.get() : null;
    }

    private void leadPlacement(Placement placement, DriverStatus status) {
        LeaderView leader = viewOf(status);
        HostedNode node = ports.placementNode();
        if (leader != null && placement.settings() != null && !changes.isOpen(PLACEMENT_GROUP, node)) {
            changes.requestOneOf(PlacementMembers.due(placement, leader), PLACEMENT_GROUP, node);
        }
    }

    private @Nullable LeaderView viewOf(DriverStatus status) {
        return LeaderView.of(status, ports::isReachable, settings.electionTimeoutMillis());
    }
}
