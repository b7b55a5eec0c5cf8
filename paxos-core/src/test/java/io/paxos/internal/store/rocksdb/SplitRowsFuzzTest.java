// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.model.HashSlotRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Fuzzes the rows that a store keeps for splits. In {@code mvn verify}, Jazzer runs only the seeds. */
class SplitRowsFuzzTest {

    static Stream<byte[]> rows() {
        return Stream.of("", "00", "20002000", "20002001", "ffff0000", "0007ff80ffffffffffffff80", "00070180")
                .map(HexFormat.of()::parseHex);
    }

    @MethodSource("rows")
    @FuzzTest(maxDuration = "1m")
    void rangeIsReadExactlyOrRefused(byte[] row) {
        try {
            HashSlotRange range = RetainedRange.decode(row);
            assertEquals(
                    (range.first() << 16) | range.count(), ByteBuffer.wrap(row).getInt());
        } catch (IOException refused) {
            assertTrue(refused.getMessage().contains("malformed range"), refused::toString);
        }
    }

    @MethodSource("rows")
    @FuzzTest(maxDuration = "1m")
    void sumsThatAreReadSurviveTheirEncoding(byte[] row) {
        Map<Integer, long[]> read = new HashMap<>();
        if (HashSlotSums.decodeInto(read, 2, row)) {
            Map<Integer, long[]> again = new HashMap<>();
            assertTrue(HashSlotSums.decodeInto(again, 2, HashSlotSums.encode(read)));
            read.forEach((hashSlot, sums) -> assertArrayEquals(sums, again.getOrDefault(hashSlot, new long[2])));
        }
    }
}
