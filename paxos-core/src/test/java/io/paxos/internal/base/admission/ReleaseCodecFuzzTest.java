// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.admission;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.internal.model.CorruptValueException;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Bytes are refused with the documented exception, or hold a release that encodes to the same bytes. */
final class ReleaseCodecFuzzTest {
    static Stream<byte[]> samples() {
        return Stream.concat(
                Stream.of("fffffff600000002", "fffffff600000001", "00000002", "80000000", "")
                        .map(HexFormat.of()::parseHex),
                Stream.of("the command needs release 9999999999 of the state machine; "
                        .getBytes(StandardCharsets.UTF_8)));
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "1m")
    void bytesAreDecodedOrRefused(byte[] bytes) {
        assertTrue(RefusalTexts.releaseIn(new String(bytes, StandardCharsets.UTF_8)) >= 0);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            var written = new ByteArrayOutputStream();
            ReleaseCodec.writeSection(ReleaseCodec.readSection(in), new DataOutputStream(written));
            assertArrayEquals(Arrays.copyOf(bytes, in.position()), written.toByteArray());
            assertArrayEquals(bytes, ReleaseCodec.payloadOf(ReleaseCodec.releaseOf(bytes)));
        } catch (IOException | CorruptValueException refused) {
            assertTrue(refused.getMessage().contains("agreed release"));
        }
    }
}
