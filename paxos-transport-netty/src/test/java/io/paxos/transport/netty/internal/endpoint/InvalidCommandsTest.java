// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a client receives when the state machine rejects a command. */
class InvalidCommandsTest {
    private static final SessionId SESSION = new SessionId(0, 7);

    private final List<Long> forwarded = new ArrayList<>();

    /** Rejects empty commands. */
    private final class StrictGateway extends SilentGateway {
        @Override
        public void attach(SessionId session, long boot, SessionReceiver attached) {
            attached.attached(2, List.of());
        }

        @Override
        public Optional<String> validate(byte[] command) {
            return command.length == 0 ? Optional.of("empty") : Optional.empty();
        }

        @Override
        public boolean submit(List<Command> commands) {
            if (commands.stream()
                    .anyMatch(command -> validate(command.payload()).isPresent())) {
                throw new IllegalArgumentException("empty");
            }
            commands.forEach(command -> forwarded.add(command.sequence()));
            return true;
        }
    }

    private EmbeddedClient attach(int versionMax) {
        EmbeddedClient client = new EmbeddedClient(new StrictGateway(), EndpointLimits.DEFAULT, versionMax);
        assertEquals(
                Math.min(versionMax, ClientCodec.VERSION_MAX), client.welcome().version());
        client.send(new ClientMessage.Attach(SESSION, 1));
        assertEquals(List.of(new ClientMessage.Attached(SESSION, 2, 1)), client.received());
        return client;
    }

    private static ClientMessage commandsFrom(long first, int... lengths) {
        return new ClientMessage.Submit(IntStream.range(0, lengths.length)
                .mapToObj(i -> new Command(Command.Kind.COMMAND, SESSION, 1, first + i, 2, new byte[lengths[i]]))
                .toList());
    }

    @Test
    void laterCommandsAreDroppedUntilTheClientAttachesAgain() {
        try (EmbeddedClient client = attach(9)) {
            client.send(commandsFrom(2, 1, 0, 1, 0));
            client.send(commandsFrom(6, 1));
            assertEquals(List.of(new ClientMessage.Rejected(SESSION, 3, true, "empty")), client.received());
            assertEquals(List.of(2L), forwarded);
            client.send(new ClientMessage.Attach(SESSION, 1));
            client.send(commandsFrom(3, 1));
            assertEquals(List.of(2L, 3L), forwarded);
        }
    }

    @Test
    void rejectionStatesThatTheSequenceWasForwardedEarlier() {
        try (EmbeddedClient client = attach(5)) {
            client.send(commandsFrom(2, 1));
            client.send(commandsFrom(2, 0));
            assertEquals(List.of(new ClientMessage.Rejected(SESSION, 2, false, "empty")), client.received());
        }
    }
}
