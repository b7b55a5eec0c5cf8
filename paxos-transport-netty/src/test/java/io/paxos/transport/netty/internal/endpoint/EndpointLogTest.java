// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Position;
import io.paxos.transport.netty.internal.guard.MemoryAccount;
import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.Fetch;
import io.paxos.transport.netty.internal.wire.ClientMessage.Locate;
import io.paxos.transport.netty.internal.wire.ClientMessage.LogStatus;
import io.paxos.transport.netty.internal.wire.ClientMessage.Page;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the limits of an endpoint that serves its log, in virtual time. */
class EndpointLogTest {
    private static final int LIMIT = 32 << 20;
    private static final int FRAME_BYTES = 4_096;

    private final ListGateway node = new ListGateway();
    private final EndpointContext endpoint = EmbeddedClient.newEndpoint(
            node, new EndpointLimits(99, 2, 64, 4_096, 64, 1 << 16, 8 << 20, 3_000, 1, LIMIT));
    private final List<EmbeddedClient> clients = new ArrayList<>();

    @AfterEach
    void closedClientsHoldNothing() {
        clients.forEach(EmbeddedClient::close);
        assertEquals(0, endpoint.memory.bytes());
        assertEquals(List.of(), node.watchers);
    }

    private EmbeddedClient connect(int version, int frameBytesMax) {
        EmbeddedClient client = new EmbeddedClient(endpoint, version, frameBytesMax);
        clients.add(client);
        return client;
    }

    private EmbeddedClient connect() {
        return connect(ClientCodec.VERSION_MAX, FRAME_BYTES);
    }

    private static Page onlyPage(List<ClientMessage> received) {
        assertEquals(1, received.size(), received::toString);
        return assertInstanceOf(Page.class, received.get(0));
    }

    private static List<Long> slotsOf(Page page) {
        return page.entries().stream().map(entry -> entry.position().slot()).toList();
    }

    @Test
    void idleFetchWaitsInTheEndpointUntilASlotIsApplied() {
        EmbeddedClient client = connect();
        assertEquals(List.of(), node.watchers);
        for (long slot = 1; slot <= 3; slot++) {
            client.send(new Fetch(slot, new Position(slot, 0), 5_000));
            assertEquals(List.of(), client.receivedWithin(500));
            assertTrue(endpoint.memory.bytes() < MemoryAccount.SMALL_BYTES);
            node.append(1);
            assertEquals(List.of(slot), slotsOf(onlyPage(client.received())));
        }
        assertEquals(1 + 3, node.reads);
        client.receivedWithin(AppliedSlotWatch.LINGER_MILLIS);
        assertEquals(List.of(), node.watchers);
    }

    @Test
    void fetchInsideTheNextSlotIsCheckedBeforeItWaits() {
        EmbeddedClient client = connect();
        client.send(new Fetch(1, Position.FIRST, 5_000));
        assertEquals(List.of(), client.receivedWithin(100));
        client.send(new Fetch(2, new Position(1, 5), 5_000));
        client.receivedWithin(100);
        assertEquals(2, node.reads);
    }

    @Test
    void emptyPageEndsTheWait() {
        EmbeddedClient client = connect();
        client.send(new Fetch(7, Position.FIRST, 300));
        assertEquals(List.of(), client.receivedWithin(299));
        assertEquals(List.of(Page.at(7, Position.FIRST).withLog(ListGateway.LOG_ID)), client.receivedWithin(1));
    }

    @Test
    void eventsCountTowardsTheFrame() {
        node.append(1, List.of(new byte[2_500], new byte[1]));
        node.append(1, List.of(new byte[2_500]));
        EmbeddedClient current = connect();
        current.send(new Fetch(1, Position.FIRST, 0));

        assertEquals(List.of(2), eventCountsOf(onlyPage(current.received())));
    }

    private static List<Integer> eventCountsOf(Page page) {
        return page.entries().stream().map(entry -> entry.events().size()).toList();
    }

    @Test
    void pageIsCutToTheFrameButKeepsOneEntry() {
        List.of(2_000, 1_941, 0, 9_000, 1).forEach(node::append);
        EmbeddedClient client = connect();
        List<List<Long>> pages = new ArrayList<>();
        for (Position from = Position.FIRST; from.slot() <= 5; ) {
            client.send(new Fetch(1, from, 0));
            Page page = onlyPage(client.received());
            assertEquals(from.slot() == 1, ClientCodec.encodedLength(page) == FRAME_BYTES);
            pages.add(slotsOf(page));
            from = page.next();
        }
        assertEquals(List.of(List.of(1L, 2L), List.of(3L), List.of(4L), List.of(5L)), pages);
    }

    @Test
    void seventeenthOpenRequestIsRefused() {
        EmbeddedClient client = connect();
        for (int id = 1; id <= 17; id++) {
            client.send(new Fetch(id, Position.FIRST, 5_000));
            client.send(new Locate(100 + id, true));
        }
        assertEquals(
                List.of(
                        Page.failed(
                                17,
                                LogStatus.OVERLOADED,
                                "n1 allows 16 open fetches per connection; wait for earlier answers"),
                        Page.failed(
                                117,
                                LogStatus.OVERLOADED,
                                "n1 has too many open requests about its log; wait for earlier answers")),
                client.received());
    }

    @Test
    void nodeGetsFewReadsAtOnceAndTheirMemoryIsCountedFirst() {
        node.append(1);
        node.isSlow = true;
        for (int i = 0; i < 20; i++) {
            connect().send(new Fetch(i, Position.FIRST, 0));
        }
        assertEquals(PageBudget.READS_MAX, node.reads);
        assertEquals(PageBudget.READS_MAX, endpoint.memory.bytes() >> 20);
        int answers = 0;
        while (!node.slowReads.isEmpty()) {
            node.slowReads.remove().run();
            for (EmbeddedClient client : clients) {
                answers += client.received().size();
            }
            assertTrue(node.slowReads.size() <= PageBudget.READS_MAX);
        }
        assertEquals(20, answers);
    }

    @Test
    void stalledReadersUseHalfOfTheMemoryAndAreClosedForOthers() {
        node.append(1 << 20);
        for (int i = 0; i < 20; i++) {
            EmbeddedClient stalled = connect();
            stalled.stopReading();
            for (int id = 0; id < Fetch.OPEN_MAX; id++) {
                stalled.send(new Fetch(id, Position.FIRST, 0));
            }
            stalled.received();
        }
        EmbeddedClient healthy = connect();
        healthy.send(new Fetch(1, Position.FIRST, 0));
        assertEquals(List.of(), healthy.received());
        assertEquals(15, node.reads);
        assertTrue(endpoint.memory.bytes() <= LIMIT / 2);

        clients.subList(0, 20).forEach(stalled -> stalled.receivedWithin(EndpointFetches.PROGRESS_CHECK_MILLIS));
        assertEquals(List.of(1L), slotsOf(onlyPage(healthy.received())));
        assertEquals(6, endpoint.memory.closedClients());
    }

    @Test
    void fetchContinuesWhenAClosedClientReleasesTheMemory() {
        node.append(1);
        EmbeddedClient reader = connect();
        EmbeddedClient stalled = connect();
        stalled.stopReading();
        node.append(LIMIT + 1);
        stalled.send(new Fetch(1, new Position(2, 0), 0));
        stalled.received();
        reader.send(new Fetch(1, Position.FIRST, 0));
        assertEquals(List.of(), reader.received());

        stalled.close();
        assertEquals(List.of(1L), slotsOf(onlyPage(reader.received())));
    }
}
