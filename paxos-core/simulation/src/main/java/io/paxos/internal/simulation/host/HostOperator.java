// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.host.agent.PlacementMembers;
import io.paxos.internal.host.agent.ReplicaDirectory;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.GroupRecord.Phase;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementPlanner;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.host.placement.Plan;
import io.paxos.internal.host.placement.ReplicaRecord;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.fault.FaultScheduler;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Operators of a cluster with groups. While the faults last, they give random commands through random hosts, and often
 * take them back at once. Afterwards they only repair, as the manual advises.
 */
public final class HostOperator {
    private static final int FIRST_TENANT = 100;
    private static final int SERVING_HOSTS_MIN = 3;

    private final HostCluster cluster;
    private final FaultScheduler faultScheduler;
    private final SplittableRandom random;
    private final boolean restores;
    private final GroupRestores groupRestores;

    /** Whether the victim stays down after the faults, so that it must be drained. */
    private final boolean victimDies;

    /** Whether drains use {@code --force}. */
    private final boolean forces;

    /** Whether a group is still to be restored once the dead victim is abandoned. */
    private boolean restoresAfterLoss;

    HostOperator(HostCluster cluster) {
        this.cluster = cluster;
        this.faultScheduler = new FaultScheduler(cluster.placementGroup());
        this.random = faultScheduler.random();
        // A restored group has one voter at first, so it survives no loss.
        this.restores = cluster.victim.isNone() && cluster.config().has(FaultClass.RESTORES);
        this.victimDies = !cluster.victim.isNone() && random.nextInt(3) == 0;
        // An abandoned host that still runs would not confirm the stop of a group.
        this.forces = !restores && random.nextBoolean();
        this.restoresAfterLoss = forces && cluster.config().has(FaultClass.RESTORES);
        this.groupRestores = new GroupRestores(cluster, faultScheduler);
    }

    void begin() {
        long timeoutMillis = cluster.config().electionTimeoutMaxMillis();
        int slowdown = cluster.keyHistories == null ? 1 : 4; // A group cannot split while it moves.
        faultScheduler.repeat(
                slowdown * faultScheduler.logUniform(timeoutMillis / 2, 3 * timeoutMillis), this::giveCommand);
        faultScheduler.repeat(timeoutMillis, this::freezeSomePlacement);
        faultScheduler.repeat(2 * timeoutMillis, this::repair);
        if (random.nextBoolean()) {
            cluster.checks().addPlacementListener(this::maybeCancelMove);
        }
        if (random.nextBoolean()) {
            faultScheduler.repeat(
                    4 * timeoutMillis,
                    () -> cluster.checks().groups().forEach(group -> group.setIdle(random.nextBoolean())));
        }
        if (restores && cluster.keyHistories != null) {
            faultScheduler.repeat(4 * timeoutMillis, groupRestores::takeEarlyCopies);
        }
        if (cluster.hasSlowStateMachines) {
            faultScheduler.repeat(4 * timeoutMillis, this::stallSomeStateMachine);
        }
        faultScheduler.repeat(FaultClass.WIPED_DIRECTORY, 8 * timeoutMillis, this::wipeVictim);
    }

    void endFaults() {
        faultScheduler.end();
    }

    private Placement latest() {
        return cluster.checks().latest();
    }

    private void freezeSomePlacement() {
        SimulatedHostProcess process = cluster.drawHost(random).process();
        if (process != null) {
            process.freezePlacement();
        }
    }

    private void stallSomeStateMachine() {
        for (SimulatedNode replica : cluster.replicasOn(cluster.drawHost(random).id())) {
            SimulatedProcess process = replica.process();
            if (process != null && random.nextBoolean()) {
                process.stallStateMachine(cluster.drawStallMicros(random));
            }
        }
    }

    /**
     * Cancels a move just when its new host has reported a directory. That host and the next leader do not learn of the
     * cancellation for a while. Random faults rarely hit this short window.
     */
    private void maybeCancelMove(Placement previous, Placement next) {
        for (GroupRecord group : next.groups().values()) {
            GroupRecord before = previous.groups().get(group.number());
            List<NodeId> reporters = new ArrayList<>(before == null ? List.of() : before.unreportedHosts());
            reporters.removeAll(group.unreportedHosts());
            reporters.removeAll(group.voters());
            if (faultScheduler.hasEnded() || group.log() == null || reporters.isEmpty() || random.nextBoolean()) {
                continue;
            }
            List<NodeId> oldHosts = faultScheduler.shuffled(group.voters());
            for (NodeId uninformed : List.of(reporters.get(0), oldHosts.get(0))) {
                SimulatedHostProcess process = cluster.host(uninformed).process();
                if (process != null) {
                    process.freezeAt(next);
                }
            }
            faultScheduler.runWithin(1, () -> plan(planner -> planner.pinGroup(group.number(), oldHosts)));
        }
    }

    private boolean canLoseVictim() {
        return !cluster.victim.isNone()
                && cluster.placementGroup().canLose(cluster.placementGroup().node(cluster.victim));
    }

    private void wipeVictim() {
        if (canLoseVictim()) {
            cluster.host(cluster.victim).wipe();
        }
    }

    private void giveCommand() {
        NodeId host = cluster.drawHost(random).id();
        NodeId other = cluster.drawHost(random).id();
        long children = cluster.checks().children();
        int group = random.nextInt(1, cluster.settings().groups() + (int) children + 1);
        int tenant = FIRST_TENANT + latest().deletedGroups().size();
        switch (random.nextInt(12)) {
            case 0, 1 -> add(host);
            case 2, 3 -> drain(host);
            case 4 -> replace(host, other);
            case 5 -> plan(planner -> planner.replaceHost(host));
            case 6 -> plan(planner -> planner.unpinGroup(group));
            case 7 ->
                plan(planner -> latest().groups().containsKey(tenant)
                        ? planner.deleteGroup(tenant)
                        : planner.createGroup(tenant));
            case 8 -> plan(planner -> restores ? planner.stopGroup(group) : planner.unpinGroup(group));
            default -> move(group);
        }
    }

    private String addressOf(NodeId host) {
        return cluster.placementGroup().network().addresses().addressOf(host);
    }

    private void add(NodeId host) {
        boolean namesRole = cluster.isWitness(host) && random.nextBoolean(); // Otherwise the host corrects its role.
        plan(planner -> namesRole
                ? planner.addWitness(host, cluster.zoneOf(host), addressOf(host))
                : planner.addHost(host, cluster.zoneOf(host), addressOf(host)));
    }

    private void addFirst(Predicate<NodeId> isSuitable) {
        cluster.hosts().stream()
                .map(SimulatedHost::id)
                .filter(isSuitable)
                .findFirst()
                .ifPresent(this::add);
    }

    /** A full host never succeeds a witness, because the run would then lack full hosts. */
    private void replace(NodeId host, NodeId successor) {
        if (!cluster.isWitness(host) || cluster.isWitness(successor)) {
            plan(planner -> planner.replaceHost(host, successor, "", addressOf(successor)));
        }
    }

    /** Adds a full host if the serving ones are too few. Returns whether they are. */
    private boolean addFullHostIfNeeded(NodeId excluded) {
        int replicas = cluster.settings().replicas();
        Predicate<NodeId> isFull = host -> !cluster.isWitness(host) && !host.equals(excluded);
        boolean areTooFew =
                servingHosts().stream().filter(isFull).count() < replicas - PlacementSettings.witnessesMax(replicas);
        if (areTooFew) {
            addFirst(isFull.and(host -> !latest().isServing(host)));
        }
        return areTooFew;
    }

    /** Returns whether the operators may stop any group, and then restore it. */
    public boolean restores() {
        return restores;
    }

    private void drain(NodeId host) {
        plan(planner -> planner.drainHost(host, forces && random.nextBoolean()));
        maybeTakeBack(() -> add(host));
    }

    private void move(int group) {
        GroupRecord before = latest().groups().get(group);
        List<NodeId> hosts = faultScheduler.shuffled(servingHosts());
        if (before != null) {
            plan(planner ->
                    planner.pinGroup(group, hosts.subList(0, cluster.settings().replicas())));
            maybeTakeBack(() -> plan(planner -> planner.pinGroup(group, before.target())));
        }
    }

    private void maybeTakeBack(Runnable reversal) {
        if (random.nextBoolean()) {
            faultScheduler.runWithin(cluster.config().electionTimeoutMaxMillis(), reversal);
        }
    }

    private List<NodeId> servingHosts() {
        return latest().hosts().keySet().stream().filter(latest()::isServing).toList();
    }

    /** Plans on a random host, whose placement may be old. */
    public void plan(Function<PlacementPlanner, Plan> command) {
        SimulatedHost host = cluster.drawHost(random);
        SimulatedHostProcess process = host.process();
        if (process == null) {
            return;
        }
        Placement known = process.appliedPlacement();
        Plan plan;
        try {
            plan = command.apply(new PlacementPlanner(known, process.core()::isReachable));
        } catch (IllegalArgumentException impossible) {
            return;
        }
        Placement result = known.after(plan);
        if (!plan.isEmpty() && result.revision() == known.revision()) {
            cluster.reportViolation("PlansAreValid", "the placement refuses " + plan + " of its own planner");
        }
        long serving =
                result.hosts().keySet().stream().filter(result::isServing).count();
        if (!plan.isEmpty() && serving >= SERVING_HOSTS_MIN) { // With fewer, group 0 would have one voter.
            var _ = cluster.submit(host, plan);
        }
    }

    /** Sometimes stops group 1, so that {@link #repair} restores it. Returns whether it has given that order. */
    boolean maybeBeginRestore() {
        boolean begins = random.nextBoolean();
        if (begins) {
            var _ = cluster.submit(cluster.host(servingHosts().get(0)), new PlacementPlanner(latest()).stopGroup(1));
        }
        return begins;
    }

    /** Takes one step towards a healthy cluster. */
    void repair() {
        continueRestores();
        if (!cluster.hasFaults()) {
            var _ = addFullHostIfNeeded(NodeId.NONE);
            settleHolds();
            if (!HostZones.exposedGroups(latest()).isEmpty()) {
                add(faultScheduler.oneOf(servingHosts())); // An earlier plan may have avoided a silent host.
            }
        }
        cluster.hosts().stream()
                .map(SimulatedHost::placementNode)
                .filter(node -> !node.isLostPermanently())
                .forEach(SimulatedNode::restartIfPlanOutdated);
        if (cluster.victim.isNone()) {
            return;
        }
        SimulatedHost victim = cluster.host(cluster.victim);
        // The first plan needs all hosts, and no host can be drained before it.
        boolean canDrain = latest().settings() != null;
        if (victimDies && canDrain && !cluster.hasFaults() && (isDead(victim) || canLoseVictim())) {
            drainDead(victim);
        } else {
            replaceLostDirectories(victim);
        }
    }

    private boolean isDead(SimulatedHost host) {
        return host.placementNode().isLostPermanently();
    }

    private void drainDead(SimulatedHost victim) {
        if (!isDead(victim)) {
            victim.placementNode().losePermanently();
        }
        victim.placementNode().crash(true);
        if (addFullHostIfNeeded(victim.id())) {
            return;
        }
        List<NodeId> others = new ArrayList<>(servingHosts());
        others.remove(victim.id());
        if (others.size() < Math.max(SERVING_HOSTS_MIN, cluster.settings().replicas())) {
            addFirst(host -> !host.equals(victim.id()) && !others.contains(host));
        } else if (latest().isServing(victim.id())) {
            plan(planner -> planner.drainHost(victim.id(), forces));
        } else if (!latest().isAbandoned(victim.id()) && (blocksRestore(victim.id()) || awaitsWitness())) {
            plan(planner -> planner.drainHost(victim.id(), true));
        } else if (restoresAfterLoss && latest().isAbandoned(victim.id())) {
            restoresAfterLoss = false;
            plan(planner -> planner.stopGroup(1));
        }
    }

    /** A restore waits for each host of the group, until that is drained by force. */
    private boolean blocksRestore(NodeId dead) {
        return latest().groups().values().stream()
                .filter(GroupRecord::isStopped)
                .anyMatch(group -> group.replicas().containsKey(dead));
    }

    /** Returns whether the first witness still lacks its role. The operator then gives up a lost host. */
    private boolean awaitsWitness() {
        return !latest().needsLevel2() && servingHosts().stream().anyMatch(cluster::isWitness);
    }

    /** Moves damaged directories away, and lets the new ones vote. The host itself replaces refused directories. */
    private void replaceLostDirectories(SimulatedHost victim) {
        SimulatedNode node = victim.placementNode();
        if (node.isLostPermanently() || (node.isDamaged() && !cluster.hasFaults())) {
            node.reinstall();
        }
        boolean isAnyRefused = false;
        for (SimulatedGroup<?, ?, ?> group : cluster.checks().groups()) {
            SimulatedNode replica = group.cluster().node(victim.id());
            if (isRefusedVoter(replica, group)) {
                isAnyRefused = true;
            } else if (replica.isDamaged() && (!cluster.hasFaults() || random.nextBoolean())) {
                replica.crash(true);
                replica.wipe(false);
            }
        }
        boolean hasLostVote = node.hasLostItsVote()
                || latest().groups().values().stream().anyMatch(group -> group.hasLostVote(victim.id()));
        if (isAnyRefused || (hasLostVote && !latest().isBeingReplaced(victim.id()))) {
            plan(planner -> planner.replaceHost(victim.id()));
        }
    }

    private boolean isRefusedVoter(SimulatedNode replica, SimulatedGroup<?, ?, ?> group) {
        GroupRecord known = latest().groups().get(group.group());
        return replica.refusal() instanceof JournalException refusal
                && refusal.kind() == JournalException.Kind.PROMISE_LOST
                && !group.isRetired()
                && latest().isServing(replica.id())
                && known != null
                && known.voters().contains(replica.id())
                && !known.hasLostVote(replica.id());
    }

    /**
     * Ends the readers' changes of holds, so that the placement becomes idle. Releases holds only if the layout names
     * them, so a move that waits for another reason fails the run.
     */
    private void settleHolds() {
        for (SimulatedGroup<?, ?, ?> group : cluster.checks().groups()) {
            GroupRecord known = latest().groups().get(group.group());
            group.logReaders.freezeHolds();
            if (known != null && !known.holds().blocking().isEmpty()) {
                group.logReaders.releaseHolds();
                if (known.originOfLog() != null) {
                    known.holds().blocking().forEach((host, names) -> releaseInherited(group, known, host, names));
                }
            }
        }
    }

    /**
     * The simulated readers stay with the parent, so none of them releases the holds of a child. A dead holder may
     * leave once no other voter has its holds.
     */
    private void releaseInherited(SimulatedGroup<?, ?, ?> child, GroupRecord known, NodeId holder, List<String> names) {
        for (NodeId host : isDead(cluster.host(holder)) ? known.voters() : List.of(holder)) {
            SimulatedProcess replica = child.cluster().node(host).process();
            if (replica != null) {
                names.forEach(
                        name -> replica.enqueue(driver -> driver.log().release(new HoldName(name), answer -> {})));
            }
        }
    }

    private void continueRestores() {
        for (GroupRecord group : latest().groups().values()) {
            if (group.phase() == Phase.STOPPED && group.replicas().isEmpty()) {
                NodeId host = faultScheduler.oneOf(servingHosts());
                if (!cluster.isWitness(host)) { // A witness refuses, even before the placement knows its role.
                    plan(planner -> planner.restoreGroup(group.number(), host));
                }
            } else if (group.phase() == Phase.RESTORING) {
                group.replicas()
                        .forEach((host, replica) ->
                                groupRestores.offer(group.number(), cluster.host(host), replica.assignment()));
            }
        }
    }

    /** Returns what keeps the cluster from its targets, or null. */
    @Nullable
    String unfinishedWork() {
        Placement placement = latest();
        MembershipHistory members = cluster.placementGroup().history();
        if (placement.settings() == null || !PlacementMembers.isSettled(placement, members)) {
            return "group 0 has " + members + ", but the hosts are "
                    + placement.hosts().values();
        }
        if (placement.groupsWanted() > 0) {
            return "the splits have not reached " + placement.groupsWanted() + " groups: " + placement.groups();
        }
        if (!HostZones.exposedGroups(placement).isEmpty()) {
            return "one zone has the majority of " + HostZones.exposedGroups(placement);
        }
        for (GroupRecord group : placement.groups().values()) {
            GroupRecord.Log log = group.log();
            if (log == null
                    || !group.isAtTarget()
                    || group.target().stream().anyMatch(group::hasLostVote)
                    || !log.leader().owner().node().equals(group.target().get(0))) {
                return "a group has not reached its target: " + group;
            }
        }
        return cluster.hosts().stream()
                .map(host -> unfinishedWorkOf(host, placement))
                .flatMap(Optional::stream)
                .findFirst()
                .orElse(null);
    }

    private Optional<String> unfinishedWorkOf(SimulatedHost host, Placement placement) {
        if (isDead(host)) {
            return Optional.ofNullable(placement.hosts().get(host.id())).map(dead -> "a dead host remains: " + dead);
        }
        if (placement.isBeingReplaced(host.id()) || host.placementNode().hasLostItsVote()) {
            return Optional.of(host.id() + " is not replaced");
        }
        if (cluster.isWitness(host.id()) && placement.isServing(host.id()) && !placement.isWitness(host.id())) {
            return Optional.of(host.id() + " is not planned as a witness");
        }
        if (!placement.hosts().containsKey(host.id()) && host.placementNode().knownChosenDurably() == 0) {
            return Optional.empty(); // It has left the cluster and lost its placement, so it must not delete anything.
        }
        List<String> assigned = new ArrayList<>();
        for (GroupRecord group : placement.groups().values()) {
            ReplicaRecord replica = group.replicas().get(host.id());
            if (replica != null) {
                assigned.add(group.number() + "-" + replica.assignment());
            }
        }
        List<String> found = host.storage().list().stream()
                .filter(name -> ReplicaDirectory.named(name).isPresent())
                .toList();
        return new TreeSet<>(found).equals(new TreeSet<>(assigned))
                ? Optional.empty()
                : Optional.of(host.id() + " holds " + found + " instead of " + assigned);
    }
}
