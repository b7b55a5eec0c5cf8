// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An operator's decision about hosts and targets. It takes effect completely or not at all.
 *
 * @param baseVersion the {@link Placement#planVersion} that it was computed from. If another plan came first, it is
 *     refused
 * @param settings present only in the first plan
 * @param hosts the hosts that are new or changed
 * @param replacedHosts the hosts whose new directories may vote
 * @param isLarge whether it may result in more than {@link PlacementSettings#LEVEL_1_GROUPS_MAX} groups
 * @param groupsWanted the new {@link Placement#groupsWanted}, or null to keep it
 */
public record Plan(
        long baseVersion,
        @Nullable PlacementSettings settings,
        List<PlannedHost> hosts,
        List<NodeId> replacedHosts,
        List<GroupEdit> edits,
        boolean isLarge,
        List<SplitOrder> splits,
        @Nullable Integer groupsWanted)
        implements PlacementCommand {

    public Plan {
        hosts = List.copyOf(hosts);
        replacedHosts = List.copyOf(replacedHosts);
        edits = List.copyOf(edits);
        splits = List.copyOf(splits);
        if (groupsWanted != null) {
            AllowedRange.require("groups", groupsWanted, 0, HashSlots.COUNT);
        }
    }

    /** Creates a plan without splits. */
    public Plan(
            long baseVersion,
            @Nullable PlacementSettings settings,
            List<PlannedHost> hosts,
            List<NodeId> replacedHosts,
            List<GroupEdit> edits,
            boolean isLarge) {
        this(baseVersion, settings, hosts, replacedHosts, edits, isLarge, List.of(), null);
    }

    Plan withSplits(List<SplitOrder> orders, @Nullable Integer wanted) {
        return new Plan(baseVersion, settings, hosts, replacedHosts, edits, isLarge, orders, wanted);
    }

    /** Returns whether the plan would change nothing. */
    public boolean isEmpty() {
        return settings == null && hosts.isEmpty() && replacedHosts.isEmpty() && edits.isEmpty() && !concernsSplits();
    }

    public boolean concernsSplits() {
        return !splits.isEmpty() || groupsWanted != null;
    }

    /**
     * Returns whether the plan needs format level 2. An earlier release stops at such a plan. If it only refused it,
     * its placement would differ from the others.
     */
    public boolean needsLevel2() {
        return isLarge || concernsSplits() || hosts.stream().anyMatch(PlannedHost::isWitness);
    }

    /**
     * Begins or cancels a split.
     *
     * @param child a free group number, or 0 to cancel the parent's split
     * @param boundary the child's first hash slot; 0 to cancel
     */
    public record SplitOrder(int parent, int child, int boundary) {

        public SplitOrder {
            AllowedRange.require("parent", parent, 1, PlacementSettings.GROUP_NUMBER_MAX);
            AllowedRange.require("child", child, 0, PlacementSettings.GROUP_NUMBER_MAX);
            AllowedRange.require("boundary", boundary, 0, HashSlots.COUNT - 1);
        }
    }

    /** One change of one group. The kind defines the meaning of the hosts. */
    public record GroupEdit(int group, Kind kind, List<NodeId> hosts) {
        public GroupEdit {
            AllowedRange.require("group", group, 1, PlacementSettings.GROUP_NUMBER_MAX);
            hosts = List.copyOf(hosts);
        }
    }

    /** The kinds of edit. The order is part of the format. */
    public enum Kind {
        /** Sets the target. Creates the group if it does not exist. */
        TARGET,
        /** Sets the target, and pins it. */
        PIN,
        /** Ends a group without hash slots. */
        DELETE,
        /** Asks all hosts to stop their replicas, and to keep the files. */
        STOP,
        /** Lets the only named host provide a restored directory, once no old replica is left. */
        RESTORE
    }
}
