// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.transport.netty.client.SocketHosts.TIMEOUT;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.paxos.Outcome;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.FoundingId;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.Group;
import io.paxos.transport.netty.internal.wire.ClientMessage.Join;
import io.paxos.transport.netty.internal.wire.ClientMessage.Joined;
import io.paxos.transport.netty.internal.wire.ClientMessage.LeaderHint;
import io.paxos.transport.netty.internal.wire.ClientMessage.Routes;
import io.paxos.transport.netty.internal.wire.ClientMessage.RoutesWanted;
import io.paxos.transport.netty.internal.wire.GroupRoute;
import io.paxos.transport.netty.internal.wire.HostRoute;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Acts as a host whose answers arrive after the client has asked a newer question. */
@Tag("slow")
@Timeout(60)
class LateAnswersTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);
    private static final FoundingId FIRST = new FoundingId(1, 1);
    private static final FoundingId SECOND = new FoundingId(2, 2);
    private static final byte[] COMMAND = {1};
    private static final int LIMIT = 1 << 20;

    private ServerSocket server;
    private PaxosClient client;
    private WireClient host;

    @BeforeEach
    void connect() throws IOException {
        server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        client = PaxosClient.builder()
                .address(server.getInetAddress().getHostAddress(), server.getLocalPort())
                .timeout(TIMEOUT)
                .silenceTimeout(TIMEOUT) // This host answers no ping.
                .connect();
        host = new WireClient(server.accept());
        host.expect(ClientMessage.Hello.class);
        host.send(
                new Group(0),
                new ClientMessage.Welcome(5, "test", N1, LIMIT, 64, LIMIT, 64, 1_024, 0, LeaderHint.NONE),
                routes(1, route(1, FIRST)));
    }

    @AfterEach
    void close() throws IOException {
        client.close(Duration.ZERO);
        host.close();
        server.close();
    }

    private static GroupRoute route(int group, FoundingId founding) {
        return new GroupRoute(group, founding, 0, 0, List.of(N1, N2, N3), List.of(), group, null);
    }

    private static Routes routes(long revision, GroupRoute... groups) {
        List<HostRoute> hosts = List.of(new HostRoute(N1, null), new HostRoute(N2, null), new HostRoute(N3, null));
        return new Routes(revision, 0, hosts, List.of(groups));
    }

    /** Returns the client's next message of this type, and skips all others. */
    private <M extends ClientMessage> M next(Class<M> type) throws IOException {
        while (true) {
            ClientMessage message = host.expect(ClientMessage.class);
            if (type.isInstance(message)) {
                return type.cast(message);
            }
        }
    }

    private static Joined joined(FoundingId founding, NodeId leader) {
        return new Joined(founding, 64, 1_024, leader);
    }

    @Test
    void routesThatWereReadBeforeACallDoNotDenyItsGroup() throws IOException {
        CompletableFuture<Outcome> earlier = client.log(7).execute(COMMAND);
        long confirmation = 0;
        while (confirmation == 0) {
            confirmation = next(RoutesWanted.class).confirmation();
        }
        CompletableFuture<Outcome> later = client.log(8).execute(COMMAND);
        var _ = client.log(1).execute(COMMAND);
        assertEquals(new Join(FIRST), next(Join.class)); // Calls keep their order, so the later one is parked.

        host.send(new Routes(1, confirmation, List.of(), List.of()), routes(2, route(1, FIRST), route(8, SECOND)));

        assertEquals(
                "group 7 does not exist; it was deleted, or never created",
                assertInstanceOf(Outcome.Refused.class, earlier.join()).detail());
        assertFalse(later.isDone());
        assertEquals(new Join(SECOND), next(Join.class));
    }

    @Test
    void onlyTheFirstJoinedOfTheCurrentLogOpensALink() throws IOException, InterruptedException {
        PaxosClient group = client.log(1);
        var _ = group.execute(COMMAND);
        assertEquals(new Join(FIRST), next(Join.class));
        host.send(routes(2, route(1, SECOND)));
        assertEquals(new Join(SECOND), next(Join.class));

        host.send(new Group(1), joined(FIRST, N2), joined(SECOND, N1), joined(SECOND, N3));

        until("a leader is known", () -> group.leader().isPresent());
        assertEquals(Optional.of(N1), group.leader());
    }

    /** The host would reject the command as invalid, because it has reported the range on this connection. */
    @Test
    void aFencedKeyWaitsForNewerRoutesInsteadOfReturningToItsOldGroup() throws IOException {
        host.send(routes(2, new GroupRoute(1, FIRST, 0, 16_384, List.of(N1), List.of(), 1, null)));
        long revision = 0;
        while (revision < 2) {
            revision = next(RoutesWanted.class).knownRevision();
        }
        var _ = client.forKey("a").execute(COMMAND);
        assertEquals(new Join(FIRST), next(Join.class));
        host.send(new Group(1), joined(FIRST, N1));
        byte[] lowerHalf = GroupRange.settled(3, new HashSlotRange(0, 8_192)).encode();
        var fence = new SessionResult(2, SessionResult.Status.KEY_MOVED, new Position(9, 0), lowerHalf);

        host.send(new ClientMessage.Results(next(ClientMessage.Attach.class).session(), List.of(fence)));

        for (int polls = 0; polls < 20; ) { // They outlast the pause after a fence.
            ClientMessage message = host.expect(ClientMessage.class);
            assertFalse(message instanceof ClientMessage.Attach);
            polls += message instanceof RoutesWanted ? 1 : 0;
        }
        host.send(
                new Group(0),
                routes(
                        3,
                        new GroupRoute(1, FIRST, 0, 8_192, List.of(N1), List.of(), 1, null),
                        new GroupRoute(2, SECOND, 8_192, 8_192, List.of(N1), List.of(), 2, null)));
        assertEquals(new Join(SECOND), next(Join.class));
    }
}
