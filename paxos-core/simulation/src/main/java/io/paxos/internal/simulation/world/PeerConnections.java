// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.model.NodeId;
import io.paxos.transport.Peer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * Opens and closes the connections between running processes, as their {@link SimulatedTransport}s demand. A connection
 * carries frames in one direction. A handshake takes no time, and needs a link that is not cut in that direction.
 */
public final class PeerConnections {

    private final BiPredicate<NodeId, NodeId> isCut;
    private final Map<NodeId, SimulatedTransport> running = new TreeMap<>();

    /** @param isCut whether the link from the first node to the second is cut */
    PeerConnections(BiPredicate<NodeId, NodeId> isCut) {
        this.isCut = isCut;
    }

    public void onStarted(SimulatedTransport transport) {
        running.put(transport.self, transport);
        reconcile();
    }

    public void onStopped(SimulatedTransport transport) {
        if (running.remove(transport.self, transport)) {
            running.values().forEach(transport::disconnect);
            reconcile();
        }
    }

    public void setPeers(SimulatedTransport transport, List<Peer> peers) {
        transport.setPeers(peers);
        reconcile();
    }

    /** Returns whether a running process of the node accepts frames that the sender sends to this address. */
    boolean isAccepted(SimulatedTransport sender, NodeId node, String address) {
        SimulatedTransport receiver = running.get(node);
        return receiver != null
                && receiver.address().equals(address)
                && (sender.isConnectedTo(receiver) || receiver.admits(sender));
    }

    /** Repeats until nothing changes, because a new connection can make its receiver connect back. */
    public void reconcile() {
        boolean changed = true;
        while (changed) {
            changed = false;
            for (SimulatedTransport sender : running.values()) {
                sender.forgetClosedLinks();
                for (SimulatedTransport receiver : running.values()) {
                    changed |= !sender.self.equals(receiver.self) && reconcile(sender, receiver);
                }
            }
        }
    }

    private boolean reconcile(SimulatedTransport sender, SimulatedTransport receiver) {
        if (sender.isConnectedTo(receiver)) {
            boolean closes = !sender.hasLinkTo(receiver.self);
            if (closes) {
                sender.disconnect(receiver);
            }
            return closes;
        }
        boolean opens = !isCut.test(sender.self, receiver.self)
                && sender.connectsTo(receiver.self, receiver.address())
                && receiver.admits(sender);
        if (opens) {
            sender.connect(receiver);
        }
        return opens;
    }
}
