// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.transport;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.storage.SmallFiles;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class ReplicaDiskAgeTest {
    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(0xa1));

    private MemoryStorage placement = new MemoryStorage();
    private MemoryStorage groups = new MemoryStorage();
    private boolean isInUse = true;
    private long boot;

    private record Host(AgeLedger ledger, ReplicaDiskAge disk) {
        void voteWithoutRecordingTheCopy() throws IOException {
            ledger.onSending(new Message.Prepare(new Ballot(1, SELF), 1, 1));
            ledger.store();
            disk.store();
        }

        void vote() throws IOException {
            voteWithoutRecordingTheCopy();
            ledger.store();
        }
    }

    private Host start() throws IOException {
        boot++;
        var ledger = new AgeLedger(placement, SELF, boot, 10 * boot, Assertions::fail);
        return new Host(ledger, new ReplicaDiskAge(new ReplicaDisk(groups, () -> isInUse), ledger, SELF));
    }

    private static MemoryStorage copyOf(MemoryStorage original) throws IOException {
        var copy = new MemoryStorage();
        for (String name : original.list()) {
            SmallFiles.replace(copy, name, SmallFiles.read(original, name, StoredAges.BYTES_MAX));
        }
        return copy;
    }

    @Test
    void aCopyFromJustBeforeTheLastVoteIsRefusedAfterAShutdown() throws IOException {
        Host host = start();
        host.vote();
        MemoryStorage old = copyOf(groups);
        host.ledger.onSending(new Message.Prepare(new Ballot(2, SELF), 1, 1));
        host.ledger.store();

        host.disk.finish();

        groups = old;
        assertThrows(IOException.class, this::start);
    }

    @Test
    void anOldCopyIsRefusedAndTheOriginalIsNot() throws IOException {
        Host host = start();
        host.vote();
        MemoryStorage old = copyOf(groups);
        host.vote();
        MemoryStorage original = groups;

        groups = old;
        String reason =
                String.valueOf(assertThrows(IOException.class, this::start).getMessage());
        assertTrue(reason.contains("is an older copy than the rest of the host's directory"), reason);

        groups = original;
        assertDoesNotThrow(this::start);
    }

    @Test
    void aCopyFromBeforeTheUpgradeIsRefused() throws IOException {
        MemoryStorage old = copyOf(groups);
        start().vote();

        groups = old;
        assertThrows(IOException.class, this::start);
    }

    @Test
    void aPowerCutAfterEachStepIsNoCopy() throws IOException {
        Host host = start();
        host.vote();
        groups.force();
        host.vote();
        groups = groups.afterPowerLoss(false, _ -> false);
        start().voteWithoutRecordingTheCopy();
        placement = placement.afterPowerLoss(false, _ -> false);
        groups = groups.afterPowerLoss(false, _ -> false);

        assertDoesNotThrow(this::start);
    }

    @Test
    void aStartWithoutTheDiskWritesNothingAndTheDiskMayReturn() throws IOException {
        start().vote();
        MemoryStorage original = groups;
        groups = new MemoryStorage();
        isInUse = false;
        start().vote();
        assertEquals(List.of(), groups.list());

        groups = original;
        assertDoesNotThrow(this::start);
    }

    @Test
    void aNewDiskReplacesTheOldOnePermanently() throws IOException {
        start().vote();
        MemoryStorage replaced = groups;
        groups = new MemoryStorage();
        groups.create(ReplicaDiskAge.FILE).close();
        start().voteWithoutRecordingTheCopy();
        start().vote();

        groups = replaced;
        assertThrows(IOException.class, this::start);
    }

    @Test
    void anOldPlacementThatHasNotVotedLeavesTheDiskToTheOriginal() throws IOException {
        Host host = start();
        host.voteWithoutRecordingTheCopy();
        MemoryStorage old = copyOf(placement);
        host.vote();
        MemoryStorage original = placement;

        placement = old;
        start().disk().store();

        placement = original;
        assertDoesNotThrow(this::start);
    }

    @Test
    void theFileHasTheFormatOfTheLedger() throws IOException {
        SmallFiles.replace(placement, "age", ByteBuffer.wrap(HexFormat.of().parseHex(AgeLedgerTest.SAMPLE)));
        boot = 3;
        start().vote();

        assertEquals(
                new StoredAges(
                        SELF.incarnation(),
                        0,
                        List.of(new DirectoryAge(3, 33, 2), new DirectoryAge(4, 40, 1)),
                        List.of()),
                StoredAges.decode(SmallFiles.read(groups, ".age", StoredAges.BYTES_MAX)));
    }
}
