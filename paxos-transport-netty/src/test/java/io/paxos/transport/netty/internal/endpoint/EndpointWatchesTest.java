// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.ReadLevel;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EndpointWatchesTest {
    private final RegisterGateway node = new RegisterGateway();
    private final EmbeddedClient client = new EmbeddedClient(node, EndpointLimits.DEFAULT);

    @AfterEach
    void closedConnectionLeavesNoObserver() {
        client.close();
        assertEquals(List.of(), node.observers);
    }

    @Test
    void onlyDifferentAnswersAreSentAndAnIdleNodeIsNotRead() {
        assertEquals(List.of(), node.observers);
        subscribe(1);
        assertEquals(List.of(1L), answeredSlots());
        node.set(2, "x".repeat(500));
        assertEquals(List.of(2L), answeredSlots());
        node.set(3, "x".repeat(500));
        assertEquals(List.of(), answeredSlots());
        node.set(4, "y".repeat(500));
        assertEquals(List.of(4L), answeredSlots());
        assertEquals(List.of(ReadLevel.LINEARIZABLE, ReadLevel.LOCAL, ReadLevel.LOCAL, ReadLevel.LOCAL), node.reads);
        client.send(new ClientMessage.Unsubscribe(1));
        assertEquals(List.of(), node.observers);
    }

    @Test
    void clientThatDoesNotReadSkipsToTheLatestState() {
        subscribe(1);
        assertEquals(List.of(1L), answeredSlots());
        client.stopReading();
        for (int slot = 2; slot <= 50; slot++) {
            node.set(slot, slot + "x".repeat(40_000));
            client.receivedWithin(2);
        }
        client.readOnce();
        assertEquals(List.of(2L, 3L), answeredSlots());
        client.readOnce();
        assertEquals(List.of(50L), answeredSlots());
    }

    @Test
    void watchBeyondTheLimitIsRefusedAndTheOthersContinue() {
        for (int id = 1; id <= 1_025; id++) {
            subscribe(id);
        }
        assertEquals(
                List.of(1_025L),
                answers()
                        .filter(answer -> answer.status() == ReadStatus.TOO_LARGE)
                        .map(ReadAnswer::id)
                        .toList());
        node.set(2, "second");
        assertEquals(Collections.nCopies(1_024, 2L), answeredSlots());
    }

    @Test
    void answerBeyondTheFrameLimitEndsTheWatch() {
        node.set(2, "x".repeat(70_000));
        subscribe(1);
        assertEquals(
                List.of(ReadStatus.TOO_LARGE), answers().map(ReadAnswer::status).toList());
        assertEquals(List.of(), node.observers);
    }

    @Test
    void gatewayThatReportsNoSlotsIsPolled() {
        node.reportsSlots = false;
        subscribe(1);
        assertEquals(List.of(1L), answeredSlots());
        node.set(2, "second");
        assertEquals(List.of(2L), answeredSlots());
    }

    private void subscribe(long id) {
        client.send(new ClientMessage.Subscribe(id, new byte[0]));
    }

    private List<Long> answeredSlots() {
        return answers().map(ReadAnswer::slot).toList();
    }

    private Stream<ReadAnswer> answers() {
        return client.receivedWithin(300).stream()
                .flatMap(message -> ((ClientMessage.Answers) message).answers().stream());
    }
}
