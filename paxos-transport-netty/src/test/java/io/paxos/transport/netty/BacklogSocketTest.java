// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.CLUSTER;
import static io.paxos.transport.netty.internal.member.Fixtures.N1;
import static io.paxos.transport.netty.internal.member.Fixtures.N2;
import static io.paxos.transport.netty.internal.member.Fixtures.accept;
import static io.paxos.transport.netty.internal.member.Fixtures.heartbeat;
import static io.paxos.transport.netty.internal.member.Fixtures.introduction;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.MessageFrame;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.tls.DevelopmentCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two transports, with a link from n1 to n2 that can slow down to single bytes. */
class BacklogSocketTest {
    /** Fits into one TLS record, so that the receiver decrypts nothing before the last byte. */
    private static final int VALUE_BYTES = 12_000;

    private final List<MessageFrame> received = new CopyOnWriteArrayList<>();
    private volatile boolean isSlow;
    private int sentFrames;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theReceiverReportsABacklogWhileAFrameIsArriving(boolean usesTls) throws IOException {
        withLink(usesTls, (sender, receiver) -> {
            isSlow = true;
            MessageFrame frame = accept(1, 1, VALUE_BYTES);
            sender.send(N2, frame);
            sender.flush();
            until("n2 reports n1", () -> receiver.backloggedPeers().equals(Set.of(N1)));
            assertEquals(List.of(), received);
            assertEquals(Set.of(), sender.backloggedPeers());

            isSlow = false;
            until("the frame arrives", () -> received.equals(List.of(frame)));
            until("the backlog ends", () -> receiver.backloggedPeers().isEmpty());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSenderReportsCongestionUntilThePeerStops(boolean usesTls) throws IOException {
        withLink(usesTls, (sender, receiver) -> {
            isSlow = true;
            until("n1 reports n2", () -> {
                if (received.size() == sentFrames) {
                    sender.send(N2, heartbeat(1, 1, ++sentFrames));
                    sender.flush();
                }
                return sender.congestedPeers().containsKey(N2);
            });
            receiver.close();
            until("the congestion ends", () -> sender.congestedPeers().isEmpty());
        });
    }

    private void withLink(boolean usesTls, BiConsumer<NettyTransport, NettyTransport> test) throws IOException {
        DevelopmentCa ca = usesTls ? DevelopmentCa.create() : null;
        int senderPort = Ports.free();
        int receiverPort = Ports.free();
        try (ServerSocket link = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                NettyTransport sender = transport(N1, ca, senderPort, link.getLocalPort());
                NettyTransport receiver = transport(N2, ca, senderPort, receiverPort)) {
            receiver.start(introduction(2, 1), arriving -> received.add((MessageFrame) arriving));
            sender.start(introduction(1, 1), frame -> {});
            try (Socket near = link.accept();
                    Socket far = new Socket(InetAddress.getLoopbackAddress(), receiverPort)) {
                startCopying(near, far);
                startCopying(far, near);
                until("n1 reaches n2", () -> sender.isReachable(N2));
                test.accept(sender, receiver);
            }
        }
    }

    private NettyTransport transport(NodeId node, @Nullable DevelopmentCa ca, int portOfN1, int portOfN2)
            throws IOException {
        NettyTransportBuilder builder = NettyTransport.builder()
                .peer(N1, "127.0.0.1", portOfN1)
                .peer(N2, "127.0.0.1", portOfN2)
                .helloTimeout(Duration.ofSeconds(30))
                .deadPeerTimeout(Duration.ofSeconds(30));
        return (ca != null ? builder.tls(ca.issue(directory.resolve(node.toString()), CLUSTER, node)) : builder)
                .build();
    }

    private void startCopying(Socket from, Socket to) throws IOException {
        to.setTcpNoDelay(true);
        Thread thread = new Thread(() -> copy(from, to), "link");
        thread.setDaemon(true);
        thread.start();
    }

    private void copy(Socket from, Socket to) {
        try (to) {
            for (int next = from.getInputStream().read();
                    next >= 0;
                    next = from.getInputStream().read()) {
                to.getOutputStream().write(next);
                if (isSlow) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
                }
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }
}
