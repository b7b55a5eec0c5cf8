// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.MemberStatus;
import io.paxos.MembershipStatus;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.member.MembersView;
import io.paxos.internal.protocol.MemberProgress;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.transport.Transport;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Converts the driver's view of the members to a {@link MembershipStatus}. */
public final class MembershipViews {

    private static final MembershipStatus UNKNOWN =
            new MembershipStatus(0, 0, false, new QuorumSystem.Majority(), List.of());

    private MembershipViews() {}

    public static MembershipStatus of(DriverStatus status, Set<NodeId> reachable) {
        MembersView view = status.cluster().members();
        if (view == null) {
            return UNKNOWN;
        }
        MembershipHistory history = view.history();
        List<MemberStatus> members = nodesOf(history).stream()
                .map(node -> member(node, status, view, reachable.contains(node)))
                .toList();
        return new MembershipStatus(
                history.current().version(),
                history.effectiveFrom(),
                history.isComplete(),
                history.current().quorums(),
                members);
    }

    /** Returns the members that the transport reaches, and this node if it is a member. */
    static Set<NodeId> reachable(DriverStatus status, Transport transport) {
        MembersView view = status.cluster().members();
        if (view == null) {
            return Set.of();
        }
        Set<NodeId> nodes = nodesOf(view.history());
        nodes.removeIf(node -> !node.equals(status.self().node()) && !transport.isReachable(node));
        return nodes;
    }

    static Optional<String> ifKnown(String address) {
        return address.isEmpty() ? Optional.empty() : Optional.of(address);
    }

    private static Set<NodeId> nodesOf(MembershipHistory history) {
        Set<NodeId> nodes = new TreeSet<>(history.voterNodes());
        nodes.addAll(history.current().learners());
        return nodes;
    }

    private static MemberStatus member(NodeId node, DriverStatus status, MembersView view, boolean reachable) {
        Membership current = view.history().current();
        Optional<Incarnation> incarnation = incarnationIn(current, node);
        MemberStatus.Role role = current.isLearner(node) ? MemberStatus.Role.LEARNER : MemberStatus.Role.VOTER;
        if (role == MemberStatus.Role.VOTER && incarnation.isEmpty()) {
            role = MemberStatus.Role.LEAVING;
            incarnation = incarnationIn(Objects.requireNonNull(view.history().previous()), node);
        }
        NodeAddress address = view.addresses().getOrDefault(node, NodeAddress.UNKNOWN);
        MemberProgress progress = progressOf(node, status, view);
        long highestChosen = status.replica().highestReported();
        Integer release = view.releases().byNode().get(node);
        Integer percent = view.snapshotPercent().get(node);
        return new MemberStatus(
                node,
                incarnation,
                role,
                ifKnown(address.member()),
                ifKnown(address.client()),
                reachable,
                progress == null ? OptionalLong.empty() : OptionalLong.of(progress.knownChosen()),
                progress == null
                        ? OptionalLong.empty()
                        : OptionalLong.of(Math.max(0, highestChosen - progress.knownChosen())),
                progress == null ? OptionalLong.empty() : OptionalLong.of(progress.silentMillis()),
                percent == null ? OptionalInt.empty() : OptionalInt.of(percent),
                view.wipedVoters().contains(node),
                release == null ? OptionalInt.empty() : OptionalInt.of(release));
    }

    private static Optional<Incarnation> incarnationIn(Membership membership, NodeId node) {
        return membership.voters().stream()
                .filter(voter -> voter.node().equals(node))
                .map(MemberId::incarnation)
                .findFirst();
    }

    private static @Nullable MemberProgress progressOf(NodeId node, DriverStatus status, MembersView view) {
        if (node.equals(status.self().node())) {
            return new MemberProgress(node, status.replica().knownChosen(), 0);
        }
        return view.progress().stream()
                .filter(each -> each.node().equals(node))
                .findFirst()
                .orElse(null);
    }
}
