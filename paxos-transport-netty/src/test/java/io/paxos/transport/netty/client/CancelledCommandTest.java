// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.transport.netty.Ports;
import org.junit.jupiter.api.Test;

class CancelledCommandTest {
    @Test
    void aCommandThatWaitsForAConnectionCannotBeCancelled() {
        try (PaxosClient client =
                PaxosClient.builder().address("127.0.0.1", Ports.free()).connect()) {
            assertFalse(client.submit(new byte[] {1}).cancel(true));
            assertFalse(client.execute(new byte[] {1}).cancel(true));
        }
    }
}
