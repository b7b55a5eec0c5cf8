// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static io.paxos.internal.journal.Samples.accepted;
import static io.paxos.internal.journal.Samples.ballot;
import static io.paxos.internal.journal.Samples.knownChosen;
import static io.paxos.internal.journal.Samples.promised;
import static io.paxos.internal.journal.Samples.proposal;
import static io.paxos.internal.journal.Samples.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.Effort;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests preallocated and reused segments under crashes, damage and a full disk. */
@ParameterizedClass
@ValueSource(ints = {1, 4096})
final class JournalSpaceTest {

    private static final Ballot ONE = ballot(1, Samples.A);
    private static final int SEGMENT_BYTES = 16 << 10;
    private static final int FULL_BYTES = SEGMENT_BYTES + SegmentAllocator.RESERVE_BYTES;
    private static final JournalOptions AHEAD = new JournalOptions(SEGMENT_BYTES, true);

    @Parameter
    private int blockBytes;

    /** The initial value serves the replay of planted bugs, which skips the setup method. */
    private MemoryStorage storage = new MemoryStorage();

    @BeforeEach
    void makeStorage() {
        storage = new MemoryStorage(blockBytes);
    }

    private static SegmentedJournal open(Storage storage) throws IOException {
        return SegmentedJournal.open(storage, Samples.CLUSTER, Samples.A.node(), AHEAD);
    }

    private SegmentedJournal founded() throws IOException {
        SegmentedJournal.format(storage, Samples.CLUSTER, Samples.A.node(), Samples.A.incarnation());
        SegmentedJournal journal = open(storage);
        journal.append(Samples.founding());
        return journal;
    }

    private boolean hasSpare() {
        return storage.list().stream().anyMatch(SpareFiles::isSpare);
    }

    private String spare() {
        return storage.list().stream().filter(SpareFiles::isSpare).findFirst().orElseThrow();
    }

    private static Proposal vote(long slot) {
        return proposal(slot, ONE, value(slot, 900));
    }

    private static void fill(SegmentedJournal journal, long first, long last) throws IOException {
        for (long slot = first; slot <= last; slot++) {
            journal.append(List.of(new DurableRecord.Accepted(vote(slot)), knownChosen(slot)));
            journal.prepare();
        }
    }

    private static void assertHolds(SegmentedJournal journal, long first, long last) throws IOException {
        List<Proposal> expected = new ArrayList<>();
        for (long slot = first; slot <= last; slot++) {
            expected.add(vote(slot));
        }
        assertEquals(expected, journal.readChosen(new SlotRange(first, last), 1_000_000));
    }

    @Test
    void theNextSegmentIsThereBeforeTheCurrentOneIsFull() throws IOException {
        SegmentedJournal journal = founded();
        fill(journal, 1, 2);
        assertTrue(!hasSpare());
        fill(journal, 3, 6);
        assertEquals(FULL_BYTES, storage.bytes(spare()).length);
        assertTrue(!storage.list().contains(SegmentHeader.fileName(2)));
        fill(journal, 7, 14);
        assertEquals(FULL_BYTES, storage.bytes(SegmentHeader.fileName(2)).length);
        assertHolds(journal, 1, 14);
        journal.close();
        try (SegmentedJournal again = open(storage)) {
            assertHolds(again, 1, 14);
            assertEquals(List.of(), again.damage());
            assertEquals(14, again.recovered().knownChosen());
        }
    }

    /** The journal extends the file with zeros in advance, so that forcing a record changes no metadata. */
    @Test
    void theFirstSegmentIsMadeLongerAheadOfItsRecords() throws IOException {
        SegmentedJournal journal = founded();
        String first = SegmentHeader.fileName(1);
        assertTrue(storage.bytes(first).length < FULL_BYTES);
        fill(journal, 1, 1);
        assertEquals(FULL_BYTES, storage.bytes(first).length);
        storage.forgetCalls();
        fill(journal, 2, 3);
        assertEquals(List.of("write " + first, "force " + first, "write " + first, "force " + first), storage.calls());
        // Recovery must also work if some or all of the zeros were never forced.
        for (long seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            MemoryStorage crashed = storage.afterPowerLoss(random.nextBoolean(), sector -> random.nextBoolean());
            try (SegmentedJournal again = open(crashed)) {
                assertHolds(again, 1, 3);
                assertEquals(List.of(), again.damage());
            }
        }
        journal.close();
    }

    /** The size is rounded up to whole blocks, so the reserve for promises and trims is complete. */
    @Test
    void aSegmentOfAnySizeIsObtainedWhole() throws IOException {
        SegmentedJournal.format(storage, Samples.CLUSTER, Samples.A.node(), Samples.A.incarnation());
        JournalOptions odd = new JournalOptions(10_000, true);
        try (SegmentedJournal journal = SegmentedJournal.open(storage, Samples.CLUSTER, Samples.A.node(), odd)) {
            journal.append(Samples.founding());
            fill(journal, 1, 5);
            assertEquals(16_384, storage.bytes(SegmentHeader.fileName(1)).length);
            assertEquals(16_384, storage.bytes(spare()).length);
        }
    }

    /** Writing the zeros may involve a force, so the journal does not retry a failed extension with every append. */
    @Test
    void aSegmentThatCannotBeMadeLongerIsTriedAgainWhenMoreWasWritten() throws IOException {
        SegmentedJournal journal = founded();
        storage.failCall(1);
        journal.prepare();
        storage.forgetCalls();
        journal.prepare();
        journal.prepare();
        assertEquals(
                List.of(),
                storage.calls().stream()
                        .filter(call -> call.endsWith(SegmentHeader.fileName(1)))
                        .toList());
        fill(journal, 1, 3);
        assertEquals(FULL_BYTES, storage.bytes(SegmentHeader.fileName(1)).length);
        journal.close();
    }

    @Test
    void aDiskThatIsFullWhileTheSegmentIsYoungIsMetAheadToo() throws IOException {
        SegmentedJournal journal = founded();
        storage.failCall(1);
        storage.failCreatesOf("spare-");
        journal.prepare();
        assertEquals(
                "journal directory memory: cannot reserve space or files for the log:"
                        + " injected failure of create spare-0000000000000001.log",
                journal.space().detail());
        storage.failCreatesOf("none of these");
        fill(journal, 1, 4);
        assertTrue(!journal.space().isShort());
        assertEquals(FULL_BYTES, storage.bytes(SegmentHeader.fileName(1)).length);
        assertHolds(journal, 2, 4);
        journal.close();
    }

    @Test
    void trimmedSegmentsAreUsedAgainWithAHigherGeneration() throws IOException {
        SegmentedJournal journal = founded();
        long slot = 1;
        for (int round = 0; round < 12; round++) {
            fill(journal, slot, slot + 29);
            slot += 30;
            journal.append(List.of(new DurableRecord.Trimmed(slot - 5)));
            assertTrue(storage.list().size() <= 12, storage.list().toString());
            assertHolds(journal, slot - 4, slot - 1);
            if (round % 4 == 3) {
                journal.close();
                journal = open(storage);
                assertEquals(List.of(), journal.damage());
                assertEquals(slot - 5, journal.recovered().floor());
            }
        }
        int highest = 0;
        for (String file : storage.list()) {
            if (SegmentHeader.sequenceOf(file) > 0) {
                highest = Math.max(highest, SegmentHeader.generationIn(storage.open(file)));
            }
        }
        assertTrue(highest > 3, "generation " + highest);
        journal.close();
    }

    /**
     * A start copies an unforced promise into segment 2. A power loss then loses the original promise and the rename,
     * so the new segment is a spare file again.
     *
     * <p>The next start overwrites the beginning of that file with its own segment 2. The leftover records have a
     * matching salt and sequence number.
     */
    @Test
    void recordsOfAStartThatLostItsSegmentsNameAreNotTakenForOnesOfTheNext() throws IOException {
        SegmentedJournal first = founded();
        for (long slot = 1; slot <= 100 && !hasSpare(); slot++) {
            fill(first, slot, slot);
        }
        String spare = spare();
        byte[] identity = storage.bytes("identity");
        byte[] segment = storage.bytes(SegmentHeader.fileName(1));
        first.append(List.of(promised(ballot(2, Samples.B), 7)));
        MemoryStorage second = storage.afterKill();
        open(second).close();
        byte[] lost = second.bytes(SegmentHeader.fileName(2));
        assertEquals(FULL_BYTES, lost.length, "a spare was taken");

        second.remove(SegmentHeader.fileName(2));
        second.replace(spare, lost);
        second.replace("identity", identity);
        second.replace(SegmentHeader.fileName(1), segment);
        open(second).close();
        assertEquals(2, SegmentHeader.generationIn(second.open(SegmentHeader.fileName(2))));
        try (SegmentedJournal journal = open(second)) {
            assertEquals(ONE, journal.recovered().promised());
            assertEquals(List.of(), journal.damage());
        }
        first.close();
    }

    /**
     * Fails each call once in a scenario that reuses segments, loses random unforced sectors, and restarts. Lost
     * sectors hold bytes of an older generation instead of zeros.
     */
    @Test
    void whatWasAcknowledgedSurvivesAFailureOfAnyCall() throws IOException {
        MemoryStorage whole = new MemoryStorage(blockBytes);
        long[] acknowledged = new long[2];
        life(whole, acknowledged);
        int calls = whole.calls().size();
        for (int n = 1; n <= calls; n++) {
            for (long seed = 0; seed < Effort.of(1, 3); seed++) {
                Random random = new Random(n * 31L + seed);
                MemoryStorage failing = new MemoryStorage(blockBytes);
                failing.failCall(n);
                long[] known = new long[2];
                String replay = "call " + n + ", seed " + seed;
                try {
                    life(failing, known);
                } catch (IOException failed) {
                    // The failure need not surface, because the journal tolerates failures of optional calls.
                }
                MemoryStorage crashed = failing.afterPowerLoss(random.nextBoolean(), sector -> random.nextBoolean());
                if (!SegmentedJournal.isFormatted(crashed)) {
                    assertEquals(0, known[0], replay);
                    continue;
                }
                try (SegmentedJournal again = open(crashed)) {
                    DurableState state = again.recovered();
                    assertEquals(List.of(), again.damage(), replay);
                    assertTrue(state.knownChosen() >= known[0], replay);
                    assertTrue(state.floor() >= known[1], replay);
                    if (state.knownChosen() > state.floor()) {
                        assertHolds(again, state.floor() + 1, state.knownChosen());
                    }
                } catch (JournalException refused) {
                    throw new AssertionError(replay, refused);
                }
            }
        }
    }

    private static void life(MemoryStorage storage, long[] acknowledged) throws IOException {
        SegmentedJournal.format(storage, Samples.CLUSTER, Samples.A.node(), Samples.A.incarnation());
        try (SegmentedJournal first = open(storage)) {
            first.append(Samples.founding());
        }
        long slot = 1;
        for (int start = 0; start < 2; start++) {
            try (SegmentedJournal journal = open(storage)) {
                for (int round = 0; round < 2; round++) {
                    for (int i = 0; i < 14; i++) {
                        fill(journal, slot, slot);
                        acknowledged[0] = slot;
                        slot++;
                    }
                    journal.append(List.of(new DurableRecord.Trimmed(slot - 3)));
                    acknowledged[1] = slot - 3;
                }
                journal.markIdle();
            }
        }
    }

    /**
     * Hazard S13: the journal reports a full disk in advance. A promise and a trim still fit, and the trim frees space.
     */
    @Test
    void aFullDiskIsMetAheadWithRoomForAPromiseAndATrim() throws IOException {
        SegmentedJournal journal = founded();
        fill(journal, 1, 9);
        assertTrue(hasSpare());
        fill(journal, 10, 14);
        storage.failCreatesOf("spare-");
        long slot = 15;
        while (!journal.space().isShort()) {
            fill(journal, slot, slot);
            slot++;
        }
        assertEquals(
                "journal directory memory: cannot reserve space or files for the log:"
                        + " injected failure of create spare-0000000000000003.log",
                journal.space().detail());
        // The node stops voting here, although the journal would accept votes until the segment is full.
        Ballot two = ballot(2, Samples.B);
        int files = storage.list().size();
        for (int i = 0; i < 10; i++) {
            journal.append(List.of(promised(two, i)));
        }
        journal.append(List.of(new DurableRecord.Trimmed(slot - 2)));
        assertTrue(storage.list().size() <= files, "nothing was created");
        journal.prepare();
        assertTrue(!journal.space().isShort(), "a trimmed segment is reused");
        fill(journal, slot, slot + 20);
        assertHolds(journal, slot - 1, slot + 20);
        journal.close();
    }

    /**
     * Preallocation fails just before the segment is full, and an append then creates a new segment. The node stops
     * voting, so the new segment never becomes half full. The retry must not wait for that.
     */
    @Test
    void whatCouldNotBeHadOnceIsTriedAgainThoughTheSegmentIsYoungNow() throws IOException {
        SegmentedJournal journal = founded();
        fill(journal, 1, 6);
        storage.replace(spare(), new byte[0]); // forces the journal to create a new spare file
        storage.failCreatesOf("spare-");
        journal.close();
        SegmentedJournal again = open(storage);
        long slot = 7;
        while (!again.space().isShort()) {
            fill(again, slot, slot);
            slot++;
        }
        while (!storage.list().contains(SegmentHeader.fileName(3))) {
            again.append(List.of(new DurableRecord.Accepted(vote(slot)), knownChosen(slot)));
            slot++;
        }
        storage.failCreatesOf("none of these");
        again.prepare();
        again.prepare();
        assertTrue(hasSpare());
        assertTrue(!again.space().isShort(), again.space().detail());
        again.close();
    }

    /**
     * On a nearly full disk, the first step of a preallocation always succeeds. The node must not resume voting then.
     */
    @Test
    void spaceIsShortUntilTheNextSegmentIsWhole() throws IOException {
        SegmentedJournal.format(storage, Samples.CLUSTER, Samples.A.node(), Samples.A.incarnation());
        JournalOptions threeSteps = new JournalOptions(2 << 20, true);
        SegmentedJournal journal = SegmentedJournal.open(storage, Samples.CLUSTER, Samples.A.node(), threeSteps);
        journal.append(Samples.founding());
        storage.failCreatesOf("spare-");
        long slot = 1;
        while (!journal.space().isShort()) {
            journal.append(List.of(new DurableRecord.Accepted(proposal(slot, ONE, value(slot, 100_000)))));
            journal.prepare();
            slot++;
        }
        storage.failCreatesOf("none of these");
        int written = storage.calls().size();
        storage.failCall(4); // create, write and force of the first step; then the write of the second
        journal.prepare();
        assertTrue(storage.calls().size() - written >= 3, storage.calls().toString());
        assertTrue(journal.space().isShort());
        journal.prepare();
        assertTrue(!journal.space().isShort(), journal.space().detail());
        assertTrue(hasSpare());
        journal.close();
    }

    /** A write that runs out of space counts as a failed write (hazard S12). */
    @Test
    void aSegmentThatCannotBeHadWhenItIsNeededLatchesTheJournalShut() throws IOException {
        SegmentedJournal journal = founded();
        journal.append(List.of(accepted(1, ONE, value(1, 8_000))));
        storage.failCreatesOf(SegmentHeader.fileName(2));
        JournalException failed =
                assertThrows(JournalException.class, () -> journal.append(List.of(accepted(2, ONE, value(2, 8_000)))));
        assertEquals(JournalException.Kind.FAILED, failed.kind());
        assertThrows(JournalException.class, () -> journal.append(List.of(promised(ONE, 1))));
    }

    @Test
    void aNearlyFullVolumeKeepsOneSpareFile() throws IOException {
        var usableBytes = new AtomicLong(2L << 30);
        Storage volume = new ForwardingStorage(storage) {
            @Override
            public long usableBytes() {
                return usableBytes.get();
            }
        };
        founded().close();
        try (SegmentedJournal journal = open(volume)) {
            fill(journal, 1, 100);
            journal.append(List.of(new DurableRecord.KnownChosen(100), new DurableRecord.Trimmed(100)));
            journal.prepare();
            journal.prepare();
            assertEquals(10, storage.list().stream().filter(SpareFiles::isSpare).count());

            usableBytes.decrementAndGet();
            journal.prepare();
            assertEquals(1, storage.list().stream().filter(SpareFiles::isSpare).count());
        }
    }
}
