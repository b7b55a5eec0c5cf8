// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static io.paxos.internal.journal.Samples.A;
import static io.paxos.internal.journal.Samples.B;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.RestoreReport;
import io.paxos.SeededRestore;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.backup.BackupWriter;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotReader;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.internal.snapshot.SnapshotWriter;
import io.paxos.internal.storage.Storage;
import io.paxos.model.ClusterId;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Restores from hand-made directories, with gaps, damage and power losses. */
final class RestoreFilesTest {
    private static final ClusterId NEW = new ClusterId("new");
    private static final long NOW = 1_800_000_000_000_000L;
    private static final Ballot BALLOT = Samples.ballot(1, A);
    private static final Ballot LATER = Samples.ballot(2, B);
    private static final JournalOptions SMALL = new JournalOptions(8 << 10);

    private final MemoryStorage source = new MemoryStorage();
    private final List<String> warnings = new ArrayList<>();

    /** Slots up to 21 and slot 23 are chosen, and 22 and 24 have votes. */
    private void writeLog(DurableRecord... more) throws IOException {
        SegmentedJournal.format(source, Samples.CLUSTER, A.node(), A.incarnation());
        try (SegmentedJournal journal = SegmentedJournal.open(source, Samples.CLUSTER, A.node(), SMALL)) {
            journal.append(Samples.founding());
            for (long slot = 1; slot <= 20; slot++) {
                journal.append(List.of(vote(slot), Samples.knownChosen(slot)));
            }
            journal.append(List.of(
                    Samples.chosen(21, BALLOT, valueOf(21)),
                    vote(22),
                    Samples.chosen(23, BALLOT, valueOf(23)),
                    vote(24)));
            journal.append(List.of(more));
            journal.markIdle();
        }
    }

    private static Value valueOf(long slot) {
        return Samples.value(slot, 300);
    }

    private static DurableRecord vote(long slot) {
        return Samples.accepted(slot, BALLOT, valueOf(slot));
    }

    private void writeSnapshot(long slot, int bytes) throws IOException {
        SnapshotMeta meta = new SnapshotMeta(Samples.FOUNDING.id(), Samples.FOUNDING.membership(), slot, slot, 0);
        try (SnapshotWriter writer = SnapshotStore.open(source).create(meta, new byte[9])) {
            writer.state().write(new byte[bytes]);
            writer.finish();
        }
    }

    private void damageSnapshot(long slot) {
        source.flip(SnapshotSource.fileOf(slot), 4_150);
    }

    private void damageValue(long slot) throws IOException {
        List<InspectedJournal.Line> lines = new ArrayList<>();
        InspectedJournal.of(source, () -> 0, new InspectedJournal.Listener() {
            @Override
            public void record(InspectedJournal.Line line) {
                lines.add(line);
            }
        });
        InspectedJournal.Line line =
                lines.stream().filter(each -> each.slot() == slot).findFirst().orElseThrow();
        source.flip(line.file(), (int) line.offset() + RecordHeader.BYTES + 5);
    }

    private RestoreReport restoreTo(Storage target) throws IOException {
        return SeededRestore.run(source, target, NEW, NOW, warnings::add);
    }

    private void assertRestores(long stateSlot, long certain, long last) throws IOException {
        MemoryStorage target = new MemoryStorage();
        source.forgetCalls();
        assertEquals(new RestoreReport(certain, last - certain, last, NOW + 1), restoreTo(target));
        assertEquals(List.of(), source.calls(), "the source is only read");
        assertComplete(target.afterPowerLoss(false, sector -> false), stateSlot, last);
    }

    private static void assertComplete(Storage target, long stateSlot, long last) throws IOException {
        try (SegmentedJournal journal = SegmentedJournal.open(target, NEW, A.node(), SMALL)) {
            assertEquals(NOW, journal.recovered().floor());
            assertEquals(
                    List.of(journal.recovered().self()),
                    journal.recovered().founding().membership().voters());
        }
        SnapshotStore store = SnapshotStore.open(target);
        SnapshotId id = store.newest().id();
        assertNotNull(id, "an intact snapshot");
        try (SnapshotReader reader = store.read(id)) {
            assertEquals(stateSlot, reader.meta().stateSlot());
            reader.readToEnd();
            List<Value> values = new ArrayList<>();
            reader.readLog(each -> values.add(each.value()));
            assertEquals(
                    LongStream.rangeClosed(stateSlot + 1, last)
                            .mapToObj(RestoreFilesTest::valueOf)
                            .toList(),
                    values);
        }
    }

    @Test
    void gapAboveTheCommitIndexEndsAtAVoteOrAChosenValue() throws IOException {
        writeLog(vote(27), Samples.chosen(30, BALLOT, valueOf(30)));
        SurvivingLog log = new SurvivingLog(source, bytes -> {});

        assertEquals(27, log.nextReadableAfter(25));
        assertEquals(30, log.nextReadableAfter(28));
        assertEquals(0, log.nextReadableAfter(31));
    }

    @Test
    void backupLeavesOutTheVotesOfOneAmongSeveralVoters() throws IOException {
        writeLog();
        BackupWriter writer = new BackupWriter(source, warnings::add, NOW / 1_000, false);
        assertEquals(21, writer.writeToStream(OutputStream.nullOutputStream()).slot());
        assertEquals(
                List.of("the backup lacks 3 slots after slot 21, because the node has only voted and does not know the"
                        + " result; a restore from its directory includes the votes"),
                warnings);
    }

    @Test
    void votesAreCopiedUpToTheFirstGap() throws IOException {
        writeLog(vote(26));
        assertRestores(0, 21, 24);
        assertEquals(
                List.of("slot 25 is missing or damaged, so the slots up to 26 were left out;"
                        + " another survivor may have them"),
                warnings);
    }

    private static DurableRecord voteAt(long slot, Ballot ballot, long timeMillis) {
        return Samples.accepted(slot, ballot, Samples.value(timeMillis, 9));
    }

    /** Restores, and returns the timestamps of the slots after 24. */
    private List<Long> restoredTimes() throws IOException {
        MemoryStorage target = new MemoryStorage();
        restoreTo(target);
        SnapshotStore store = SnapshotStore.open(target);
        List<Long> times = new ArrayList<>();
        try (SnapshotReader reader = store.read(store.newest().id())) {
            reader.readToEnd();
            reader.readLog(each -> {
                if (each.slot() > 24) {
                    times.add(Batch.agreedTimeMillisOf(each.value()));
                }
            });
        }
        return times;
    }

    @Test
    void staleVoteBeforeALaterLeadersVoteIsKeptAndReported() throws IOException {
        writeLog(Samples.knownChosen(23), Samples.accepted(25, LATER, valueOf(25)));
        assertRestores(0, 23, 25);
        assertEquals(
                List.of("slot 24 holds a stale vote, for an earlier leader; a later leader may have chosen other"
                        + " commands, so results from this slot on can differ from the acknowledged ones."
                        + " Check the data, or restore from another survivor"),
                warnings);
    }

    @Test
    void votesForTheLastLeaderKeepTheirTimeAndAreNotReported() throws IOException {
        writeLog(voteAt(25, BALLOT, 60_000));
        assertEquals(List.of(60_000L), restoredTimes());
        assertEquals(List.of(), warnings);
    }

    /** The vote may be an acknowledged command that took over an expired lock. */
    @Test
    void voteKeepsItsTimeIfOnlyAPromiseIsHigher() throws IOException {
        writeLog(voteAt(25, BALLOT, 60_000), Samples.promised(LATER, 1));
        assertEquals(List.of(60_000L), restoredTimes());
        assertEquals(1, warnings.size());
        assertTrue(
                warnings.get(0).startsWith("slot 22 holds a stale vote, for an earlier leader (3 such slots in total)"),
                warnings::toString);
    }

    @Test
    void staleVoteAfterALaterLeadersSlotDoesNotAdvanceTime() throws IOException {
        writeLog(voteAt(26, BALLOT, 60_000), voteAt(25, LATER, 100), Samples.knownChosen(25));
        assertEquals(List.of(100L, 100L), restoredTimes());
        assertEquals(
                "stale votes would advance agreed time by 59900 ms; this was left out, so that nothing expires early",
                warnings.get(1));
    }

    @Test
    void laterSlotsDoNotRepeatTheJumpOfAStaleVote() throws IOException {
        writeLog(voteAt(26, BALLOT, 60_000), voteAt(25, LATER, 100), voteAt(27, LATER, 60_005));
        assertEquals(List.of(100L, 100L, 105L), restoredTimes());
    }

    @Test
    void staleVoteAfterASnapshotDoesNotAdvanceTime() throws IOException {
        writeLog(voteAt(26, BALLOT, 60_000), voteAt(25, LATER, 25));
        writeSnapshot(25, 100);
        assertEquals(List.of(25L), restoredTimes());
    }

    @Test
    void damagedSlotEndsTheCopyUnlessASnapshotCoversIt() throws IOException {
        writeLog();
        damageValue(8);
        assertRestores(0, 7, 7);
        assertTrue(warnings.get(1).startsWith("slot 8 is missing or damaged"), warnings::toString);
        writeSnapshot(8, 100);
        assertRestores(8, 21, 24);
    }

    @Test
    void snapshotAboveTheKnownChosenMarkMakesItsSlotsCertain() throws IOException {
        writeLog();
        writeSnapshot(22, 100);
        assertRestores(22, 23, 24);
    }

    @Test
    void damagedSnapshotsAreSkippedButNeverReplacedByAnEmptyState() throws IOException {
        writeLog(new DurableRecord.Trimmed(5));
        writeSnapshot(5, 100);
        writeSnapshot(15, 100);
        damageSnapshot(15);
        assertRestores(5, 21, 24);
        assertEquals(List.of("skipped the damaged snapshot of slot 15"), warnings);
        damageSnapshot(5);
        IOException refused = assertThrows(IOException.class, () -> restoreTo(new MemoryStorage()));
        assertTrue(
                refused.getMessage().contains("neither an intact snapshot nor the start of the log"),
                refused::toString);
    }

    @Test
    void directoryThatCannotStartStillYieldsItsRecords() throws IOException {
        writeLog(Samples.accepted(25, BALLOT, Samples.value(25, 5_000)));
        List<Long> segments = JournalDirectory.segments(source);
        source.remove(SegmentHeader.fileName(segments.get(segments.size() - 1)));
        source.replace("stopped-as-copy", new byte[0]);
        assertRestores(0, 21, 24);
        assertTrue(warnings.get(0).endsWith(".log is missing"), warnings::toString);
    }

    @Test
    void slotsGrowEvenIfTheClockWentBack() throws IOException {
        writeLog();
        MemoryStorage first = new MemoryStorage();
        restoreTo(first);
        RestoreReport second =
                SeededRestore.run(first, new MemoryStorage(), new ClusterId("third"), NOW - 1, warnings::add);
        assertEquals(NOW + (1L << 40) + 1, second.firstNewSlot());
        assertTrue(warnings.get(0).startsWith("the clock is wrong"), warnings::toString);
    }

    @Test
    void failureOfAnyWriteLeavesADirectoryThatIsCompleteOrCanBeRestoredAgain() throws IOException {
        writeLog();
        writeSnapshot(10, 100);
        MemoryStorage counted = new MemoryStorage();
        restoreTo(counted);
        int calls = counted.calls().size();
        for (int call = 1; call <= calls; call++) {
            MemoryStorage target = new MemoryStorage();
            target.failCall(call);
            assertThrows(IOException.class, () -> restoreTo(target));
            if (call < calls) {
                restoreTo(target);
            }
            assertComplete(target, 10, 24);
        }
    }

    @Test
    void laterRestoreOfTheSameDataUsesHigherSlots() throws IOException {
        writeLog();
        RestoreReport first = restoreTo(new MemoryStorage());
        RestoreReport aSecondLater =
                SeededRestore.run(source, new MemoryStorage(), NEW, NOW + 1_000_000, warnings::add);
        assertEquals(1_000_000, aSecondLater.firstNewSlot() - first.firstNewSlot());
    }
}
