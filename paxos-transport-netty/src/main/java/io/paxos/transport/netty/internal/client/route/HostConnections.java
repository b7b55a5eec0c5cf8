// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.client.ClientSettings;
import io.paxos.transport.netty.internal.client.LogClient;
import io.paxos.transport.netty.internal.client.NodeConnection;
import io.paxos.transport.netty.internal.client.NodeSelector;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.wire.HostRoute;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Keeps one connection to each host of the routes. Never drops a configured address. Runs on the event loop. */
public final class HostConnections {
    private final int configuredCount;
    private final List<NodeConnection> links;
    private final ObjIntConsumer<Address> connector;
    private final Map<NodeId, Address> addresses = new LinkedHashMap<>();
    private int lastAsked = NodeSelector.NONE;

    /**
     * @param links the configured connections, followed by the discovered ones
     * @param connector creates a connection at an index of the list, or at its end
     */
    public HostConnections(ClientSettings settings, List<NodeConnection> links, ObjIntConsumer<Address> connector) {
        this.configuredCount = settings.addresses().size();
        this.links = links;
        this.connector = connector;
    }

    void setHosts(List<HostRoute> hosts) {
        addresses.clear();
        for (HostRoute host : hosts) {
            if (host.address() != null) {
                addresses.put(host.node(), host.address());
            }
        }
    }

    /** Opens the missing connections, and closes the discovered ones that are not needed. */
    void update() {
        boolean isAnyOpen = links.stream().anyMatch(NodeConnection::isOpen);
        for (NodeConnection link : List.copyOf(links.subList(configuredCount, links.size()))) {
            if (isAnyOpen && !link.isClosed() && !isNeeded(link)) {
                link.disconnect("another connection leads to the same host");
                link.close();
            }
        }
        addresses.forEach((node, address) -> {
            if (linkTo(node) == null) {
                connector.accept(address, freeIndex());
            }
        });
    }

    private boolean isNeeded(NodeConnection link) {
        if (link.isOpen()) {
            return linkTo(link.node()) == link;
        }
        return link.isInFirstAttempt() || addresses.keySet().stream().anyMatch(node -> linkTo(node) == link);
    }

    private int freeIndex() {
        return IntStream.range(configuredCount, links.size())
                .filter(index -> links.get(index).isClosed())
                .findFirst()
                .orElse(links.size());
    }

    /** Returns the first open connection to the host, or else the one that tries its address, or null. */
    @Nullable
    NodeConnection linkTo(NodeId node) {
        Address address = addresses.get(node);
        NodeConnection atAddress = null;
        for (NodeConnection link : links) {
            if (link.isOpen() && link.node().equals(node)) {
                return link;
            }
            if (atAddress == null && !link.isClosed() && link.address().equals(address)) {
                atAddress = link;
            }
        }
        return atAddress;
    }

    /** Returns the open connections in turn, or null if there is none. */
    @Nullable
    NodeConnection nextOpen() {
        for (int i = 0; i < links.size(); i++) {
            lastAsked = (lastAsked + 1) % links.size();
            if (links.get(lastAsked).isOpen()) {
                return links.get(lastAsked);
            }
        }
        return null;
    }

    String describe() {
        return LogClient.describe(links);
    }
}
