// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static io.paxos.transport.netty.internal.member.Fixtures.N1;
import static io.paxos.transport.netty.internal.member.Fixtures.N2;
import static io.paxos.transport.netty.internal.member.Fixtures.concat;
import static io.paxos.transport.netty.internal.member.Fixtures.encoded;
import static io.paxos.transport.netty.internal.member.Fixtures.greeting;
import static io.paxos.transport.netty.internal.member.Fixtures.heartbeat;
import static io.paxos.transport.netty.internal.member.Fixtures.hello;
import static io.paxos.transport.netty.internal.member.Fixtures.introduction;
import static io.paxos.transport.netty.internal.member.Fixtures.lines;
import static io.paxos.transport.netty.internal.member.Fixtures.listenTo;
import static io.paxos.transport.netty.internal.member.Fixtures.stopListening;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.internal.message.MessageFrame;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.RawConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The transport of a host, over sockets. */
@Timeout(60)
class CarryGroupsTest {
    private static final String LOOPBACK = "127.0.0.1";

    private final ListAppender<ILoggingEvent> log = listenTo(NettyTransport.class);
    private final List<NettyTransport> opened = new ArrayList<>();
    private final List<MessageFrame> received = new CopyOnWriteArrayList<>();
    private final int[] ports = {0, Ports.free(), Ports.free()};

    @AfterEach
    void close() {
        opened.forEach(NettyTransport::close);
        stopListening(NettyTransport.class, log);
    }

    private NettyTransport start(int number, boolean isHost) throws IOException {
        NettyTransport transport = NettyTransport.builder()
                .bind(LOOPBACK, ports[number])
                .peer(new NodeId(3 - number), LOOPBACK, ports[3 - number])
                .build();
        opened.add(transport);
        if (isHost) {
            transport.carryGroups();
        }
        transport.start(introduction(number, 1), arriving -> received.add((MessageFrame) arriving));
        return transport;
    }

    /** A replica has its own incarnation and boot. */
    private static MessageFrame frameOfGroup(int group, int node) {
        MessageFrame frame = heartbeat(node, 1, 1);
        MemberId replica = new MemberId(new NodeId(node), new Incarnation(99));
        return new MessageFrame(frame.founding(), group, replica, 7, frame.message());
    }

    @Test
    void hostsExchangeTheFramesOfTheirReplicas() throws IOException {
        start(1, true);
        NettyTransport second = start(2, true);
        until("connected", () -> second.isReachable(N1));
        second.send(N1, frameOfGroup(7, 2));
        second.flush();
        until("received", () -> received.equals(List.of(frameOfGroup(7, 2))));
    }

    @Test
    void hostAndNodeWithOneLogRefuseEachOther() throws IOException {
        NettyTransport host = start(1, true);
        NettyTransport node = start(2, false);
        until(
                "both refuse",
                () -> Stream.of("n1: ", "n2: ")
                        .allMatch(name -> lines(log).stream()
                                .anyMatch(line -> line.startsWith(name) && line.contains("groups"))));
        assertFalse(host.isReachable(N2));
        assertFalse(node.isReachable(N1));
        assertEquals(ControlFrame.Reason.OTHER_GROUP, reasonOfRefusal(1, greeting(2, 1)));
        assertEquals(
                ControlFrame.Reason.OTHER_GROUP,
                reasonOfRefusal(
                        2, greeting(1, 1).addressedTo(N2, Announcement.NONE).asHost()));
    }

    private ControlFrame.Reason reasonOfRefusal(int number, HandshakeInfo greeting) throws IOException {
        try (RawConnection peer = RawConnection.to(ports[number], null)) {
            return assertInstanceOf(ControlFrame.Refusal.class, peer.exchange(hello(greeting)))
                    .reason();
        }
    }

    @Test
    void frameOfAGroupFromAnotherNodeClosesTheConnection() throws IOException {
        start(1, true);
        assertClosedAfter(greeting(2, 1).asHost(), frameOfGroup(7, 2), frameOfGroup(7, 3));
    }

    @Test
    void frameOfGroupZeroMustStillMatchTheWholeHello() throws IOException {
        start(1, true);
        assertClosedAfter(greeting(2, 1).asHost(), heartbeat(2, 1, 1), frameOfGroup(0, 2));
    }

    @Test
    void nodeWithOneLogAcceptsNoFrameOfAGroup() throws IOException {
        start(1, false);
        assertClosedAfter(greeting(2, 1), heartbeat(2, 1, 1), frameOfGroup(7, 2));
    }

    private void assertClosedAfter(HandshakeInfo greeting, MessageFrame valid, MessageFrame invalid)
            throws IOException {
        try (RawConnection peer = RawConnection.to(ports[1], null)) {
            assertInstanceOf(ControlFrame.Welcome.class, peer.exchange(concat(hello(greeting), encoded(valid))));
            until("the valid frame has arrived", () -> !received.isEmpty());
            ControlFrame answer = peer.exchange(concat(encoded(invalid), encoded(valid)));
            while (answer != null) {
                answer = peer.exchange(new byte[0]);
            }
        }
        assertEquals(List.of(valid), received);
    }
}
