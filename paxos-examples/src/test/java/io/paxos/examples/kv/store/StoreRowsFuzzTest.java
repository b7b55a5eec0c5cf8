// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Fuzzes the rows of a store on disk. In {@code mvn verify}, Jazzer runs only the seeds. */
class StoreRowsFuzzTest {

    static Stream<byte[]> rows() {
        return Stream.of(
                new KeyspaceHeader().encode(),
                new KeyRecord(7, KeyRecord.PIECE_BYTES + 2, 1, new byte[2]).encode(),
                new byte[] {1},
                new byte[0]);
    }

    @MethodSource("rows")
    @FuzzTest(maxDuration = "1m")
    void rowIsDecodedExactlyOrRefused(byte[] row) {
        try {
            assertArrayEquals(row, KeyRecord.decode(row).encode());
        } catch (IOException refused) {
            assertTrue(refused.getMessage().contains("malformed record"), refused::toString);
        }
        try {
            assertArrayEquals(row, KeyspaceHeader.decode(row).encode());
        } catch (IOException refused) {
            assertTrue(refused.getMessage().matches(".*(malformed header|is unknown).*"), refused::toString);
        }
    }
}
