// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.Value;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares a start that defers old segments with one that verifies everything, on the same files. */
class DeferredSegmentsTest {

    private static final JournalOptions SMALL = new JournalOptions(8 << 10);
    private static final Ballot OLD = Samples.ballot(1, Samples.A);
    private static final int SLOTS = 40;
    private static final int COVERED = 30;
    private static final int EARLY_SLOTS = 25;

    private static Value valueOf(long slot) {
        return Samples.value(slot, 900);
    }

    /** Each slot has a vote for another value before its chosen one. About two slots fill a segment. */
    private static MemoryStorage retainedLog() throws IOException {
        MemoryStorage storage = new MemoryStorage();
        SegmentedJournal.format(storage, Samples.CLUSTER, Samples.A.node(), Samples.A.incarnation());
        try (SegmentedJournal journal = open(storage, 0)) {
            journal.append(Samples.founding());
            for (long slot = 1; slot <= SLOTS; slot++) {
                journal.append(List.of(
                        Samples.accepted(slot, Samples.ballot(2 * slot, Samples.A), Samples.value(1, 600)),
                        Samples.accepted(slot, Samples.ballot(2 * slot + 1, Samples.A), valueOf(slot)),
                        Samples.knownChosen(slot)));
            }
            journal.append(List.of(Samples.accepted(SLOTS + 1, Samples.ballot(99, Samples.A), valueOf(SLOTS + 1))));
            journal.markIdle();
        }
        return storage;
    }

    private static SegmentedJournal open(MemoryStorage storage, long coveredSlot) throws IOException {
        return SegmentedJournal.open(storage, Samples.CLUSTER, Samples.A.node(), SMALL, coveredSlot);
    }

    private static void verify(Journal journal) throws IOException {
        while (!journal.isVerified()) {
            journal.verifyNextSegment();
        }
    }

    private static List<String> segmentsOf(MemoryStorage storage) {
        return storage.list().stream()
                .filter(name -> name.endsWith(".log"))
                .sorted()
                .toList();
    }

    private static List<Value> read(Journal journal, long slot) throws IOException {
        return journal.readChosen(new SlotRange(slot, slot), 0).stream()
                .map(Proposal::value)
                .toList();
    }

    @Test
    void theStateIsCompleteAtOnceAndOldSlotsAreReadableAfterTheirVerification() throws IOException {
        MemoryStorage storage = retainedLog();
        try (SegmentedJournal eager = open(storage.afterKill(), 0);
                SegmentedJournal journal = open(storage, COVERED)) {
            assertTrue(eager.isVerified());
            assertFalse(journal.isVerified());
            assertEquals(eager.recovered(), journal.recovered());
            assertEquals(List.of(valueOf(COVERED + 1)), read(journal, COVERED + 1));
            assertEquals(List.of(), read(journal, 1));

            verify(journal);
            for (long slot = 1; slot <= SLOTS; slot++) {
                assertEquals(List.of(valueOf(slot)), read(journal, slot));
            }
        }
    }

    @Test
    void aMissingOrDamagedSegmentLosesTheSameSlotsAsAtAFullStart() throws IOException {
        MemoryStorage intact = retainedLog();
        List<String> segments = segmentsOf(intact);
        int deferredStarts = 0;
        for (String segment : segments.subList(0, segments.size() - 1)) {
            for (int at :
                    new int[] {-1, 100, SegmentHeader.BYTES + 10, SegmentHeader.BYTES + 400, SegmentHeader.BYTES + 1_200
                    }) {
                MemoryStorage storage = intact.afterKill();
                if (at < 0) {
                    storage.remove(segment);
                } else {
                    storage.flip(segment, at);
                }
                deferredStarts += compareWithFullStart(storage, segment + " at " + at) ? 1 : 0;
            }
        }
        assertTrue(deferredStarts > 40, deferredStarts + " starts have deferred segments");
    }

    /** Returns whether the start has deferred segments. */
    private static boolean compareWithFullStart(MemoryStorage storage, String damage) throws IOException {
        try (SegmentedJournal eager = open(storage.afterKill(), 0);
                SegmentedJournal journal = open(storage, COVERED)) {
            boolean wasDeferred = !journal.isVerified();
            while (!journal.isVerified()) {
                // An early answer must be the final one.
                for (long slot = 1; slot <= EARLY_SLOTS; slot++) {
                    long wanted = 1L + Math.floorMod(slot + damage.hashCode(), EARLY_SLOTS);
                    for (Proposal early : journal.readChosen(new SlotRange(wanted, wanted + 3), 1 << 20)) {
                        assertEquals(List.of(early.value()), read(eager, early.slot()), damage);
                    }
                }
                journal.verifyNextSegment();
            }
            assertEquals(eager.unknown(), journal.unknown(), damage);
            assertEquals(eager.damage(), journal.damage(), damage);
            for (long slot = 1; slot <= SLOTS; slot++) {
                long current = slot;
                if (journal.unknown().stream().anyMatch(range -> range.first() <= current && current <= range.last())) {
                    assertThrows(UnknownSlotsException.class, () -> read(journal, current), damage);
                } else {
                    assertEquals(List.of(valueOf(slot)), read(journal, slot), damage);
                }
            }
            return wasDeferred;
        }
    }

    @Test
    void aReadWaitsOnlyForTheSegmentsOfItsSlot() throws IOException {
        MemoryStorage storage = retainedLog();
        for (long slot = 1; slot <= COVERED; slot++) {
            try (SegmentedJournal journal = open(storage.afterKill(), COVERED)) {
                for (int segments = 0; read(journal, slot).isEmpty(); segments++) {
                    assertTrue(segments < 2, "slot " + slot + " waits for a third segment");
                    journal.verifyNextSegment();
                }
                assertEquals(List.of(valueOf(slot)), read(journal, slot));
            }
        }
    }

    @Test
    void aRepairInALaterSegmentCounts() throws IOException {
        MemoryStorage storage = retainedLog();
        storage.remove(segmentsOf(storage).get(2));
        try (SegmentedJournal journal = open(storage, 0)) {
            SlotRange lost = journal.unknown().get(0);
            for (long slot = lost.first(); slot <= lost.last(); slot++) {
                journal.append(List.of(Samples.chosen(slot, OLD, valueOf(slot))));
            }
            assertEquals(List.of(), journal.unknown());
        }

        assertTrue(compareWithFullStart(storage, "repaired"));
    }

    @Test
    void trimmingWaitsForTheVerification() throws IOException {
        MemoryStorage storage = retainedLog();
        List<String> before = segmentsOf(storage);
        try (SegmentedJournal journal = open(storage, COVERED)) {
            journal.append(List.of(new DurableRecord.Trimmed(10)));
            journal.prepare();
            assertEquals(before.subList(0, 10), segmentsOf(storage).subList(0, 10));

            verify(journal);
            journal.prepare();
            assertFalse(segmentsOf(storage).contains(before.get(0)));
            assertEquals(List.of(valueOf(11)), read(journal, 11));
        }
    }
}
