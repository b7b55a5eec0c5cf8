// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.event;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.build.GoldenFile;
import io.paxos.internal.storage.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** A record of events is refused with an {@link IOException}, or is encoded to the same bytes again. */
final class EventRecordFuzzTest {

    static Stream<byte[]> records() throws IOException {
        return Stream.of(GoldenFile.read("readers", "events-v1.hex"), new byte[0], new byte[24]);
    }

    @MethodSource("records")
    @FuzzTest(maxDuration = "3m")
    void aRecordIsReadAsItWasWrittenOrRefused(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes.clone());
        if (bytes.length >= 8) { // Correct the length and the checksum, so that the decoder reaches the events.
            in.putInt(0, bytes.length).putInt(bytes.length - 4, Crc32c.of(in, 0, bytes.length - 4));
        }
        try {
            EventRecord record = EventRecord.decode(in);
            ByteBuffer out = ByteBuffer.allocate(record.encodedLength());
            record.encode(out);
            assertArrayEquals(in.array(), out.array());
        } catch (IOException refused) {
            assertNotNull(refused.getMessage());
        }
    }
}
