// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static io.paxos.internal.journal.Samples.accepted;
import static io.paxos.internal.journal.Samples.ballot;
import static io.paxos.internal.journal.Samples.knownChosen;
import static io.paxos.internal.journal.Samples.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.journal.ScarceStorage.Resource;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.ResourceShortageException;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageIo;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A journal that lacks a resource waits for it, and loses nothing. */
final class JournalShortageTest {

    private static final Ballot ONE = ballot(1, Samples.A);
    private static final int SMALL = 16 << 10;

    private MemoryStorage memory;
    private ScarceStorage storage;
    private SegmentedJournal journal;
    private final List<DurableRecord> waiting = new ArrayList<>();
    private long slot;

    private void start(Resource resource, int segmentBytes) throws IOException {
        memory = new MemoryStorage(StorageIo.BLOCK_BYTES);
        storage = new ScarceStorage(memory, resource);
        SegmentedJournal.format(storage, Samples.CLUSTER, Samples.A.node(), Samples.A.incarnation());
        journal = open(storage, segmentBytes);
        waiting.addAll(Samples.founding());
        slot = 0;
    }

    private static SegmentedJournal open(Storage storage, int segmentBytes) throws IOException {
        return SegmentedJournal.open(
                storage, Samples.CLUSTER, Samples.A.node(), new JournalOptions(segmentBytes, true));
    }

    /** Votes in the next slots, even during a shortage, as a node does with its writes in flight. */
    private void vote(int slots, int bytes) throws IOException {
        for (int i = 0; i < slots; i++) {
            slot++;
            waiting.add(accepted(slot, ONE, value(slot, bytes)));
            waiting.add(knownChosen(slot));
            flush();
        }
    }

    private void flush() throws IOException {
        waiting.subList(0, journal.tryAppend(waiting)).clear();
        assertTrue(waiting.isEmpty() || journal.space().isShort());
        journal.markIdle();
        journal.checkOwnership();
        journal.prepare();
    }

    private void resume() throws IOException {
        storage.replenish();
        journal.prepare();
        assertEquals(JournalSpace.ENOUGH, journal.space());
        flush();
        assertEquals(List.of(), waiting);
    }

    private void assertSurvivesPowerLoss(long floor) throws IOException {
        try (SegmentedJournal again = open(memory.afterPowerLoss(false, sector -> false), SMALL)) {
            assertEquals(List.of(), again.damage());
            assertEquals(
                    slot - floor,
                    again.readChosen(new SlotRange(floor + 1, slot), Integer.MAX_VALUE)
                            .size());
        }
    }

    @ParameterizedTest
    @EnumSource(Resource.class)
    void shortageAtAnyPointPausesTheJournalEachTime(Resource resource) throws IOException {
        for (int before = 0; before < 22; before++) {
            start(resource, SMALL);
            for (int round = 0; round < 2; round++) {
                vote(before, 900);
                storage.exhaust();
                vote(25, 900);
                assertFalse(waiting.isEmpty(), "after " + before + " slots");
                assertTrue(journal.space().isShort(), "after " + before + " slots");
                resume();
            }
            assertSurvivesPowerLoss(0);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SPACE", "INODES", "DESCRIPTORS"})
    void preparedSegmentBeginsWithoutNewResources(Resource resource) throws IOException {
        start(resource, SMALL);
        vote(6, 900);
        storage.exhaust();
        vote(6, 900);
        assertEquals(List.of(), waiting);
        assertEquals(List.of(1L, 2L), JournalDirectory.segments(memory));
        assertSurvivesPowerLoss(0);
    }

    @Test
    void firstSegmentThatCannotGrowContinuesInTheSpareFile() throws IOException {
        start(Resource.SPACE, 4 << 20);
        vote(1, 100);
        storage.exhaust();
        vote(1, 600_000);
        assertTrue(journal.space().isShort());
        resume();

        storage.exhaust();
        vote(3, 600_000);
        assertEquals(List.of(), waiting);
        assertEquals(List.of(1L, 2L), JournalDirectory.segments(memory));
        assertSurvivesPowerLoss(0);
    }

    @Test
    void recordLargerThanASegmentWaitsForItsSpace() throws IOException {
        start(Resource.SPACE, SMALL);
        vote(6, 900);
        storage.exhaust();
        vote(1, 3 * SMALL);
        assertEquals(2, waiting.size());
        resume();
        assertSurvivesPowerLoss(0);
    }

    @ParameterizedTest
    @EnumSource(names = {"SPACE", "INODES", "DESCRIPTORS"})
    void firstTrimNeedsNoResourcesAndTheSecondIsDeferred(Resource resource) throws IOException {
        start(resource, SMALL);
        vote(22, 900);
        storage.exhaust();
        for (long floor : new long[] {12, 21}) {
            journal.append(List.of(new DurableRecord.Trimmed(floor)));
            journal.prepare();
            assertEquals(List.of(2L, 3L), JournalDirectory.segments(memory));
        }
        resume();
        assertEquals(List.of(3L), JournalDirectory.segments(memory));
        assertSurvivesPowerLoss(21);
    }

    @Test
    void trimFreesSpaceOnCopyOnWriteInsteadOfKeepingSpareFiles() throws IOException {
        start(Resource.SPACE_ON_COPY_ON_WRITE, 2 << 20);
        vote(3, 1_200_000);
        journal.append(List.of(new DurableRecord.Trimmed(2)));
        int bytes = memory.list().stream()
                .mapToInt(name -> memory.bytes(name).length)
                .sum();
        assertTrue(bytes < 1_300_000, bytes + " bytes");
    }

    @Test
    void reservedFilesMayBeDeletedWhileTheJournalIsOpen() throws IOException {
        start(Resource.SPACE, SMALL);
        vote(6, 900);
        memory.delete("identity.new");
        memory.delete("spare-0000000000000001.log");
        vote(20, 900);
        assertSurvivesPowerLoss(0);
    }

    @Test
    void segmentThatCannotBeOpenedIsNotReportedAsDamage() throws IOException {
        start(Resource.DESCRIPTORS, SMALL);
        vote(2, 100);
        storage.exhaust();
        assertThrows(ResourceShortageException.class, () -> journal.readChosen(new SlotRange(1, 2), 1_000));
        assertEquals(List.of(), journal.damage());
        storage.replenish();
        assertEquals(2, journal.readChosen(new SlotRange(1, 2), 1_000).size());
    }

    @Test
    void failureWithoutAReasonIsDescribedByItsType() {
        assertEquals("java.io.IOException", IoFailures.describe(new IOException()));
        assertEquals("java.nio.file.NoSuchFileException: f", IoFailures.describe(new NoSuchFileException("f")));
        assertEquals("f: full", IoFailures.describe(new FileSystemException("f", null, "full")));
    }
}
