// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.transport.netty.internal.wire.ClientMessage;
import org.junit.jupiter.api.Test;

class StallDetectorTest {

    @Test
    void onlyAClientThatLeavesAnswersUnreadForAMinuteIsDisconnected() {
        try (EmbeddedClient client = new EmbeddedClient(new SilentGateway(), EndpointLimits.DEFAULT)) {
            assertEquals(1, client.connectionsAfterStallChecks(20), "an idle client stays");
            client.stopReading();
            client.send(new ClientMessage.Ping(1));
            assertEquals(1, client.connectionsAfterStallChecks(5));
            client.readOnce();
            client.send(new ClientMessage.Ping(2));
            assertEquals(1, client.connectionsAfterStallChecks(6), "a slow client stays");
            assertEquals(0, client.connectionsAfterStallChecks(1));
        }
    }
}
