// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.internal.storage.Crc32c;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

class JoinsFileFuzzTest {

    /** The file of version 0.7.0. */
    private static final String SAMPLE =
            "5041584f534a4f490100000002000000040000000000000002000000050000000000000003fa57fd85";

    @Test
    void theSampleIsReadAndWritten() throws IOException {
        ByteBuffer sample = ByteBuffer.wrap(HexFormat.of().parseHex(SAMPLE));
        Map<NodeId, Long> learners = Map.of(new NodeId(4), 2L, new NodeId(5), 3L);

        assertEquals(learners, JoinsFile.decode(sample));
        assertEquals(sample, JoinsFile.encode(learners));
    }

    static Stream<byte[]> samples() {
        byte[] sample = HexFormat.of().parseHex(SAMPLE);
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
            Map<NodeId, Long> learners = JoinsFile.decode(file);
            assertEquals(learners, JoinsFile.decode(JoinsFile.encode(learners)));
        } catch (IOException refused) {
            assertNotNull(refused.getMessage());
        }
    }
}
