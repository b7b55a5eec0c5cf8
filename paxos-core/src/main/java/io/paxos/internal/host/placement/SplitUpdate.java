// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.internal.host.placement.GroupRecord.Phase;
import io.paxos.internal.host.placement.Lineage.Origin;
import io.paxos.internal.model.Founding;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Applies the steps of splits to the groups of a {@link PlacementUpdate}. Only the placement founds or cancels a child,
 * and it does so once. If hosts decided, one could found the child while another opens the parent's range again.
 *
 * @param revision the revision that results from the command
 */
record SplitUpdate(SortedMap<Integer, GroupRecord> groups, long revision) {

    /** Returns false if the order is impossible. The caller has checked that the child's number was never deleted. */
    boolean apply(Plan.SplitOrder order) {
        GroupRecord parent = groups.get(order.parent());
        if (parent == null || parent.lineage().isSplitting() == (order.child() != 0)) {
            return false;
        }
        if (order.child() == 0) {
            cancel(parent, "an operator has cancelled it");
            return true;
        }
        HashSlotRange owned = parent.hashSlots();
        int boundary = order.boundary();
        boolean isStopped = parent.phase() == Phase.STOPPED;
        if (!(isStopped || parent.isAtTarget()) || groups.containsKey(order.child()) || !isInside(boundary, owned)) {
            return false;
        }
        var origin = new Origin(
                parent.number(), new HashSlotRange(boundary, owned.end() - boundary), 0, null, new TreeSet<>(), 0);
        if (isStopped) {
            divideStopped(parent, order.child(), origin);
            return true;
        }
        SortedMap<NodeId, ReplicaRecord> replicas = new TreeMap<>();
        parent.target().forEach(host -> replicas.put(host, new ReplicaRecord(revision, Incarnation.NONE)));
        put(new GroupRecord(
                order.child(),
                HashSlotRange.EMPTY,
                Phase.FOUNDING,
                parent.target(),
                parent.isPinned(),
                null,
                replicas,
                new Lineage(0, 0, 0, "", origin)));
        Lineage before = parent.lineage();
        put(parent.withRange(owned, new Lineage(before.version(), order.child(), 0, "", before.origin())));
        return true;
    }

    /** Without a log, nothing is copied. A restore then provides the data of each group. */
    private void divideStopped(GroupRecord parent, int child, Origin origin) {
        var lineage = new Lineage(revision, 0, 0, "", origin);
        put(new GroupRecord(
                child, origin.hashSlots(), Phase.STOPPED, parent.target(), false, null, new TreeMap<>(), lineage));
        shrink(parent, origin);
    }

    private void shrink(GroupRecord parent, Origin ofChild) {
        HashSlotRange before = parent.hashSlots();
        put(parent.withRange(
                new HashSlotRange(
                        before.first(), before.count() - ofChild.hashSlots().count()),
                new Lineage(revision, 0, 0, "", parent.lineage().origin())));
    }

    /** Returns whether both groups would get a hash slot. */
    static boolean isInside(int boundary, HashSlotRange owned) {
        return boundary > owned.first() && boundary < owned.end();
    }

    /** Lets a later plan override a split. Its hosts could otherwise leave before they have forked. */
    void cancelIfOverridden(GroupRecord group, Set<NodeId> replacedHosts) {
        GroupRecord parent = group.isUnborn() ? groups.get(originOf(group).parent()) : group;
        GroupRecord child = parent == null ? null : groups.get(parent.lineage().child());
        if (parent == null || child == null) {
            return;
        }
        if (!parent.isAtTarget() || !new TreeSet<>(child.target()).equals(new TreeSet<>(parent.target()))) {
            cancel(parent, "a later command has moved or stopped the group");
        } else if (!Collections.disjoint(replacedHosts, child.target())) {
            cancel(parent, "one of its hosts is being replaced");
        }
    }

    /** Pauses the child's hash slots in the parent, now that all hosts have reported a directory. */
    void cut(GroupRecord child, Founding founding) {
        Origin planned = originOf(child);
        var origin = new Origin(planned.parent(), planned.hashSlots(), revision, founding, new TreeSet<>(), 0);
        put(child.withRange(HashSlotRange.EMPTY, new Lineage(0, 0, 0, "", origin)));
        GroupRecord parent = parentOf(child);
        int pausedCount = planned.hashSlots().count();
        Origin ofParent = parent.lineage().origin();
        put(parent.withRange(parent.hashSlots(), new Lineage(revision, child.number(), pausedCount, "", ofParent)));
    }

    /** Records a fork, and founds the child once a majority has one. Returns false if the report is outdated. */
    boolean onForked(GroupRecord child, Report.Forked report) {
        Origin known = originOf(child);
        Founding founding = known.founding();
        NodeId host = report.assignment().host();
        if (founding == null
                || !founding.membership().isVoter(new MemberId(host, report.incarnation()))
                || known.forkedHosts().contains(host)) {
            return false;
        }
        if (known.slot() != 0 && known.slot() != report.slot()) {
            cancel(parentOf(child), "its hosts have forked at different slots");
            return true;
        }
        SortedSet<NodeId> forked = new TreeSet<>(known.forkedHosts());
        forked.add(host);
        boolean isMajority = 2 * forked.size() > founding.membership().voters().size();
        SortedSet<NodeId> listed = isMajority ? new TreeSet<>() : forked;
        var origin = new Origin(known.parent(), known.hashSlots(), known.cutVersion(), founding, listed, report.slot());
        if (isMajority) {
            found(child, origin, founding);
        } else {
            put(child.withRange(HashSlotRange.EMPTY, new Lineage(0, 0, 0, "", origin)));
        }
        return true;
    }

    private void found(GroupRecord child, Origin origin, Founding founding) {
        put(child.withRange(origin.hashSlots(), new Lineage(origin.cutVersion(), 0, 0, "", origin))
                .running(GroupRecord.Log.founded(founding)));
        shrink(parentOf(child), origin);
    }

    /** Removes the child. Its directories have never joined a group, so the hosts delete them. */
    void cancel(GroupRecord parent, String reason) {
        Lineage before = parent.lineage();
        groups.remove(before.child());
        long version = before.pausedCount() == 0 ? before.version() : revision;
        put(parent.withRange(parent.hashSlots(), new Lineage(version, 0, 0, reason, before.origin())));
    }

    GroupRecord parentOf(GroupRecord child) {
        return Objects.requireNonNull(groups.get(originOf(child).parent()));
    }

    static Origin originOf(GroupRecord child) {
        return Objects.requireNonNull(child.lineage().origin());
    }

    private void put(GroupRecord group) {
        groups.put(group.number(), group);
    }
}
