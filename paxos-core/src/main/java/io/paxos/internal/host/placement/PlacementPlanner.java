// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.host.placement.Plan.GroupEdit;
import io.paxos.internal.host.placement.Plan.Kind;
import io.paxos.internal.host.placement.PlannedHost.Goal;
import io.paxos.internal.model.Membership;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns an operator's command into a {@link Plan}. It runs outside the state machine, so a later release may plan
 * differently. A command that was already carried out results in an empty plan.
 *
 * <p>Each method throws {@link IllegalArgumentException} if the command is impossible. The message is for the operator.
 */
public final class PlacementPlanner {

    private static final int RESTORED_GROUPS_MAX = 256;
    private final Placement placement;
    private final PlacementSettings settings;
    private final Predicate<NodeId> isReachable;

    /** Creates a planner that takes all hosts as running. */
    public PlacementPlanner(Placement placement) {
        this(placement, host -> true);
    }

    /** Creates a planner for a placement after the first plan. Its plans avoid the hosts that cannot be reached. */
    public PlacementPlanner(Placement placement, Predicate<NodeId> isReachable) {
        PlacementSettings fixed = placement.settings();
        if (fixed == null) {
            throw new IllegalArgumentException("the cluster has no groups yet; start all of its first hosts");
        }
        this.placement = placement;
        this.settings = fixed;
        this.isReachable = isReachable;
    }

    /** Returns the plan that creates the groups. When restoring, they wait for a restore instead of starting empty. */
    public static Plan firstPlan(PlacementSettings settings, List<PlannedHost> hosts, boolean isRestoring) {
        TargetBalancer balancer =
                new TargetBalancer(hosts, settings.replicas(), new TreeSet<>(), new Capacities(Placement.EMPTY));
        for (int group = 1; group <= settings.groups(); group++) {
            balancer.create(group);
        }
        balancer.balance();
        List<GroupEdit> edits = new ArrayList<>();
        balancer.targets().forEach((group, target) -> {
            edits.add(new GroupEdit(group, Kind.TARGET, target));
            if (isRestoring) {
                edits.add(new GroupEdit(group, Kind.STOP, List.of()));
            }
        });
        return new Plan(0, settings, hosts, List.of(), edits, settings.groups() > PlacementSettings.LEVEL_1_GROUPS_MAX);
    }

    /** Adds a host, changes its zone or address, or cancels its drain. An empty zone or address keeps the known one. */
    public Plan addHost(NodeId node, String zone, String address) {
        return rebalance(List.of(servingHost(node, zone, address)), balancer -> {});
    }

    /** Like {@link #addHost}, for a witness. A known host becomes one only before its first replica exists. */
    public Plan addWitness(NodeId node, String zone, String address) {
        checkArgument(
                placement.isWitness(node) || !placement.hasDirectories(node),
                node + " has replicas with a state. To make it a witness, drain it, and add it with an empty"
                        + " directory");
        return rebalance(List.of(servingHost(node, zone, address).withRole(true)), balancer -> {});
    }

    private PlannedHost servingHost(NodeId node, String zone, String address) {
        HostRecord known = placement.hosts().get(node);
        if (known == null) {
            checkArgument(
                    placement.hosts().size() < Membership.MEMBERS_MAX,
                    "cannot add " + node + ": the cluster has " + Membership.MEMBERS_MAX
                            + " hosts, which is the limit");
            return new PlannedHost(node, zone, address, Goal.SERVE);
        }
        return new PlannedHost(
                node,
                zone.isEmpty() ? known.plan().zone() : zone,
                address.isEmpty() ? known.plan().address() : address,
                Goal.SERVE,
                known.plan().isWitness());
    }

    /** Moves all replicas off a host. An abandoned host never starts again; see {@link Goal#ABANDON}. */
    public Plan drainHost(NodeId node, boolean isAbandoned) {
        HostRecord host = placement.hosts().get(node);
        checkArgument(
                host != null || placement.formerHosts().contains(node),
                node + " is not one of the hosts " + placement.hosts().keySet());
        if (host == null || host.plan().goal() == Goal.ABANDON) {
            return plan(List.of(), List.of());
        }
        long remaining = placement.hosts().keySet().stream()
                .filter(other -> !other.equals(node) && placement.isServing(other))
                .count();
        checkArgument(
                remaining >= settings.replicas(),
                "cannot drain " + node + ": " + remaining + " hosts would remain for " + settings.replicas()
                        + " replicas; add a host first");
        return rebalance(List.of(host.plan().with(isAbandoned ? Goal.ABANDON : Goal.DRAIN)), balancer -> {});
    }

    /** Lets the new directories of a host vote. */
    public Plan replaceHost(NodeId node) {
        requireServing(node);
        return new Plan(placement.planVersion(), null, List.of(), List.of(node), List.of(), isLargeWith(0));
    }

    /** Gives all replicas of a host to a new one, and drains the old host. The successor inherits its role. */
    public Plan replaceHost(NodeId node, NodeId successor, String zone, String address) {
        if (node.equals(successor)) {
            return replaceHost(node);
        }
        boolean isKnown =
                placement.hosts().containsKey(node) || placement.formerHosts().contains(node);
        if (isKnown && !placement.isServing(node) && placement.isServing(successor)) {
            return plan(List.of(), List.of());
        }
        PlannedHost old = requireServing(node);
        checkArgument(
                !placement.isServing(successor),
                "cannot replace " + node + ": " + successor + " is already a host; run host drain " + node);
        checkArgument(
                !placement.hosts().containsKey(successor) || placement.isWitness(successor) == old.isWitness(),
                "cannot replace " + node + ": only one of it and " + successor + " is a witness");
        PlannedHost added = servingHost(successor, zone.isEmpty() ? old.zone() : zone, address)
                .withRole(old.isWitness());
        return rebalance(List.of(old.with(Goal.DRAIN), added), balancer -> balancer.substitute(node, successor));
    }

    /** Pins a group to hosts, of which the first leads. No other group moves. */
    public Plan pinGroup(int group, List<NodeId> hosts) {
        GroupRecord known = requireGroup(group);
        checkArgument(
                hosts.size() == settings.replicas() && new TreeSet<>(hosts).size() == hosts.size(),
                "group " + group + " needs " + settings.replicas() + " different hosts, not " + hosts);
        hosts.forEach(this::requireServing);
        checkArgument(
                !placement.isWitness(hosts.get(0)), hosts.get(0) + " is a witness, and cannot lead; name it later");
        checkArgument(
                hosts.stream().filter(placement::isWitness).count() <= PlacementSettings.witnessesMax(hosts.size()),
                "the witnesses among " + hosts + " would be a quorum, but none of them has the state");
        boolean isDone = known.isPinned() && known.target().equals(hosts);
        return plan(List.of(), isDone ? List.of() : List.of(new GroupEdit(group, Kind.PIN, hosts)));
    }

    /** Lets the planner place a pinned group again. */
    public Plan unpinGroup(int group) {
        return requireGroup(group).isPinned()
                ? rebalance(List.of(), balancer -> balancer.unpin(group))
                : plan(List.of(), List.of());
    }

    /** Adds a group. It avoids even hosts that are still joining, because a new group waits for all of its hosts. */
    public Plan createGroup(int group) {
        AllowedRange.require("group", group, 1, PlacementSettings.GROUP_NUMBER_MAX);
        checkArgument(
                group > settings.groups(),
                "group " + group + " owns hash slots; the free numbers are " + (settings.groups() + 1) + " to "
                        + PlacementSettings.GROUP_NUMBER_MAX);
        GroupRecord known = placement.groups().get(group);
        if (known != null) {
            checkArgument(
                    known.lineage().origin() == null, "a split has created group " + group + "; use another number");
            return plan(List.of(), List.of());
        }
        checkArgument(
                !placement.deletedGroups().contains(group), "group " + group + " was deleted; use another number");
        checkArgument(
                placement.groups().size() < PlacementSettings.GROUPS_MAX,
                "the cluster has " + PlacementSettings.GROUPS_MAX + " groups, which is the limit");
        TargetBalancer balancer = balancerWith(List.of(), unreachableHosts());
        List<GroupEdit> edits = List.of(new GroupEdit(group, Kind.TARGET, balancer.create(group)));
        return new Plan(placement.planVersion(), null, List.of(), List.of(), edits, isLargeWith(1));
    }

    public Plan deleteGroup(int group) {
        if (placement.deletedGroups().contains(group)) {
            return plan(List.of(), List.of());
        }
        checkArgument(
                requireGroup(group).hashSlots().count() == 0, "cannot delete group " + group + ": it owns hash slots");
        return plan(List.of(), List.of(new GroupEdit(group, Kind.DELETE, List.of())));
    }

    /** Returns the boundary that halves a group, or that of its split in progress. */
    public int boundaryOf(int group) {
        GroupRecord parent = requireGroup(group);
        HashSlotRange owned = parent.hashSlots();
        checkArgument(owned.count() > 1, "cannot split group " + group + ": it owns " + owned.count() + " hash slots");
        GroupRecord child = placement.groups().get(parent.lineage().child());
        return child == null
                ? owned.first() + owned.count() / 2
                : SplitUpdate.originOf(child).hashSlots().first();
    }

    /** Gives the hash slots from the boundary on to a new group, on the same hosts. */
    public Plan splitGroup(int group, int boundary) {
        GroupRecord parent = requireGroup(group);
        if (placement.childOf(group, boundary) != null) {
            return plan(List.of(), List.of());
        }
        String refusal = "cannot split group " + group + ": ";
        checkArgument(
                SplitUpdate.isInside(boundary, parent.hashSlots()),
                refusal + "its hash slots are " + parent.hashSlots() + ", so a split at " + boundary
                        + " would leave a group without any");
        checkArgument(!parent.lineage().isSplitting(), refusal + "another split of it is in progress");
        checkArgument(!parent.isStopped(), refusal + "it is stopped; restore it first");
        checkArgument(parent.isAtTarget(), refusal + "it is being founded or moved; wait for that");
        for (NodeId host : parent.target()) {
            checkArgument(isReachable.test(host), refusal + "its host " + host + " does not answer");
            checkArgument(
                    !parent.hasLostVote(host) && !placement.isBeingReplaced(host),
                    refusal + "its host " + host + " must get its vote back first");
        }
        checkArgument(
                placement.groups().size() < PlacementSettings.GROUPS_MAX,
                "the cluster has " + PlacementSettings.GROUPS_MAX + " groups, which is the limit");
        return splitPlan(List.of(new Plan.SplitOrder(group, freeGroupNumber(), boundary)), null);
    }

    /** Like {@link #splitGroup}, and lets {@link #continueSplits} spread the groups afterwards. */
    public Plan splitAndSpread(int group, int boundary) {
        Plan plan = splitGroup(group, boundary);
        return plan.isEmpty()
                ? plan
                : plan.withSplits(plan.splits(), Math.max(Placement.SPREAD_ONLY, placement.groupsWanted()));
    }

    /** Stores the number of groups that {@link #continueSplits} works towards. Throws if the first split must fail. */
    public Plan splitUntil(int groups) {
        int owners = placement.owners().size();
        AllowedRange.require(
                "groups",
                groups,
                1,
                PlacementSettings.GROUPS_MAX - placement.groups().size() + owners);
        checkArgument(owners > 0, "no group owns hash slots, so none can split");
        if (groups == placement.groupsWanted() || (groups <= owners && placement.groupsWanted() == 0)) {
            return splitPlan(List.of(), null);
        }
        GroupRecord next = nextParent(groups);
        if (next == null || !(next.isAtTarget() || next.isStopped())) {
            return splitPlan(List.of(), groups); // The series begins once the other split or the move has ended.
        }
        return splitPlan(halve(next).splits(), groups);
    }

    /** Returns the next step towards {@link Placement#groupsWanted}: a split, or at last the spread of the groups. */
    public Plan continueSplits() {
        GroupRecord next = nextParent(placement.groupsWanted());
        if (next != null) {
            return halve(next);
        }
        // A spread would cancel the splits in progress.
        return isSplitting()
                ? splitPlan(List.of(), null)
                : rebalance(List.of(), balancer -> {}).withSplits(List.of(), 0);
    }

    /** Returns the group with the widest range. Returns null during a split, and if there are enough groups. */
    private @Nullable GroupRecord nextParent(int groupsWanted) {
        List<GroupRecord> owners = placement.owners();
        return owners.size() >= groupsWanted || isSplitting()
                ? null
                : Collections.max(
                        owners,
                        Comparator.comparingInt(group -> group.hashSlots().count()));
    }

    private boolean isSplitting() {
        return placement.groups().values().stream().anyMatch(GroupRecord::isUnborn);
    }

    private Plan halve(GroupRecord group) {
        return splitGroup(group.number(), boundaryOf(group.number()));
    }

    private int freeGroupNumber() {
        int number = settings.groups() + 1;
        while (placement.groups().containsKey(number)
                || placement.deletedGroups().contains(number)) {
            number++;
        }
        return number;
    }

    /**
     * Divides the hash slots of stopped groups as an earlier cluster's splits did. The new groups are stopped too.
     *
     * @param starts the first hash slot of each child, by group
     */
    public Plan restoreChildren(SortedMap<Integer, Integer> starts) {
        TreeMap<Integer, Integer> owners = new TreeMap<>();
        placement.owners().forEach(group -> owners.put(group.hashSlots().first(), group.number()));
        List<Plan.SplitOrder> orders = new ArrayList<>();
        starts.forEach((child, start) -> {
            Map.Entry<Integer, Integer> owner = owners.floorEntry(start);
            checkArgument(owner != null, "the backups own hash slots, but this cluster was founded with 0 groups");
            if (!Map.entry(start, child).equals(Objects.requireNonNull(owner))) {
                GroupRecord parent = placement.groups().get(owner.getValue());
                checkArgument(
                        !owner.getKey().equals(start)
                                && !placement.groups().containsKey(child)
                                && !placement.deletedGroups().contains(child)
                                && (parent == null || parent.phase() == GroupRecord.Phase.STOPPED),
                        "the backup of group " + child + " begins at hash slot " + start + ", which does not fit this"
                                + " cluster's groups; restore into a new cluster");
                orders.add(new Plan.SplitOrder(owner.getValue(), child, start));
                owners.put(start, child);
            }
        });
        return splitPlan(orders, null);
    }

    /**
     * Adds the missing groups as stopped ones, and retires the deleted numbers. One plan handles only some of them, so
     * repeat the call until none is left.
     */
    public Plan restoreTenants(Set<Integer> groups, Set<Integer> deleted) {
        TargetBalancer balancer = balancerWith(List.of(), unreachableHosts());
        List<GroupEdit> edits = new ArrayList<>();
        for (int group : Stream.concat(groups.stream(), deleted.stream()).toList()) {
            boolean exists = placement.groups().containsKey(group);
            boolean isRetired = placement.deletedGroups().contains(group);
            checkArgument(
                    deleted.contains(group) ? !exists : !isRetired,
                    "group " + group + " is deleted only in the backup, or only here; restore into a new cluster");
            if (!exists && !isRetired && edits.size() < 2 * RESTORED_GROUPS_MAX) {
                edits.add(new GroupEdit(group, Kind.TARGET, balancer.create(group)));
                edits.add(new GroupEdit(group, deleted.contains(group) ? Kind.DELETE : Kind.STOP, List.of()));
            }
        }
        return new Plan(placement.planVersion(), null, List.of(), List.of(), edits, isLargeWith(edits.size() / 2));
    }

    /** Cancels the group's split, unless its child is founded already. Also ends the further splits of a series. */
    public Plan cancelSplit(int group) {
        boolean isSplitting = requireGroup(group).lineage().isSplitting();
        boolean wantsMore = placement.groupsWanted() > placement.owners().size();
        return splitPlan(
                isSplitting ? List.of(new Plan.SplitOrder(group, 0, 0)) : List.of(),
                wantsMore ? Placement.SPREAD_ONLY : null);
    }

    private Plan splitPlan(List<Plan.SplitOrder> orders, @Nullable Integer groupsWanted) {
        boolean isLarge = isLargeWith(
                (int) orders.stream().filter(order -> order.child() != 0).count());
        return new Plan(placement.planVersion(), null, List.of(), List.of(), List.of(), isLarge, orders, groupsWanted);
    }

    /** Returns an empty plan if the host can restore the group. */
    public Plan checkRestore(int group, NodeId host) {
        requireGroup(group);
        requireFull(host);
        return plan(List.of(), List.of());
    }

    /** The first step of a restore. */
    public Plan stopGroup(int group) {
        boolean isStopped = requireGroup(group).phase() == GroupRecord.Phase.STOPPED;
        return plan(List.of(), isStopped ? List.of() : List.of(new GroupEdit(group, Kind.STOP, List.of())));
    }

    /** The second step of a restore, once all hosts have stopped their replicas. */
    public Plan restoreGroup(int group, NodeId host) {
        GroupRecord known = requireGroup(group);
        requireFull(host);
        checkArgument(
                known.phase() == GroupRecord.Phase.STOPPED && known.replicas().isEmpty(),
                "another restore of group " + group + " came first");
        return plan(List.of(), List.of(new GroupEdit(group, Kind.RESTORE, List.of(host))));
    }

    private Plan rebalance(List<PlannedHost> hosts, Consumer<TargetBalancer> preparation) {
        List<PlannedHost> changed = hosts.stream()
                .filter(host -> !placement.hosts().containsKey(host.node())
                        || !placement.hosts().get(host.node()).plan().equals(host))
                .toList();
        Set<NodeId> silent = unreachableHosts();
        silent.removeIf(this::isJoining);
        changed.forEach(host -> silent.remove(host.node()));
        TargetBalancer balancer = balancerWith(changed, silent);
        preparation.accept(balancer);
        balancer.balance();
        return plan(changed, editsOf(balancer));
    }

    private Set<NodeId> unreachableHosts() {
        Set<NodeId> hosts = new TreeSet<>(placement.hosts().keySet());
        hosts.removeIf(isReachable);
        return hosts;
    }

    /** A host that was just added has replicas, but has reported none. It may not be connected yet. */
    private boolean isJoining(NodeId host) {
        return placement.groups().values().stream()
                        .anyMatch(group -> group.replicas().containsKey(host))
                && !placement.hasDirectories(host);
    }

    private TargetBalancer balancerWith(List<PlannedHost> changed, Set<NodeId> silentHosts) {
        Map<NodeId, PlannedHost> hosts = new TreeMap<>();
        placement.hosts().forEach((node, host) -> hosts.put(node, host.plan()));
        changed.forEach(host -> hosts.put(host.node(), host));
        TargetBalancer balancer =
                new TargetBalancer(hosts.values(), settings.replicas(), silentHosts, new Capacities(placement));
        placement.groups().values().forEach(balancer::add);
        return balancer;
    }

    private List<GroupEdit> editsOf(TargetBalancer balancer) {
        List<GroupEdit> edits = new ArrayList<>();
        balancer.targets().forEach((group, target) -> {
            GroupRecord known = placement.groups().get(group);
            boolean isPinned = balancer.isPinned(group);
            if (known == null || !known.target().equals(target) || known.isPinned() != isPinned) {
                edits.add(new GroupEdit(group, isPinned ? Kind.PIN : Kind.TARGET, target));
            }
        });
        return edits;
    }

    private Plan plan(List<PlannedHost> hosts, List<GroupEdit> edits) {
        return new Plan(placement.planVersion(), null, hosts, List.of(), edits, isLargeWith(0));
    }

    private boolean isLargeWith(int newGroups) {
        return placement.groups().size() + newGroups > PlacementSettings.LEVEL_1_GROUPS_MAX;
    }

    private PlannedHost requireServing(NodeId node) {
        HostRecord host = placement.hosts().get(node);
        if (host == null) {
            throw new IllegalArgumentException(
                    node + " is not one of the hosts " + placement.hosts().keySet());
        }
        checkArgument(host.plan().isServing(), node + " is being drained");
        return host.plan();
    }

    private void requireFull(NodeId node) {
        checkArgument(!requireServing(node).isWitness(), node + " is a witness, and stores no state; use another host");
    }

    private GroupRecord requireGroup(int group) {
        GroupRecord known = placement.groups().get(group);
        if (known == null) {
            throw new IllegalArgumentException("group " + group + " does not exist");
        }
        checkArgument(!known.isUnborn(), "a split is still creating group " + group + "; wait for it, or cancel it");
        return known;
    }
}
