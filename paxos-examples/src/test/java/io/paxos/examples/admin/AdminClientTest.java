// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.examples.login.ServerLogin;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class AdminClientTest {

    private static boolean sendTruncatedReply(ServerSocket port) throws IOException {
        try (Socket socket = port.accept()) {
            String reply = "HTTP/1.1 200 OK\r\nServer: paxos-admin\r\nContent-Length: 18\r\n\r\napplied_slot:1";
            socket.getOutputStream().write(reply.getBytes(UTF_8));
            socket.shutdownOutput();
            return socket.getInputStream().readAllBytes().length > 0;
        }
    }

    @Test
    void aTruncatedReplyIsAFailure() throws IOException {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread server = new Thread(new FutureTask<>(() -> sendTruncatedReply(port)));
            server.setDaemon(true);
            server.start();
            String url = "http://127.0.0.1:" + port.getLocalPort();
            var client = new AdminClient(ServerAddress.parseList("url", url).get(0), ServerLogin.NONE, 30_000);

            var failure = assertThrows(IOException.class, () -> client.get("/info"));

            assertEquals("the reply is incomplete", failure.getMessage());
        }
    }
}
