// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.NodeBuilder;
import io.paxos.NodeStartException;
import io.paxos.NodeStatus;
import io.paxos.PaxosException;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.member.NettyExtensions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When empty nodes create a cluster. A declared port for clients puts these nodes "on a network". */
@Tag("slow")
class NewClusterTest {
    private static final Duration TIMEOUT = SocketNodes.TIMEOUT;

    /** Exceeds the wait before a founding, which is six maximum election timeouts. */
    private static final Duration FOUNDING_TIME = Duration.ofSeconds(3);

    private final List<PaxosServer> running = new ArrayList<>();
    private SocketNodes nodes;

    @TempDir
    private Path home;

    @BeforeEach
    void reservePorts() {
        nodes = new SocketNodes(home);
    }

    @AfterEach
    void stopAll() {
        running.forEach(PaxosServer::close);
        running.clear();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onANetworkOnlyTheFileCreatesAClusterAndOnlyOnce(boolean autoJoin) throws IOException {
        List<PaxosNode> first = startAll(true, node -> node.autoJoin(autoJoin));
        Path permit = nodes.directory(1).resolve("found");
        awaitReason(first.get(0), "run `touch " + permit + "` on n1");
        awaitReason(first.get(2), "run `touch found` in the data directory of n1");
        Files.createFile(nodes.directory(2).resolve("found"));
        awaitReason(first.get(1), "The file `found` has no effect here");
        assertCreatesNothing(first.get(0));

        Files.createFile(permit);
        first.forEach(node -> node.awaitReady(TIMEOUT));
        var _ = first.get(0).submitAndWait("payment".getBytes(UTF_8), TIMEOUT);
        until(
                "the files are deleted",
                () -> Files.notExists(permit)
                        && Files.notExists(nodes.directory(2).resolve("found")));
        stopAll();

        List<PaxosNode> unmounted = SocketNodes.ALL.stream()
                .map(number ->
                        start(number, true, node -> node.autoJoin(autoJoin).directory(home.resolve("empty" + number))))
                .toList();
        awaitReason(unmounted.get(0), "If the cluster has run before, mount its disks");
        assertCreatesNothing(unmounted.get(0));
        stopAll();

        startAll(true, node -> node.autoJoin(autoJoin)).forEach(node -> node.awaitReady(TIMEOUT));
    }

    @Test
    void aFileThatACrashHasLeftIsDeleted() throws IOException {
        Path permit = Files.createDirectories(nodes.directory(1)).resolve("found");
        for (int start = 0; start < 2; start++) {
            Files.createFile(permit);
            start(1, true, node -> node.voters("n1")).awaitReady(TIMEOUT);
            until("the file is deleted", () -> Files.notExists(permit));
            stopAll();
        }
    }

    @Test
    void anExplicitSettingKeepsItsMeaning() {
        UnaryOperator<NodeBuilder> refusing = node -> node.autoJoin(false).formatIfEmpty(false);
        var refused = assertThrows(NodeStartException.class, () -> start(1, true, refusing));
        assertTrue(refused.getMessage().contains("holds no log of a node"), refused::getMessage);

        startAll(true, node -> node.autoJoin(false).formatIfEmpty(true)).forEach(node -> node.awaitReady(TIMEOUT));
    }

    @Test
    void hostsOnANetworkWaitForTheFileToo() throws IOException {
        for (int number : SocketNodes.ALL) {
            running.add(PaxosHost.<StateMachine>builder(_ -> Entry::command)
                    .cluster("shop")
                    .node(new NodeId(number))
                    .hosts("n1", "n2", "n3")
                    .groups(2)
                    .directory(nodes.directory(number))
                    .transport(transport(true))
                    .start());
        }
        Path permit = nodes.directory(1).resolve("found");
        awaitReason(running.getFirst(), "run `touch " + permit + "` on n1");
        assertCreatesNothing(running.getFirst());

        Files.createFile(permit);
        running.forEach(host -> host.awaitReady(TIMEOUT));
        until("the file is deleted", () -> Files.notExists(permit));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRunningLearnerPreventsANewCluster(boolean autoJoin) {
        nodes.ports.put(4, Ports.free());
        UnaryOperator<NodeBuilder> settings =
                node -> node.learners("n4").autoJoin(autoJoin).formatIfEmpty(true);
        PaxosNode learner = start(4, false, settings);
        List<PaxosNode> voters = startAll(false, settings);
        learner.awaitReady(TIMEOUT);
        voters.forEach(PaxosNode::close);

        List<PaxosNode> empty = SocketNodes.ALL.stream()
                .map(number ->
                        start(number, false, node -> settings.apply(node).directory(home.resolve("empty" + number))))
                .toList();

        awaitReason(empty.get(0), "n4 holds the data of an earlier cluster, so this node creates none");
        assertCreatesNothing(empty.get(0));
        assertTrue(learner.health().isLive());
    }

    @Test
    void aFounderWaitsForAListedLearnerThatConnectsLate() {
        nodes.ports.put(4, Ports.free());
        UnaryOperator<NodeBuilder> settings =
                node -> node.voters("n1").learners("n4").autoJoin(false).formatIfEmpty(true);
        PaxosNode founder = start(
                1, false, node -> settings.apply(node).electionTimeout(Duration.ofSeconds(3), Duration.ofSeconds(4)));

        assertThrows(PaxosException.class, () -> founder.awaitReady(Duration.ofSeconds(1)));
        assertEquals(NodeStatus.Role.FOUNDING, founder.status().role());
        start(4, false, settings).awaitReady(TIMEOUT);
    }

    @Test
    void twoOnlyVotersOfOneNameRefuseEachOtherAndNameTheAddress() {
        PaxosNode first = start(1, false, node -> node.voters("n1"));
        first.awaitReady(TIMEOUT);
        PaxosNode second = start(2, false, node -> node.voters("n2"));

        awaitReason(first, "[n2] belong to another cluster of the same name, so it refuses commands");
        awaitReason(second, "[n1] belong to another cluster of the same name, so it refuses commands");
        second.close();
        NettyTransport restarted = transport(false);
        running.add(nodes.nodeBuilder(2, restarted).voters("n2").start());

        awaitReason(first, "n2 at 127.0.0.1 belongs to another cluster of this name");
        awaitReason(running.getLast(), "uses the address 127.0.0.1:" + nodes.ports.get(1) + " of n1");
        awaitReason(running.getLast(), "so it refuses commands");
        assertFalse(restarted.isReachable(new NodeId(1)));
        assertEquals(0, NettyExtensions.of(restarted).counters().framesReceived());
    }

    @Test
    void anyAddressBeyondLoopbackMeansANetwork() {
        Map<UnaryOperator<NettyTransportBuilder>, Boolean> cases = Map.of(
                builder -> builder, true,
                builder -> builder.bind("localhost", 7101), true,
                builder -> builder.bind("0.0.0.0", 7101), false,
                builder -> builder.advertise("shop-1.shop", 7101), false,
                builder -> builder.peer(new NodeId(4), "192.0.2.4", 7101), false);

        cases.forEach((settings, isOnLoopback) -> {
            try (NettyTransport unstarted =
                    settings.apply(nodes.transportBuilder()).build()) {
                assertEquals(
                        isOnLoopback, NettyExtensions.of(unstarted).isOnLoopback(new NodeId(1)), unstarted::toString);
            }
        });
    }

    private NettyTransport transport(boolean isOnNetwork) {
        NettyTransport transport = nodes.transportBuilder().build();
        NettyExtensions.of(transport).useClientHost(isOnNetwork ? "0.0.0.0" : "127.0.0.1");
        return transport;
    }

    private PaxosNode start(int number, boolean isOnNetwork, UnaryOperator<NodeBuilder> settings) {
        NodeBuilder builder = nodes.nodeBuilder(number, transport(isOnNetwork))
                .electionTimeout(Duration.ofMillis(200), Duration.ofMillis(300))
                .heartbeat(Duration.ofMillis(40));
        PaxosNode node = settings.apply(builder).start();
        running.add(node);
        return node;
    }

    private List<PaxosNode> startAll(boolean isOnNetwork, UnaryOperator<NodeBuilder> settings) {
        return SocketNodes.ALL.stream()
                .map(number -> start(number, isOnNetwork, settings))
                .toList();
    }

    private static void awaitReason(PaxosServer server, String part) {
        until(
                "the health reports: " + part,
                () -> server.health().reasons().toString().contains(part));
    }

    private static void assertCreatesNothing(PaxosServer server) {
        assertThrows(PaxosException.class, () -> server.awaitReady(FOUNDING_TIME));
    }
}
