// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.Peer;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.member.Announcement.SenderStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Combines the configured peers with the members that the replicated log records. Thread-safe.
 * <pre>
 * peer                                         this node connects to it      it may connect to this node
 * configured or in the log, and not removed    always                        yes
 * removed                                      while it is connected here    yes
 * unknown                                      while it is connected here    see PeerRegistry
 * </pre>
 *
 * <p>A configured node counts even if the log lacks it, because the configuration can be newer than the log.
 */
public final class PeerDirectory {

    private final NodeId self;
    private final Map<NodeId, Address> configuredAddresses;
    private final boolean joining;
    private volatile Map<NodeId, Peer> peersInLog = Map.of();
    private volatile Map<NodeId, String> hints = Map.of();
    private volatile @Nullable Address ownAddress;
    private volatile Affiliation affiliation = Affiliation.NONE;

    /** @param joining whether this node was started to join an existing cluster, which must first add it as a member */
    public PeerDirectory(NodeId self, Map<NodeId, Address> configuredAddresses, boolean joining) {
        this.self = self;
        this.configuredAddresses = configuredAddresses;
        this.joining = joining;
    }

    void update(List<Peer> members) {
        Map<NodeId, Peer> byNode = new TreeMap<>();
        members.forEach(peer -> byNode.merge(peer.node(), peer, (first, second) -> second.removed() ? first : second));
        peersInLog = byNode;
    }

    /** See {@code TransportExtensions.addressHints}. */
    void updateHints(Map<NodeId, String> addresses) {
        hints = Map.copyOf(addresses);
    }

    /** Sets the address that this node announces, unless other nodes could not parse it. */
    public void advertise(Address address) {
        ownAddress = Address.parseOrNull(address.toString());
    }

    public void affiliate(Affiliation current) {
        affiliation = current;
    }

    Affiliation affiliation() {
        return affiliation;
    }

    public Announcement announcement() {
        if (peersInLog.containsKey(self)) {
            return new Announcement(SenderStatus.LISTED, ownAddress, affiliation);
        }
        return new Announcement(joining ? SenderStatus.JOINING : SenderStatus.UNSTATED, ownAddress, affiliation);
    }

    boolean hasConfiguredPeer() {
        return configuredAddresses.keySet().stream().anyMatch(node -> !node.equals(self));
    }

    /** Returns the other current members, or null until the node has reported its members. */
    @Nullable
    List<NodeId> otherMembers() {
        Map<NodeId, Peer> known = peersInLog;
        return known.isEmpty()
                ? null
                : known.values().stream()
                        .filter(peer -> !peer.removed() && !peer.node().equals(self))
                        .map(Peer::node)
                        .toList();
    }

    /** Returns whether the hello is for this node, and comes from a peer or from a member of some cluster. */
    boolean expects(HandshakeInfo hello) {
        return hello.other().equals(self)
                && !hello.self().node().equals(self)
                && (isKnown(hello.self().node()) || hello.announcement().status() == SenderStatus.LISTED);
    }

    boolean isKnown(NodeId node) {
        return !node.equals(self) && (configuredAddresses.containsKey(node) || peersInLog.containsKey(node));
    }

    /** Returns whether the log lists the node as a voter with this incarnation (the identity of its data directory). */
    boolean isVoter(MemberId member) {
        Peer peer = peersInLog.get(member.node());
        return peer != null && !peer.removed() && peer.incarnation().equals(member.incarnation());
    }

    /** Returns a new set of the peers to which this node always keeps a connection. */
    public Set<NodeId> activePeers() {
        Set<NodeId> peers = new TreeSet<>(configuredAddresses.keySet());
        for (Peer peer : peersInLog.values()) {
            if (peer.removed()) {
                peers.remove(peer.node());
            } else {
                peers.add(peer.node());
            }
        }
        peers.remove(self);
        return peers;
    }

    @Nullable
    Address configuredAddress(NodeId node) {
        return configuredAddresses.get(node);
    }

    @Nullable
    Address hintedAddress(NodeId node) {
        return Address.parseOrNull(hints.getOrDefault(node, ""));
    }

    @Nullable
    Address addressInLog(NodeId node) {
        Peer peer = peersInLog.get(node);
        return peer == null ? null : Address.parseOrNull(peer.address());
    }
}
