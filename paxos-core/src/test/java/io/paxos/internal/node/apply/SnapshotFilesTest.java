// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.snapshot.SnapshotPieces;
import io.paxos.internal.snapshot.SnapshotReader;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.internal.snapshot.WriteThrottle;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.model.SessionId;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which snapshot a node selects at startup, and how it restores a snapshot file. */
class SnapshotFilesTest {

    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    private static final Membership MEMBERSHIP =
            new Membership(1, List.of(SELF), List.of(), new QuorumSystem.Majority(), 8);
    private static final Founding FOUNDING = new Founding(new FoundingId(7, 8), MEMBERSHIP);
    private static final Founding OTHER_FOUNDING = new Founding(new FoundingId(7, 9), MEMBERSHIP);
    private static final int STATE_BYTES = 100;

    private final MemoryStorage storage = new MemoryStorage();
    private final Machine machine = new Machine();
    private final LogApplier logApplier = Appliers.of(machine, SessionId.ofNode(SELF), 1);

    /** A state machine with 100 bytes of state. The test sets how many of them a restore reads. */
    private static final class Machine implements Application {
        private int reads = STATE_BYTES;
        private int restores;

        @Override
        public byte[] apply(Entry entry) {
            return new byte[0];
        }

        @Override
        public CapturedState capture() {
            return out -> out.write(new byte[STATE_BYTES]);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            in.readFully(new byte[reads]);
            restores++;
        }
    }

    private static List<Proposal> slots(long first, long last) {
        return java.util.stream.LongStream.rangeClosed(first, last)
                .mapToObj(slot ->
                        new Proposal(slot, new Ballot(1, SELF), new Batch(0, 0, 0, List.of(Command.noOp())).encode()))
                .toList();
    }

    private long chain;

    private SnapshotFiles files() throws IOException {
        return new SnapshotFiles(SnapshotStore.open(storage));
    }

    /** Writes snapshots of these slots, using a temporary state machine. */
    private SnapshotFiles with(Founding founding, long... slots) throws IOException {
        LogApplier writing = Appliers.of(new Machine(), SessionId.ofNode(SELF), 1);
        SnapshotFiles files = files();
        for (long slot : slots) {
            writing.apply(slots(writing.applied() + 1, slot));
            files.write(founding, writing.snapshots().capture(), WriteThrottle.NONE);
            chain = writing.snapshots().capture().chain();
        }
        return files;
    }

    private static DurableState remembered(long floor) {
        return new DurableState(
                SELF, 1, FOUNDING, true, Ballot.NONE, 0, floor, floor, 0, List.of(), List.of(), List.of(), false);
    }

    /**
     * The state machine passes the snapshot's slot during the transfer. The skipped snapshot must not count as an
     * incomplete restore, which would stop the node.
     */
    @Test
    void outdatedSnapshotIsSkippedWithoutAFailure() throws IOException {
        SnapshotFiles files = with(FOUNDING, 10);
        logApplier.apply(slots(1, 12));
        InstallResult replaced = files.restore(files.newest(), null, logApplier);
        assertTrue(replaced.skipped());
        assertEquals(0, machine.restores);
        assertEquals(12, logApplier.applied());
        logApplier.apply(slots(13, 13));
    }

    @Test
    void newerSnapshotReplacesTheStateAndTheHashChain() throws IOException {
        SnapshotFiles files = with(FOUNDING, 10);
        logApplier.apply(slots(1, 9));
        InstallResult replaced = files.restore(files.newest(), FOUNDING.id(), logApplier);
        assertFalse(replaced.skipped());
        assertEquals(chain, logApplier.snapshots().capture().chain());
        assertEquals(10, logApplier.applied());
    }

    /** Hazard R7: without the hold, a transfer that outlasts the next two snapshots would restart indefinitely. */
    @Test
    void heldSnapshotStaysReadableWhileNewerOnesAreWritten() throws IOException {
        LogApplier writing = Appliers.of(new Machine(), SessionId.ofNode(SELF), 1);
        SnapshotFiles files = files();
        List<SnapshotId> written = new ArrayList<>();
        for (long slot = 10; slot <= 50; slot += 10) {
            writing.apply(slots(writing.applied() + 1, slot));
            written.add(files.write(FOUNDING, writing.snapshots().capture(), WriteThrottle.NONE));
            if (slot == 20) {
                files.hold(written.get(0));
            }
        }
        SnapshotId held = written.get(0);
        SnapshotReadRequest last = new SnapshotReadRequest(1, held, held.bytes() - 8, 8);
        assertEquals(8, files.read(last, null).bytes().length());
        assertEquals(written.subList(3, 5), files.store().kept().subList(1, 3));

        files.hold(written.get(4));
        assertEquals(SnapshotFiles.Piece.NONE, files.read(last, null));
        files.hold(written.get(1)); // already deleted
        files.hold(SnapshotId.NONE);
        assertEquals(written.subList(3, 5), files.store().kept());
    }

    @Test
    void restoreFailsIfTheStateMachineLeavesBytesUnread() throws IOException {
        SnapshotFiles files = with(FOUNDING, 10);
        machine.reads = STATE_BYTES - 1;
        IOException refused = assertThrows(IOException.class, () -> files.restore(files.newest(), null, logApplier));
        assertTrue(refused.getMessage() != null && refused.getMessage().contains("left 1 bytes"), refused.toString());
    }

    /** Hazard R8: a node that restores the snapshot must continue with the membership of the snapshot's slot. */
    @Test
    void aSnapshotHoldsTheMembershipInForceAndItsFounding() throws IOException {
        Membership three = new Membership(
                3,
                List.of(
                        SELF,
                        new MemberId(new NodeId(2), new Incarnation(12)),
                        new MemberId(new NodeId(3), new Incarnation(13))),
                List.of(),
                new QuorumSystem.Majority(),
                8);
        SnapshotFiles files = with(new Founding(FOUNDING.id(), three), 10);
        try (SnapshotReader reader = files.store().read(files.newest())) {
            assertEquals(three, reader.meta().membership());
            assertEquals(FOUNDING.id(), reader.meta().founding());
        }
    }

    @Test
    void startupRefusesASnapshotOfAnotherFounding() throws IOException {
        SnapshotFiles files = with(OTHER_FOUNDING, 10);
        StartupState found = StartupState.find(files.store(), remembered(0));
        assertEquals(10, found.snapshot().slot());
        assertThrows(IOException.class, () -> found.restore(logApplier, files, remembered(0)));
        assertEquals(0, machine.restores);
    }

    @Test
    void aStartFallsBackToTheOlderOneAndThenToAnotherMember() throws IOException {
        with(FOUNDING, 10, 20);
        String newest = storage.list().get(1);
        storage.flip(newest, storage.bytes(newest).length / 2);
        SnapshotFiles files = files();
        StartupState older = StartupState.find(files.store(), remembered(10));
        assertEquals(10, older.snapshot().slot());
        assertEquals(1, older.damaged().size());
        assertFalse(older.isLost());
        assertEquals(10, older.restore(logApplier, files, remembered(10)).slot());

        storage.remove(storage.list().get(0));
        StartupState none = StartupState.find(files().store(), remembered(10));
        assertTrue(none.isLost(), "the log begins after slot 10");
        assertTrue(none.snapshot().isNone());
        assertEquals(1, none.damaged().size(), "damage is reported until a valid snapshot exists");
        assertFalse(StartupState.find(files().store(), remembered(0)).isLost(), "the whole log is there");
    }

    /** A snapshot below the floor is unusable, because the slots between it and the log are missing. */
    @Test
    void aSnapshotThatDoesNotReachTheLogIsNotTaken() throws IOException {
        SnapshotFiles files = with(FOUNDING, 10);
        StartupState found = StartupState.find(files.store(), remembered(11));
        assertTrue(found.isLost());
        assertTrue(found.snapshot().isNone());
        assertEquals(RestorePoint.NOTHING, found.restore(logApplier, files, remembered(11)));
    }

    @Test
    void startupFindsAPartlyReceivedSnapshot() throws IOException {
        SnapshotFiles source = with(FOUNDING, 10, 20);
        SnapshotId id = source.newest();
        Value piece = Value.of(SnapshotPieces.read(source.store(), id, 0, 64));
        MemoryStorage here = new MemoryStorage();
        SnapshotFiles receiving = new SnapshotFiles(SnapshotStore.open(here));
        assertEquals(
                SnapshotId.NONE,
                StartupState.find(receiving.store(), remembered(0)).partial());
        receiving.receive(id);
        receiving.store(id, 0, piece);
        assertEquals(
                id,
                StartupState.find(SnapshotStore.open(here.afterKill()), remembered(0))
                        .partial());
    }
}
