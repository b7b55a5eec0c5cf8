// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.internal.storage.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

class StoredAgesFuzzTest {

    static Stream<byte[]> samples() {
        byte[] sample = HexFormat.of().parseHex(AgeLedgerTest.SAMPLE);
        return Stream.of(sample, Arrays.copyOf(sample, sample.length - 1), new byte[0]);
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "3m")
    void bytesAreReadOrRefused(byte[] bytes) {
        ByteBuffer file = ByteBuffer.wrap(bytes.clone());
        if (bytes.length >= 4) { // Correct the checksum, so that the decoder reaches the fields.
            file.putInt(bytes.length - 4, Crc32c.of(file, 0, bytes.length - 4));
        }
        try {
            StoredAges ages = StoredAges.decode(file);
            assertEquals(ages, StoredAges.decode(ages.encode()));
        } catch (IOException refused) {
            assertNotNull(refused.getMessage());
        }
    }
}
