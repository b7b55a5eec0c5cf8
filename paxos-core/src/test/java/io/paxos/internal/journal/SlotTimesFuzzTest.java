// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static io.paxos.internal.journal.SlotTimesTest.FOUNDING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.internal.journal.SlotTimes.Mark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

final class SlotTimesFuzzTest {

    static Stream<byte[]> files() throws IOException {
        return Stream.of(SlotTimesTest.golden(), new byte[0]);
    }

    @MethodSource("files")
    @FuzzTest(maxDuration = "1m")
    void anyFileHasAscendingMarksThatCanBeWrittenAgain(byte[] bytes) {
        ByteBuffer file = ByteBuffer.wrap(bytes.clone());
        for (int at = SlotTimes.HEADER_BYTES; at + SlotTimes.MARK_BYTES <= bytes.length; at += SlotTimes.MARK_BYTES) {
            // Correct the checksum, so that the decoder reaches the fields.
            var mark = new Mark(file.getLong(at), file.getLong(at + Long.BYTES));
            file.put(at, SlotTimes.encode(FOUNDING, mark).array());
        }

        List<Mark> marks = SlotTimes.decode(file, FOUNDING);

        long previousSlot = -1;
        for (Mark mark : marks) {
            assertTrue(mark.slot() > previousSlot && mark.epochMillis() > 0, marks.toString());
            previousSlot = mark.slot();
        }
        assertEquals(marks, SlotTimes.decode(SlotTimes.encode(FOUNDING, marks), FOUNDING));
    }
}
