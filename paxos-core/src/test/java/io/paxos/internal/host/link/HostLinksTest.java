// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.base.jvm.Pass;
import io.paxos.internal.host.HostParts;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import io.paxos.transport.Transport;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostLinksTest {
    private static final FoundingId OWN = new FoundingId(1, 1);
    private static final MemberId SENDER = new MemberId(new NodeId(2), new Incarnation(2));

    private final HostLinks links = new HostParts().links;

    private static MessageFrame frame(int group, FoundingId founding, long number) {
        return new MessageFrame(founding, group, SENDER, 1, new Message.ProgressRequest(number));
    }

    private List<MessageFrame> start(Transport replica) throws IOException {
        List<MessageFrame> received = new ArrayList<>();
        replica.start(
                new Introduction(new ClusterId("test"), SENDER, 1), arriving -> received.add((MessageFrame) arriving));
        return received;
    }

    @Test
    void eachFrameOfABatchIsRoutedByItsOwnGroupAndFounding() throws IOException {
        List<MessageFrame> first = start(links.replicaTransport(1, OWN));
        Transport closing = links.replicaTransport(2, OWN);
        List<MessageFrame> second = start(closing);

        links.receive(List.of(
                frame(1, OWN, 1),
                frame(1, new FoundingId(2, 2), 2),
                frame(1, OWN, 3),
                frame(2, OWN, 4),
                frame(3, OWN, 5)));
        closing.close();
        links.receive(List.of(frame(2, OWN, 6), frame(2, OWN, 7)));

        assertEquals(List.of(frame(0, OWN, 1), frame(0, OWN, 3)), first);
        assertEquals(List.of(frame(0, OWN, 4)), second);
        assertEquals(4, links.unroutedFrames());
    }

    @Test
    void theCoresOfAPassShareOneFlush() {
        List<String> calls = new ArrayList<>();
        Object transport = Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Transport.class},
                (proxy, method, arguments) -> calls.add(method.getName()));
        var pass = new Pass();
        var busy = new HostLinks((Transport) transport, () -> pass, () -> 0);
        busy.send(SENDER.node(), frame(1, OWN, 1));
        pass.begin();
        pass.begin();
        busy.flushUnlessDeferred();
        busy.flushUnlessDeferred();
        pass.end();
        assertEquals(List.of("send"), calls);
        pass.end();
        assertEquals(List.of("send", "flush"), calls);
    }
}
