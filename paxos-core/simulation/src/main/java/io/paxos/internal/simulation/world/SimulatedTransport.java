// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.model.NodeId;
import io.paxos.transport.Peer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The peers that one process connects to and admits. The rules are those of the Netty transport.
 * <pre>
 * peer                                         this node connects to it      it may connect to this node
 * configured or in the log, and not removed    always                        yes
 * removed                                      while it is connected here    yes
 * unknown                                      while it is connected here    if its own log lists it
 * </pre>
 *
 * <p>A process tries the configured address of a peer, the address in the log, the driver's hint, and the one from the
 * latest handshake. A release without membership changes uses only its configuration, and announces nothing.
 */
public final class SimulatedTransport {

    final NodeId self;
    private final String address;
    private final Map<NodeId, String> configuredAddresses;
    private final Map<NodeId, Peer> peersInLog = new HashMap<>();
    private final Map<NodeId, String> announcedAddresses = new HashMap<>();
    private final Set<NodeId> inboundPeers = new HashSet<>();
    private Map<NodeId, String> hints = Map.of();

    SimulatedTransport(NodeId self, String address, Map<NodeId, String> configuredAddresses) {
        this.self = self;
        this.address = address;
        this.configuredAddresses = configuredAddresses;
    }

    /** Returns the address at which this process listens. */
    public String address() {
        return address;
    }

    void setPeers(List<Peer> peers) {
        peersInLog.clear();
        peers.forEach(peer -> peersInLog.put(peer.node(), peer));
    }

    public Set<NodeId> configuredNodes() {
        return configuredAddresses.keySet();
    }

    public void setHints(Map<NodeId, String> addresses) {
        hints = addresses;
    }

    /** Returns whether this process connects to the peer, and tries this address for it. */
    public boolean connectsTo(NodeId peer, String peerAddress) {
        Peer inLog = peersInLog.get(peer);
        return hasLinkTo(peer)
                && (peerAddress.equals(configuredAddresses.get(peer))
                        || peerAddress.equals(announcedAddresses.get(peer))
                        || peerAddress.equals(hints.get(peer))
                        || (inLog != null && peerAddress.equals(inLog.address())));
    }

    boolean hasLinkTo(NodeId peer) {
        Peer inLog = peersInLog.get(peer);
        boolean isActive = inLog == null ? configuredAddresses.containsKey(peer) : !inLog.removed();
        return isActive || inboundPeers.contains(peer);
    }

    boolean admits(SimulatedTransport sender) {
        return configuredAddresses.containsKey(sender.self)
                || peersInLog.containsKey(sender.self)
                || sender.peersInLog.containsKey(sender.self);
    }

    public boolean isConnectedTo(SimulatedTransport receiver) {
        return receiver.inboundPeers.contains(self);
    }

    /** Completes a handshake, in which both processes announce their addresses. */
    void connect(SimulatedTransport receiver) {
        receiver.inboundPeers.add(self);
        receiver.announcedAddresses.put(self, address);
        announcedAddresses.put(receiver.self, receiver.address);
    }

    void disconnect(SimulatedTransport receiver) {
        receiver.inboundPeers.remove(self);
    }

    /** Forgets the announced addresses of peers to which this process no longer connects. */
    void forgetClosedLinks() {
        announcedAddresses.keySet().removeIf(peer -> !hasLinkTo(peer));
    }
}
