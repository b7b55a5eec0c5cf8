// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.wire.ClientMessage.LeaderHint;
import java.util.Comparator;
import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/**
 * Connects to the leader addresses that nodes report. Drops such a <em>discovered</em> address when it stops answering,
 * but never drops a configured one. Runs on the event loop.
 *
 * @param links the configured connections, followed by the discovered ones
 * @param connector creates a connection at an index of the list, or at its end
 */
record LeaderDiscovery(ClientSettings settings, List<NodeConnection> links, ObjIntConsumer<Address> connector) {

    /** Maximum number of addresses that the client learns from nodes. */
    static final int DISCOVERED_MAX = 16;

    void tick(long nowMillis) {
        boolean anyConnected = false;
        for (int i = 0; i < links.size(); i++) {
            if (links.get(i).isOpen()) {
                anyConnected = true;
                follow(links.get(i).reportedLeader());
            }
        }
        // Drop addresses only while some node is connected. After an outage of the whole cluster, a discovered address
        // may be the only one that works again.
        for (int i = settings.addresses().size(); anyConnected && i < links.size(); i++) {
            NodeConnection link = links.get(i);
            boolean dead =
                    nowMillis - link.lastOpenMillis() > settings.connectTimeoutMillis() + 2L * settings.silenceMillis();
            if (dead && !link.isOpen() && !link.isClosed() && !isReportedAsLeader(link)) {
                link.close();
            }
        }
    }

    private boolean isReportedAsLeader(NodeConnection link) {
        return links.stream().anyMatch(other -> other.isOpen() && link.isAt(other.reportedLeader()));
    }

    /** Connects to the leader, unless the client has a connection to this node or tries this address already. */
    void follow(LeaderHint leader) {
        if (leader.host().isEmpty()) {
            return;
        }
        for (NodeConnection link : links) {
            if ((link.isOpen() && link.node().equals(leader.node())) || (!link.isClosed() && link.isAt(leader))) {
                return;
            }
        }
        int index = freeIndex();
        if (index != NodeSelector.NONE) {
            connector.accept(new Address(leader.host(), leader.port()), index);
        }
    }

    /**
     * Returns the index for a new connection, or {@link NodeSelector#NONE}. At {@link #DISCOVERED_MAX}, reuses the
     * index of the discovered address that has been down longest.
     */
    private int freeIndex() {
        int configuredCount = settings.addresses().size();
        if (links.size() < configuredCount + DISCOVERED_MAX) {
            return links.size();
        }
        return IntStream.range(configuredCount, links.size())
                .boxed()
                .filter(index -> !links.get(index).isOpen() && !isReportedAsLeader(links.get(index)))
                .min(Comparator.comparingLong(index -> links.get(index).lastOpenMillis()))
                .orElse(NodeSelector.NONE);
    }
}
