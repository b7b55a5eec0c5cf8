// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.internal.model.MemberAddress;
import io.paxos.internal.node.driver.PeerPorts;
import io.paxos.internal.simulation.world.AddressBook;
import io.paxos.internal.simulation.world.SimulatedNetwork;
import io.paxos.internal.simulation.world.SimulatedTransport;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Implements {@link PeerPorts} for one process. The {@link AddressBook} holds the stored addresses. */
public record AddressPorts(SimulatedNetwork network, SimulatedTransport transport, MemberAddress self)
        implements PeerPorts {

    @Override
    public Set<NodeId> configuredNodes() {
        return transport.configuredNodes();
    }

    @Override
    public Optional<MemberAddress> connectionTo(NodeId peer) {
        AddressPorts other = network.addresses().latestProcessOf(peer);
        return other != null && transport.isConnectedTo(other.transport) && network.reaches(transport, peer)
                ? Optional.of(other.self)
                : Optional.empty();
    }

    @Override
    public void setAddressHints(Map<NodeId, String> addresses) {
        transport.setHints(addresses);
        network.connections().reconcile();
    }

    @Override
    public List<MemberAddress> storedAddresses() {
        return network.addresses().storedBy(self.member());
    }

    @Override
    public void storeAddresses(List<MemberAddress> addresses) {
        network.addresses().store(self.member(), addresses);
    }
}
