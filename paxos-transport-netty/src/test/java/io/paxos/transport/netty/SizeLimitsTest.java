// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.NodeBuilder;
import io.paxos.Outcome;
import io.paxos.PaxosNode;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.transport.Transport;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members with different size limits, as during "Change the size of commands" in the manual. */
@Tag("slow")
final class SizeLimitsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int LARGE_BYTES = 6_000_000;

    /** @param frameBytes 0 for a transport without the setting */
    private record Limits(int batchBytes, int frameBytes) {}

    private static final Limits DEFAULT = new Limits(1 << 20, 0);
    private static final Limits NARROW = new Limits(1 << 20, 3 << 20);
    private static final Limits WIDE = new Limits(1 << 20, 9 << 20);
    private static final Limits RAISED = new Limits(8 << 20, 9 << 20);

    private final String peers = IntStream.rangeClosed(1, 3)
            .mapToObj(number -> "n" + number + "=127.0.0.1:" + Ports.free())
            .collect(Collectors.joining(","));
    private final Map<Integer, PaxosNode> nodes = new TreeMap<>();
    private volatile BiPredicate<Integer, Message> isLost = (sender, message) -> false;

    @TempDir
    Path home;

    @AfterEach
    void closeAll() {
        nodes.values().forEach(PaxosNode::close);
    }

    private PaxosNode start(int number, Limits limits) {
        stop(number);
        NettyTransportBuilder builder = NettyTransport.builder().peers(peers);
        Transport transport = (limits.frameBytes == 0 ? builder : builder.frameBytesMax(limits.frameBytes)).build();
        InvocationHandler lossy = (proxy, method, arguments) ->
                method.getName().equals("send") && isLost.test(number, ((MessageFrame) arguments[1]).message())
                        ? null
                        : method.invoke(transport, arguments);
        NodeBuilder node = PaxosNode.builder()
                .cluster("shop")
                .node("n" + number)
                .voters("n1", "n2", "n3")
                .directory(home.resolve("n" + number))
                .formatIfEmpty(true)
                .electionTimeout(Duration.ofSeconds(1), Duration.ofMillis(1_500))
                .batchBytesMax(limits.batchBytes)
                .pageBytesMax(limits.batchBytes)
                .stateMachine(entry -> new byte[0])
                .transport((Transport)
                        Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Transport.class}, lossy));
        nodes.put(number, node.start());
        return nodes.get(number);
    }

    private void stop(int number) {
        PaxosNode node = nodes.remove(number);
        if (node != null) {
            node.close();
        }
    }

    private void startAll(Limits limits) {
        IntStream.rangeClosed(1, 3).forEach(number -> start(number, limits));
        nodes.values().forEach(node -> node.awaitReady(TIMEOUT));
    }

    private void roll(Limits limits) {
        for (int number = 1; number <= 3; number++) {
            assertDone(start(number, limits), 10);
        }
    }

    private static void assertDone(PaxosNode node, int bytes) {
        node.awaitReady(TIMEOUT);
        assertInstanceOf(
                Outcome.Done.class, node.execute(new byte[bytes], TIMEOUT).join());
    }

    private static void await(String description, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadline < 0, description);
            Thread.sleep(20);
        }
    }

    @SuppressWarnings("ReferenceEquality") // A node is its identity.
    private void lead(int number) throws InterruptedException {
        PaxosNode node = nodes.get(number);
        await("n" + number + " leads", () -> {
            nodes.values().stream()
                    .filter(other -> other != node && other.isLeader())
                    .forEach(other -> other.transferLeadership(node.node())
                            .exceptionally(thrown -> null)
                            .join());
            return node.isLeader();
        });
    }

    @Test
    void theLimitRisesAndFallsNodeByNode() throws Exception {
        startAll(NARROW);
        roll(WIDE);
        roll(RAISED);
        lead(1);
        assertDone(nodes.get(1), LARGE_BYTES);

        roll(WIDE);
        roll(NARROW);

        Outcome large = nodes.get(1).execute(new byte[LARGE_BYTES]).join();
        assertEquals(
                Outcome.Reason.TOO_LARGE,
                assertInstanceOf(Outcome.Refused.class, large).reason());
    }

    private void chooseALargeSlotWithoutN3() {
        startAll(RAISED);
        stop(3);
        assertDone(nodes.get(1), LARGE_BYTES);
    }

    @Test
    void aMemberWithTheDefaultLimitsReceivesALargeSlotFromSuchMembers() {
        chooseALargeSlotWithoutN3();
        start(1, DEFAULT);
        start(2, DEFAULT);

        assertDone(start(3, DEFAULT), 10);
    }

    @Test
    void aMemberWithAnExplicitFrameLimitNamesTheOneThatItNeeds() throws Exception {
        chooseALargeSlotWithoutN3();

        PaxosNode stranded = start(3, NARROW);

        await(
                "the limit",
                () -> stranded.health().reasons().toString().matches(".*frameBytesMax to at least 6000\\d{3} .*"));
        assertFalse(stranded.health().isReady());
        assertDone(start(3, WIDE), 10);
    }

    /** Only n1 and n2 vote for the slot, and no node learns that it is chosen. So a promise must carry the vote. */
    @Test
    void anElectionRecoversALargeVoteAfterAllLimitsWereLowered() throws Exception {
        startAll(RAISED);
        stop(3);
        lead(1);
        assertDone(nodes.get(2), 10);
        var hasVoted = new AtomicBoolean();
        var isProposed = new AtomicBoolean();
        isLost = (sender, message) -> {
            isProposed.compareAndSet(false, message instanceof Message.Accept);
            boolean isVote = isProposed.get() && message instanceof Message.Accepted;
            hasVoted.compareAndSet(false, isVote);
            return isVote || hasVoted.get();
        };
        var _ = nodes.get(1).execute(new byte[LARGE_BYTES]);
        await("the vote", hasVoted::get);
        stop(1);
        stop(2);
        var promisedBytes = new CompletableFuture<Integer>();
        isLost = (sender, message) -> {
            if (message instanceof Message.Promise promise && !promise.votes().isEmpty()) {
                promisedBytes.complete(
                        promise.votes().get(promise.votes().size() - 1).value().length());
            }
            return message instanceof Message.Canvass && sender == 2;
        };

        start(2, DEFAULT);
        assertDone(start(3, DEFAULT), 10);

        assertTrue(promisedBytes.getNow(0) > LARGE_BYTES);
    }

    @Test
    void aLeaderWithHigherLimitsKeepsItsMessagesWithinTheFramesOfTheOthers() throws Exception {
        startAll(NARROW);
        PaxosNode raised = start(1, RAISED);
        raised.awaitReady(TIMEOUT);
        lead(1);
        await("the report", () -> raised.health().reasons().toString().contains("1048576 on [n2, n3]"));
        stop(3);
        int port = Ports.free();

        try (var endpoint = NettyClientEndpoint.on("127.0.0.1", port)
                        .frameBytesMax(8 << 20)
                        .gateway(raised.clients())
                        .start();
                PaxosClient client =
                        PaxosClient.builder().addresses("n1=127.0.0.1:" + port).connect()) {
            var refused =
                    assertInstanceOf(Outcome.Refused.class, client.executeAndWait(new byte[LARGE_BYTES], TIMEOUT));
            assertEquals(Outcome.Reason.TOO_LARGE, refused.reason());
            assertTrue(refused.detail().contains("frameBytesMax of n"), refused.detail());
            assertInstanceOf(Outcome.Done.class, client.executeAndWait(new byte[10], TIMEOUT));
            assertEquals(1, endpoint.connections());
        }
        raised.submitAll(Collections.nCopies(12, new byte[900_000]), TIMEOUT).forEach(CompletableFuture::join);
        start(2, RAISED);
        assertDone(start(3, NARROW), 10);
    }
}
