// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import io.paxos.internal.base.PieceLender;
import io.paxos.internal.model.PieceMemory;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import java.time.Duration;
import java.util.Map;
import java.util.function.IntFunction;

/** One group's view of the host's transport. */
abstract sealed class SharedTransport implements Transport, TransportExtensions, PieceLender
        permits PlacementTransport, ReplicaTransport {
    final Transport shared;
    final TransportExtensions sharedExtensions;
    final HostLinks links;

    SharedTransport(Transport shared, HostLinks links) {
        this.shared = shared;
        this.sharedExtensions = TransportExtensions.of(shared);
        this.links = links;
    }

    @Override
    public final Extensions extensions() {
        return this;
    }

    @Override
    public final void flush() {
        links.flushUnlessDeferred();
    }

    @Override
    public final boolean isReachable(NodeId node) {
        return shared.isReachable(node);
    }

    @Override
    public final Map<NodeId, Duration> congestedPeers() {
        return shared.congestedPeers();
    }

    @Override
    public final int frameVersion(NodeId peer) {
        return shared.frameVersion(peer);
    }

    @Override
    public final int frameBytesMaxTo(NodeId peer) {
        return shared.frameBytesMaxTo(peer);
    }

    @Override
    public final boolean dropsLargeFrames() {
        return shared.dropsLargeFrames();
    }

    @Override
    public final int frameBytesMax() {
        return shared.frameBytesMax();
    }

    @Override
    public final TransportExtensions ofNetwork() {
        return sharedExtensions;
    }

    @Override
    public final boolean failsTlsWith(NodeId peer) {
        return sharedExtensions.failsTlsWith(peer);
    }

    @Override
    public final IntFunction<PieceMemory> lendPieces() {
        return TransportExtensions.lenderOf(shared).map(PieceLender::lendPieces).orElse(length -> null);
    }
}
