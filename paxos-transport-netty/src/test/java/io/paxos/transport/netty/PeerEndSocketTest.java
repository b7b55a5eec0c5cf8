// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.N1;
import static io.paxos.transport.netty.internal.member.Fixtures.N2;
import static io.paxos.transport.netty.internal.member.Fixtures.heartbeat;
import static io.paxos.transport.netty.internal.member.Fixtures.introduction;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.MessageFrame;
import io.paxos.message.Frame;
import io.paxos.transport.Introduction;
import io.paxos.transport.Transport;
import io.paxos.transport.netty.client.Proxy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the transport of n1 concludes about n2. Each connection can run through a proxy. */
class PeerEndSocketTest implements Transport.Receiver {
    /** Exceeds the time of all probes. */
    private static final long SETTLE_MILLIS = 500;

    private final int firstPort = Ports.free();
    private final int secondPort = Ports.free();
    private final List<Object> events = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> open = new ArrayList<>();

    @Override
    public void receive(Frame opaque) {
        var frame = (MessageFrame) opaque;
        events.add(frame);
    }

    @Override
    public void peerEnded(Introduction process) {
        events.add(process);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    private NettyTransport start(int number, int portOfN1, int portOfN2, Transport.Receiver receiver)
            throws IOException {
        return start(introduction(number, 3), portOfN1, portOfN2, receiver);
    }

    private NettyTransport start(Introduction self, int portOfN1, int portOfN2, Transport.Receiver receiver)
            throws IOException {
        NettyTransport transport = NettyTransport.builder()
                .peer(N1, "127.0.0.1", portOfN1)
                .peer(N2, "127.0.0.1", portOfN2)
                .build();
        open.add(transport);
        transport.start(self, receiver);
        return transport;
    }

    private Proxy proxyTo(int port) throws IOException {
        Proxy proxy = new Proxy(port);
        open.add(proxy);
        return proxy;
    }

    private static void awaitConnections(NettyTransport first, NettyTransport second) {
        until("both are connected", () -> first.isReachable(N2) && second.isReachable(N1));
    }

    private void assertNoReport() throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
        assertEquals(List.of(), events);
    }

    @Test
    void anEndedPeerIsReportedOnceAfterItsLastFrame() throws Exception {
        NettyTransport first = start(1, firstPort, secondPort, this);
        NettyTransport second = start(2, firstPort, secondPort, frame -> {});
        awaitConnections(first, second);
        MessageFrame last = heartbeat(2, 3, 1);
        second.send(N1, last);
        second.flush();
        until("the frame arrives", () -> events.contains(last));

        second.close();

        until("n1 reports n2", () -> events.size() > 1);
        TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
        awaitConnections(first, start(introduction(2, 4), firstPort, secondPort, frame -> {}));
        assertEquals(List.of(last, introduction(2, 3)), events);
    }

    @Test
    void aHigherBootProvesTheEndThroughAProxy() throws Exception {
        Proxy toSecond = proxyTo(secondPort);
        NettyTransport first = start(1, firstPort, toSecond.port(), this);
        NettyTransport second = start(2, firstPort, secondPort, frame -> {});
        awaitConnections(first, second);
        second.close();
        assertNoReport();

        start(introduction(2, 4), firstPort, secondPort, frame -> {});

        until("n1 reports n2", () -> !events.isEmpty());
        assertEquals(List.of(introduction(2, 3)), events);
    }

    @Test
    void resetsOfBothConnectionsAreNoEnd() throws Exception {
        Proxy toFirst = proxyTo(firstPort);
        Proxy toSecond = proxyTo(secondPort);
        NettyTransport first = start(1, firstPort, toSecond.port(), this);
        NettyTransport second = start(2, toFirst.port(), secondPort, frame -> {});
        awaitConnections(first, second);

        toFirst.cut();
        toSecond.cut();

        assertNoReport();
        awaitConnections(first, second);
    }

    @Test
    void aRefusalIsNoEndWhileThePeersOwnConnectionIsOpen() throws Exception {
        Proxy toSecond = proxyTo(secondPort);
        NettyTransport first = start(1, firstPort, toSecond.port(), this);
        NettyTransport second = start(2, firstPort, secondPort, frame -> {});
        awaitConnections(first, second);

        toSecond.close();

        until("the connection is lost", () -> !first.isReachable(N2));
        assertNoReport();
    }

    @Test
    void aProxyThatAcceptsAndClosesProvesNothing() throws Exception {
        NettyTransport first = start(1, firstPort, proxyTo(secondPort).port(), this);
        NettyTransport second = start(2, firstPort, secondPort, frame -> {});
        awaitConnections(first, second);

        second.close();

        until("the connection is lost", () -> !first.isReachable(N2));
        assertNoReport();
    }

    @Test
    void aPeerWhoseThreadIsSlowIsNoCongestedLink() throws Exception {
        AtomicInteger received = new AtomicInteger();
        NettyTransport first = start(1, firstPort, secondPort, this);
        NettyTransport second = start(2, firstPort, secondPort, frame -> {
            received.incrementAndGet();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(150));
        });
        awaitConnections(first, second);

        for (int sent = 1; sent <= 12; sent++) { // Each frame and its ping arrive while the last frame blocks n2.
            int count = sent;
            first.send(N2, heartbeat(1, 3, sent));
            first.flush();
            until("n2 takes the frame", () -> received.get() == count);
        }

        assertEquals(Map.of(), first.congestedPeers());
    }
}
