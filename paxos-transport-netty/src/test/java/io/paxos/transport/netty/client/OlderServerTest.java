// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosException;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client meets a server that lacks its protocol version. */
@Timeout(60)
class OlderServerTest {

    @Test
    void theFailureOfACallNamesTheUpgrade() throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                PaxosClient client = PaxosClient.builder()
                        .address(server.getInetAddress().getHostAddress(), server.getLocalPort())
                        .connect();
                var node = new WireClient(server.accept())) {
            assertEquals(5, node.expect(ClientMessage.Hello.class).versionMin());
            node.send(new ClientMessage.Refusal(
                    ClientMessage.Reason.VERSION, "this node supports protocol versions 1 to 4"));

            String failure = assertThrows(
                            PaxosException.class, () -> client.submitAndWait(new byte[1], Duration.ofSeconds(1)))
                    .getMessage();
            assertTrue(failure.contains("Upgrade older servers to 0.6.0 or later before their clients"), failure);
        }
    }
}
