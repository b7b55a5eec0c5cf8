// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.driver.DriverStatus;
import io.paxos.driver.MembershipEdits;
import io.paxos.model.NodeId;
import io.paxos.placement.GroupRecord;
import io.paxos.placement.Placement;
import io.paxos.placement.PlacementCommand;
import io.paxos.placement.Plan;
import io.paxos.protocol.ReplicaStatus;
import io.paxos.storage.Storage;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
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
 */
public final class HostAgent {
    private static final int PLACEMENT_GROUP = 0;

    private final AgentSettings settings;
    private final Storage root;
    private final HostPorts ports;
    private final RandomGenerator random;
    private final NodeId self;
    private final ReplicaWork work;
    private final LeaderSpreading spreading;
    private final HostAbsences absences;
    private final StartupGuard guard;
    private final SortedMap<Integer, LocalReplica> replicas = new TreeMap<>();
    private final ChangeRequests changes;
    private final UsageMeter usage;

    private HostIdentity identity;
    private boolean isBound;
    private long knownRevision;
    private CompletableFuture<?> command = CompletableFuture.completedFuture(true);
    private SortedMap<String, String> services = new TreeMap<>();

    /**
     * Reads the directories of the replicas. Starts none.
     *
     * @param root the host's locked directory, with this identity
     * @param random the source of incarnations and founding ids; must differ at each start
     */
    HostAgent(
            AgentSettings settings,
            HostIdentity identity,
            Storage root,
            ReplicaDirectories directories,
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
        this.spreading = new LeaderSpreading(settings);
        this.absences = new HostAbsences(settings.electionTimeoutMillis());
        this.changes = new ChangeRequests(settings.electionTimeoutMillis());
        this.usage = new UsageMeter(self, ports.capacity(), settings.electionTimeoutMillis());
        work.directories().open().forEach((group, found) -> replicas.put(group, newReplica(group, found)));
        boolean mayLackDisk = !settings.mayLackReplicas() && work.directories().isUnused();
        this.guard = new StartupGuard(self, settings.electionTimeoutMillis(), mayLackDisk);
    }

    private LocalReplica newReplica(int group, @Nullable ReplicaDirectory found) {
        return new LocalReplica(group, self, found, work, settings.electionTimeoutMillis());
    }

    /** Sets the addresses at which clients reach this host. */
    public void advertise(SortedMap<String, String> addresses) {
        services = addresses;
    }

    /** Takes the result of a restore. The caller must not change that directory any more. */
    public void offer(RestoredDirectory restored) {
        replicas.computeIfAbsent(restored.group(), number -> newReplica(number, null))
                .offer(restored);
    }

    /** Returns whether the host is creating, starting or closing a replica that has not failed. */
    public boolean isWorking() {
        return replicas.values().stream().anyMatch(LocalReplica::isWorking);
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
        usage.observe(placement, nowMillis);
        advanceReplicas(placement, placementNode.ready(), nowMillis);
        spreading.observe(placement, ports::isReachable, nowMillis);
        absences.observe(placement.hosts().keySet(), host -> host.equals(self) || ports.isReachable(host), nowMillis);
        HostReports reports = new HostReports(placement, self, random);
        for (LocalReplica replica : replicas.values()) {
            reports.addReplica(replica);
            leadGroup(replica, placement, reports, nowMillis);
        }
        reports.addHost(placementNode, services, usage);
        PlacementCommand next =
                isBound && placement.settings() == null ? firstPlan(placementNode) : reports.toCommand();
        if (next != null && command.isDone() && placementNode.ready()) {
            command = ports.submit(next);
        }
        leadPlacement(placement, placementNode);
        changes.forgetEnded();
    }

    /** A founding that is only adopted may never take effect, so it neither binds nor stops the host. */
    private boolean bind(ReplicaStatus placementNode) throws IOException {
        if (!isBound && !placementNode.founding().isNone() && placementNode.role() != ReplicaStatus.Role.FOUNDING) {
            identity = identity.bind(placementNode.founding(), root);
            isBound = true;
        }
        return isBound;
    }

    private void advanceReplicas(Placement placement, boolean isPlacementRecent, long nowMillis) {
        if (placement.revision() != knownRevision) {
            knownRevision = placement.revision();
            for (GroupRecord group : placement.groups().values()) {
                if (group.replicas().containsKey(self)) {
                    replicas.computeIfAbsent(group.number(), number -> newReplica(number, null));
                }
            }
        }
        int incoming = 0;
        for (LocalReplica replica : replicas.values()) {
            replica.collect(nowMillis);
            incoming += replica.isIncoming() ? 1 : 0;
        }
        for (LocalReplica replica : replicas.values()) {
            boolean wasIncoming = replica.isIncoming();
            boolean mayCatchUp = incoming < settings.incomingReplicasMax()
                    && !(replica.isAbsent() && usage.mustWait(placement, replica.group()));
            replica.advance(placement, nowMillis, isPlacementRecent, mayCatchUp, random);
            incoming += replica.isIncoming() && !wasIncoming ? 1 : 0;
        }
        replicas.values().removeIf(replica -> forgetIfUnused(replica, placement));
    }

    private boolean forgetIfUnused(LocalReplica replica, Placement placement) {
        boolean isUnused = replica.isAbsent()
                && !replica.awaitsAssignment(placement)
                && placement.replicaOf(replica.group(), self) == null;
        if (isUnused) {
            ports.onProblem(replica.group(), "");
        }
        return isUnused;
    }

    private void leadGroup(LocalReplica replica, Placement placement, HostReports reports, long nowMillis) {
        HostedNode node = replica.node();
        LeaderView leader = node == null ? null : viewOf(node.status());
        GroupRecord group = leader == null ? null : placement.groups().get(replica.group());
        if (node == null || leader == null || group == null || !isSameLog(group.log(), leader)) {
            return;
        }
        reports.addLeader(group, leader);
        boolean isQuiet = group.isAtTarget() && group.target().stream().noneMatch(placement::isBeingReplaced);
        if (!isQuiet) {
            absences.observeVoters(group, leader);
        }
        if (changes.isOpen(group.number(), node)) {
            return;
        }
        List<MembershipEdits> due = isQuiet ? List.of() : MoveSteps.due(placement, group, leader, absences);
        if (changes.requestOneOf(due, group.number(), node)) {
            return;
        }
        NodeId successor = spreading.next(group, leader, nowMillis);
        if (successor != null) {
            node.transferLeadership(successor);
        }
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
