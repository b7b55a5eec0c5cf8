// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.build.GoldenFile;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Freezes the format. The code must write exactly these bytes, and every later release must read them. Add a golden
 * file for each new format version, and never change an existing one.
 */
final class SnapshotGoldenTest {

    private static final byte[] SESSIONS = {1, 2, 3};
    private static final byte[] STATE = {10, 11, 12, 13, 14};

    @Test
    void aSnapshotIsWrittenAsEver() throws IOException {
        assertWritten("snapshot-v1.hex", 0x42, SESSIONS, STATE);
        assertWritten("snapshot-empty-v1.hex", 1, new byte[0], new byte[0]);
    }

    private static void assertWritten(String golden, long slot, byte[] sessions, byte[] state) throws IOException {
        MemoryStorage storage = new MemoryStorage();
        SnapshotSamples.write(SnapshotStore.open(storage), slot, sessions, state);
        assertEquals(
                GoldenFile.print(GoldenFile.read("snapshot", golden)),
                GoldenFile.print(storage.bytes(SnapshotFileNames.complete(slot))),
                golden);
    }

    @Test
    void aSnapshotOfTheFirstVersionIsRead() throws IOException {
        assertRead("snapshot-v1.hex", 0x42, SESSIONS, STATE);
        assertRead("snapshot-empty-v1.hex", 1, new byte[0], new byte[0]);
    }

    private static void assertRead(String golden, long slot, byte[] sessions, byte[] state) throws IOException {
        MemoryStorage storage = new MemoryStorage();
        storage.replace(SnapshotFileNames.complete(slot), GoldenFile.read("snapshot", golden));
        SnapshotStore store = SnapshotStore.open(storage);
        SnapshotId id = store.newest().id();
        assertEquals(store.kept().get(0), id);
        SnapshotSamples.assertReads(store, store.kept().get(0), sessions, state);
    }

    @Test
    void theNamesOfTheFilesAreWhatTheyAre() {
        SnapshotId id = new SnapshotId(0x42, 0x1234, 0x89abcdef);
        assertEquals("snapshot-0000000000000042.snap", SnapshotFileNames.complete(0x42));
        assertEquals("snapshot-0000000000000042.snap.new", SnapshotFileNames.temporary(0x42));
        assertEquals("snapshot-0000000000000042.snap.damaged", SnapshotFileNames.damaged(0x42));
        assertEquals("snapshot-0000000000000042-0000000000001234-89abcdef.part", SnapshotFileNames.part(id));
        assertEquals(0x42, SnapshotFileNames.slotOf("snapshot-0000000000000042.snap"));
        assertEquals(-1, SnapshotFileNames.slotOf("snapshot-0000000000000042.snap.new"));
        assertEquals(-1, SnapshotFileNames.slotOf("snapshot-00000000000000XY.snap"));
        assertEquals(-1, SnapshotFileNames.slotOf("segment-0000000000000001.log"));
        assertEquals(id, SnapshotFileNames.idOfPart(SnapshotFileNames.part(id)));
        assertEquals(null, SnapshotFileNames.idOfPart("snapshot-0000000000000042-0000000000000001-89abcdef.part"));
        assertEquals(null, SnapshotFileNames.idOfPart("snapshot-.part"));
    }

    @Test
    void restoredSnapshotMatchesItsGoldenFile() throws IOException {
        List<MemberId> voters = List.of(new MemberId(new NodeId(1), new Incarnation(0xa1a1a1a1a1a1a1a1L)));
        Membership current = new Membership(1, voters, List.of(), new QuorumSystem.Majority(), 64);
        Membership pending = new Membership(2, voters, List.of(), new QuorumSystem.Majority(), 64);
        SnapshotMeta meta = new SnapshotMeta(
                new FoundingId(1, 2), current, 900, 5, 0, pending, new ClusterId("kv"), 0x42, 0, FoundingId.NONE);
        Value value = Value.of(new byte[] {7, 8});
        MemoryStorage storage = new MemoryStorage();
        storage.replace("old", GoldenFile.read("snapshot", "snapshot-v1.hex"));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotCopy copy = new SnapshotCopy(meta, out, "new");
        try (SnapshotSource source = SnapshotSource.open(storage, "old")) {
            source.copyTo(copy, bytes -> {});
        }
        copy.appendSlot(0x43, value);
        SnapshotId id = copy.finish();
        assertArrayEquals(GoldenFile.read("snapshot", "snapshot-restored-v1.hex"), out.toByteArray());

        storage.replace(SnapshotFileNames.complete(900), out.toByteArray());
        try (SnapshotReader reader = SnapshotStore.open(storage).read(id)) {
            assertEquals(meta, reader.meta());
            assertArrayEquals(SESSIONS, reader.sessions());
            assertArrayEquals(STATE, reader.state().readAllBytes());
            List<Proposal> log = new ArrayList<>();
            reader.readLog(log::add);
            assertEquals(List.of(new Proposal(0x43, new Ballot(1, voters.get(0)), value)), log);
        }
    }
}
