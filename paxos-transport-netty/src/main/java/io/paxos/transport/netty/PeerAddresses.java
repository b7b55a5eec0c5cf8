// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.paxos.model.NodeId;
import io.paxos.transport.netty.connect.Address;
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
 *   <li>the address that the replicated log records for the peer
 * </ol>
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

    PeerAddresses(PeerDirectory directory, NodeId peer) {
        this.directory = directory;
        this.peer = peer;
    }

    void onAnnounced(@Nullable Address address) {
        if (announcedAddress != null && !announcedAddress.equals(address)) {
            preferred = address;
        }
        announcedAddress = address;
    }

    /** Records that {@code usedAddress} led to the peer, and that the peer announced {@code welcomeAddress}. */
    void onConnected(Address usedAddress, @Nullable Address welcomeAddress) {
        preferred = usedAddress;
        announcedAddress = welcomeAddress;
        if (usedAddress.equals(directory.configuredAddress(peer))) {
            addressBehindProxy = usedAddress.equals(welcomeAddress) ? null : welcomeAddress;
        }
    }

    void beginRound() {
        tried.clear();
    }

    /** Returns the next address, or null at the end of the round. */
    @Nullable
    Address next() {
        List<Address> untried = Stream.of(
                        directory.configuredAddress(peer), announcedAddress, directory.addressInLog(peer))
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
