// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.message.MalformedFrameException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Fuzzes the bodies of the messages about groups. */
class GroupFuzzTest {

    static Stream<byte[]> bodies() {
        return Stream.of(
                        "group",
                        "routes_wanted",
                        "routes",
                        "routes_with_children",
                        "routes_with_epochs",
                        "join",
                        "joined",
                        "not_hosted",
                        "await")
                .map(name -> ClientCodec.encode(ClientSamples.goldens().get(name)))
                .map(frame -> Arrays.copyOfRange(frame, ClientCodec.HEADER_BYTES, frame.length));
    }

    @MethodSource("bodies")
    @FuzzTest(maxDuration = "2m")
    void bodyIsRefusedOrSurvivesARoundTrip(byte[] body) {
        for (ClientMessageKind kind : EnumSet.range(ClientMessageKind.GROUP, ClientMessageKind.AWAIT)) {
            int length = ClientCodec.HEADER_BYTES + body.length;
            byte[] frame = ByteBuffer.allocate(length)
                    .putInt(ClientCodec.MAGIC)
                    .putShort((short) 1)
                    .putShort((short) kind.code)
                    .putInt(length)
                    .putLong(0)
                    .put(body)
                    .array();
            ClientCodecTest.seal(frame);
            try {
                assertArrayEquals(frame, ClientCodec.encode(ClientCodec.decode(ByteBuffer.wrap(frame))));
            } catch (MalformedFrameException refused) {
                assertTrue(refused.getMessage().length() < 700, "the message repeats the input");
            }
        }
    }
}
