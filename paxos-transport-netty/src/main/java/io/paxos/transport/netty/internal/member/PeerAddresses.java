// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.util.NetUtil;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the address for the next attempt to connect to one peer. Belongs to one event loop. A round tries each
 * address once, in this order:
 * <ol>
 *   <li>the address that worked last, or the new address of a peer that has moved
 *   <li>the configured address
 *   <li>the address that the peer announced for itself in the latest handshake
 *   <li>the address at which this node or another member has last reached the peer
 *   <li>the address that the replicated log records for the peer
 * </ol>
 *
 * <p>If the peer announces a host name, a lookup may still return its previous IP address from a cache. The source of
 * the peer's own connection therefore counts as another IP address of that name.
 *
 * <p>The configured address can be a proxy or a tunnel. If it leads to a peer that announces another address, this
 * class skips that other address from then on. An outage of the tunnel therefore does not make this node connect to the
 * peer directly.
 */
final class PeerAddresses {

    private final PeerDirectory directory;
    private final NodeId peer;
    private final Set<Address> tried = new HashSet<>();
    private @Nullable Address preferred;
    private @Nullable Address announcedAddress;
    private @Nullable Address addressBehindProxy;
    private @Nullable InetAddress announcementSource;

    PeerAddresses(PeerDirectory directory, NodeId peer) {
        this.directory = directory;
        this.peer = peer;
    }

    /**
     * Records an announcement. Returns whether the peer has moved, because its address or its source has changed.
     *
     * @param source the peer's end of the connection that carried the announcement
     */
    boolean onAnnounced(@Nullable Address address, @Nullable SocketAddress source) {
        InetAddress previousSource = announcementSource;
        announcementSource = source instanceof InetSocketAddress socket ? socket.getAddress() : null;
        boolean isNewAddress = announcedAddress != null && !announcedAddress.equals(address);
        if (isNewAddress) {
            preferred = address;
        }
        announcedAddress = address;
        return isNewAddress || (previousSource != null && !previousSource.equals(announcementSource));
    }

    /** Records that {@code usedAddress} led to the peer, and that the peer announced {@code welcomeAddress}. */
    void onConnected(Address usedAddress, @Nullable Address welcomeAddress) {
        preferred = usedAddress;
        announcedAddress = welcomeAddress;
        if (usedAddress.equals(directory.configuredAddress(peer))) {
            addressBehindProxy = usedAddress.equals(welcomeAddress) ? null : welcomeAddress;
        }
    }

    /** Returns the IP address from which the peer has announced this host name, or null. */
    @Nullable
    InetAddress sourceOf(Address address) {
        boolean isName = NetUtil.createByteArrayFromIpAddressString(address.host()) == null;
        return isName && address.equals(announcedAddress) ? announcementSource : null;
    }

    void beginRound() {
        tried.clear();
    }

    /** Returns the next address, or null at the end of the round. */
    @Nullable
    Address next() {
        List<Address> untried = Stream.of(
                        directory.configuredAddress(peer),
                        announcedAddress,
                        directory.hintedAddress(peer),
                        directory.addressInLog(peer))
                .filter(address -> address != null && !address.equals(addressBehindProxy) && !tried.contains(address))
                .toList();
        if (untried.isEmpty()) {
            return null;
        }
        Address next = preferred != null && untried.contains(preferred) ? preferred : untried.get(0);
        tried.add(next);
        return next;
    }
}
