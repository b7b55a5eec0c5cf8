// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionOpening;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import java.io.IOException;
import java.util.List;

/** The steps of a transaction, as single messages of a {@link WireClient}. */
public final class TransactionMessages {
    public static final SessionId SESSION = new SessionId(0, 42);

    private TransactionMessages() {}

    public static ClientMessage hello(int version) {
        return new ClientMessage.Hello(1, version, 1 << 20, "", "wire");
    }

    public static Command transaction(long sequence, Part... parts) {
        byte[] payload = ExchangeCodec.encode(new ExchangeCommand.Submission(List.of(parts), null, false));
        return new Command(Command.Kind.TRANSACTION, SESSION, 1, sequence, sequence, payload);
    }

    public static void openSession(WireClient wire) throws IOException {
        wire.send(new ClientMessage.Attach(SESSION, 1));
        long nowMillis = wire.expect(ClientMessage.Attached.class).agreedTimeMillis();
        byte[] opening = new SessionOpening(1, 2, 120_000, nowMillis + 120_000).encode();
        assertInstanceOf(
                ClientMessage.Results.class,
                answerTo(wire, new Command(Command.Kind.SESSION_OPEN, SESSION, 1, 1, 1, opening)));
    }

    public static ClientMessage answerTo(WireClient wire, Command command) throws IOException {
        ClientMessage answer;
        do {
            wire.send(new ClientMessage.Submit(List.of(command)));
            answer = wire.expect(ClientMessage.class);
        } while (answer instanceof ClientMessage.Refused);
        return answer;
    }

    /** Returns the text of the rejection, and attaches the session again. */
    public static String rejectionOf(WireClient wire, Command command) throws IOException {
        var rejected = assertInstanceOf(ClientMessage.Rejected.class, answerTo(wire, command));
        assertTrue(rejected.neverForwarded());
        wire.send(new ClientMessage.Attach(SESSION, 1));
        ClientMessage answer;
        do {
            answer = wire.expect(ClientMessage.class);
        } while (answer instanceof ClientMessage.Results);
        assertEquals(2, ((ClientMessage.Attached) answer).due());
        return rejected.text();
    }

    public static ReadAnswer await(WireClient wire, Position id, int timeoutMillis) throws IOException {
        ReadAnswer answer;
        do {
            wire.send(new ClientMessage.Await(1, id, timeoutMillis));
            answer = wire.expect(ClientMessage.Answers.class).answers().get(0);
        } while (answer.status() == ReadStatus.OVERLOADED);
        return answer;
    }
}
