// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.session;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.build.GoldenFile;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** Bytes are refused with the documented exception, or are a table that survives a snapshot unchanged. */
final class SessionTableFuzzTest {

    static Stream<byte[]> samples() throws IOException {
        return Stream.of(
                GoldenFile.read("split", "sessions-v5.hex"),
                GoldenFile.read("exchange", "sessions-v6.hex"),
                GoldenFile.read("exchange", "sessions-v11.hex"));
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "1m")
    void aTableIsReadOrRefused(byte[] bytes) throws IOException {
        SessionTable table;
        try {
            table = SessionTable.readFrom(new DataInputStream(new ByteArrayInputStream(bytes)));
        } catch (IOException refused) {
            return;
        }
        assertArrayEquals(SessionTables.bytesOf(table), SessionTables.bytesOf(SessionTables.copyOf(table)));
    }

    @Test
    void aSampleWithOneFlippedBitIsReadOrRefused() throws IOException {
        for (byte[] sample : samples().toList()) {
            for (int bit = 0; bit < Byte.SIZE * sample.length; bit++) {
                byte[] changed = sample.clone();
                changed[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
                aTableIsReadOrRefused(changed);
            }
        }
    }
}
