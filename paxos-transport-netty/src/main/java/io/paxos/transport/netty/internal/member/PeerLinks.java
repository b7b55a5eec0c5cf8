// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.channel.EventLoopGroup;
import io.paxos.model.NodeId;
import io.paxos.transport.Peer;
import io.paxos.transport.netty.internal.connect.EventLoops;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one {@link OutboundLink} for each active peer of the {@link PeerDirectory}, and for each other node while it is
 * connected to this one. Thread-safe. Sending takes no lock.
 */
public final class PeerLinks implements InboundConnection.PeerListener {

    private static final long RESOLVER_IDLE_SECONDS = 5;

    private final TransportContext local;
    private final EventLoopGroup group;

    /** Has one thread per link, so that a slow name lookup does not delay other peers. Idle threads end. */
    private final ThreadPoolExecutor resolver;

    /** Replaced as a whole, and never modified. */
    private volatile Map<NodeId, OutboundLink> links = Map.of();

    private boolean closed;

    public PeerLinks(TransportContext local, EventLoopGroup group) {
        this.local = local;
        this.group = group;
        this.resolver = EventLoops.daemonPool("paxos-" + local.nodeName() + "-resolve", 1, RESOLVER_IDLE_SECONDS);
    }

    public @Nullable OutboundLink get(NodeId peer) {
        return links.get(peer);
    }

    public void flush() {
        links.values().forEach(OutboundLink::flush);
    }

    public Map<NodeId, Duration> congestedPeers() {
        Map<NodeId, Duration> delays = new TreeMap<>();
        links.forEach((peer, link) -> {
            Duration delay = link.congestionDelayMax();
            if (delay != null) {
                delays.put(peer, delay);
            }
        });
        return delays;
    }

    /** Applies a new list of members. Links without a connection try again at once, because addresses may be new. */
    public synchronized void update(List<Peer> members) {
        local.directory().update(members);
        reconcile();
        links.values().forEach(OutboundLink::wake);
    }

    /** Applies new address hints. Links without a connection try again at once. */
    public void updateHints(Map<NodeId, String> addresses) {
        local.directory().updateHints(addresses);
        links.values().forEach(OutboundLink::wake);
    }

    @Override
    public synchronized void onPeerConnected(HandshakeInfo hello, @Nullable SocketAddress source) {
        reconcile();
        OutboundLink link = links.get(hello.self().node());
        if (link != null) {
            link.onPeerConnected(hello, source);
        }
    }

    @Override
    public synchronized void onPeerDisconnected(HandshakeInfo hello) {
        reconcile();
        OutboundLink link = links.get(hello.self().node());
        if (link != null) {
            link.onPeerDisconnected(hello);
        }
    }

    @Override
    public void onUnconfirmedCluster() {
        links.values().forEach(OutboundLink::wake);
    }

    /** Returns whether the open connections to and from a peer use TLS. */
    public ConnectionSecurity security(NodeId peer) {
        OutboundLink link = links.get(peer);
        return link == null
                ? ConnectionSecurity.NOT_CONNECTED
                : link.security().combineWith(local.registry().security(peer));
    }

    void announceAge() {
        links.values().forEach(OutboundLink::announceAge);
    }

    void closePlainLinks() {
        links.values().forEach(OutboundLink::closeIfPlain);
    }

    @Override
    public void onFrameTooLarge(HandshakeInfo hello, int bytes) {
        OutboundLink link = links.get(hello.self().node());
        if (link != null) {
            link.onTooLargeForPeer(bytes);
        }
    }

    /** Returns a sentence for each peer whose connection is too small for a recent frame. */
    public List<String> sizeProblems() {
        return links.values().stream()
                .map(OutboundLink::sizeProblem)
                .filter(Objects::nonNull)
                .toList();
    }

    private void reconcile() {
        local.registry().forgetUnknownNodes();
        Set<NodeId> neededPeers = local.directory().activePeers();
        neededPeers.addAll(local.registry().connectedNodes());
        if (closed || neededPeers.equals(links.keySet())) {
            return;
        }
        Map<NodeId, OutboundLink> obsolete = new TreeMap<>(links);
        Map<NodeId, OutboundLink> next = new TreeMap<>();
        for (NodeId peer : neededPeers) {
            OutboundLink link = obsolete.remove(peer);
            next.put(peer, link != null ? link : new OutboundLink(local, peer, group.next(), resolver));
        }
        links = next;
        obsolete.values().forEach(OutboundLink::close);
        resolver.setMaximumPoolSize(Math.max(resolver.getMaximumPoolSize(), next.size()));
        resolver.setCorePoolSize(Math.max(1, next.size()));
    }

    public synchronized void close() {
        closed = true;
        links.values().forEach(OutboundLink::close);
        resolver.shutdownNow();
    }
}
