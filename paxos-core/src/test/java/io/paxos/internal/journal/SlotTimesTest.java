// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.GoldenFile;
import io.paxos.internal.journal.SlotTimes.Mark;
import io.paxos.internal.storage.SmallFiles;
import io.paxos.model.FoundingId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class SlotTimesTest {
    static final FoundingId FOUNDING = new FoundingId(7, 8);

    private static final List<Mark> MARKS = List.of(new Mark(0, 1_000), new Mark(5, 1_500), new Mark(9, 2_000));

    private final MemoryStorage directory = new MemoryStorage();

    static byte[] golden() throws IOException {
        return GoldenFile.read("times", "log-times-v1.hex");
    }

    private List<Mark> stored() throws IOException {
        return SlotTimesFile.read(directory, FOUNDING);
    }

    @Test
    void appendedMarksResultInTheGoldenFile() throws IOException {
        var file = new SlotTimesFile(directory);
        for (Mark mark : MARKS) {
            file.add(FOUNDING, mark, 0);
            file.add(FOUNDING, new Mark(mark.slot(), mark.epochMillis() + 1), 0); // An idle node adds nothing.
        }

        assertEquals(ByteBuffer.wrap(golden()), SmallFiles.read(directory, SlotTimesFile.NAME, 1_000));
        assertEquals(MARKS, stored());
        assertEquals(List.of(), SlotTimesFile.read(directory, new FoundingId(7, 9)));
    }

    @Test
    void aDamagedByteCostsOneMark() throws IOException {
        for (int at = SlotTimes.HEADER_BYTES; at < golden().length; at++) {
            byte[] bytes = golden();
            bytes[at] ^= 1;

            List<Mark> left = SlotTimes.decode(ByteBuffer.wrap(bytes), FOUNDING);

            assertTrue(left.size() == 2 && MARKS.containsAll(left), left.toString());
        }
    }

    @Test
    void aRestartContinuesAfterATornEndAndDropsTrimmedSlots() throws IOException {
        SmallFiles.replace(directory, SlotTimesFile.NAME, ByteBuffer.wrap(golden(), 0, golden().length - 3));
        var file = new SlotTimesFile(directory);

        file.add(FOUNDING, new Mark(4, 3_000), 2); // The node has not caught up yet.
        file.add(FOUNDING, new Mark(10, 3_500), 2);

        assertEquals(List.of(new Mark(5, 1_500), new Mark(10, 3_500)), stored());
    }

    @Test
    void aFullFileThinsOutItsOlderHalf() throws IOException {
        var file = new SlotTimesFile(directory, 16);
        for (long slot = 1; slot <= 17; slot++) {
            file.add(FOUNDING, new Mark(slot, slot), 0);
        }

        assertEquals(
                LongStream.rangeClosed(1, 17)
                        .filter(slot -> slot > 8 || slot % 2 == 1)
                        .mapToObj(slot -> new Mark(slot, slot))
                        .toList(),
                stored());
    }
}
