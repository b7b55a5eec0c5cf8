// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.MembershipChange;
import io.paxos.MembershipOutcome;
import io.paxos.NoLeaderException;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes over sockets, which know the address of at most one other node. */
@Tag("slow")
@Timeout(120)
class MovedClusterTest {
    private static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final NodeId FOUNDER = new NodeId(1);
    private static final byte[] EMPTY = {};

    private final List<Server> servers = new ArrayList<>();

    @TempDir
    private Path directory;

    private record Server(NodeId id, PaxosNode node, String address, NettyClientEndpoint endpoint) {
        void close() {
            endpoint.close();
            node.close();
        }

        PaxosClient connect() {
            return PaxosClient.builder()
                    .address(HOST, endpoint.localAddress().getPort())
                    .connect();
        }
    }

    private static final class CommandCount implements StateMachine {
        private byte count;

        @Override
        public byte[] apply(Entry entry) {
            return new byte[] {++count};
        }

        @Override
        public byte[] query(byte[] query) {
            return new byte[] {count};
        }
    }

    @AfterEach
    void close() {
        servers.forEach(Server::close);
    }

    @Test
    void clientsAndWatchesFollowTheClusterToOtherNodes() throws Exception {
        Server founder = start(1);
        Server second = start(2);
        Server third = start(3);
        BlockingQueue<Integer> counts = new LinkedBlockingQueue<>();
        try (PaxosClient client = founder.connect()) {
            client.watch(EMPTY, result -> counts.add((int) result.value()[0]));
            assertEquals(0, counts.take());
            founder.node.awaitReady(TIMEOUT);
            MembershipChange change = MembershipChange.from(
                            founder.node.status().membership())
                    .add(second.id, second.address)
                    .add(third.id, third.address)
                    .remove(FOUNDER);
            MembershipOutcome outcome =
                    founder.node.changeMembership(change, TIMEOUT).get();
            assertInstanceOf(MembershipOutcome.Done.class, outcome, outcome::toString);
            until("the founder knows of its removal", SessionGateway.of(founder.node.clients())::isRemoved);
            try (PaxosClient late = founder.connect()) {
                assertEquals(1, late.submitAndWait(EMPTY, TIMEOUT)[0]);
            }
            assertEquals(1, counts.take());

            founder.close();
            assertEquals(2, client.submitAndWait(EMPTY, TIMEOUT)[0]);
            assertEquals(2, counts.take());
        }
    }

    @Test
    void wipedFounderRefusesCommandsWhenItsGrownClusterConnects() throws Exception {
        Server founder = start(1);
        Server second = start(2);
        founder.node.awaitReady(TIMEOUT);
        MembershipChange grow =
                MembershipChange.from(founder.node.status().membership()).add(second.id, second.address);
        assertInstanceOf(
                MembershipOutcome.Done.class,
                founder.node.changeMembership(grow, TIMEOUT).get());
        founder.close();

        Server wiped = start(1, Integer.parseInt(founder.address.substring(HOST.length() + 1)));
        String rival = "[n2] belong to another cluster of the same name, so it refuses commands";
        until("the rival", () -> wiped.node.health().reasons().toString().contains(rival));
        assertFalse(wiped.node.health().isReady());
        assertThrows(NoLeaderException.class, () -> wiped.node.submitAndWait(EMPTY, TIMEOUT));
        assertTrue(second.node.health().isLive());
    }

    private Server start(int number) throws IOException {
        return start(number, 0);
    }

    /** Starts a node on an empty directory. */
    private Server start(int number, int port) throws IOException {
        NodeId id = new NodeId(number);
        boolean joins = !id.equals(FOUNDER);
        NettyTransportBuilder builder = NettyTransport.builder().bind(HOST, port);
        NettyTransport transport = (joins ? builder.peers("n1=" + servers.get(0).address) : builder).build();
        PaxosNode node = PaxosNode.builder()
                .cluster("moved")
                .node(id)
                .voters(List.of(FOUNDER))
                .join(joins)
                .directory(directory.resolve("server" + servers.size()))
                .formatIfEmpty(true)
                .transport(transport)
                .stateMachine(new CommandCount())
                .start();
        NettyClientEndpoint endpoint =
                NettyClientEndpoint.on(HOST, 0).gateway(node.clients()).start();
        Server server = new Server(
                id, node, TransportExtensions.of(transport).advertisedAddress().orElseThrow(), endpoint);
        servers.add(server);
        return server;
    }
}
