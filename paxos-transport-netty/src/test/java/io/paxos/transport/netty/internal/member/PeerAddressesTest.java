// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static io.paxos.transport.netty.internal.member.Fixtures.N1;
import static io.paxos.transport.netty.internal.member.Fixtures.N2;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.model.Incarnation;
import io.paxos.transport.Peer;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.member.Announcement.SenderStatus;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerAddressesTest {
    private static final Address CONFIGURED = new Address("configured", 1);
    private static final Address ANNOUNCED = new Address("announced", 1);
    private static final Address IN_LOG = new Address("logged", 1);

    private final PeerDirectory directory = new PeerDirectory(N1, Map.of(N2, CONFIGURED), false);
    private final PeerAddresses addresses = new PeerAddresses(directory, N2);

    @BeforeEach
    void listThePeer() {
        directory.update(List.of(new Peer(N2, Incarnation.NONE, IN_LOG.toString(), false)));
    }

    @Test
    void roundBeginsWithTheAddressThatWorkedLast() {
        addresses.onAnnounced(ANNOUNCED, null);
        assertEquals(List.of(CONFIGURED, ANNOUNCED, IN_LOG), round());
        addresses.onConnected(IN_LOG, ANNOUNCED);
        assertEquals(List.of(IN_LOG, CONFIGURED, ANNOUNCED), round());
    }

    @Test
    void proxyIsNotBypassedUntilThePeerMoves() {
        addresses.onConnected(CONFIGURED, IN_LOG);
        addresses.onAnnounced(IN_LOG, null);
        assertEquals(List.of(CONFIGURED), round());
        addresses.onAnnounced(ANNOUNCED, null);
        assertEquals(List.of(ANNOUNCED, CONFIGURED), round());
    }

    @Test
    void aHintIsTriedBeforeTheLogButNeverBypassesAProxy() {
        Address hinted = new Address("hinted", 1);
        directory.updateHints(Map.of(N2, hinted.toString()));
        assertEquals(List.of(CONFIGURED, hinted, IN_LOG), round());
        addresses.onConnected(CONFIGURED, hinted);
        assertEquals(List.of(CONFIGURED, IN_LOG), round());
    }

    @Test
    void theSourceStandsOnlyForAnAnnouncedName() {
        InetSocketAddress source = new InetSocketAddress("192.0.2.7", 40_000);
        addresses.onAnnounced(ANNOUNCED, source);
        assertEquals(source.getAddress(), addresses.sourceOf(ANNOUNCED));
        assertNull(addresses.sourceOf(CONFIGURED));
        Address literal = new Address("192.0.2.8", 1);
        addresses.onAnnounced(literal, source);
        assertNull(addresses.sourceOf(literal));
    }

    @Test
    void wildcardMeansTheSourceAndRemoteLoopbackIsIgnored() {
        InetSocketAddress source = new InetSocketAddress("192.0.2.7", 40_000);
        assertEquals(
                new Address("192.0.2.7", 9),
                new Announcement(SenderStatus.LISTED, new Address("::", 9)).usableAddress(source));
        assertNull(new Announcement(SenderStatus.LISTED, new Address("localhost", 9)).usableAddress(source));
    }

    private List<Address> round() {
        addresses.beginRound();
        return Stream.generate(addresses::next).takeWhile(Objects::nonNull).toList();
    }
}
