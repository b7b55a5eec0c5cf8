// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import static io.paxos.transport.netty.client.SocketHosts.HANG;
import static io.paxos.transport.netty.client.SocketHosts.TIMEOUT;
import static io.paxos.transport.netty.client.SocketHosts.answer;
import static io.paxos.transport.netty.client.SocketHosts.bytesOf;
import static io.paxos.transport.netty.client.SocketHosts.increment;
import static io.paxos.transport.netty.client.SocketHosts.numberOf;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.Watch;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.RemoteReadException;
import io.paxos.transport.netty.client.SocketHosts;
import io.paxos.transport.netty.client.WireClient;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.Group;
import io.paxos.transport.netty.internal.wire.ClientMessage.Join;
import io.paxos.transport.netty.internal.wire.ClientMessage.NotHosted;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients of one cluster with three hosts. Each test uses its own groups. */
@Tag("slow")
@Timeout(120)
class GroupClientTest {
    private static final byte[] ONE = bytesOf(1);
    private static final ClientMessage.Hello HELLO = new ClientMessage.Hello(1, 5, 1 << 20, "", "test");
    private static final AtomicInteger LAST_GROUP = new AtomicInteger(100);

    private static SocketHosts hosts;

    @BeforeAll
    static void start(@TempDir Path root) throws IOException {
        hosts = new SocketHosts(root, 3, 3, 3).start(endpoint -> endpoint.readsMax(16));
    }

    @AfterAll
    static void stop() {
        hosts.close();
    }

    private static int newGroup() {
        int group = LAST_GROUP.incrementAndGet();
        hosts.host(1).createGroupIfAbsent(group, TIMEOUT).join();
        return group;
    }

    private static String refusalOf(PaxosClient client) throws InterruptedException {
        Outcome.Refused refused = assertInstanceOf(Outcome.Refused.class, client.executeAndWait(ONE, TIMEOUT));
        assertEquals(Outcome.Reason.INVALID, refused.reason());
        return refused.detail();
    }

    private static void assertFailsPermanently(String text, CompletableFuture<?> call) {
        RemoteReadException failure = assertInstanceOf(
                RemoteReadException.class,
                assertThrows(CompletionException.class, call::join).getCause());
        assertEquals(text, failure.getMessage());
        assertFalse(failure.isTransient());
    }

    private static void assertAllCallsFail(String text, PaxosClient client) throws InterruptedException {
        assertEquals(text, refusalOf(client));
        assertFailsPermanently(text, client.query(ReadLevel.LOCAL, ONE));
        assertFailsPermanently(text, client.watch(ONE, result -> {}).ended());
        assertFailsPermanently(text, client.reader().end());
        assertFailsPermanently(text, client.reader().release("billing"));
    }

    @Test
    void keysReachTheirGroupsInOrderFromTheFirstCallOn() {
        List<CompletableFuture<byte[]>> results = new ArrayList<>();
        try (PaxosClient client = hosts.connect(1)) {
            for (int i = 0; i < 1_000; i++) {
                results.add(client.forKey("key" + i).submit(ONE));
            }
            assertSame(client.forKey("{ann}:cart"), client.forKey("ann".getBytes(StandardCharsets.UTF_8)));
            assertSame(client.log(2), client.forKey("ann").log(2));
        }
        long[] sums = new long[4];
        for (int i = 0; i < results.size(); i++) {
            int group = hosts.host(1).groupOf("key" + i);
            assertEquals(answer(group, ++sums[group]), numberOf(results.get(i).join()));
        }
    }

    @Test
    void groupServesTypedCommandsReadsWatchesAndItsLog() throws Exception {
        int number = newGroup();
        try (PaxosClient client = hosts.connect(2)) {
            PaxosClient group = client.log(number);
            group.awaitReady(TIMEOUT);
            AtomicLong watched = new AtomicLong();
            Watch watch = group.watch(ONE, result -> watched.set(numberOf(result.value())));

            assertEquals(
                    answer(number, 5),
                    Codecs.of(Codec.LONG, Codec.LONG).on(group).submit(5L).join());
            Position last = assertInstanceOf(Outcome.Done.class, group.executeAndWait(ONE, TIMEOUT))
                    .position();

            for (ReadLevel level : List.of(ReadLevel.LINEARIZABLE, ReadLevel.LEASED, ReadLevel.atLeast(last.slot()))) {
                assertEquals(
                        answer(number, 6),
                        numberOf(group.queryAndWait(level, ONE, TIMEOUT).value()));
            }
            for (ReadLevel level : List.of(ReadLevel.LOCAL, ReadLevel.notOlderThan(TIMEOUT))) {
                long sum = numberOf(group.queryAndWait(level, ONE, TIMEOUT).value()) - answer(number, 0);
                assertTrue(Set.of(0L, 5L, 6L).contains(sum), "sum " + sum);
            }
            until("the watch has the sum", () -> watched.get() == answer(number, 6));
            until("the leader is known", () -> group.leader().isPresent());
            assertEquals(
                    last,
                    group.reader().readAndWait(last, TIMEOUT).entries().get(0).position());
            assertEquals(
                    hosts.host(1).layout().group(number).orElseThrow().founding(),
                    group.reader().logId().join());
            until(
                    "all voters hold the log",
                    () -> group.reader().hold("billing", last).join().missed().isEmpty());

            group.close();
            assertEquals(answer(number, 7), increment(group));
            client.close(TIMEOUT);
            watch.ended().join();
            assertEquals(
                    Outcome.Reason.CLOSED, ((Outcome.Refused) group.execute(ONE).join()).reason());
        }
    }

    @Test
    void allGroupsShareOneConnectionToEachHost() throws InterruptedException {
        until("earlier clients have left", () -> connections().equals(List.of(0, 0, 0)));
        int port = hosts.endpoint(2).localAddress().getPort();
        try (PaxosClient client = hosts.connect(1, builder -> builder.address("localhost", port))) {
            for (int group = 1; group <= 3; group++) {
                client.log(group).queryAndWait(ReadLevel.LINEARIZABLE, ONE, TIMEOUT);
            }
            until("one connection to each host", () -> connections().equals(List.of(1, 1, 1)));
        }
    }

    private static List<Integer> connections() {
        return Stream.of(1, 2, 3)
                .map(host -> hosts.endpoint(host).connections())
                .toList();
    }

    @Test
    void parentRefusesItsOwnCalls() throws InterruptedException {
        try (PaxosClient client = hosts.connect(1)) {
            assertAllCallsFail("this cluster has groups; call forKey or group", client);
            client.awaitReady(TIMEOUT);
            assertEquals(Optional.empty(), client.leader());
            assertThrows(IllegalArgumentException.class, () -> client.log(0));
        }
    }

    @Test
    void unknownAndDeletedGroupsFailAtOnceAndANewGroupWorksAtOnce() throws InterruptedException {
        try (PaxosClient client = hosts.connect(3)) {
            int number = LAST_GROUP.get() + 1;
            String unknown = "group " + number + " does not exist; it was deleted, or never created";
            assertAllCallsFail(unknown, client.log(number));

            assertEquals(answer(number, 1), increment(client.log(newGroup())));
            Watch watch = client.log(number).watch(ONE, result -> {});
            until("the watch is connected", watch::isConnected);

            hosts.host(1).deleteGroup(number, TIMEOUT).join();
            assertFailsPermanently("group " + number + " was deleted", watch.ended());
            assertEquals(unknown, refusalOf(client.log(number)));
        }
    }

    @Test
    void stalledGroupDoesNotBlockTheOthers() throws InterruptedException {
        int stalled = newGroup();
        int healthy = newGroup();
        PaxosClient client =
                hosts.connect(1, builder -> builder.inFlightCommandsMax(64).answerTimeout(Duration.ofMillis(50)));
        increment(client.log(stalled));
        List<CompletableFuture<?>> blocked = new ArrayList<>();
        blocked.add(client.log(stalled).execute(bytesOf(HANG)));
        for (int i = 1; i < 64; i++) {
            blocked.add(client.log(stalled).execute(new byte[200_000]));
            blocked.add(client.log(stalled).query(ReadLevel.atLeast(1_000), ONE));
        }
        assertEquals(
                Outcome.Reason.OVERLOADED,
                ((Outcome.Refused) client.log(stalled).execute(ONE).join()).reason());

        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(500); // the client repeats its reads meanwhile
        for (int sum = 1; System.nanoTime() < end; sum++) {
            assertEquals(answer(healthy, sum), numberOf(client.log(healthy).submitAndWait(ONE, Duration.ofSeconds(5))));
        }
        assertTrue(blocked.stream().noneMatch(CompletableFuture::isDone));
        client.close(Duration.ZERO);
    }

    @Test
    void answerNeverReachesTheReadOfAnotherGroup() {
        List<Integer> groups = List.of(newGroup(), newGroup());
        try (PaxosClient client = hosts.connect(1)) {
            groups.forEach(group -> increment(client.log(group)));
            List<CompletableFuture<ReadResult<byte[]>>> answers = new ArrayList<>();
            for (int i = 0; i < 400; i++) { // both groups use the same ids
                answers.add(client.log(groups.get(i % 2)).query(ReadLevel.LINEARIZABLE, ONE));
            }
            for (int i = 0; i < answers.size(); i++) {
                assertEquals(
                        answer(groups.get(i % 2), 1),
                        numberOf(answers.get(i).join().value()));
            }
        }
    }

    private static FoundingId foundingOf(int group) {
        return hosts.host(1).layout().group(group).orElseThrow().founding();
    }

    private static WireClient connectWire() throws IOException {
        WireClient wire = new WireClient(hosts.endpoint(1).localAddress(), HELLO);
        wire.expect(ClientMessage.Welcome.class);
        return wire;
    }

    @Test
    void hostDropsTheRequestsForAnotherFounding() throws IOException {
        try (WireClient wire = connectWire()) {
            wire.send(new Group(1), new Join(foundingOf(2)), new ClientMessage.Attach(new SessionId(0, 5), 1));
            assertEquals(new NotHosted(foundingOf(2)), wire.expect(1, NotHosted.class));
            wire.send(new Group(99), new Join(foundingOf(1)));
            assertEquals(new NotHosted(foundingOf(1)), wire.expect(99, NotHosted.class));
            wire.send(new ClientMessage.Ping(3));
            assertEquals(3, wire.expect(ClientMessage.Pong.class).nonce());
        }
    }

    @Test
    void placementAcceptsNoSession() throws IOException {
        try (WireClient wire = connectWire()) {
            wire.send(new ClientMessage.Attach(new SessionId(0, 5), 1));
            assertEquals(
                    new ClientMessage.Refusal(
                            ClientMessage.Reason.MISBEHAVED, "ATTACH without a group, but this cluster has groups"),
                    wire.expect(ClientMessage.Refusal.class));
        }
    }

    @Test
    void hostRefusesOlderClients() throws IOException {
        ClientMessage hello = new ClientMessage.Hello(1, 4, 1 << 20, "", "old");
        try (WireClient wire = new WireClient(hosts.endpoint(1).localAddress(), hello)) {
            assertEquals(
                    new ClientMessage.Refusal(
                            ClientMessage.Reason.VERSION,
                            "the client has protocol version 4, but this node needs 5; upgrade the client to 0.6.0 or later"),
                    wire.expect(ClientMessage.Refusal.class));
        }
    }
}
