// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.connect.Address;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link NettyTransportBuilder} was told.
 *
 * @param bind where to listen
 * @param peers where the peers listen; perhaps also this node
 * @param limits the bounds
 * @param allocator of every buffer
 * @param sockets of every connection
 * @param eventLoopGroup the host application's, or null for our own
 */
record Settings(
        @Nullable Address bind,
        Map<NodeId, Address> peers,
        Limits limits,
        ByteBufAllocator allocator,
        Sockets sockets,
        @Nullable EventLoopGroup eventLoopGroup,
        @Nullable TlsSettings tls,
        boolean plainByDefault) {

    Settings {
        peers = new TreeMap<>(peers);
    }

    /** Returns where the node listens: the explicit address, or else its entry in the peer list. */
    Address bindAddress(NodeId node) throws IOException {
        Address address = bind != null ? bind : peers.get(node);
        if (address == null) {
            throw new IOException("bind: missing, and the peers " + peers.keySet() + " do not include " + node
                    + "; set bind, or add " + node + " to the peers");
        }
        return address;
    }

    @Override
    public String toString() {
        return "bind " + (bind == null ? "as in the peer list" : bind) + ", peers " + peers + ", " + limits
                + ", allocator "
                + allocator.getClass().getSimpleName()
                + (tls == null ? "" : ", " + tls)
                + (eventLoopGroup == null ? "" : ", event loops of the host application");
    }
}
