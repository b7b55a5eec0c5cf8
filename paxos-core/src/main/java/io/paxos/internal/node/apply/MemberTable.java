// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.model.Command;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The members as of an applied slot. The table depends only on the log, so it is equal on all nodes. It is immutable,
 * and passes from the applying thread to the driver.
 *
 * @param history the current membership and the change in progress
 * @param versions the last {@link #VERSIONS_MAX} memberships, oldest first. They show the outcome of a repeated request
 * @param addresses the known addresses of the nodes in these memberships
 */
public record MemberTable(
        MembershipHistory history, List<ChosenMembership> versions, Map<NodeId, NodeAddress> addresses) {
    /** Maximum number of remembered memberships. The number is part of the snapshot format. */
    public static final int VERSIONS_MAX = 64;

    /**
     * A membership that took effect.
     *
     * @param chosenSlot the slot of its command; 0 for the cluster's initial membership
     * @param firstSlot the first slot that it governs
     */
    public record ChosenMembership(long chosenSlot, long firstSlot, Membership membership) {}

    public MemberTable {
        versions = List.copyOf(versions);
        addresses = Collections.unmodifiableMap(new TreeMap<>(addresses));
        if (versions.isEmpty()
                || !versions.get(versions.size() - 1).membership().equals(history.current())) {
            throw new IllegalArgumentException("the list of versions does not end with the current membership");
        }
    }

    /** Returns the table of a cluster that has never changed its members. */
    public static MemberTable founded(Membership founding) {
        return new MemberTable(
                MembershipHistory.founded(founding), List.of(new ChosenMembership(0, 1, founding)), Map.of());
    }

    /** Returns the table after a command that {@link MembershipHistory#after} evaluates. */
    public MemberTable after(long slot, Command command) {
        MembershipHistory next = history.after(slot, command);
        if (next.current().version() == history.current().version()) {
            return next.equals(history) ? this : new MemberTable(next, versions, addresses);
        }
        List<ChosenMembership> keptVersions = new ArrayList<>(versions);
        keptVersions.add(new ChosenMembership(slot, next.effectiveFrom(), next.current()));
        if (keptVersions.size() > VERSIONS_MAX) {
            keptVersions.remove(0);
        }
        Set<NodeId> keptNodes = new TreeSet<>();
        keptVersions.forEach(version -> keptNodes.addAll(nodesOf(version.membership())));
        // A node that returns after its removal may run elsewhere, so it starts without an address.
        nodesOf(next.current()).stream().filter(node -> !isMember(node)).forEach(keptNodes::remove);
        Map<NodeId, NodeAddress> keptAddresses = new TreeMap<>(addresses);
        keptAddresses.keySet().retainAll(keptNodes);
        return new MemberTable(next, keptVersions, keptAddresses);
    }

    /** Returns the table with updated addresses. Ignores nodes that are not members. */
    MemberTable withAddress(NodeId node, NodeAddress update) {
        if (!isMember(node)) {
            return this;
        }
        Map<NodeId, NodeAddress> updated = new TreeMap<>(addresses);
        updated.put(node, addressOf(node).updatedBy(update));
        return new MemberTable(history, versions, updated);
    }

    public NodeAddress addressOf(NodeId node) {
        return addresses.getOrDefault(node, NodeAddress.UNKNOWN);
    }

    /** Whether the node is a voter or a learner of the current membership. */
    public boolean isMember(NodeId node) {
        return nodesOf(history.current()).contains(node);
    }

    /** Returns the membership of this version, or null if it is forgotten or does not exist yet. */
    public @Nullable ChosenMembership version(long version) {
        long index = version - versions.get(0).membership().version();
        return index >= 0 && index < versions.size() ? versions.get((int) index) : null;
    }

    /** Returns the membership that governs an applied slot, or null if it is forgotten. */
    public @Nullable Membership forSlot(long slot) {
        for (int i = versions.size() - 1; i >= 0; i--) {
            if (slot >= versions.get(i).firstSlot()) {
                return versions.get(i).membership();
            }
        }
        return null;
    }

    /** Returns the version that removed or replaced this voter, or 0 if no remembered version did. */
    public long removalVersionOf(MemberId voter) {
        for (int i = 1; i < versions.size(); i++) {
            Membership after = versions.get(i).membership();
            if (versions.get(i - 1).membership().isVoter(voter) && !after.contains(voter)) {
                return after.version();
            }
        }
        return 0;
    }

    /** Whether the session belongs to a node that is not a member, or to the directory of a removed voter. */
    boolean isOfRemovedMember(SessionId session) {
        if (session.owner() == 0) {
            return false;
        }
        MemberId owner = new MemberId(new NodeId((int) session.owner()), new Incarnation(session.tag()));
        return !isMember(owner.node()) || removalVersionOf(owner) != 0;
    }

    /** Returns the nodes of the voters, followed by the learners. */
    public static List<NodeId> nodesOf(Membership membership) {
        List<NodeId> nodes = new ArrayList<>();
        membership.voters().forEach(voter -> nodes.add(voter.node()));
        nodes.addAll(membership.learners());
        return nodes;
    }
}
