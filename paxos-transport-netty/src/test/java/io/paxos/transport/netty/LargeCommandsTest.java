// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.NodeBuilder;
import io.paxos.Outcome;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.ReplicatedLog;
import io.paxos.StateMachine;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.NettyClientEndpointBuilder;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code batchBytesMax} is the only limit that these members raise. They reach each other over sockets. */
@Tag("slow")
final class LargeCommandsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String LOOPBACK = "127.0.0.1";
    private static final int BATCH_BYTES = 17 << 20;
    private static final int LARGEST_COMMAND_BYTES = BATCH_BYTES - 65;

    private final String peers = IntStream.rangeClosed(1, 3)
            .mapToObj(number -> "n" + number + "=" + LOOPBACK + ":" + Ports.free())
            .collect(Collectors.joining(","));
    private final ArrayDeque<AutoCloseable> opened = new ArrayDeque<>();

    @TempDir
    Path home;

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }

    private static byte[] checksumOf(byte[] command) {
        CRC32 checksum = new CRC32();
        checksum.update(command);
        return ByteBuffer.allocate(Long.BYTES).putLong(checksum.getValue()).array();
    }

    private static StateMachine newMachine() {
        return entry -> checksumOf(entry.command());
    }

    private static void assertApplied(ReplicatedLog log, int bytes) {
        byte[] command = new byte[bytes];
        new Random(bytes).nextBytes(command);
        assertArrayEquals(checksumOf(command), log.submitAndWait(command, TIMEOUT));
    }

    private static Outcome.Refused assertTooLarge(ReplicatedLog log, int bytes) throws InterruptedException {
        var refused = assertInstanceOf(Outcome.Refused.class, log.executeAndWait(new byte[bytes], TIMEOUT));
        assertEquals(Outcome.Reason.TOO_LARGE, refused.reason());
        return refused;
    }

    private NodeBuilder node(int number) {
        return PaxosNode.builder()
                .cluster("shop")
                .node("n" + number)
                .voters("n1", "n2", "n3")
                .directory(home.resolve("n" + number))
                .formatIfEmpty(true)
                .batchBytesMax(BATCH_BYTES)
                .stateMachine(newMachine())
                .transport(NettyTransport.builder().peers(peers).build());
    }

    private PaxosClientBuilder clientOf(NettyClientEndpointBuilder endpoint) throws IOException {
        return PaxosClient.builder()
                .address(LOOPBACK, open(endpoint.start()).localAddress().getPort());
    }

    private static NettyClientEndpointBuilder endpoint() {
        return NettyClientEndpoint.on(LOOPBACK, 0);
    }

    @Test
    void nodesAndARemoteClientCarryCommandsUpToTheBatch() throws Exception {
        List<PaxosNode> nodes = IntStream.rangeClosed(1, 3)
                .mapToObj(number -> open(node(number).start()))
                .toList();
        nodes.forEach(node -> node.awaitReady(TIMEOUT));
        nodes.get(2).close();

        assertApplied(nodes.get(0), 16 << 20);
        assertApplied(nodes.get(1), 16 << 20);

        PaxosNode lagging = open(node(3).start());
        lagging.awaitReady(TIMEOUT);
        PaxosClient client =
                open(clientOf(endpoint().gateway(lagging.clients())).connect());
        assertApplied(client, LARGEST_COMMAND_BYTES);
        assertTooLarge(client, LARGEST_COMMAND_BYTES + 1);
        assertApplied(client, 10);
    }

    @Test
    void hostsWithAndWithoutAReplicaCarryThem() throws Exception {
        List<PaxosHost<StateMachine>> hosts = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            hosts.add(open(PaxosHost.builder(group -> newMachine())
                    .cluster("shop")
                    .node("n" + number)
                    .hosts("n1", "n2", "n3")
                    .groups(1)
                    .replicas(1)
                    .directory(home.resolve("n" + number))
                    .formatIfEmpty(true)
                    .eachReplica(replica -> replica.batchBytesMax(BATCH_BYTES))
                    .transport(NettyTransport.builder().peers(peers).build())
                    .start()));
        }
        hosts.forEach(host -> host.awaitReady(TIMEOUT));

        List<PaxosClientBuilder> clients = new ArrayList<>();
        for (PaxosHost<StateMachine> host : hosts) {
            assertApplied(host.log(1), 16 << 20);
            clients.add(clientOf(endpoint().gateways(host.clients())));
        }
        assertApplied(open(clients.get(0).connect()).log(1), LARGEST_COMMAND_BYTES);
    }

    @Test
    void explicitLimitsOfTheEndpointAndTheClientStillHold() throws Exception {
        PaxosNode node = open(node(1).voters("n1").start());
        node.awaitReady(TIMEOUT);

        PaxosClient behindSmallFrames =
                open(clientOf(endpoint().frameBytesMax(4 << 20).gateway(node.clients()))
                        .connect());
        assertTooLarge(behindSmallFrames, 5 << 20);
        PaxosClient limited = open(clientOf(endpoint().gateway(node.clients()))
                .inFlightBytesMax(4 << 20)
                .connect());
        assertTrue(assertTooLarge(limited, 5 << 20).detail().contains("inFlightBytesMax"));
    }

    @Test
    void anExplicitFrameLimitBelowTheBatchIsNamed() {
        NodeBuilder narrow = node(1).transport(NettyTransport.builder()
                .peers(peers)
                .frameBytesMax(8 << 20)
                .build());

        String message =
                assertThrows(IllegalArgumentException.class, narrow::start).getMessage();

        assertTrue(message.startsWith("batchBytesMax: ") && message.contains("frameBytesMax"), message);
    }
}
