// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.paxos.build.GoldenFile;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.group.exchange.Exchange;
import io.paxos.internal.group.exchange.QueuedRequest;
import io.paxos.internal.group.exchange.TransactionId;
import io.paxos.model.Position;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RelayedExchangeTest {
    @Test
    void theSampleOfTheCallForATurnGetsAnEmptyAnswerAfterItsSlot() throws IOException {
        byte[] golden = GoldenFile.read("relay", "await-turn.hex");
        var queued = new QueuedRequest(new TransactionId(2, new Position(7, 1)), 9);
        assertArrayEquals(
                golden, queued.writeTo(FieldBuffer.empty().putByte(253)).toArray());
        var exchange = new Exchange(true);
        List<Integer> answerLengths = new ArrayList<>();

        assertNotNull(RelayedExchange.serve(golden, replicaWith(exchange), new RelayTarget.Reply() {
            @Override
            public void answer(byte[] answer) {
                answerLengths.add(answer.length);
            }

            @Override
            public void unavailable(String reason) {
                throw new AssertionError(reason);
            }
        }));

        exchange.publish(null, 8, 0);
        assertEquals(List.of(), answerLengths);
        exchange.publish(null, 9, 0);
        assertEquals(List.of(0), answerLengths);
    }

    /** The call uses only {@link RelayTarget#exchange}. */
    private static RelayTarget replicaWith(Exchange exchange) {
        return (RelayTarget) Proxy.newProxyInstance(
                RelayTarget.class.getClassLoader(),
                new Class<?>[] {RelayTarget.class},
                (replica, method, arguments) -> exchange);
    }
}
