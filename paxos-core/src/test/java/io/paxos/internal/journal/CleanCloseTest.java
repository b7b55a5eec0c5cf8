// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.hostlog.HostLogOptions;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

class CleanCloseTest implements HostLog.Platform {
    private static final ClusterId CLUSTER = new ClusterId("group");
    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(1));
    private static final MemberId PEER = new MemberId(new NodeId(2), new Incarnation(2));

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Proposal> acknowledged = new ArrayList<>();
    private MemoryStorage disk;
    private SharingJournals journals;
    private long usedBoot;

    @Override
    public long nowNanos() {
        return 0;
    }

    @Override
    public Logger logger() {
        return NOPLogger.NOP_LOGGER;
    }

    @Override
    public void wakeLogWriter() {}

    /** Returns the open journal of a new directory, with one vote. */
    private Journal found(int blockBytes) throws IOException {
        disk = new MemoryStorage(blockBytes);
        acknowledged.clear();
        usedBoot = 0;
        var options = new HostLogOptions(HostLogOptions.Sharing.NEVER, 1 << 20, 1, 1_000, true);
        journals = new SharingJournals(new HostLog(new MemoryStorage(), options, this, random));
        SegmentedJournal.format(disk, CLUSTER, SELF.node(), SELF.incarnation());
        var members = new Membership(1, List.of(SELF, PEER), List.of(), new QuorumSystem.Majority(), 1_024);
        SegmentedJournal.found(disk, CLUSTER, SELF.node(), new Founding(new FoundingId(1, 1), members));
        return vote(start());
    }

    private Journal start() throws IOException {
        return checked(journals.open(disk, CLUSTER, SELF.node(), JournalOptions.DEFAULT, 0));
    }

    private Journal checked(Journal journal) {
        assertTrue(journal.recovered().boot() > usedBoot, "boot " + usedBoot + " repeats");
        usedBoot = journal.recovered().boot();
        assertTrue(journal.recovered().votes().containsAll(acknowledged), "a vote is lost");
        assertEquals(List.of(), journal.damage());
        return journal;
    }

    private Journal vote(Journal journal) throws IOException {
        byte[] value = new byte[random.nextInt(1, 6_000)];
        random.nextBytes(value);
        var vote = new Proposal(journal.recovered().votes().size() + 1, new Ballot(1, PEER), Value.of(value));
        journal.append(List.of(new DurableRecord.Accepted(vote)));
        acknowledged.add(vote);
        journal.prepare();
        return journal;
    }

    private void closeCleanly(Journal journal) throws IOException {
        journals.expectNextStart(SELF.incarnation());
        journal.close();
    }

    private long forces() {
        return disk.calls().stream().filter(call -> call.startsWith("force")).count();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4_096})
    void theCloseAndTheStartNeedOneForceEachAndAddNoSegment(int blockBytes) throws IOException {
        Journal journal = found(blockBytes);
        for (int round = 0; round < 40; round++) { // The segment outgrows the size that an ordinary start copies.
            disk.forgetCalls();
            closeCleanly(journal);
            assertEquals(1, forces(), disk.calls().toString());
            disk.forgetCalls();
            journal = start();
            assertEquals(1, forces(), disk.calls().toString());
            if (round % 5 != 0) {
                vote(journal);
            }
        }
        assertEquals(41, usedBoot);
        assertEquals(List.of(1L), JournalDirectory.segments(disk));
    }

    @Test
    void noCrashRepeatsABootOrLosesAVote() throws IOException {
        crashAtEachCall(1);
        crashAtEachCall(4_096);
    }

    private void crashAtEachCall(int blockBytes) throws IOException {
        for (int crash = 0; crash < 5; crash++) {
            for (int call = 1; call <= 16; call++) {
                Journal journal = found(blockBytes);
                disk.failCall(call);
                try {
                    closeCleanly(journal);
                    journal = start();
                    var _ = vote(journal);
                } catch (IOException failed) {
                    // The process ends here.
                }
                boolean keepsSectors = crash >= 3;
                disk = crash == 0 ? disk.afterKill() : disk.afterPowerLoss(crash % 2 == 0, sector -> keepsSectors);
                closeCleanly(vote(start()));
                start().close();
            }
        }
    }

    @Test
    void aPowerLossJustAfterTheStartDoesNotRepeatItsBoot() throws IOException {
        closeCleanly(found(1));
        disk.force();
        start();
        disk = disk.afterPowerLoss(false, sector -> false);

        assertEquals(3, start().recovered().boot());
    }

    @Test
    void theFileNoLongerCountsAfterAStartThatIgnoresIt() throws IOException {
        closeCleanly(found(1));
        checked(SegmentedJournal.open(disk, CLUSTER, SELF.node(), JournalOptions.DEFAULT))
                .close();
        assertTrue(disk.list().contains(CleanClose.FILE));
        disk.forgetCalls();

        assertEquals(3, start().recovered().boot());
        assertEquals(6, forces());
        assertFalse(disk.list().contains(CleanClose.FILE));
    }

    @Test
    void aDamagedFileMeansAnOrdinaryStart() throws IOException {
        closeCleanly(found(1));
        disk.flip(CleanClose.FILE, 40);
        disk.forgetCalls();

        assertEquals(2, start().recovered().boot());
        assertEquals(6, forces());
    }

    @Test
    void aDamagedRecordMeansAnOrdinaryStart() throws IOException {
        Journal journal = found(1);
        String segment = "segment-0000000000000001.log";
        byte[] value = acknowledged.get(0).value().bytes();
        closeCleanly(vote(journal));
        disk.flip(segment, new String(disk.bytes(segment), ISO_8859_1).indexOf(new String(value, ISO_8859_1)));
        disk.forgetCalls();

        Journal damaged = journals.open(disk, CLUSTER, SELF.node(), JournalOptions.DEFAULT, 0);

        assertEquals(1, damaged.damage().size());
        assertTrue(
                disk.calls().contains("delete " + CleanClose.FILE), disk.calls().toString());
    }

    @Test
    void anIdentityFromBeforeTheStartIsRefused() throws IOException {
        closeCleanly(found(1));
        byte[] identity = disk.bytes("identity");
        byte[] next = disk.bytes(CleanClose.FILE);
        vote(start()).close();
        disk.replace("identity", identity);
        disk.replace(CleanClose.FILE, next);

        assertEquals(
                JournalException.Kind.DAMAGED,
                assertThrows(JournalException.class, this::start).kind());
    }
}
