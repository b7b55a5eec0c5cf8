// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.MemberAddress;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.apply.MemberTable;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.FrameFilter;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.node.driver.state.DivergenceDetector;
import io.paxos.internal.node.driver.state.SnapshotCoordinator;
import io.paxos.internal.protocol.MemberProgress;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the members, passes them to the components that need them, and announces this node's address.
 *
 * <p>There are two sources. The core's {@link MembershipHistory} covers the chosen log, and decides with whom the node
 * communicates. The {@link MemberTable} covers only the applied log, and holds addresses and earlier versions.
 * The {@link KnownAddresses} adds the addresses that the log lacks.
 *
 * <p>Used only by the driver's thread.
 */
public final class KnownMembers {
    /** Maximum number of removed nodes that the transport still serves. */
    private static final int REMOVED_PEERS_MAX = 64;

    private final MemberId self;
    private final DriverPorts ports;
    private final FrameFilter filter;
    private final SnapshotCoordinator snapshots;
    private final DivergenceDetector divergenceDetector;
    final ProgressReports reports;
    private final KnownAddresses exchange;
    private final MemberStates states;
    private @Nullable MembershipHistory history;
    private @Nullable MemberTable table;
    private List<NodeId> others = List.of();
    private List<Peer> peers = List.of();
    private boolean peersOutdated;
    private boolean isOnlyVoter;
    private List<NodeId> wipedVoters = List.of();
    private long pollAtMillis = Long.MIN_VALUE;
    private NodeAddress ownAddress = NodeAddress.UNKNOWN;
    /** The membership version at which this node last compared its address with the log. */
    private long announcedVersion;

    private FoundingId foundingId = FoundingId.NONE;

    KnownMembers(
            MemberId self,
            FrameFilter filter,
            DriverPorts ports,
            SnapshotCoordinator snapshots,
            DivergenceDetector divergenceDetector,
            ProgressReports reports,
            KnownAddresses exchange,
            MemberStates states) {
        this.self = self;
        this.ports = ports;
        this.filter = filter;
        this.snapshots = snapshots;
        this.divergenceDetector = divergenceDetector;
        this.reports = reports;
        this.exchange = exchange;
        this.states = states;
    }

    void recover(DurableState recovered, RestorePoint restored) {
        if (recovered.founding() != null) {
            onFounded(recovered.founding());
            onChosen(recovered.history());
            onApplied(restored.members());
        }
    }

    public void onFounded(Founding founding) {
        foundingId = founding.id();
        onChosen(MembershipHistory.founded(founding.membership()));
        onApplied(MemberTable.founded(founding.membership()));
    }

    /** Records the core's history. Ignores null, which means that the initial membership still applies. */
    void onChosen(@Nullable MembershipHistory chosen) {
        if (chosen == null) {
            return;
        }
        history = chosen;
        List<NodeId> nodes = new ArrayList<>(chosen.voterNodes());
        isOnlyVoter = nodes.equals(List.of(self.node()));
        ports.peers().setFounding(foundingId);
        nodes.addAll(chosen.current().learners());
        others = nodes.stream()
                .distinct()
                .filter(node -> !node.equals(self.node()))
                .toList();
        filter.onHistory(chosen);
        snapshots.receiver().members(others);
        WitnessLog witnessLog = snapshots.saver().witnessLog();
        witnessLog.onHistory(chosen);
        reports.retain(others);
        states.setMembers(
                others,
                others.stream().filter(node -> !witnessLog.votesAsWitness(node)).toList());
        pollAtMillis = Long.MIN_VALUE;
        peersOutdated = true;
    }

    /** Records the applying thread's table. Ignores null, which means that the initial membership still applies. */
    @SuppressWarnings("ReferenceEquality") // every report carries the table, which is the same object until it changes
    public void onApplied(@Nullable MemberTable applied) {
        if (applied != null && applied != table) {
            table = applied;
            divergenceDetector.setMembers(applied);
            snapshots.provider().onMembersApplied(applied);
            peersOutdated = true;
        }
    }

    /** Returns the applied history if it is newer than the core's, and otherwise null. */
    @Nullable
    MembershipHistory historyMissedByCore() {
        return history != null && table != null && table.history().lastChangeSlot() > history.lastChangeSlot()
                ? table.history()
                : null;
    }

    /** Passes the peers to the transport if they have changed. */
    public void publishPeers() {
        if (peersOutdated && history != null && table != null) {
            peersOutdated = false;
            List<Peer> latest = peersOf(history, table);
            if (!latest.equals(peers)) {
                peers = latest;
                ports.setPeers(latest);
            }
        }
    }

    private static List<Peer> peersOf(MembershipHistory history, MemberTable table) {
        Map<NodeId, Incarnation> members = new TreeMap<>();
        if (history.previous() != null) {
            putMembers(history.previous(), members);
        }
        putMembers(history.current(), members);
        Map<NodeId, Peer> peers = new TreeMap<>();
        members.forEach((node, incarnation) -> peers.put(
                node, new Peer(node, incarnation, table.addressOf(node).member(), false)));
        for (int i = table.versions().size() - 1; i >= 0; i--) {
            for (NodeId node : MemberTable.nodesOf(table.versions().get(i).membership())) {
                if (peers.size() < members.size() + REMOVED_PEERS_MAX) {
                    peers.putIfAbsent(
                            node,
                            new Peer(
                                    node,
                                    Incarnation.NONE,
                                    table.addressOf(node).member(),
                                    true));
                }
            }
        }
        return List.copyOf(peers.values());
    }

    private static void putMembers(Membership membership, Map<NodeId, Incarnation> members) {
        membership.voters().forEach(voter -> members.put(voter.node(), voter.incarnation()));
        membership.learners().forEach(learner -> members.putIfAbsent(learner, Incarnation.NONE));
    }

    /** Inspects the connections to the other members, once per interval. */
    void pollConnections(long nowMillis, long intervalMillis) {
        if (history == null || nowMillis < pollAtMillis) {
            return;
        }
        pollAtMillis = nowMillis + intervalMillis;
        Map<NodeId, MemberId> running = new TreeMap<>();
        running.put(self.node(), self);
        for (NodeId node : others) {
            MemberAddress peer = ports.peers().connectionTo(node).orElse(null);
            if (peer != null) {
                running.put(node, peer.member());
                exchange.onConnected(peer);
            }
        }
        wipedVoters = history.current().voters().stream()
                .filter(voter -> !running.getOrDefault(voter.node(), voter).equals(voter))
                .map(MemberId::node)
                .toList();
        exchange.onTime(nowMillis, others);
    }

    void onAddresses(NodeId from, Message.Addresses message) {
        if (history != null) {
            exchange.onAddresses(from, message, history.current(), others);
        }
    }

    /** Returns the voters whose node runs on another data directory, and has therefore lost its vote. */
    List<NodeId> wipedVoters() {
        return wipedVoters;
    }

    public void advertise(NodeAddress address) {
        ownAddress = address;
        announcedVersion = 0;
    }

    /**
     * Submits this node's address if the log has another one. This happens at most once per membership version, because
     * two processes with the same node id would otherwise overwrite each other indefinitely.
     */
    void announceAddress(NodeSession session) {
        // This process opens its session through the log. Once the session is open, the table therefore includes
        // everything that was chosen before this process started.
        if (table == null
                || self.isWitness()
                || !table.history().allowsChanges()
                || !session.isOpen()
                || table.history().current().version() == announcedVersion) {
            return;
        }
        announcedVersion = table.history().current().version();
        NodeAddress stored = table.addressOf(self.node());
        if (table.isMember(self.node())
                && table.removalVersionOf(self) == 0
                && !stored.updatedBy(ownAddress).equals(stored)) {
            session.submitAddress(self.node(), ownAddress);
        }
    }

    /** Whether this node is the only voter, also of a change in progress. */
    boolean isOnlyVoter() {
        return isOnlyVoter;
    }

    /** Whether the node is a member, or was recently removed. */
    boolean isListed(NodeId node) {
        return node.equals(self.node())
                || others.contains(node)
                || peers.stream().anyMatch(peer -> peer.node().equals(node));
    }

    /** Whether the node is listed, and the members have changed. Such a node may be reused in another cluster. */
    boolean wasListedSinceChanges(NodeId node) {
        return history != null && history.allowsChanges() && isListed(node);
    }

    public boolean isOnlyVoterOf(long slot) {
        return history != null
                && history.forSlot(slot).voters().size() == 1
                && history.forSlot(slot).isVoter(self);
    }

    /**
     * Whether this member may have been removed from the cluster. Unlike the core's status, this check allocates
     * nothing.
     */
    boolean isOutsideMembership() {
        return history != null && history.allowsChanges() && !history.current().contains(self);
    }

    /** Returns the other members, including the voters that a change in progress removes. */
    public List<NodeId> others() {
        return others;
    }

    @Nullable
    MemberTable table() {
        return table;
    }

    /** Returns the chosen memberships. Requires a stored founding, which every leader has. */
    public MembershipHistory history() {
        return Objects.requireNonNull(history);
    }

    MemberReleases releases() {
        return states.releases();
    }

    @Nullable
    MembersView view(List<MemberProgress> progress, MemberReleases releases, List<NodeId> stateSenders) {
        return history == null || table == null
                ? null
                : new MembersView(
                        history,
                        addressesOf(table),
                        reports.mergeWith(progress),
                        reports.snapshotPercent(),
                        wipedVoters,
                        releases,
                        stateSenders);
    }

    /** Returns the addresses in the log, and the newest known ones where the log has none. */
    private Map<NodeId, NodeAddress> addressesOf(MemberTable applied) {
        if (exchange.hints().isEmpty() && ownAddress.member().isEmpty()) {
            return applied.addresses();
        }
        Map<NodeId, NodeAddress> all = new TreeMap<>();
        exchange.hints().forEach((node, address) -> all.put(node, new NodeAddress(address, "")));
        all.put(self.node(), new NodeAddress(ownAddress.member(), ""));
        applied.addresses().forEach((node, inLog) -> all.merge(node, inLog, NodeAddress::updatedBy));
        return all;
    }
}
