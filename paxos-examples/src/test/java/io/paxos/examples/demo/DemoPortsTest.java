// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.transport.netty.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class DemoPortsTest {
    private final DemoPorts ports = new DemoPorts();
    private final int port = Ports.free();

    @Test
    void preferredPortIsTakenOnlyOnce() throws IOException {
        assertEquals(port, ports.prefer(port));
        assertNotEquals(port, ports.prefer(port));
        assertEquals(
                "the demo would use port " + port + " twice; choose others with --base-port",
                assertThrows(OperatorException.class, () -> ports.require("--base-port", port))
                        .getMessage());
    }

    @Test
    void preferredPortOfAnotherProgramIsReplaced() throws IOException {
        try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertNotEquals(other.getLocalPort(), ports.prefer(port));
        }
    }

    @Test
    void preferredPortBeyondTheRangeIsReplaced() throws IOException {
        int replacement = ports.prefer(DemoPorts.PORT_MAX + 1);
        assertTrue(replacement > 0 && replacement <= DemoPorts.PORT_MAX, "port " + replacement);
    }
}
