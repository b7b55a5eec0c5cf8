// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.N1;
import static io.paxos.transport.netty.internal.member.Fixtures.introduction;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class NettyTransportBuilderTest {
    private static final NodeId N2 = new NodeId(2);

    @Test
    void invalidSettingIsRefusedWithFieldValueAndRange() {
        Map<String, UnaryOperator<NettyTransportBuilder>> table = new LinkedHashMap<>();
        table.put("bind host: ' ' must not be blank", b -> b.bind(" ", 1));
        table.put("bind port: -1 is outside the allowed range 0..65535", b -> b.bind("a", -1));
        table.put("bind port: 65536 is outside the allowed range 0..65535", b -> b.bind("a", 65_536));
        table.put("peer n2 port: 0 is outside the allowed range 1..65535", b -> b.peer(N2, "a", 0));
        table.put("peer n2 host: '' must not be blank", b -> b.peer(N2, "", 1));
        table.put("peer: NodeId.NONE is not allowed", b -> b.peer(NodeId.NONE, "a", 1));
        table.put("frameBytesMax: 4095 is outside the allowed range 4096..268435456", b -> b.frameBytesMax(4_095));
        table.put(
                "peerBudgetBytesMax: 4194304 is outside the allowed range 4259840..1099511627776",
                b -> b.peerBudgetBytesMax(4 << 20));
        table.put(
                "unidentifiedConnectionsMax: 0 is outside the allowed range 1..65536",
                b -> b.unidentifiedConnectionsMax(0));
        table.put("ioThreads: 65 is outside the allowed range 1..64", b -> b.ioThreads(65));
        table.put(
                "connectTimeout: PT0.009S is outside the allowed range PT0.01S..PT1H",
                b -> b.connectTimeout(Duration.ofMillis(9)));
        table.put(
                "deadPeerTimeout: PT0.999S is outside the allowed range PT1S..PT1H",
                b -> b.deadPeerTimeout(Duration.ofMillis(999)));
        table.put(
                "reconnect min: PT0S is outside the allowed range PT0.001S..PT1H",
                b -> b.reconnect(Duration.ZERO, Duration.ofMillis(5)));
        table.put("peers: 'n1=a' is not of the form n1=host:port or n1=[IPv6 address]:port", b -> b.peers("n1=a"));
        table.put("peers: ' ,' is not of the form n1=host:port; the list is empty", b -> b.peers(" ,"));
        table.put("peers: n1 appears twice", b -> b.peers("n1=a:1,n1=b:1"));
        table.put("peers: two nodes have the address a:1", b -> b.peers("n1=a:1,n2=a:1"));
        table.put("peers n1 port: 70000 is outside the allowed range 1..65535", b -> b.peers("n1=a:70000"));
        table.put(
                "helloTimeout: PT1200H is outside the allowed range PT0.01S..PT1H",
                b -> b.helloTimeout(Duration.ofDays(50)));
        table.put(
                "reconnect max: PT0S is outside the allowed range PT1S..PT1H",
                b -> b.reconnect(Duration.ofSeconds(1), Duration.ZERO));
        table.put(
                "tlsMode: REQUIRED needs a secret, or a certificate, a key and CAs; set secret or tls",
                b -> b.tlsMode(TlsMode.REQUIRED));
        table.forEach((message, wrong) -> {
            NettyTransportBuilder builder = NettyTransport.builder().bind("localhost", 0);
            IllegalArgumentException refused = assertThrows(
                    IllegalArgumentException.class, () -> wrong.apply(builder).build());
            assertEquals(message, refused.getMessage());
        });
        assertEquals(
                "bind: missing; set bind, or include this node in the peers",
                assertThrows(
                                IllegalArgumentException.class,
                                () -> NettyTransport.builder().build())
                        .getMessage());
    }

    @Test
    void aPeerListEqualsTheSinglePeers() {
        NettyTransport single =
                NettyTransport.builder().peer(N1, "a", 1).peer(N2, "::1", 2).build();
        NettyTransport listed =
                NettyTransport.builder().peers("n1=a:1, n2 = [::1]:2").build();
        assertEquals(single.toString(), listed.toString());
        assertEquals(Optional.of(Set.of(N1, N2)), TransportExtensions.of(listed).addressedNodes());
    }

    @Test
    void failedBindNamesItsReason() {
        // A malformed literal is an unknown host that needs no name server.
        assertEquals(
                "cannot bind [x]:1: unknown host",
                startFailure(NettyTransport.builder().bind("[x]", 1)));
        assertEquals(
                "bind: missing, and the peers [n2] do not include n1; set bind, or add n1 to the peers",
                startFailure(NettyTransport.builder().peers("n2=127.0.0.1:1")));
    }

    private static String startFailure(NettyTransportBuilder builder) {
        try (NettyTransport transport = builder.build()) {
            return assertThrows(IOException.class, () -> transport.start(introduction(1, 1), frame -> {}))
                    .getMessage();
        }
    }

    @Test
    void aSendBufferThatIsSetHasAFixedSize() {
        String settings = NettyTransport.builder()
                .bind("localhost", 7001)
                .sendBufferBytes(65_536)
                .build()
                .toString();
        assertTrue(settings.contains("sendBufferBytes=65536, sendBufferBytesMax=65536,"), settings);
    }

    @Test
    void toStringListsTheEffectiveSettings() {
        assertEquals(
                "Netty transport, bind localhost:7001, peers {n2=example.org:7002},"
                        + " TransportLimits[frameBytesMax=4194304,"
                        + " peerBudgetBytesMax=16777216, growsBudget=true,"
                        + " sendBufferBytes=262144, sendBufferBytesMax=16777216,"
                        + " unidentifiedConnectionsMax=64, ioThreads=1,"
                        + " connectTimeoutMillis=2000, helloTimeoutMillis=3000, deadPeerMillis=5000,"
                        + " reconnectMillisMin=50, reconnectMillisMax=2000], allocator PooledByteBufAllocator",
                NettyTransport.builder()
                        .bind("localhost", 7001)
                        .peer(N2, "example.org", 7002)
                        .build()
                        .toString());
    }
}
