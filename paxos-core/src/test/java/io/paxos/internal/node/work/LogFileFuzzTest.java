// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.build.GoldenFile;
import io.paxos.internal.storage.Crc32c;
import io.paxos.model.FoundingId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** A file for readers is refused with an {@link IOException}, or is encoded to the same bytes again. */
final class LogFileFuzzTest {

    static Stream<byte[]> files() throws IOException {
        return Stream.of(
                GoldenFile.read("readers", "log-index-v1.hex"),
                GoldenFile.read("readers", "log-index-v2.hex"),
                GoldenFile.read("readers", "log-holds-v1.hex"),
                GoldenFile.read("readers", "log-interval-v1.hex"),
                new byte[0]);
    }

    @MethodSource("files")
    @FuzzTest(maxDuration = "3m")
    void aFileIsReadAsItWasWrittenOrRefused(byte[] bytes) {
        ByteBuffer file = ByteBuffer.wrap(bytes.clone());
        if (bytes.length >= 4) { // Correct the checksum, so that the decoder reaches the fields.
            file.putInt(bytes.length - 4, Crc32c.of(file, 0, bytes.length - 4));
        }
        try {
            FoundingId founding = LogFilesTest.FOUNDING;
            if (bytes.length > 6 && bytes[6] == 'T') {
                assertEquals(file, LogFileFormat.encodeInterval(LogFileFormat.decodeInterval(file)));
                return;
            }
            boolean isIndex = bytes.length > 5 && bytes[5] == 'I';
            assertEquals(
                    file,
                    isIndex
                            ? LogFileFormat.encodeIndex(founding, LogFileFormat.decodeIndex(file, founding))
                            : LogFileFormat.encodeHolds(LogFileFormat.decodeHolds(file)));
        } catch (IOException refused) {
            assertNotNull(refused.getMessage());
        }
    }
}
