// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The hosts, and where each group lives. Immutable.
 *
 * @param revision the number of commands that have changed the placement
 * @param planVersion the number of accepted plans
 * @param settings null until the first plan
 * @param formerHosts the hosts that were drained, so that a repeated drain differs from a mistyped one
 * @param deletedGroups numbers that are never used again
 * @param hasExchange whether groups may have exchanged messages or transactions
 * @param groupsWanted how many groups should own hash slots, at least. It becomes 0 when the groups are spread
 */
public record Placement(
        long revision,
        long planVersion,
        @Nullable PlacementSettings settings,
        SortedMap<NodeId, HostRecord> hosts,
        SortedMap<Integer, GroupRecord> groups,
        SortedSet<NodeId> formerHosts,
        SortedSet<Integer> deletedGroups,
        boolean hasExchange,
        int groupsWanted) {

    /** With this value of {@link #groupsWanted}, no further group splits, but the groups are still spread. */
    static final int SPREAD_ONLY = 1;

    /** The placement before the first plan. */
    public static final Placement EMPTY =
            new Placement(0, 0, null, new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), new TreeSet<>(), false, 0);

    /** Takes ownership of the collections. */
    public Placement {
        hosts = Collections.unmodifiableSortedMap(hosts);
        groups = Collections.unmodifiableSortedMap(groups);
        formerHosts = Collections.unmodifiableSortedSet(formerHosts);
        deletedGroups = Collections.unmodifiableSortedSet(deletedGroups);
    }

    /** Returns the placement after the command. Returns this same object if the command is outdated or invalid. */
    public Placement after(PlacementCommand command) {
        PlacementUpdate update = new PlacementUpdate(this);
        boolean isAccepted = command instanceof Plan plan
                ? update.applyPlan(plan)
                : command instanceof PlacementCommand.Reports reports
                        ? update.applyReports(reports.reports())
                        : update.enableExchange();
        return isAccepted ? update.result() : this;
    }

    /** Returns whether there are more groups than older releases allow. */
    public boolean isLarge() {
        return groups.size() > PlacementSettings.LEVEL_1_GROUPS_MAX;
    }

    /** Returns whether the placement uses a feature of format level 2, which older releases cannot read. */
    public boolean needsLevel2() {
        return hasExchange
                || groupsWanted > 0
                || isLarge()
                || hosts.values().stream().anyMatch(host -> host.plan().isWitness())
                || groups.values().stream().anyMatch(group -> !group.lineage().equals(Lineage.NONE));
    }

    /** Returns the groups that own hash slots. */
    public List<GroupRecord> owners() {
        return groups.values().stream()
                .filter(group -> group.hashSlots().count() > 0)
                .toList();
    }

    /** Returns the groups that were added, removed or changed since the earlier placement, and possibly others. */
    @SuppressWarnings("ReferenceEquality") // An update keeps the records that it does not change.
    public List<Integer> groupsChangedSince(Placement earlier) {
        List<Integer> changed = new ArrayList<>();
        Iterator<GroupRecord> olds = earlier.groups.values().iterator();
        GroupRecord old = nextOf(olds);
        for (GroupRecord group : groups.values()) {
            for (; old != null && old != group && old.number() < group.number(); old = nextOf(olds)) {
                changed.add(old.number());
            }
            if (old != group) {
                changed.add(group.number());
            }
            if (old == group || (old != null && old.number() == group.number())) {
                old = nextOf(olds);
            }
        }
        for (; old != null; old = nextOf(olds)) {
            changed.add(old.number());
        }
        return changed;
    }

    private static @Nullable GroupRecord nextOf(Iterator<GroupRecord> records) {
        return records.hasNext() ? records.next() : null;
    }

    /** Returns the group that a split of the parent at this hash slot has created or is creating, or null. */
    public @Nullable GroupRecord childOf(int parent, int boundary) {
        return groups.values().stream()
                .filter(group -> {
                    Lineage.Origin origin = group.lineage().origin();
                    return origin != null
                            && origin.parent() == parent
                            && origin.hashSlots().first() == boundary;
                })
                .findFirst()
                .orElse(null);
    }

    /** Returns the host's replica of the group, or null. */
    public @Nullable ReplicaRecord replicaOf(int group, NodeId host) {
        GroupRecord found = groups.get(group);
        return found == null ? null : found.replicas().get(host);
    }

    /** Returns whether the host is in the placement, and is not being drained. */
    public boolean isServing(NodeId host) {
        HostRecord found = hosts.get(host);
        return found != null && found.plan().isServing();
    }

    /** Returns whether the host's new replicas are witnesses. */
    public boolean isWitness(NodeId host) {
        HostRecord found = hosts.get(host);
        return found != null && found.plan().isWitness();
    }

    /** Returns whether the host has reported the directory of any replica. */
    public boolean hasDirectories(NodeId host) {
        return groups.values().stream()
                .map(group -> group.replicas().get(host))
                .anyMatch(replica -> replica != null && replica.isReported());
    }

    /** Returns whether an operator has declared that the host never starts again. */
    public boolean isAbandoned(NodeId host) {
        HostRecord found = hosts.get(host);
        return found != null && found.plan().goal() == PlannedHost.Goal.ABANDON;
    }

    /** Returns whether an operator has allowed the host's new directories to vote. */
    public boolean isBeingReplaced(NodeId host) {
        HostRecord found = hosts.get(host);
        return found != null && found.isBeingReplaced();
    }

    /** Returns the plans of these hosts. A host that has left the placement has no zone. */
    public List<PlannedHost> plansOf(List<NodeId> nodes) {
        List<PlannedHost> plans = new ArrayList<>();
        for (NodeId node : nodes) {
            HostRecord host = hosts.get(node);
            plans.add(host == null ? new PlannedHost(node, "", "", PlannedHost.Goal.DRAIN) : host.plan());
        }
        return plans;
    }

    /** Returns the hosts that are not being drained, in ascending order. */
    public List<PlannedHost> servingHosts() {
        return hosts.values().stream()
                .map(HostRecord::plan)
                .filter(PlannedHost::isServing)
                .toList();
    }
}
