// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.MemberAddress;
import io.paxos.internal.node.driver.PeerPorts;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.node.driver.member.MembershipEdits.Edit;
import io.paxos.internal.simulation.fault.IntendedChange;
import io.paxos.internal.simulation.node.AddressPorts;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The operator's records: the address of each node, and the peer list in its configuration. A peer list becomes
 * outdated when members change or move, because the operator seldom edits it. Also stands for the file in which
 * each node stores the addresses that it has learned.
 */
public final class AddressBook {

    private record PeerList(MemberId owner, Map<NodeId, String> addresses) {}

    private final Map<NodeId, String> currentAddresses = new HashMap<>();
    private final Map<NodeId, PeerList> peerLists = new TreeMap<>();
    private final Map<NodeId, AddressPorts> latestProcesses = new HashMap<>();
    private final Map<MemberId, List<MemberAddress>> storedAddresses = new TreeMap<>();

    public String addressOf(NodeId node) {
        return currentAddresses.computeIfAbsent(node, IntendedChange::addressOf);
    }

    /** Sets the address for the node's next start. The node must be down. */
    public void move(NodeId node, String address) {
        currentAddresses.put(node, address);
    }

    /** Replaces the node's peer list with these nodes and their current addresses. Takes effect at the next start. */
    public void configure(SimulatedNode node, List<NodeId> peers) {
        Map<NodeId, String> addresses = new HashMap<>();
        peers.forEach(peer -> addresses.put(peer, addressOf(peer)));
        peerLists.put(node.id(), new PeerList(node.member(), addresses));
    }

    /** Returns whether the node's peer list has the peer's current address. */
    public boolean listsCurrentAddress(SimulatedNode node, NodeId peer) {
        PeerList list = peerLists.get(node.id());
        return list != null && addressOf(peer).equals(list.addresses().get(peer));
    }

    /**
     * Creates the transport of a starting process. A node with a new directory gets a new peer list. So does a node
     * that still waits to be added.
     */
    public SimulatedTransport newTransport(SimulatedNode node, boolean hasJoined) {
        PeerList list = peerLists.get(node.id());
        if (list == null || !list.owner().equals(node.member()) || (node.isJoining() && !hasJoined)) {
            FoundingPlan plan = node.plan();
            configure(
                    node,
                    Stream.concat(plan.voters().stream(), plan.learners().stream())
                            .toList());
        }
        Map<NodeId, String> peers =
                Objects.requireNonNull(peerLists.get(node.id())).addresses();
        return new SimulatedTransport(node.id(), addressOf(node.id()), peers);
    }

    /** Creates the ports of a starting process. */
    public PeerPorts newPorts(SimulatedNode node, long boot, SimulatedTransport transport, SimulatedNetwork network) {
        AddressPorts ports =
                new AddressPorts(network, transport, new MemberAddress(node.member(), boot, transport.address()));
        latestProcesses.put(node.id(), ports);
        return ports;
    }

    public @Nullable AddressPorts latestProcessOf(NodeId node) {
        return latestProcesses.get(node);
    }

    public List<MemberAddress> storedBy(MemberId directory) {
        return storedAddresses.getOrDefault(directory, List.of());
    }

    public void store(MemberId directory, List<MemberAddress> addresses) {
        storedAddresses.put(directory, addresses);
    }

    /** Returns the request as the operator types it now, with the current addresses of its nodes. */
    public MembershipEdits withCurrentAddresses(MembershipEdits request) {
        List<Edit> edits = request.edits().stream()
                .map(edit ->
                        edit.address().isEmpty() ? edit : new Edit(edit.kind(), edit.node(), addressOf(edit.node())))
                .toList();
        return request.withEdits(edits);
    }
}
