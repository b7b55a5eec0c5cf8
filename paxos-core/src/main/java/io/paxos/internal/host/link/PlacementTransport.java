// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.MemberAddress;
import io.paxos.internal.transport.AgeLedger;
import io.paxos.internal.transport.RestartHazard;
import io.paxos.internal.transport.TlsMark;
import io.paxos.message.Frame;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.CopyCheck;
import io.paxos.transport.Introduction;
import io.paxos.transport.Peer;
import io.paxos.transport.Transport;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The transport of group 0. Identity, addresses and TLS work as for a lone node, once per host. */
final class PlacementTransport extends SharedTransport {

    PlacementTransport(Transport shared, HostLinks links) {
        super(shared, links);
    }

    @Override
    public void start(Introduction self, Receiver receiver) throws IOException {
        links.start(self, receiver);
    }

    @Override
    public void send(NodeId to, Frame frame) {
        links.send(to, (MessageFrame) frame);
    }

    @Override
    public Set<NodeId> backloggedPeers() {
        return shared.backloggedPeers();
    }

    @Override
    public Optional<Set<NodeId>> addressedNodes() {
        return sharedExtensions.addressedNodes();
    }

    @Override
    public void members(List<Peer> peers) {
        shared.members(peers);
    }

    @Override
    public Optional<MemberAddress> connectionTo(NodeId peer) {
        return sharedExtensions.connectionTo(peer);
    }

    @Override
    public void addressHints(Map<NodeId, String> addresses) {
        sharedExtensions.addressHints(addresses);
    }

    @Override
    public boolean isOnLoopback(NodeId self) {
        return sharedExtensions.isOnLoopback(self);
    }

    @Override
    public void useMark(TlsMark mark) {
        sharedExtensions.useMark(mark);
    }

    @Override
    public void founding(FoundingId founding) {
        sharedExtensions.founding(founding);
    }

    @Override
    public Set<NodeId> takeOtherFoundings() {
        return sharedExtensions.takeOtherFoundings();
    }

    @Override
    public void useAges(AgeLedger ages) {
        sharedExtensions.useAges(ages);
    }

    @Override
    public void useCopyCheck(CopyCheck check) {
        shared.useCopyCheck(check);
    }

    @Override
    public void joining() {
        sharedExtensions.joining();
    }

    @Override
    public Optional<String> advertisedAddress() {
        return sharedExtensions.advertisedAddress();
    }

    @Override
    public void checkAddress(String address) {
        sharedExtensions.checkAddress(address);
    }

    @Override
    public Map<String, Long> counterValues() {
        Map<String, Long> counters = new TreeMap<>(sharedExtensions.counterValues());
        counters.put("frames.unrouted", links.unroutedFrames());
        return counters;
    }

    @Override
    public Optional<Instant> certificateExpiry() {
        return sharedExtensions.certificateExpiry();
    }

    @Override
    public List<String> problems() {
        return sharedExtensions.problems();
    }

    @Override
    public List<String> openPorts() {
        return sharedExtensions.openPorts();
    }

    @Override
    public Set<RestartHazard> restartHazards() {
        return sharedExtensions.restartHazards();
    }

    @Override
    public void close() {
        shared.close();
    }
}
