// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import io.paxos.transport.Transport;
import io.paxos.transport.netty.internal.member.Fixtures;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** A node or a host warns once if its transport carries no evidence of an old copy. */
@Tag("slow")
@Timeout(120)
class CopyCheckWarningTest {
    private static final NodeId N1 = new NodeId(1);
    private static final String WARNING = ": the transport ignores useCopyCheck, so an old copy of a directory can"
            + " vote, and lose acknowledged commands. Implement Transport.useCopyCheck. In a wrapper, forward"
            + " useCopyCheck and extensions. Until then, never start a member on a snapshot of its volume";

    private final Logger library = (Logger) LoggerFactory.getLogger("io.paxos");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @TempDir
    private Path directory;

    @BeforeEach
    void listen() {
        log.start();
        library.addAppender(log);
    }

    @AfterEach
    void stopListening() {
        library.detachAppender(log);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # server, transport, the method that its wrapper does not forward, warnings
            node, netty,      nothing,      0
            node, netty,      useCopyCheck, 0
            node, netty,      extensions,   1
            node, in-process, nothing,      0
            node, in-process, useCopyCheck, 1
            node, in-process, extensions,   0
            host, netty,      nothing,      0
            host, in-process, nothing,      0
            host, in-process, useCopyCheck, 1
            """)
    void onlyATransportThatCarriesNoAgesGetsAWarning(String server, String kind, String omitted, int warnings) {
        Transport real = kind.equals("netty")
                ? NettyTransport.builder()
                        .bind(InetAddress.getLoopbackAddress().getHostAddress(), 0)
                        .build()
                : new InProcessNetwork().transport(N1);

        try (PaxosServer started = start(server, wrap(real, omitted))) {
            started.awaitReady(Duration.ofSeconds(30));
        }

        List<String> lines = Fixtures.lines(log);
        assertEquals(
                warnings, lines.stream().filter(line -> line.endsWith(WARNING)).count(), lines::toString);
    }

    private static Transport wrap(Transport real, String omitted) {
        InvocationHandler calls = (proxy, method, arguments) -> method.getName().equals(omitted)
                ? InvocationHandler.invokeDefault(proxy, method, arguments)
                : method.invoke(real, arguments);
        return (Transport)
                Proxy.newProxyInstance(Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, calls);
    }

    private PaxosServer start(String server, Transport transport) {
        return server.equals("host")
                ? PaxosHost.<StateMachine>builder(_ -> Entry::command)
                        .cluster("shop")
                        .node(N1)
                        .hosts("n1")
                        .groups(2)
                        .replicas(1)
                        .directory(directory)
                        .formatIfEmpty(true)
                        .transport(transport)
                        .start()
                : PaxosNode.builder()
                        .cluster("shop")
                        .node(N1)
                        .voters("n1")
                        .directory(directory)
                        .formatIfEmpty(true)
                        .transport(transport)
                        .stateMachine(Entry::command)
                        .start();
    }
}
