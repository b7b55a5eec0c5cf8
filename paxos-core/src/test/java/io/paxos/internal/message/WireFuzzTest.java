// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.message;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.FuzzSeeds;
import io.paxos.build.GoldenFile;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.Value;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fuzzes the frame and batch decoders. Each input must either encode back to the same bytes, or be refused with the
 * documented exception. In {@code mvn verify}, Jazzer runs only the seeds. {@code docs/reference/contributing.md}
 * explains how to search for new inputs.
 */
final class WireFuzzTest {

    static Stream<byte[]> frames() throws IOException {
        List<byte[]> seeds = new ArrayList<>(FuzzSeeds.of("frame"));
        SampleFrames.messages().forEach(message -> seeds.add(SampleFrames.encoded(message)));
        return seeds.stream();
    }

    @MethodSource("frames")
    @FuzzTest(maxDuration = "3m")
    void aFrameIsReadAsItWasWrittenOrRefused(byte[] bytes) {
        decodeFrame(bytes);
        if (bytes.length >= FrameFormat.HEADER_BYTES) {
            // Repair the header and the checksums, so that the decoder reaches the fields.
            ByteBuffer sealed = ByteBuffer.wrap(bytes.clone())
                    .putInt(0, FrameFormat.MAGIC)
                    .putShort(4, SampleFrames.versionOfKindIn(bytes))
                    .putInt(8, bytes.length);
            FrameFormatTest.seal(sealed);
            decodeFrame(sealed.array());
        }
    }

    private static void decodeFrame(byte[] bytes) {
        MessageFrame frame;
        try {
            frame = FrameFormat.decode(ByteBuffer.wrap(bytes));
        } catch (MalformedFrameException refused) {
            return;
        }
        ByteBuffer again = ByteBuffer.allocate(FrameFormat.encodedLength(frame));
        FrameFormat.encode(frame, again);
        assertArrayEquals(bytes, again.array());
    }

    static Stream<byte[]> bundles() throws IOException {
        return Stream.of(GoldenFile.read("wire", "bundle.hex"));
    }

    @MethodSource("bundles")
    @FuzzTest(maxDuration = "3m")
    void aBundleIsReadAsItWasWrittenOrRefused(byte[] bytes) {
        ByteBuffer sealed = ByteBuffer.wrap(Arrays.copyOf(bytes, Math.max(bytes.length, FrameFormat.HEADER_BYTES)));
        FrameFormatTest.seal(sealed.putInt(0, FrameFormat.MAGIC).putInt(8, sealed.capacity()));
        try {
            assertArrayEquals(sealed.array(), BundleTest.encoded(FrameFormat.decodeBundle(sealed.clear())));
        } catch (MalformedFrameException refused) {
            // Expected for malformed input.
        }
    }

    static Stream<byte[]> batches() throws IOException {
        List<byte[]> seeds = new ArrayList<>(FuzzSeeds.of("batch"));
        seeds.add(Batch.noOp(7).encode().bytes());
        Command deferrable = Command.deferrable(new SessionId(0, 7), 5, 2, 3, new byte[] {9});
        seeds.add(new Batch(0, 7, 0, List.of(deferrable)).encode().bytes());
        return seeds.stream();
    }

    @MethodSource("batches")
    @FuzzTest(maxDuration = "3m")
    void aBatchIsReadAsItWasWrittenOrRefused(byte[] bytes) {
        Value value = Value.of(bytes);
        try {
            Batch batch = Batch.decode(value);
            assertEquals(value, batch.encode());
            assertEquals(batch.agreedTimeMillis(), Batch.agreedTimeMillisOf(value));
        } catch (CorruptValueException refused) {
            // Expected for malformed input.
        }
    }
}
