// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.netty.util.NetUtil;
import io.paxos.internal.base.InvalidSettingException;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.Sockets;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import io.paxos.transport.netty.internal.tls.SecretSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The values of a {@link NettyTransportBuilder}.
 *
 * @param bind the listening address, or null to take it from the peers
 * @param advertise the address that this node announces, or null for the default
 * @param peers the members' addresses, which may include this node's
 * @param selectedEpoll whether the transport creates epoll loops, although the application has not asked for them
 * @param eventLoopGroup the application's event loops, or null if the transport creates its own
 * @param givenGroup the group that the application passed; {@code eventLoopGroup} is the same group, unwrapped
 * @param tls null in mode {@link TlsMode#OFF}
 * @param secret also serves the node's other ports, in any mode
 * @param carriedBytesMax the largest frame that the transport sends and receives; at least {@code frameBytesMax}
 * @param chosenMode null if the application has set no mode
 */
public record TransportSettings(
        @Nullable Address bind,
        @Nullable Address advertise,
        Map<NodeId, Address> peers,
        TransportLimits limits,
        ByteBufAllocator allocator,
        Sockets sockets,
        boolean selectedEpoll,
        @Nullable EventLoopGroup eventLoopGroup,
        @Nullable EventLoopGroup givenGroup,
        @Nullable TlsSettings tls,
        @Nullable SecretSource secret,
        int carriedBytesMax,
        @Nullable TlsMode chosenMode) {

    public TransportSettings {
        peers = new TreeMap<>(peers);
    }

    /** Returns where the node listens: the explicit address, or else its entry in the peer list. */
    public Address bindAddress(NodeId node) throws IOException {
        Address address = bind != null ? bind : peers.get(node);
        if (address == null) {
            throw new IOException("bind: missing, and the peers " + peers.keySet() + " do not include " + node
                    + "; set bind, or add " + node + " to the peers");
        }
        return address;
    }

    /** Returns {@link #bindAddress} with the addresses of the other members. */
    public OwnAddress ownAddress(NodeId node) throws IOException {
        Map<NodeId, Address> others = new TreeMap<>(peers);
        others.remove(node);
        return new OwnAddress(bindAddress(node), others.values());
    }

    /** Returns whether all addresses are on loopback. Looks up no name. */
    public boolean isOnLoopback() {
        return Stream.concat(Stream.of(bind, advertise), peers.values().stream())
                .allMatch(address -> address == null || address.isLoopback());
    }

    /** Refuses to listen on an address at which any process of another machine could act as a member. */
    public void requireClosed(InetAddress bound) {
        if (tls == null && chosenMode == null && !bound.isLoopbackAddress()) {
            throw new InvalidSettingException(
                    "secret: missing, and other machines can reach the member port on " + NetUtil.toAddressString(bound)
                            + ". Create one secret with `" + ClusterSecret.COMMAND + "`, and give that file to every"
                            + " node, with secretFile or the variable " + SecretSource.FILE_VARIABLE
                            + ". If a service mesh protects the port, set tlsMode to OFF",
                    null,
                    "secret",
                    "tlsMode");
        }
    }

    /** Returns a sentence for the health if the chosen mode opens the port to other machines. */
    public List<String> openPorts(InetSocketAddress bound) {
        return chosenMode == null
                        || chosenMode == TlsMode.REQUIRED
                        || bound.getAddress().isLoopbackAddress()
                ? List.of()
                : List.of("the member port " + Address.describe(bound) + " serves any process, because its TLS mode is "
                        + chosenMode.name().toLowerCase(Locale.ROOT));
    }

    /** Returns the configured address at which peers reach the node, or null. */
    public @Nullable Address publicAddress(NodeId node) {
        return advertise != null ? advertise : peers.get(node);
    }

    /** Returns the address that a node announces once it listens on the given port. The host can be a wildcard. */
    public Address advertisedAddress(NodeId node, int boundPort) {
        Address address = publicAddress(node);
        return address != null
                ? address
                : new Address(Objects.requireNonNull(bind).host(), boundPort);
    }

    @Override
    public String toString() {
        return "bind " + (bind == null ? "as in the peer list" : bind)
                + (advertise == null ? "" : ", advertise " + advertise) + ", peers " + peers + ", " + limits
                + ", allocator "
                + allocator.getClass().getSimpleName()
                + (tls == null ? "" : ", " + tls)
                + (eventLoopGroup == null ? "" : ", event loops of the host application");
    }
}
