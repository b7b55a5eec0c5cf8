// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Fuzzes the parser of the progress in a partial file. */
final class TransferProgressFuzzTest {

    /** The directory {@code a/}, and the first of two bytes of the file {@code a/b}. */
    static final byte[] SAMPLE = HexFormat.of()
            .parseHex("000000000000001a" + "12345678" + "00000019" + "0002612f0000000000000000"
                    + "0003612f620000000000000002");

    static Stream<byte[]> inputs() {
        return Stream.of(SAMPLE, new byte[TransferProgress.HEAD_BYTES], new byte[0]);
    }

    @MethodSource("inputs")
    @FuzzTest(maxDuration = "3m")
    void progressEndsInItsLastEntryOrIsRefused(byte[] bytes) {
        try {
            TransferProgress progress = read(bytes);
            long lastLength =
                    progress.entries().get(progress.entries().size() - 1).length();
            assertTrue(progress.missingBytes() >= 0 && progress.missingBytes() <= lastLength);
        } catch (IOException refused) {
            assertNotNull(refused.getMessage());
        }
    }

    static TransferProgress read(byte[] bytes) throws IOException {
        ChunkSource file = new ChunkSource() {
            @Override
            public void read(ByteBuffer target, long position) throws SnapshotException {
                int from = (int) position - SnapshotLayout.HEADER_BYTES;
                if (target.remaining() > bytes.length - from) {
                    throw SnapshotException.damaged(path(), position, "it ends too early");
                }
                target.put(bytes, from, target.remaining());
            }

            @Override
            public String path() {
                return "part";
            }
        };
        return TransferProgress.read(file, bytes.length);
    }
}
