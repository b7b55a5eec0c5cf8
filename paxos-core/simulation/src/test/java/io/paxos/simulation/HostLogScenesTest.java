// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.hostlog.HostLogOptions;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.storage.Crc32c;
import io.paxos.internal.storage.StorageIo;
import io.paxos.model.Incarnation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test begins with three replicas whose last votes are only in the host log. */
class HostLogScenesTest {
    private final HostLogRig rig;
    private final HostLogRig.Voter a;
    private final HostLogRig.Voter b;
    private final HostLogRig.Voter c;

    HostLogScenesTest() throws IOException {
        rig = new HostLogRig(1, HostLogOptions.Sharing.WHEN_CROWDED, 128 << 10, new JournalOptions(64 << 10, true));
        a = rig.voters.get(0);
        b = rig.voters.get(1);
        c = rig.voters.get(2);
        for (int round = 0; round < 6; round++) {
            for (HostLogRig.Voter voter : rig.voters) {
                voter.vote(10);
            }
            rig.writeBatch();
        }
        batchOf(a, b, c);
    }

    private void batchOf(HostLogRig.Voter... voters) throws IOException {
        for (HostLogRig.Voter voter : voters) {
            assertTrue(voter.vote(10));
        }
        rig.writeBatch();
    }

    private String logFile() {
        return rig.logDisk.list().stream()
                .filter(name -> name.startsWith("log-"))
                .max(String::compareTo)
                .orElseThrow();
    }

    /** Restarts with damaged batches. The last one before the idle mark has the age 1. */
    private void restartWithDamage(int... ages) throws IOException {
        rig.advance(Journal.IDLE_MARK_MILLIS);
        rig.crash(true);
        SortedMap<String, byte[]> files = rig.logDisk.copy();
        byte[] file = files.get(logFile());
        int mark = 0;
        while (file[mark + StorageIo.BLOCK_BYTES] != 0) {
            mark += StorageIo.BLOCK_BYTES;
        }
        for (int age : ages) {
            file[mark - age * StorageIo.BLOCK_BYTES + 40] ^= 1;
        }
        rig.logDisk.rollBack(files);
        rig.openLog();
    }

    private static void assertPromiseLost(Executable start) {
        assertEquals(
                JournalException.Kind.PROMISE_LOST,
                assertThrows(JournalException.class, start).kind());
    }

    @Test
    void oneWriteAndOneForceServeAllReplicas() throws IOException {
        rig.voters.forEach(voter -> voter.disk.losePowerAtCall(1));
        rig.logDisk.losePowerAtCall(3);
        batchOf(a, b, c);
        rig.voters.forEach(voter -> assertEquals(voter.lastSlot, voter.acknowledged.lastKey()));
    }

    @Test
    void singleBusyReplicaBypassesTheLog() throws IOException {
        for (int i = 0; i < 64; i++) {
            a.vote(1);
        }
        assertFalse(a.vote(1));
        assertFalse(a.vote(1));
    }

    @Test
    void idleReplicaLeavesTheLogAndNeedsNoTimer() throws IOException {
        assertTrue(a.journal.needsIdleChecks());
        rig.advance(HostLogRig.LEAVE_MILLIS);
        a.journal.prepare();
        assertFalse(a.journal.needsIdleChecks());
        rig.crash(true);
        rig.logDisk.wipe();
        rig.openLog();
        a.openAndCheck();
        assertPromiseLost(b::open);
    }

    @Test
    void directoryOpensAloneOnlyAfterItIsSettled() throws IOException {
        b.journal.close();
        rig.crash(true);
        assertPromiseLost(() -> a.start.open(JournalOptions.DEFAULT, false));
        rig.openLog();
        rig.journals.settle(a.disk);
        for (HostLogRig.Voter voter : List.of(a, b)) {
            assertEquals(
                    List.copyOf(voter.acknowledged.values()),
                    voter.start.open(JournalOptions.DEFAULT, false).recovered().votes());
        }
    }

    @Test
    void checkpointsKeepTheVotesOfAStoppedReplica() throws IOException {
        a.stop();
        for (int i = 0; i < 70; i++) {
            batchOf(b, c);
        }
        assertTrue(logFile().startsWith("log-0000000000000003"));
        rig.crash(true);
        rig.openLog();
        a.openAndCheck();
    }

    @Test
    void lossOfTheNewestFileIsDetected() throws IOException {
        for (int i = 0; i < 35; i++) {
            batchOf(a, b);
        }
        rig.crash(true);
        rig.logDisk.delete(logFile());
        rig.openLog();
        assertPromiseLost(a::open);
    }

    private void voteUntilShared(HostLogRig.Voter... voters) throws IOException {
        for (int round = 0; round < 8; round++) {
            for (HostLogRig.Voter voter : voters) {
                voter.vote(10);
            }
            rig.writeBatch();
        }
        batchOf(voters);
    }

    private void restartWithLog(Map<String, byte[]> files) throws IOException {
        rig.crash(true);
        rig.logDisk.rollBack(files);
        rig.openLog();
    }

    @Test
    void logFromBeforeARestartIsRefusedUntilTheNewestReturns() throws IOException {
        Map<String, byte[]> older = rig.logDisk.copy();
        restartWithLog(older);
        a.open();
        b.open();
        voteUntilShared(a, b);
        Map<String, byte[]> newest = rig.logDisk.copy();

        restartWithLog(older);
        assertEquals(InspectedJournal.Verdict.REFUSED, verdictOf(a));
        assertTrue(new SurvivingLog(a.disk, bytes -> {}).isEndUnknown());
        assertPromiseLost(a::open);
        assertPromiseLost(() -> rig.journals.settle(b.disk));
        c.openAndCheck();

        restartWithLog(newest);
        a.openAndCheck();
        b.openAndCheck();
    }

    @Test
    void logFromBeforeAnIdlePeriodIsRefused() throws IOException {
        Map<String, byte[]> older = rig.logDisk.copy();
        rig.advance(HostLogRig.LEAVE_MILLIS);
        a.journal.prepare();
        voteUntilShared(a, b);
        restartWithLog(older);
        assertPromiseLost(a::open);
    }

    @Test
    void logFromBeforeANewSegmentIsRefused() throws IOException {
        Map<String, byte[]> older = rig.logDisk.copy();
        assertFalse(a.vote(64 << 10));
        voteUntilShared(a, b);
        restartWithLog(older);
        assertPromiseLost(a::open);
    }

    @Test
    void replicaThatHasJoinedButStagedNothingOpens() throws IOException {
        a.journal.close();
        a.open();
        for (int round = 0; round < 8 && !isFlagged(a); round++) {
            b.vote(10);
            assertFalse(a.vote(10));
            rig.writeBatch();
            a.journal.prepare();
        }
        assertTrue(isFlagged(a));
        rig.crash(true);
        rig.openLog();
        a.openAndCheck();
    }

    private static boolean isFlagged(HostLogRig.Voter voter) {
        return (voter.disk.copy().get("identity")[11] & 16) != 0;
    }

    @Test
    void directoryThatIsOlderThanTheLogIsRefused() throws IOException {
        a.journal.close();
        Map<String, byte[]> older = a.disk.copy();
        a.open();
        voteUntilShared(a, b);
        rig.crash(true);
        a.disk.rollBack(older);
        rig.openLog();
        assertThrows(JournalException.class, a::open);
    }

    /** Crashes, and gives the replica's identity the flag of the host log. */
    private void restartWithFlag(HostLogRig.Voter voter) throws IOException {
        rig.crash(true);
        Map<String, byte[]> files = voter.disk.copy();
        ByteBuffer identity = ByteBuffer.wrap(files.get("identity"));
        int end = identity.capacity() - Integer.BYTES;
        identity.put(11, (byte) (identity.get(11) | 16)).putInt(end, Crc32c.of(identity, 0, end));
        voter.disk.rollBack(files);
        rig.openLog();
    }

    @Test
    void replicaThatAnEarlierReleaseJoinedWithoutARecordOpens() throws IOException {
        a.journal.close();
        rig.log.join(new Incarnation(1), 0);
        rig.writeBatch();
        restartWithFlag(a);
        a.openAndCheck();
    }

    @Test
    void replicaThatAnEarlierReleaseKeptFlaggedInANewSegmentOpens() throws IOException {
        assertFalse(a.vote(64 << 10));
        restartWithFlag(a);
        a.openAndCheck();
    }

    @Test
    void shortenedFileIsDetected() throws IOException {
        rig.crash(true);
        rig.logDisk.rollBack(Map.of(logFile(), Arrays.copyOf(rig.logDisk.copy().get(logFile()), 16 << 10)));
        rig.openLog();
        assertPromiseLost(a::open);
    }

    @Test
    void damagedBatchHarmsOnlyReplicasWithoutAnotherCopy() throws IOException {
        batchOf(a, b);
        b.journal.markIdle();
        restartWithDamage(1);
        assertPromiseLost(a::open);
        assertPromiseLost(a::open);
        b.openAndCheck();
        c.openAndCheck();
    }

    @Test
    void afterTwoDamagedBatchesOnlyALaterEntryKeepsTheVote() throws IOException {
        batchOf(a, b);
        batchOf(b);
        batchOf(b);
        restartWithDamage(2, 3);
        assertPromiseLost(a::open);
        assertPromiseLost(c::open);
        assertEquals(List.of(new SlotRange(1, b.lastSlot - 1)), b.open().unknown());
    }

    @Test
    void readSeesStagedRecords() throws IOException {
        assertTrue(a.write(new DurableRecord.KnownChosen(a.lastSlot), () -> {}));
        rig.writeBatch();
        assertEquals(List.copyOf(a.acknowledged.values()), a.journal.readChosen(new SlotRange(1, a.lastSlot), 1 << 20));
    }

    @Test
    void toolsSeeStagedRecordsOrReportTheirLoss() throws IOException {
        assertTrue(a.write(new DurableRecord.KnownChosen(a.lastSlot), () -> {}));
        rig.writeBatch();
        var complete = new SurvivingLog(a.disk, bytes -> {});
        assertEquals(List.copyOf(a.acknowledged.values()), complete.chosenFrom(1));
        assertEquals(List.of(), complete.damage());
        assertFalse(complete.isOutdated());
        rig.crash(true);
        assertEquals(InspectedJournal.Verdict.SOUND, verdictOf(b));
        rig.logDisk.wipe();
        assertEquals(InspectedJournal.Verdict.REFUSED, verdictOf(b));
        assertTrue(new SurvivingLog(a.disk, bytes -> {}).isEndUnknown());
    }

    private static InspectedJournal.Verdict verdictOf(HostLogRig.Voter voter) throws IOException {
        return InspectedJournal.of(voter.disk, () -> 0, new InspectedJournal.Listener() {})
                .verdict();
    }

    @Test
    void replicasForceAloneUntilAFailedLogRecovers() throws IOException {
        rig.logDisk.failForce(1);
        batchOf(a);
        assertEquals(a.lastSlot - 1, a.acknowledged.lastKey());
        assertFalse(b.vote(10));
        assertTrue(rig.log.isPaused());
        rig.advance(HostLogRig.LEAVE_MILLIS);
        batchOf(a, b);
        assertFalse(rig.log.isPaused());
        assertEquals(a.lastSlot, a.acknowledged.lastKey());
    }

    @Test
    void settlingAfterAFailedForceWritesThePiecesAgain() throws IOException {
        for (HostLogRig.Voter voter : rig.voters) {
            assertTrue(voter.vote(4_000));
            rig.writeBatch();
            voter.disk.failForce(1);
            assertThrows(JournalException.class, voter.journal::markIdle);
            voter.stop();
            rig.journals.settle(voter.disk);
            voter.disk.powerLoss();
            voter.openAndCheck();
        }
    }

    @Test
    void checkpointKeepsALogThatReturnedAfterTheStart() throws IOException {
        rig.crash(true);
        SortedMap<String, byte[]> files = rig.logDisk.copy();
        rig.logDisk.wipe();
        rig.openLog();
        assertPromiseLost(a::open);
        rig.logDisk.rollBack(files);
        rig.log.join(new Incarnation(99), 1);
        rig.writeBatch();
        rig.crash(true);
        rig.openLog();
        a.openAndCheck();
    }

    @Test
    void deletedFileIsNoticedAndWrittenAgain() throws IOException {
        rig.logDisk.delete(logFile());
        rig.advance(1_000);
        rig.advance(HostLogRig.LEAVE_MILLIS);
        rig.crash(true);
        rig.openLog();
        a.openAndCheck();
    }

    @Test
    void logIsNeededUntilItsLastReplicaHasLeft() throws IOException {
        a.journal.close();
        b.journal.close();
        assertFalse(rig.log.isDisposable());
        c.journal.close();
        assertTrue(rig.log.isDisposable());
    }

    /** The process dies at this call while its replicas leave. The power fails after the next one has settled them. */
    @ParameterizedTest
    @ValueSource(ints = {5, 6, 7, 8})
    void clearedFlagIsDurableBeforeTheLogForgetsItsReplica(int call) throws IOException {
        rig.advance(HostLogRig.LEAVE_MILLIS);
        for (HostLogRig.Voter voter : rig.voters) {
            voter.disk.losePowerAtCall(call);
            voter.journal.prepare();
            voter.disk.losePowerAtCall(0);
        }
        rig.crash(false);
        rig.openLog();
        for (HostLogRig.Voter voter : rig.voters) {
            rig.journals.settle(voter.disk);
        }
        rig.writeBatch();
        rig.crash(true);
        rig.openLog();
        for (HostLogRig.Voter voter : rig.voters) {
            voter.openAndCheck();
        }
    }
}
