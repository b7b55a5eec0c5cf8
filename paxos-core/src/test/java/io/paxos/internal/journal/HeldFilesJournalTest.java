// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.windows.WindowsVolume;
import io.paxos.internal.storage.windows.WindowsVolume.Sharing;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs a journal on a volume with Windows' rules, while a reader forbids the deletion of one of its files. */
class HeldFilesJournalTest {
    private final WindowsVolume volume = new WindowsVolume();
    private final Path directory = volume.newProcess(path -> {}).getPath("C:\\n1");

    @AfterEach
    void closeVolume() throws IOException {
        volume.close();
    }

    private SegmentedJournal open() throws IOException {
        return SegmentedJournal.open(
                new FileStorage(directory), Samples.CLUSTER, Samples.A.node(), new JournalOptions(16 << 10, true));
    }

    private SegmentedJournal founded() throws IOException {
        SegmentedJournal.format(new FileStorage(directory), Samples.CLUSTER, Samples.A.node(), Samples.A.incarnation());
        SegmentedJournal journal = open();
        journal.append(Samples.founding());
        return journal;
    }

    private static Proposal vote(long slot) {
        return Samples.proposal(slot, Samples.ballot(1, Samples.A), Samples.value(slot, 900));
    }

    private static void fill(SegmentedJournal journal, long first, long last) throws IOException {
        for (long slot = first; slot <= last; slot++) {
            journal.append(List.of(new DurableRecord.Accepted(vote(slot)), Samples.knownChosen(slot)));
            journal.prepare();
        }
    }

    private static void assertHolds(SegmentedJournal journal, long first, long last) throws IOException {
        assertEquals(
                LongStream.rangeClosed(first, last)
                        .mapToObj(HeldFilesJournalTest::vote)
                        .toList(),
                journal.readChosen(new SlotRange(first, last), 1_000_000));
        assertEquals(List.of(), journal.damage());
    }

    private Path segment(long sequence) {
        return directory.resolve(SegmentHeader.fileName(sequence));
    }

    private List<Long> segmentsUpTo(long last) {
        return LongStream.rangeClosed(1, last)
                .filter(sequence -> Files.exists(segment(sequence)))
                .boxed()
                .toList();
    }

    @Test
    void aTrimmedSegmentIsDeletedOnceItsReaderHasLeft() throws IOException {
        try (SegmentedJournal journal = founded()) {
            fill(journal, 1, 80);
            Closeable reader = volume.hold(segment(1), Sharing.READ_AND_WRITE);
            try (reader) {
                journal.append(List.of(new DurableRecord.Trimmed(70)));
                fill(journal, 81, 82);
                journal.checkOwnership();
                assertEquals(List.of(1L), segmentsUpTo(3));
            }

            journal.checkOwnership();

            assertEquals(List.of(), segmentsUpTo(3));
            assertHolds(journal, 71, 82);
        }
    }

    @Test
    void startsIgnoreTrimmedSegmentsWithGapsBetweenThem() throws IOException {
        try (SegmentedJournal journal = founded()) {
            fill(journal, 1, 100);
        }
        Closeable first = volume.hold(segment(1), Sharing.READ_AND_WRITE);
        Closeable third = volume.hold(segment(3), Sharing.READ);
        try (first;
                third) {
            for (long last = 100; last < 160; last += 20) {
                try (SegmentedJournal journal = open()) {
                    assertHolds(journal, last - 9, last);
                    fill(journal, last + 1, last + 20);
                    journal.append(List.of(new DurableRecord.Trimmed(last + 10)));
                    assertEquals(List.of(1L, 3L), segmentsUpTo(4));
                }
                assertEquals(
                        InspectedJournal.Verdict.SOUND,
                        InspectedJournal.of(directory).verdict());
            }
        }

        try (SegmentedJournal journal = open()) {
            assertEquals(List.of(), segmentsUpTo(4));
            assertHolds(journal, 151, 160);
        }
    }

    @Test
    void aStartKeepsTheSegmentThatItHasCopied() throws IOException {
        try (SegmentedJournal journal = founded()) {
            fill(journal, 1, 1);
        }
        Closeable reader = volume.hold(segment(1), Sharing.READ);
        try (reader) {
            for (long slot = 2; slot <= 4; slot++) {
                try (SegmentedJournal journal = open()) {
                    fill(journal, slot, slot);
                    assertHolds(journal, 1, slot);
                }
            }
            assertTrue(Files.exists(segment(1)));
        }

        try (SegmentedJournal journal = open()) {
            assertFalse(Files.exists(segment(1)));
            assertHolds(journal, 1, 4);
        }
    }

    @Test
    void theLogContinuesInANewFileIfTheSpareCannotBeRenamed() throws IOException {
        try (SegmentedJournal journal = founded()) {
            fill(journal, 1, 8);
            Path spare = directory.resolve("spare-0000000000000001.log");
            Closeable reader = volume.hold(spare, Sharing.READ_AND_WRITE);
            try (reader) {
                fill(journal, 9, 40);
                assertHolds(journal, 1, 40);
                assertTrue(Files.exists(spare));
            }

            journal.checkOwnership();

            assertFalse(Files.exists(spare));
        }
    }
}
