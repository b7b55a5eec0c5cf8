// SPDX-License-Identifier: Apache-2.0
package io.paxos.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Fuzzes the header of a store. In {@code mvn verify}, Jazzer runs only the seeds. */
class RocksHeaderFuzzTest {

    static Stream<byte[]> headers() {
        return Stream.of("", "01", "010000000000000007", "020000000000000007", "030000000000000007")
                .map(HexFormat.of()::parseHex);
    }

    @MethodSource("headers")
    @FuzzTest(maxDuration = "1m")
    void headerIsReadOrRefused(byte[] header) {
        try {
            long digest = DigestedRows.digestIn(header);
            assertEquals(ByteBuffer.allocate(9).put(header[0]).putLong(digest).flip(), ByteBuffer.wrap(header));
            assertTrue(header[0] == 1 || header[0] == 2);
        } catch (IOException refused) {
            assertTrue(refused.getMessage().contains("header"), refused::toString);
        }
    }
}
