// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.RespSocket;
import io.paxos.examples.kv.StubKvLog;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.transport.netty.internal.guard.MemoryBudget;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real sockets send requests to a node that never answers. */
@Timeout(60)
class ListenerLoadTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final AtomicInteger writes = new AtomicInteger();

    /** Epoll reports the end of the input even while reading is paused. Netty then reads the whole socket. */
    @Test
    void clientsThatCloseTheirOutputStayWithinTheBudget() throws IOException {
        int clients = 40;
        int limit = 2 << 20;
        MemoryBudget memory = new MemoryBudget(limit);
        List<Socket> sockets = new ArrayList<>();
        try (KvListener listener =
                KvListener.open(List.of(LOOPBACK), 0, 99, EmbeddedKv.port(new SilentLog(), memory))) {
            int port = listener.address().getPort();
            for (int i = 0; i < clients; i++) {
                Socket socket = new Socket(LOOPBACK, port);
                sockets.add(socket);
                socket.getOutputStream().write("INCR n\r\n".repeat(7_000).getBytes(ISO_8859_1));
                socket.shutdownOutput();
            }
            for (int i = 0; i < 20; i++) { // each event loop serves its ready sockets meanwhile
                try (RespSocket probe = new RespSocket(port)) {
                    assertEquals("+PONG", probe.ask("PING"));
                }
            }
            String state = writes + " writes wait, and the clients hold " + memory.bytes() + " bytes";
            assertTrue(writes.get() <= clients * KvConnection.WAITING_MAX, state);
            assertTrue(memory.bytes() <= 2L * limit + (long) clients * (16 << 10), state);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private final class SilentLog extends StubKvLog {
        @Override
        public CompletableFuture<byte[]> submit(KvCommand command) {
            writes.incrementAndGet();
            return new CompletableFuture<>();
        }
    }
}
