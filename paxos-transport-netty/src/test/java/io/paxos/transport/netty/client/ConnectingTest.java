// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.paxos.NoLeaderException;
import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.Sockets;
import io.paxos.transport.netty.internal.client.HostAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** How a client finds a node, and what it reports if it cannot. */
@Tag("slow")
@Timeout(120)
class ConnectingTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofMillis(20);

    private final FakeCluster cluster = new FakeCluster(2);

    @AfterEach
    void close() {
        cluster.close();
    }

    private NettyClientEndpointBuilder endpoint(int node, int port) {
        return NettyClientEndpoint.on("127.0.0." + node, port).gateway(cluster.node(node));
    }

    private static InetAddress loopback(int last) throws UnknownHostException {
        return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
    }

    /** Waits until commands are refused with a detail that matches the regular expression. */
    static void awaitRefusal(PaxosClient client, String regex) {
        long deadline = System.nanoTime() + LONG.toNanos();
        Outcome.Refused refused;
        do {
            refused = assertInstanceOf(
                    Outcome.Refused.class, client.execute(new byte[1], SHORT).join());
            assertEquals(Outcome.Reason.NO_LEADER, refused.reason());
            assertTrue(System.nanoTime() - deadline < 0, refused.detail());
        } while (!Pattern.compile(regex).matcher(refused.detail()).find());
    }

    @Test
    void commandsReadsAndAwaitReadyReportTheReasonForEachAddress() throws Exception {
        int unused = Ports.free();
        try (NettyClientEndpoint endpoint = endpoint(1, 0).start();
                PaxosClient client = PaxosClient.builder()
                        .cluster("orders")
                        .address("wrong-cluster", endpoint.localAddress().getPort())
                        .address("wrong-port", unused)
                        .address("misspelled", unused)
                        .connectTimeout(LONG)
                        .resolver(host -> {
                            if (host.equals("misspelled")) {
                                throw new UnknownHostException(host);
                            }
                            return new InetAddress[] {loopback(1)};
                        })
                        .connect()) {
            String reasons = ".*wrong-cluster:.*this is cluster fake, not orders.*wrong-port:" + unused
                    + " .*refused.*misspelled:.*unknown host.*";
            awaitRefusal(client, "no node could be reached" + reasons);
            String read = assertThrows(
                            RemoteReadException.class, () -> client.queryAndWait(ReadLevel.LOCAL, new byte[1], SHORT))
                    .getMessage();
            assertTrue(read.matches(reasons), read);
            String ready = assertThrows(NoLeaderException.class, () -> client.awaitReady(SHORT))
                    .getMessage();
            assertTrue(ready.matches(reasons), ready);
        }
    }

    @Test
    void serverOfAnotherProtocolIsReportedAsAWrongPort() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, loopback(1));
                PaxosClient client = PaxosClient.builder()
                        .address("127.0.0.1", server.getLocalPort())
                        .connectTimeout(LONG)
                        .connect();
                Socket accepted = server.accept()) {
            awaitRefusal(client, "no welcome yet; check that this is the port for PaxosClient");
            accepted.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            awaitRefusal(client, "uses another protocol; check that this is the port for PaxosClient");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void clientTriesAllAddressesOfAHostUntilANodeServesIt() throws Exception {
        cluster.node(1).refuses = SessionReceiver.Refusal.NO_LEADER;
        try (NettyClientEndpoint isolated = endpoint(1, Ports.free()).start();
                NettyClientEndpoint healthy =
                        endpoint(2, isolated.localAddress().getPort()).start();
                PaxosClient client = PaxosClient.builder()
                        .address("cluster", healthy.localAddress().getPort())
                        .resolver(host -> new InetAddress[] {loopback(3), loopback(1), loopback(2)})
                        .answerTimeout(Duration.ofMillis(300))
                        .connect()) {
            assertInstanceOf(Outcome.Done.class, client.executeAndWait(new byte[] {'x'}, LONG));
            assertEquals(List.of("x"), cluster.effects());
        }
    }

    @Test
    void clientReconnectsWhileItsNameServerIsDown() throws Exception {
        int port = Ports.free();
        AtomicBoolean isServerDown = new AtomicBoolean();
        try (PaxosClient client = PaxosClient.builder()
                .address("cluster", port)
                .resolver(host -> {
                    if (isServerDown.get()) {
                        throw new UnknownHostException(host);
                    }
                    return new InetAddress[] {loopback(1)};
                })
                .connect()) {
            for (byte command : new byte[] {'x', 'y'}) {
                try (var _ = endpoint(1, port).start()) {
                    assertInstanceOf(Outcome.Done.class, client.executeAndWait(new byte[] {command}, LONG));
                    isServerDown.set(true);
                }
            }
            assertEquals(List.of("x", "y"), cluster.effects());
        }
    }

    @Test
    void rotatingLookupsSkipNoAddress() throws Exception {
        HostAddresses addresses = new HostAddresses();
        assertEquals(loopback(1), addresses.select(List.of(loopback(1), loopback(2))));
        addresses.onFailure("refused");
        assertEquals(loopback(2), addresses.select(List.of(loopback(2), loopback(1))));
        addresses.onFailure("timeout");
        assertFalse(addresses.hasUntried());
        assertEquals("127.0.0.1: refused, 127.0.0.2: timeout", addresses.describeFailures());
        assertEquals(loopback(1), addresses.select(List.of(loopback(1), loopback(2))));
    }

    @Test
    void bindFailureNamesAnUnknownHost() {
        // A malformed IPv6 literal fails without a request to a name server.
        IOException failed = assertThrows(
                IOException.class,
                () -> NettyClientEndpoint.on("[nowhere]", 7400)
                        .gateway(cluster.node(1))
                        .start());
        assertEquals("cannot bind [nowhere]:7400: unknown host", failed.getMessage());
    }

    @Test
    void bothEndsUseTcpKeepAlive() throws Exception {
        List<Channel> channels = new CopyOnWriteArrayList<>();
        Sockets recording = new Sockets(
                Sockets.NIO.ioHandlers(),
                () -> {
                    var connecting = Sockets.NIO.dialling().newChannel();
                    channels.add(connecting);
                    return connecting;
                },
                () -> {
                    var listening = Sockets.NIO.listening().newChannel();
                    listening.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                        @Override
                        public void channelRead(ChannelHandlerContext ctx, Object accepted) {
                            channels.add((Channel) accepted);
                            ctx.fireChannelRead(accepted);
                        }
                    });
                    return listening;
                });
        try (NettyClientEndpoint endpoint =
                        endpoint(1, 0).sockets(recording).helloTimeout(LONG).start();
                PaxosClient client = PaxosClient.builder()
                        .address("127.0.0.1", endpoint.localAddress().getPort())
                        .sockets(recording)
                        .connectTimeout(LONG)
                        .silenceTimeout(LONG)
                        .connect()) {
            client.awaitReady(LONG);
            assertEquals(
                    List.of(true, true),
                    channels.stream()
                            .map(channel -> channel.config().getOption(ChannelOption.SO_KEEPALIVE))
                            .toList());
        }
    }
}
