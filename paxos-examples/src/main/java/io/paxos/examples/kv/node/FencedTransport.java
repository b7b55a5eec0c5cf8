// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.paxos.examples.kv.store.Keyspace;
import io.paxos.internal.base.PieceLender;
import io.paxos.internal.model.MemberAddress;
import io.paxos.internal.model.PieceMemory;
import io.paxos.message.Frame;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import io.paxos.transport.Peer;
import io.paxos.transport.RestartHazard;
import io.paxos.transport.Transport;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Isolates members that run the first release of paxos-kv, once the log contains an <em>extended</em> operation: one
 * that the first release does not know. This transport then sends nothing to such a member. The member has no leader
 * and refuses its clients, instead of serving an incomplete state. See {@link UpgradeGuard}.
 */
record FencedTransport(Transport delegate, Keyspace keyspace) implements Transport, PieceLender {

    /** A peer that supports this frame version can also apply extended operations. */
    static final int EXTENDED_FRAME_VERSION = 2;

    private boolean isFenced(NodeId peer) {
        return keyspace.isExtended() && delegate.frameVersion(peer) < EXTENDED_FRAME_VERSION;
    }

    @Override
    public void send(NodeId to, Frame frame) {
        if (!isFenced(to)) {
            delegate.send(to, frame);
        }
    }

    @Override
    public boolean isReachable(NodeId node) {
        return delegate.isReachable(node) && !isFenced(node);
    }

    @Override
    public Set<NodeId> backloggedPeers() {
        return delegate.backloggedPeers().stream()
                .filter(node -> !isFenced(node))
                .collect(Collectors.toSet());
    }

    @Override
    public Map<NodeId, Duration> congestedPeers() {
        Map<NodeId, Duration> peers = new HashMap<>(delegate.congestedPeers());
        peers.keySet().removeIf(this::isFenced);
        return peers;
    }

    @Override
    public void start(Introduction self, Receiver receiver) throws IOException {
        delegate.start(self, receiver);
    }

    @Override
    public void flush() {
        delegate.flush();
    }

    @Override
    public int frameVersion(NodeId peer) {
        return delegate.frameVersion(peer);
    }

    @Override
    public Optional<Set<NodeId>> addressedNodes() {
        return delegate.addressedNodes();
    }

    @Override
    public int frameBytesMaxTo(NodeId peer) {
        return delegate.frameBytesMaxTo(peer);
    }

    @Override
    public boolean dropsLargeFrames() {
        return delegate.dropsLargeFrames();
    }

    @Override
    public int frameBytesMax() {
        return delegate.frameBytesMax();
    }

    @Override
    public boolean lendsThreads() {
        return delegate.lendsThreads();
    }

    @Override
    public void members(List<Peer> peers) {
        delegate.members(peers);
    }

    @Override
    public Optional<MemberAddress> connectionTo(NodeId peer) {
        return delegate.connectionTo(peer);
    }

    @Override
    public void addressHints(Map<NodeId, String> addresses) {
        delegate.addressHints(addresses);
    }

    @Override
    public boolean failsTlsWith(NodeId peer) {
        return delegate.failsTlsWith(peer);
    }

    @Override
    public void carryGroups() {
        delegate.carryGroups();
    }

    @Override
    public void joining() {
        delegate.joining();
    }

    @Override
    public Optional<String> advertisedAddress() {
        return delegate.advertisedAddress();
    }

    @Override
    public void checkAddress(String address) {
        delegate.checkAddress(address);
    }

    @Override
    public Map<String, Long> counterValues() {
        return delegate.counterValues();
    }

    @Override
    public boolean requiresTls() {
        return delegate.requiresTls();
    }

    @Override
    public Optional<Instant> certificateExpiry() {
        return delegate.certificateExpiry();
    }

    @Override
    public List<String> problems() {
        return delegate.problems();
    }

    @Override
    public Set<RestartHazard> restartHazards() {
        return delegate.restartHazards();
    }

    @Override
    public IntFunction<PieceMemory> lendPieces() {
        return PieceLender.lendFrom(delegate);
    }

    @Override
    public void close() {
        delegate.close();
    }
}
