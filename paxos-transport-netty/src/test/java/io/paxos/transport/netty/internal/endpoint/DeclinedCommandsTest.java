// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.model.Decline;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.session.SessionResult.Status;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An older client must neither get a declined result, nor conclude that the command took effect. */
class DeclinedCommandsTest {
    private static final SessionId SESSION = new SessionId(0, 7);
    private static final List<SessionResult> RESULTS = List.of(
            new SessionResult(2, Status.APPLIED, new Position(5, 0), new byte[0]),
            new SessionResult(3, Status.DECLINED, new Position(5, 1), Decline.OUTBOX_FULL.encode()),
            new SessionResult(4, Status.APPLIED, new Position(5, 2), new byte[0]));

    private SessionReceiver receiver;
    private EndpointContext endpoint;

    private EmbeddedClient attach(int version) {
        SilentGateway node = new SilentGateway() {
            @Override
            public void attach(SessionId session, long boot, SessionReceiver attached) {
                receiver = attached;
            }
        };
        endpoint = EmbeddedClient.newEndpoint(node, EndpointLimits.DEFAULT);
        EmbeddedClient client = new EmbeddedClient(endpoint, version, 1 << 16);
        client.send(new ClientMessage.Attach(SESSION, 1));
        return client;
    }

    private static List<String> summary(EmbeddedClient client) {
        return client.received().stream()
                .flatMap(message -> message instanceof ClientMessage.Results all
                        ? all.results().stream().map(result -> result.sequence() + " " + result.status())
                        : Stream.of(
                                message instanceof ClientMessage.Refusal refusal
                                        ? refusal.reason().name()
                                        : message.getClass().getSimpleName()))
                .toList();
    }

    @Test
    void aFullQueueDoesNotReportADeclinedCommandAsApplied() {
        byte[] cause = Decline.SKIPPED.encode("é".repeat(200));
        try (EmbeddedClient client = attach(5)) {
            endpoint.queuedResultBytes.set(Long.MAX_VALUE / 2);
            receiver.results(List.of(
                    new SessionResult(2, Status.APPLIED, new Position(5, 0), cause),
                    new SessionResult(3, Status.DECLINED, new Position(5, 1), cause)));

            assertEquals(List.of("2 RESULT_GONE", "3 DECLINED"), summary(client));
        }
    }

    @Test
    void aClientGetsAllResults() {
        try (EmbeddedClient client = attach(5)) {
            receiver.attached(5, RESULTS);

            assertEquals(List.of("2 APPLIED", "3 DECLINED", "4 APPLIED", "Attached"), summary(client));
        }
    }
}
