// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.model.FoundingId;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.client.FakeCluster;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients of a cluster whose nodes are removed or moved, or that is restored under another name. */
@Tag("slow")
@Timeout(60)
class ChangingClusterTest {
    private static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final FakeCluster cluster = new FakeCluster(2);
    private final FakeCluster restored = new FakeCluster(1);
    private final List<NettyClientEndpoint> endpoints = new ArrayList<>();
    private final int port = Ports.free();
    private final int otherPort = Ports.free();
    private final PaxosClient client = PaxosClient.builder()
            .address(HOST, port)
            .address(HOST, otherPort)
            .retry(Duration.ofMillis(5), Duration.ofMillis(20))
            .connect();

    @BeforeEach
    void configure() {
        cluster.sharesAddresses = true;
        restored.name = "restored";
        restored.skippedSlots = 1L << 40;
    }

    @AfterEach
    void close() {
        client.close(Duration.ZERO);
        endpoints.forEach(NettyClientEndpoint::close);
        cluster.close();
        restored.close();
    }

    @Test
    void removedNodeRedirectsANewClient() throws Exception {
        cluster.leads(2);
        cluster.node(1).removed = true;
        serve(cluster.node(2), 0);
        serve(cluster.node(1), port);
        assertInstanceOf(Outcome.Done.class, execute("a").get());
        assertEquals(0, cluster.node(1).attached.get());
    }

    @Test
    void removedNodeSendsAwayItsClients() throws Exception {
        NettyClientEndpoint first = serve(cluster.node(1), port);
        serve(cluster.node(2), 0);
        execute("a").get();
        cluster.node(1).removed = true;
        cluster.leads(2);
        execute("b").get();
        assertEquals(List.of("a", "b"), cluster.effects());
        until("the client has left", () -> first.connections() == 0);
    }

    @Test
    void deadAddressesMakeWayForALeaderThatKeepsMoving() throws Exception {
        serve(cluster.node(1), port);
        for (int move = 0; move < LeaderDiscovery.DISCOVERED_MAX + 2; move++) {
            try (NettyClientEndpoint leader = serve(cluster.node(2), 0)) {
                cluster.leads(2);
                until("the client finds the leader", () -> leader.connections() == 1);
            }
        }
    }

    @Test
    void restoreEndsCommandsInFlightAsUnknownAndOldMembersStayOut() throws Exception {
        NettyClientEndpoint old = serve(cluster.node(1), port);
        assertInstanceOf(Outcome.Done.class, execute("answered").get());
        cluster.node(1).loses = true;
        int before = cluster.node(1).submitted.get();
        CompletableFuture<Outcome> inFlight = execute("in flight");
        until("the command is sent", () -> cluster.node(1).submitted.get() > before);
        old.close();

        NettyClientEndpoint fresh = serve(restored.node(1), port);
        String detail = assertInstanceOf(Outcome.Unknown.class, inFlight.get()).detail();
        assertTrue(detail.contains("cluster restored has replaced cluster fake"), detail);
        assertInstanceOf(Outcome.Done.class, execute("later").get());
        assertEquals(List.of("later"), restored.effects());

        fresh.close();
        serve(cluster.node(1), otherPort);
        until(
                "the old member is refused",
                () -> client.execute(new byte[1], Duration.ofMillis(20))
                        .join()
                        .toString()
                        .contains("it belongs to cluster fake"));
    }

    @Test
    void aRivalOfTheSameNameGetsNoCommands() throws Exception {
        foundBothUnderOneName();
        NettyClientEndpoint first = serve(cluster.node(1), port);
        execute("a").get();
        serve(restored.node(1), otherPort);
        cluster.node(1).silentAboutReads = true;
        until(
                "the rival is refused",
                () -> client.query(ReadLevel.LOCAL, new byte[0], Duration.ofMillis(20))
                        .handle((result, failure) -> String.valueOf(failure))
                        .join()
                        .contains("it belongs to another cluster named fake"));
        execute("b").get();
        first.close();
        assertFalse(client.execute(new byte[1], Duration.ofMillis(100)).get() instanceof Outcome.Done);
        assertEquals(List.of("a", "b"), cluster.effects());
        assertEquals(List.of(), restored.effects());
    }

    @Test
    void aRestoreUnderTheSameNameIsFollowed() throws Exception {
        foundBothUnderOneName();
        restored.founding = new FoundingId(-2, 2);
        NettyClientEndpoint first = serve(cluster.node(1), port);
        execute("a").get();
        first.close();
        serve(restored.node(1), port);
        until("a command is applied", () -> execute("b").join() instanceof Outcome.Done);
        assertEquals(List.of("b"), restored.effects());
    }

    /** Its slots are higher, as in a busy cluster, so only its id shows that it began empty. */
    @Test
    void aClusterThatWasFoundedAgainGetsNoCommands() throws Exception {
        foundBothUnderOneName();
        NettyClientEndpoint first = serve(cluster.node(1), port);
        execute("a").get();
        first.close();
        serve(restored.node(1), port);

        until("the reason", () -> execute("b").join().toString().contains("another cluster, which began empty"));
        assertEquals(0, restored.node(1).submitted.get());
    }

    @Test
    void aClientThatConnectsBeforeTheFoundingLearnsOfIt() throws Exception {
        NettyClientEndpoint first = serve(cluster.node(1), port);
        client.awaitReady(TIMEOUT);
        foundBothUnderOneName();
        cluster.leads(1);
        execute("a").get();
        first.close();
        serve(restored.node(1), port);

        until("the reason", () -> execute("b").join().toString().contains("another cluster, which began empty"));
        assertEquals(List.of("a"), cluster.effects());
        assertEquals(0, restored.node(1).submitted.get());
    }

    /** A node of release 0.6.0 would never report its founding on that connection. */
    @Test
    void aNodeWithoutAFoundingIsNotUsedOnceTheClientKnowsOne() throws Exception {
        foundBothUnderOneName();
        restored.founding = FoundingId.NONE;
        NettyClientEndpoint first = serve(cluster.node(1), port);
        execute("a").get();
        first.close();
        serve(restored.node(1), port);

        until(
                "the reason",
                () -> client.execute(new byte[1], Duration.ofMillis(20))
                        .join()
                        .toString()
                        .contains("it has no data of cluster fake"));
        assertEquals(0, restored.node(1).submitted.get());
    }

    private void foundBothUnderOneName() {
        restored.name = cluster.name;
        cluster.founding = new FoundingId(1, 1);
        restored.founding = new FoundingId(2, 2);
    }

    @Test
    void aClusterIsLeftOnlyAfterALongTimeWithoutALeader() {
        ClusterChoice choice = new ClusterChoice(ClientSettings.DEFAULT_LEADERLESS_MILLIS_MIN);
        choice.changeTo("a");
        assertTrue(choice.mayChangeTo("b", 0));
        choice.onLeaderKnown(0);
        assertFalse(choice.mayChangeTo("b", ClientSettings.DEFAULT_LEADERLESS_MILLIS_MIN - 1));
        assertTrue(choice.mayChangeTo("b", ClientSettings.DEFAULT_LEADERLESS_MILLIS_MIN));
    }

    @Test
    void addressOfAFormerLeaderIsDroppedWhenItStaysDead() throws Exception {
        String dead = HOST + ":" + Ports.free();
        cluster.node(2).advertiseClientAddress(dead);
        cluster.leads(2);
        cluster.node(1).silentAboutReads = true;
        serve(cluster.node(1), port);
        try (PaxosClient impatient = PaxosClient.builder()
                .address(HOST, port)
                .connectTimeout(Duration.ofMillis(400))
                .silenceTimeout(Duration.ofMillis(200))
                .connect()) {
            Supplier<String> addresses = () -> impatient
                    .query(ReadLevel.LOCAL, new byte[0], Duration.ofMillis(10))
                    .handle((result, failure) -> failure.getMessage())
                    .join();
            until("the address is tried", () -> addresses.get().contains(dead));
            cluster.leads(1);
            until("the address is dropped", () -> !addresses.get().contains(dead));
        }
    }

    private NettyClientEndpoint serve(SessionGateway node, int at) throws IOException {
        NettyClientEndpoint endpoint =
                NettyClientEndpoint.on(HOST, at).gateway(node).start();
        endpoints.add(endpoint);
        return endpoint;
    }

    private CompletableFuture<Outcome> execute(String command) {
        return client.execute(command.getBytes(StandardCharsets.US_ASCII), TIMEOUT);
    }
}
