// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.build.GoldenFile;
import io.paxos.message.MalformedFrameException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** The stored form of the table never changes, and any bytes are decoded or refused. */
final class DormantTableFuzzTest {
    private static byte[] golden() throws IOException {
        return GoldenFile.read("dormant", "table-v1.hex");
    }

    static Stream<byte[]> samples() throws IOException {
        return Stream.of(golden(), Arrays.copyOf(golden(), 40), new byte[0]);
    }

    @Test
    void versionOneIsWrittenAndRead() throws IOException {
        var table = new DormantTable(4, 5_000, List.of(DormantTableTest.rowOf(7)));

        assertArrayEquals(golden(), table.encode());
        assertEquals(table, DormantTable.decode(ByteBuffer.wrap(golden())));
    }

    @Test
    void laterVersionIsRefused() throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(golden()).putInt(Long.BYTES, 2);

        assertThrows(MalformedFrameException.class, () -> DormantTable.decode(bytes));
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "1m")
    void bytesAreDecodedOrRefused(byte[] bytes) {
        DormantTable table;
        try {
            table = DormantTable.decode(ByteBuffer.wrap(bytes));
        } catch (MalformedFrameException refused) {
            return;
        }
        assertArrayEquals(bytes, table.encode());
    }
}
