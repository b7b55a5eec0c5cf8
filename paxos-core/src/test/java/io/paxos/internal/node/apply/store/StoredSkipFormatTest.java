// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.GoldenFile;
import io.paxos.internal.message.Skip;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.model.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Freezes the record of a skip in a store. Every later release must read these bytes. */
class StoredSkipFormatTest {
    @Test
    void theRecordIsWrittenAsInItsSampleAndReadBack() throws IOException {
        var skip = new Skip(new Position(40, 2), 0, "Overflow: ü");
        byte[] sample = GoldenFile.read("failure", "skip-record.hex");
        StoredSlot written = StoredSlot.ofSkip(skip);
        ByteBuffer bytes = ByteBuffer.allocate(written.encodedLength());

        written.encode(bytes);
        StoredSlot read = StoredSlot.decode(ByteBuffer.wrap(sample));

        assertArrayEquals(sample, bytes.array());
        assertTrue(read.holdsSkipOf(40));
        assertEquals(List.of(skip), SkipCodec.decode(read.results().buffer()));
    }
}
