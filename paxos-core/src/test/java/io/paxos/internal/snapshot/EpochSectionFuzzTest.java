// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.internal.model.EpochList;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Bytes are refused with the documented exception, or hold epochs that encode to the same bytes. */
final class EpochSectionFuzzTest {
    private static final String EPOCH = "0000000000000005" + "0102030405060708";

    static Stream<byte[]> samples() {
        return Stream.of("000001" + EPOCH, "010002" + EPOCH + EPOCH, "020000", "00ffff", "0000", "000002" + EPOCH)
                .map(list -> HexFormat.of().parseHex("ffffffe2" + list));
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "1m")
    void bytesAreDecodedOrRefused(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            EpochList epochs = EpochSection.read(in);
            byte[] read = in.position() == 0
                    ? EpochList.EMPTY.encode()
                    : Arrays.copyOfRange(bytes, Integer.BYTES, in.position());
            assertArrayEquals(read, epochs.encode());
        } catch (IOException refused) {
            assertTrue(refused.toString().contains("tables: epochs: "), refused::toString);
        }
    }
}
