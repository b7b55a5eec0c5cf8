// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.hostlog;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.build.GoldenFile;
import io.paxos.internal.storage.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** The stored form of a batch never changes, and any bytes are decoded or refused. */
final class LogBatchFuzzTest {
    private static final long SALT = 0x0102030405060708L;

    private static byte[] golden() throws IOException {
        return GoldenFile.read("hostlog", "batch-v1.hex");
    }

    static Stream<byte[]> samples() throws IOException {
        return Stream.of(golden(), new byte[0]);
    }

    private static byte[] encode(LogBatch batch) {
        return batch.encode(ByteBuffer.allocate(batch.paddedLength())).array();
    }

    /** Corrects the checksum, so that the decoder reaches the fields. */
    private static @Nullable LogBatch decode(byte[] bytes) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(bytes.clone());
        int length = bytes.length < LogBatch.PREFIX_BYTES ? 0 : LogBatch.claimedLength(in, SALT);
        return length == 0 || length > bytes.length
                ? null
                : LogBatch.decode(in.limit(length).putInt(length - 4, Crc32c.of(in, 0, length - 4)), "sample");
    }

    @Test
    void versionOneIsWrittenAndRead() throws IOException {
        List<SegmentPiece> pieces = List.of(new SegmentPiece(3, 4_352, new byte[] {'a', 'b', 'c'}));
        LogBatch batch = new LogBatch(
                        SALT, 4_096, 1, List.of(), List.of(new ReplicaEntry(10, 4, ReplicaEntry.Kind.REPLACES, pieces)))
                .next(List.of(
                        new ReplicaEntry(10, 5, ReplicaEntry.Kind.ADDS, pieces),
                        new ReplicaEntry(11, 9, ReplicaEntry.Kind.LEAVES, List.of())));
        assertArrayEquals(golden(), encode(batch));
        assertArrayEquals(golden(), encode(decode(golden())));
    }

    @Test
    void laterVersionIsRefused() throws IOException {
        byte[] bytes = golden();
        bytes[LogBatch.PREFIX_BYTES + 1] = 2;
        assertEquals(
                "host log file sample needs a newer release: format version 2",
                assertThrows(IOException.class, () -> decode(bytes)).getMessage());
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "3m")
    void bytesAreDecodedOrRefused(byte[] bytes) {
        try {
            LogBatch batch = decode(bytes);
            assertTrue(batch == null || batch.length() <= bytes.length);
        } catch (IOException refused) {
            assertTrue(refused.getMessage().contains("needs a newer release"));
        }
    }
}
