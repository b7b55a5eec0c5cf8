// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.ReadLevel;
import io.paxos.ReadRefusal;
import io.paxos.internal.facade.ReadReceiver;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.guard.MemoryBudget;
import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Many clients share a small memory budget. The test moves their bytes, and runs the periodic checks. */
class EndpointMemoryTest {
    private static final int LIMIT = 1 << 20;
    private static final int FRAME_BYTES = 256 << 10;
    private static final int CLIENTS = 40;
    private static final byte[] LARGE = new byte[100_000];
    private static final byte[] SMALL = new byte[1];

    private final Node node = new Node();
    private final EndpointContext endpoint = EmbeddedClient.newEndpoint(
            node, new EndpointLimits(99, 2, 64, 4_096, 64, FRAME_BYTES, 8 << 20, 3_000, 1, LIMIT));
    private final MemoryBudget memory = endpoint.memory;
    private final List<Client> clients = new ArrayList<>();
    private long peakBytes;

    /** Answers an empty query with a large result, and any other query with a small one. */
    private static final class Node extends SilentGateway {
        private final List<SessionReceiver> receivers = new ArrayList<>();

        @Override
        public void read(ReadLevel level, List<byte[]> queries, long timeoutMillis, ReadReceiver receiver) {
            for (int i = 0; i < queries.size(); i++) {
                receiver.answered(i, queries.get(i).length == 0 ? LARGE : SMALL, 1, 0);
            }
        }

        @Override
        public void attach(SessionId session, long boot, SessionReceiver receiver) {
            receivers.add(receiver);
            receiver.attached(
                    2, List.of(new SessionResult(1, SessionResult.Status.APPLIED, new Position(1, 0), LARGE)));
        }
    }

    private record Client(EmbeddedClient connection, ByteBuffer unsent, List<ReadAnswer> answers) {}

    @AfterEach
    void closedClientsHoldNothing() {
        clients.forEach(client -> client.connection.close());
        assertEquals(0, memory.bytes());
        assertEquals(0, endpoint.queuedResultBytes.get());
    }

    @Test
    void unreadAnswersStayWithinTheBudget() {
        for (int i = 0; i < CLIENTS; i++) {
            connect(reads(20, new byte[0])).connection.stopReading();
        }

        assertOthersAreServedWhileStalledClientsAreClosed();
    }

    @Test
    void unfinishedFramesStayWithinTheBudget() {
        for (int i = 0; i < CLIENTS; i++) {
            connect(reads(2, LARGE)).unsent.limit(2 * LARGE.length);
        }

        assertOthersAreServedWhileStalledClientsAreClosed();
    }

    private void assertOthersAreServedWhileStalledClientsAreClosed() {
        run();
        assertTrue(memory.bytes() > LIMIT, "the clients hold only " + memory.bytes());
        Client small = connect(reads(1, SMALL));
        run();
        assertEquals(1, small.answers.size(), "a small read waits for no check");

        Client large = connect(reads(2, new byte[0]));
        checkUntil(() -> large.answers.size() == 2 && memory.bytes() <= LIMIT);

        assertTrue(peakBytes <= 2 * LIMIT, "peak: " + peakBytes);
        assertTrue(memory.closedClients() > 0 && small.connection.isOpen() && large.connection.isOpen());
    }

    @Test
    void clientsThatReadGetEveryAnswerOnce() {
        for (int i = 0; i < CLIENTS; i++) {
            connect(reads(2, i % 2 == 0 ? LARGE : new byte[0]));
        }

        checkUntil(() -> clients.stream().allMatch(client -> client.answers.size() >= 2));

        for (Client client : clients) {
            assertEquals(
                    List.of("1 ANSWERED", "2 ANSWERED"),
                    client.answers.stream()
                            .map(answer -> answer.id() + " " + answer.status())
                            .toList());
        }
        assertTrue(peakBytes > LIMIT && peakBytes <= 2 * LIMIT, "peak: " + peakBytes);
        assertEquals(0, memory.closedClients());
    }

    @Test
    void largeWatchesAreRefusedBeforeTheyFillTheBudget() {
        List<ReadRefusal> refusals = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            Client client = connect(new ClientMessage.Subscribe(1, LARGE));
            checkUntil(() -> !client.answers.isEmpty());
            refusals.add(client.answers.get(0).status().refusal());
        }

        assertEquals(null, refusals.get(0));
        assertEquals(ReadRefusal.OVERLOADED, refusals.get(9));
        assertTrue(memory.bytes() < LIMIT);
    }

    @Test
    void unreadResultsOfSessionsCloseTheirClientsOnceTheBudgetIsExhausted() {
        for (int i = 1; i <= CLIENTS; i++) {
            connect(new ClientMessage.Attach(new SessionId(0, i), 1)).connection.stopReading();
        }

        run();

        assertTrue(peakBytes <= 2 * LIMIT + 2 * LARGE.length, "peak: " + peakBytes);
        assertTrue(memory.closedClients() > 0);
    }

    @Test
    void resultsThatOutrunTheEventLoopAreBoundedAndLeaveSpaceForOthers() {
        Client flooding = connect(new ClientMessage.Attach(new SessionId(0, 1), 1));
        Client other = connect(new ClientMessage.Attach(new SessionId(0, 2), 1));
        run();

        node.receivers.get(0).results(results(2, 61, LARGE));
        node.receivers.get(0).results(results(62, 62, SMALL));
        node.receivers.get(1).results(results(2, 2, LARGE));

        assertEquals("+".repeat(2 * LIMIT / LARGE.length + 1) + "-".repeat(39) + "+", receivedResults(flooding));
        assertEquals("+", receivedResults(other));
        node.receivers.get(0).results(results(63, 64, LARGE));
        assertEquals("++", receivedResults(flooding), "sent results free their space");
    }

    @Test
    void queuedResultsOfAllClientsShareOneCapacity() {
        for (int i = 1; i <= CLIENTS; i++) {
            connect(new ClientMessage.Attach(new SessionId(0, i), 1));
        }
        run();

        node.receivers.forEach(receiver -> receiver.results(results(2, 61, LARGE)));

        assertEquals((4L * LIMIT / LARGE.length + 1) * LARGE.length, endpoint.queuedResultBytes.get());
    }

    private static List<SessionResult> results(long first, long last, byte[] result) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(sequence ->
                        new SessionResult(sequence, SessionResult.Status.APPLIED, new Position(sequence, 0), result))
                .toList();
    }

    /** Returns a plus for each result that has its bytes, and a minus for each other one. */
    private static String receivedResults(Client client) {
        StringBuilder signs = new StringBuilder();
        for (ClientMessage message : client.connection.received()) {
            if (message instanceof ClientMessage.Results frame) {
                frame.results()
                        .forEach(each -> signs.append(each.status() == SessionResult.Status.APPLIED ? '+' : '-'));
            }
        }
        return signs.toString();
    }

    private static ClientMessage reads(int count, byte[] query) {
        return new ClientMessage.Reads(LongStream.rangeClosed(1, count)
                .mapToObj(id -> new ReadRequest(id, ReadLevel.LOCAL, 1_000, query))
                .toList());
    }

    private Client connect(ClientMessage message) {
        Client client = new Client(
                new EmbeddedClient(endpoint, ClientCodec.VERSION_MAX, FRAME_BYTES),
                ByteBuffer.wrap(ClientCodec.encode(message)),
                new ArrayList<>());
        clients.add(client);
        return client;
    }

    private void checkUntil(BooleanSupplier condition) {
        for (int checks = 0; !condition.getAsBoolean(); checks++) {
            assertTrue(checks < 200, "the clients hold " + memory.bytes());
            run();
            memory.check();
        }
    }

    /** Gives each client enough steps to send a whole frame. */
    private void run() {
        for (int step = 0; step < 32; step++) {
            for (Client client : clients) {
                client.connection.offer(client.unsent);
                for (ClientMessage message : client.connection.received()) {
                    if (message instanceof ClientMessage.Answers answers) {
                        client.answers.addAll(answers.answers());
                    }
                }
                peakBytes = Math.max(peakBytes, memory.bytes());
            }
        }
    }
}
