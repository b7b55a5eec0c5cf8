// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import static io.paxos.transport.netty.internal.member.Fixtures.accept;
import static io.paxos.transport.netty.internal.member.Fixtures.concat;
import static io.paxos.transport.netty.internal.member.Fixtures.encoded;
import static io.paxos.transport.netty.internal.member.Fixtures.greeting;
import static io.paxos.transport.netty.internal.member.Fixtures.heartbeat;
import static io.paxos.transport.netty.internal.member.Fixtures.hello;
import static io.paxos.transport.netty.internal.member.Fixtures.listenTo;
import static io.paxos.transport.netty.internal.member.Fixtures.stopListening;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.FuzzSeeds;
import io.paxos.internal.transport.DirectoryAge;
import io.paxos.message.MalformedFrameException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fuzzes the hello and the whole stream of an unidentified connection. In {@code mvn verify}, Jazzer runs only the
 * seeds. See {@code docs/reference/contributing.md} for how to search for new inputs.
 */
class HelloFuzzTest {

    private static final int MAGIC_AND_VERSION_BYTES = 6;

    static Stream<byte[]> hellos() throws IOException {
        List<byte[]> seeds = new ArrayList<>(FuzzSeeds.of("hello"));
        seeds.add(hello(greeting(2, 3)));
        seeds.add(ControlCodec.encode(new ControlFrame.Welcome(greeting(2, 3))));
        seeds.add(ControlCodec.encode(new ControlFrame.Welcome(greeting(2, 3), new DirectoryAge(1, 2, 3))));
        seeds.add(ControlCodec.encode(new ControlFrame.Probe(new DirectoryAge(1, 2, 3))));
        seeds.add(ControlCodec.encode(new ControlFrame.Receipt()));
        for (ControlFrame.Reason reason : ControlFrame.Reason.values()) {
            seeds.add(ControlCodec.encode(new ControlFrame.Refusal(reason, "because")));
        }
        return seeds.stream();
    }

    @MethodSource("hellos")
    @FuzzTest(maxDuration = "3m")
    void aHelloIsReadOrRefused(byte[] bytes) {
        decode(bytes);
        if (bytes.length >= ControlCodec.HEADER_BYTES + Integer.BYTES) {
            // Repair magic, version, length and checksum, so that the decoder reaches the fields.
            ByteBuffer sealed = ByteBuffer.wrap(bytes.clone())
                    .putInt(0, ControlCodec.MAGIC)
                    .putShort(4, (short) ControlCodec.VERSION)
                    .putInt(8, bytes.length);
            CRC32C crc = new CRC32C();
            crc.update(sealed.array(), 0, bytes.length - Integer.BYTES);
            decode(sealed.putInt(bytes.length - Integer.BYTES, (int) crc.getValue())
                    .array());
        }
    }

    private static void decode(byte[] bytes) {
        ControlFrame frame;
        try {
            frame = ControlCodec.decode(ByteBuffer.wrap(bytes));
        } catch (MalformedFrameException refused) {
            return;
        }
        // The decoder skips fields of later versions, so the result can differ from the input bytes.
        byte[] again = ControlCodec.encode(frame);
        assertArrayEquals(again, ControlCodec.encode(ControlCodec.decode(ByteBuffer.wrap(again))));
    }

    static Stream<byte[]> streams() throws IOException {
        List<byte[]> seeds = new ArrayList<>(FuzzSeeds.of("stream"));
        seeds.add(concat(hello(greeting(2, 3)), encoded(heartbeat(2, 3, 1)), encoded(accept(2, 3, 40))));
        return seeds.stream();
    }

    /** Feeds the input in two pieces. Its last byte selects the split. */
    @MethodSource("streams")
    @FuzzTest(maxDuration = "3m")
    void aStreamOfAnythingThrowsNothingAndKeepsNoBuffer(byte[] bytes) {
        ListAppender<ILoggingEvent> silenced = listenTo(Wire.class);
        try {
            Wire wire = new Wire();
            int cut = bytes.length == 0 ? 0 : Byte.toUnsignedInt(bytes[bytes.length - 1]) % bytes.length;
            wire.feed(Arrays.copyOf(bytes, cut));
            wire.feed(Arrays.copyOfRange(bytes, cut, bytes.length));
            wire.pass(10_000);
            wire.finish();
            assertTrue(wire.received.size() <= bytes.length / MAGIC_AND_VERSION_BYTES);
            assertTrue(wire.allocator.largestBytes() <= 2 * bytes.length + 4_096, "a buffer exceeds the input");
            assertEquals(0, wire.local.unidentified().size());
        } finally {
            stopListening(Wire.class, silenced);
        }
    }
}
