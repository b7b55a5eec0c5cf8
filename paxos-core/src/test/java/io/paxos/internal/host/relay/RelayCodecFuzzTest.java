// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.build.GoldenFile;
import io.paxos.internal.host.relay.RelayMessage.Answer;
import io.paxos.internal.host.relay.RelayMessage.Attach;
import io.paxos.internal.host.relay.RelayMessage.Attached;
import io.paxos.internal.host.relay.RelayMessage.Call;
import io.paxos.internal.host.relay.RelayMessage.Ended;
import io.paxos.internal.host.relay.RelayMessage.Gap;
import io.paxos.internal.host.relay.RelayMessage.Join;
import io.paxos.internal.host.relay.RelayMessage.Joined;
import io.paxos.internal.host.relay.RelayMessage.LeaderChanged;
import io.paxos.internal.host.relay.RelayMessage.Leave;
import io.paxos.internal.host.relay.RelayMessage.Refused;
import io.paxos.internal.host.relay.RelayMessage.Rejected;
import io.paxos.internal.host.relay.RelayMessage.Results;
import io.paxos.internal.host.relay.RelayMessage.Submit;
import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionResult;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** A relayed message is refused as malformed, or its encoding reaches a fixed point. */
final class RelayCodecFuzzTest {

    private static final SessionId SESSION = new SessionId(0, 5);
    private static final FoundingId FOUNDING = new FoundingId(3, 4);

    static List<RelayMessage> messages() {
        return List.of(
                new Join(1, 2, FOUNDING),
                new Attach(1, SESSION),
                new Submit(
                        1, List.of(new Command(Command.Kind.COMMAND, SESSION, 1, 7, 6, new byte[] {8})), List.of(23)),
                new Call(1, 2, FOUNDING, 9, new byte[] {10}),
                new Leave(1),
                new Joined(1, 11, 24),
                new Attached(1, SESSION, 12, 13),
                new Results(
                        1,
                        SESSION,
                        List.of(
                                new SessionResult(
                                        14, SessionResult.Status.APPLIED, new Position(15, 16), new byte[] {17}),
                                new SessionResult(18, SessionResult.Status.RESULT_GONE, null, new byte[0]))),
                new Gap(1, SESSION, 19),
                new Refused(1, SESSION, 20, true),
                new Rejected(1, SESSION, 21, true, "no"),
                new LeaderChanged(1),
                new Answer(1, new byte[] {22}),
                new Ended(1, "end"));
    }

    static Stream<byte[]> encodings() {
        return messages().stream().map(RelayCodec::encode);
    }

    @Test
    void everyKindHasItsDocumentedBytesAndDecodesToItself() throws IOException {
        assertEquals(
                RelayMessage.class.getPermittedSubclasses().length, messages().size());
        ByteBuffer golden = ByteBuffer.wrap(GoldenFile.read("relay", "messages.hex"));
        for (RelayMessage message : messages()) {
            byte[] bytes = RelayCodec.encode(message);
            byte[] expected = new byte[bytes.length];
            golden.get(expected);
            RelayMessage decoded = RelayCodec.decode(ByteBuffer.wrap(expected));

            assertArrayEquals(expected, bytes);
            assertEquals(message.getClass(), decoded.getClass());
            assertArrayEquals(expected, RelayCodec.encode(decoded));
        }
        assertFalse(golden.hasRemaining());
    }

    @MethodSource("encodings")
    @FuzzTest(maxDuration = "3m")
    void aMessageIsReadOrRefused(byte[] bytes) {
        try {
            byte[] once = RelayCodec.encode(RelayCodec.decode(ByteBuffer.wrap(bytes))); // This repairs malformed text.
            assertArrayEquals(once, RelayCodec.encode(RelayCodec.decode(ByteBuffer.wrap(once))));
        } catch (MalformedFrameException refused) {
            assertNotNull(refused.getMessage());
        }
    }
}
