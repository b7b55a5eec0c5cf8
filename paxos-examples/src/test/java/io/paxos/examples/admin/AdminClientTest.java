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

    private static boolean answer(ServerSocket port, String reply) throws IOException {
        try (Socket socket = port.accept()) {
            socket.getOutputStream().write(reply.getBytes(UTF_8));
            socket.shutdownOutput();
            return socket.getInputStream().readAllBytes().length > 0;
        }
    }

    private static AdminClient clientThatGets(ServerSocket port, String status, int length, String body) {
        String reply =
                "HTTP/1.1 %s\r\nServer: paxos-admin\r\nContent-Length: %d\r\n\r\n%s".formatted(status, length, body);
        Thread.ofPlatform().daemon().start(new FutureTask<>(() -> answer(port, reply)));
        String url = "http://127.0.0.1:" + port.getLocalPort();
        return new AdminClient(ServerAddress.parseList("url", url).getFirst(), ServerLogin.NONE, 30_000);
    }

    @Test
    void aTruncatedReplyIsAFailure() throws IOException {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            AdminClient client = clientThatGets(port, "200 OK", 18, "applied_slot:1");

            var failure = assertThrows(IOException.class, () -> client.get("/info"));

            assertEquals("the reply is incomplete", failure.getMessage());
        }
    }

    @Test
    void anInternalErrorLeavesTheOutcomeOfAChangeUnknown() throws IOException {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            AdminClient client = clientThatGets(port, "500 Internal Server Error", 6, "failed");

            assertEquals(new AdminClient.AdminReply(false, "UNKNOWN failed"), client.post("/tables", "UPDATE", "s"));
        }
    }
}
