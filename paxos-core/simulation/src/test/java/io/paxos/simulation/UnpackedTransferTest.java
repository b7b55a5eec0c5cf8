// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.group.exchange.ExchangeLimits;
import io.paxos.internal.group.exchange.ExchangeTables;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.simulation.node.StoreRig;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.internal.snapshot.IncomingSnapshot;
import io.paxos.internal.snapshot.OfferedCheckpoints;
import io.paxos.internal.snapshot.ReceivedStores;
import io.paxos.internal.snapshot.SnapshotException;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotPieces;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.internal.snapshot.SnapshotWriter;
import io.paxos.internal.snapshot.StoreArchive;
import io.paxos.internal.snapshot.WriteThrottle;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.FileTree;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import io.paxos.model.FoundingId;
import io.paxos.model.HashSlotRange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends the files of a checkpoint from one simulated disk to another, without a snapshot file on either. */
class UnpackedTransferTest {

    private static final int PIECE_BYTES = 50_000;
    /** The header of the entry {@code b} crosses the end of the first chunk, and {@code c} ends with the third. */
    private static final SortedMap<String, Integer> SIZES =
            new TreeMap<>(Map.of("a", 65_536 - 11 - 5, "b", 0, "c", 2 * 65_536 - 6 - 11, "d", 200_000, "e", 1));

    private final SimulatedDisk source = new SimulatedDisk("source", new SplittableRandom(0));
    private final OfferedCheckpoints offered = new OfferedCheckpoints(source.stores());
    private SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(0));
    private SnapshotStore snapshots;
    private ReceivedStores received;
    private SnapshotId id;

    @BeforeEach
    void offerCheckpoint() throws IOException {
        id = offer(20, SIZES);
        restart();
    }

    private static SnapshotMeta metaOf(long slot) {
        Founding founding = StoreRig.FOUNDING;
        return new SnapshotMeta(founding.id(), founding.membership(), slot, 0, 0).withArchiveOf(founding.id());
    }

    private static byte[] contentOf(int bytes) {
        byte[] content = new byte[bytes];
        new SplittableRandom(bytes).nextBytes(content);
        return content;
    }

    private SnapshotId offer(long slot, Map<String, Integer> sizes) throws IOException {
        source.stores().createDirectory("checkpoint");
        for (Map.Entry<String, Integer> each : sizes.entrySet()) {
            StorageFile file = source.stores().create("checkpoint/" + each.getKey());
            StorageIo.writeFully(file, ByteBuffer.wrap(contentOf(each.getValue())), 0);
        }
        return offered.offer("checkpoint", metaOf(slot), WriteThrottle.NONE);
    }

    private void restart() throws IOException {
        snapshots = SnapshotStore.open(disk);
        received = new ReceivedStores(disk.stores());
        snapshots.unpackInto(received);
    }

    private ByteBuffer readOffered(SnapshotId snapshot, long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        assertTrue(offered.tryRead(snapshot, offset, bytes));
        return bytes;
    }

    private void send(IncomingSnapshot transfer, long end, int pieceBytes) throws IOException {
        while (transfer.offset() < end) {
            long offset = transfer.offset();
            int length = (int) Math.min(pieceBytes, end - offset);
            transfer.write(offset, readOffered(transfer.id(), offset, length));
        }
    }

    private void receiveUpTo(long end) throws IOException {
        try (IncomingSnapshot transfer = snapshots.receive(id)) {
            send(transfer, end, PIECE_BYTES);
        }
    }

    /** Returns the offset at which the transfer has resumed. */
    private long receiveRemainder(int pieceBytes) throws IOException {
        try (IncomingSnapshot transfer = snapshots.receive(id)) {
            long resumedAt = transfer.offset();
            send(transfer, id.bytes(), pieceBytes);
            transfer.finish();
            return resumedAt;
        }
    }

    private void assertReceived(Map<String, Integer> sizes) throws IOException {
        assertEquals(metaOf(id.slot()), received.take(id));
        assertEquals(List.copyOf(sizes.keySet()), disk.stores().list("received"));
        sizes.forEach(
                (name, size) -> assertArrayEquals(contentOf(size), disk.copy().get("store/received/" + name)));
    }

    private void damage(SimulatedDisk target, String path) throws IOException {
        StorageIo.writeFully(target.stores().open(path), ByteBuffer.allocate(Long.BYTES), 1_000);
    }

    @Test
    void checkpointIsSentAsTheBytesOfItsPackedSnapshot() throws IOException {
        SnapshotStore packing = SnapshotStore.open(source);
        try (SnapshotWriter writer = packing.create(metaOf(20), new byte[0])) {
            StoreArchive.pack(source.stores(), "checkpoint-20", writer.state());
            assertEquals(id, writer.finish());
        }

        assertArrayEquals(
                SnapshotPieces.read(packing, id, 0, 1 << 20),
                readOffered(id, 0, (int) id.bytes()).array());
        assertFalse(offered.tryRead(new SnapshotId(20, id.bytes(), id.checksum() + 1), 0, ByteBuffer.allocate(1)));
    }

    @Test
    void packedSnapshotWithARangeAndTheMarkOfTheExchangeIsReceived() throws IOException {
        var sections = new ByteArrayOutputStream();
        sections.write(GroupRange.settled(1, HashSlotRange.ALL).encodeSection());
        sections.write(new ExchangeTables(0, ExchangeLimits.STANDARD).encodeSection());
        SnapshotStore packing = SnapshotStore.open(source);
        try (SnapshotWriter writer = packing.create(metaOf(20), sections.toByteArray())) {
            StoreArchive.pack(source.stores(), "checkpoint-20", writer.state());
            id = writer.finish();
        }

        try (IncomingSnapshot transfer = snapshots.receive(id)) {
            transfer.write(0, ByteBuffer.wrap(SnapshotPieces.read(packing, id, 0, 1 << 20)));
            transfer.finish();
        }

        assertReceived(SIZES);
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 4_096, 65_548, 1 << 20})
    void filesArriveInPiecesOfAnySize(int pieceBytes) throws IOException {
        receiveRemainder(pieceBytes);

        assertReceived(SIZES);
        assertEquals(List.of(), disk.list());
        assertEquals(List.of("received"), disk.stores().directories());
    }

    @Test
    void readingTheFilesBackIsThrottledAfterEachMebibyte() throws IOException {
        id = offer(21, Map.of("a", 5 << 19));
        var steps = new AtomicInteger();
        try (IncomingSnapshot transfer = snapshots.receive(id)) {
            send(transfer, id.bytes(), 1 << 20);
            transfer.finish(steps::incrementAndGet);
        }
        assertEquals(2, steps.get());
    }

    @Test
    void transferResumesAfterEachChunkThatEndsOutsideAHeader() throws IOException {
        List<Long> resumedChunks = new ArrayList<>();
        for (int chunks = 0; chunks <= 6; chunks++) {
            receiveUpTo(4_096 + chunks * 65_548L + 100);
            restart();
            resumedChunks.add((receiveRemainder(PIECE_BYTES) - 4_096) / 65_548);
            assertReceived(SIZES);
        }

        assertEquals(List.of(0L, 0L, 2L, 3L, 4L, 5L, 6L), resumedChunks);
    }

    @Test
    void filesAreCompleteAndDurableAfterAPowerLossAtAnyCall() throws IOException {
        Set<Long> offsets = new TreeSet<>();
        boolean isInterrupted = true;
        for (int call = 1; isInterrupted; call++) {
            disk = new SimulatedDisk("disk", new SplittableRandom(call));
            restart();
            disk.losePowerAtCall(call);
            try {
                receiveRemainder(PIECE_BYTES);
            } catch (IOException failed) {
                assertTrue(disk.isPowerCut(), failed::toString);
            }
            isInterrupted = disk.isPowerCut();
            disk.powerLoss();
            restart();

            offsets.add(receiveRemainder(PIECE_BYTES));
            disk.stores().force(DirectoryTree.ROOT);
            disk.powerLoss();

            assertReceived(SIZES);
        }
        assertTrue(offsets.size() > 3, offsets::toString);
    }

    @Test
    void storedFileThatHasChangedIsFetchedAgain() throws IOException {
        receiveUpTo(300_000);
        damage(disk, "incoming/a");

        assertEquals(4_096, receiveRemainder(PIECE_BYTES));

        assertReceived(SIZES);
    }

    @Test
    void sourceFileThatHasChangedNeverReachesTheReceiversFiles() throws IOException {
        damage(source, "checkpoint-20/d");

        var refusal = assertThrows(SnapshotException.class, () -> receiveRemainder(PIECE_BYTES));

        assertEquals(SnapshotException.Kind.DAMAGED, refusal.kind());
        assertEquals(List.of("a", "b", "c"), disk.stores().list("incoming"));
        assertEquals(SnapshotId.NONE, offered.findIntact(1, WriteThrottle.NONE));
        assertEquals(List.of(), source.stores().directories());
    }

    @Test
    void badPieceIsSentAgainFromTheStartOfItsChunk() throws IOException {
        try (IncomingSnapshot transfer = snapshots.receive(id)) {
            send(transfer, 100_000, PIECE_BYTES);
            assertThrows(SnapshotException.class, () -> transfer.write(100_000, ByteBuffer.allocate(PIECE_BYTES)));
            assertEquals(4_096 + 65_548, transfer.offset());

            send(transfer, id.bytes(), PIECE_BYTES);
            transfer.finish();
        }

        assertReceived(SIZES);
    }

    @Test
    void anotherSnapshotKeepsNoFileOfTheFirst() throws IOException {
        receiveUpTo(300_000);
        assertNotNull(snapshots.partial());
        id = offer(21, Map.of("z", 10));

        receiveRemainder(PIECE_BYTES);

        assertReceived(Map.of("z", 10));
    }

    @Test
    void foreignFileInTheDirectoryFailsTheTransfer() throws IOException {
        receiveUpTo(300_000);
        disk.stores().create("incoming/foreign");

        var refusal = assertThrows(SnapshotException.class, () -> receiveRemainder(PIECE_BYTES));

        assertTrue(refusal.getMessage().contains("the files read back as"), refusal.getMessage());
        assertEquals(List.of(), disk.stores().directories());
    }

    @Test
    void fileThatIsDamagedDuringTheTransferIsNotInstalled() throws IOException {
        try (IncomingSnapshot transfer = snapshots.receive(id)) {
            send(transfer, id.bytes(), PIECE_BYTES);
            damage(disk, "incoming/a");

            assertThrows(SnapshotException.class, transfer::finish);
        }

        assertNull(received.take(id));
        assertEquals(List.of(), disk.stores().directories());
    }

    @Test
    void failedForceDiscardsTheTransfer() throws IOException {
        receiveUpTo(300_000);
        try (IncomingSnapshot transfer = snapshots.receive(id)) {
            disk.failForce(1);
            assertThrows(SnapshotException.class, () -> send(transfer, id.bytes(), PIECE_BYTES));
        }

        assertNull(snapshots.partial());
        assertEquals(List.of(), disk.stores().directories());
    }

    @Test
    void startDeletesFilesWhosePartialFileIsMissing() throws IOException {
        receiveUpTo(300_000);
        disk.delete(disk.list().get(0));

        restart();

        assertEquals(List.of(), disk.stores().directories());
    }

    /** The free space is in percent of the snapshot, and its reserve is another 100. */
    @ParameterizedTest
    @CsvSource({"200, 200, false", "199, 200, true", "100, 199, false", "99, 100, true", "99, 99, false"})
    void archiveArrivesPackedIfOnlyTheLogsVolumeHasSpace(long storePercent, long logPercent, boolean isPacked)
            throws IOException {
        snapshots = SnapshotStore.open(StoreRig.reporting(Storage.class, disk, () -> id.bytes() * logPercent / 100));
        snapshots.unpackInto(new ReceivedStores(
                StoreRig.reporting(DirectoryTree.class, disk.stores(), () -> id.bytes() * storePercent / 100)));

        receiveRemainder(PIECE_BYTES);

        assertEquals(isPacked ? List.of(id) : List.of(), snapshots.kept());
    }

    @Test
    void restoredSnapshotArrivesPacked() throws IOException {
        FoundingId owner = StoreRig.FOUNDING.id();
        var restored = new SnapshotMeta(owner, StoreRig.FOUNDING.membership(), 30, 0, 0, null, null, 20, 0, owner);
        id = offered.offer("checkpoint-20", restored, WriteThrottle.NONE);

        receiveRemainder(PIECE_BYTES);

        assertEquals(List.of(id), snapshots.kept());
    }

    @Test
    void intactArchiveThatWasNotAnnouncedIsRefused() throws IOException {
        ByteBuffer bytes = readOffered(id, 0, (int) id.bytes());
        try (IncomingSnapshot transfer = snapshots.receive(new SnapshotId(20, id.bytes(), id.checksum() + 1))) {
            var refusal = assertThrows(SnapshotException.class, () -> transfer.write(0, bytes));
            assertEquals(SnapshotException.Kind.MISMATCH, refusal.kind());
        }

        assertEquals(List.of(), disk.stores().directories());
    }

    @Test
    void checkpointThatCannotBeOfferedIsDeleted() {
        assertThrows(IOException.class, () -> offer(21, Map.of("not:portable", 1)));

        assertEquals(List.of("checkpoint-20"), source.stores().directories());
    }

    @Test
    void suspendedTransferClosesItsFile() throws IOException {
        List<String> calls = new ArrayList<>();
        snapshots.unpackInto(new ReceivedStores(RecordingTree.of(disk.stores(), calls)));

        receiveUpTo(300_000);

        assertEquals("close incoming/d", calls.get(calls.size() - 1));
    }

    @Test
    void unpackingForcesEachDirectory(@TempDir Path root) throws IOException {
        List<String> calls = new ArrayList<>();
        DirectoryTree tree = RecordingTree.of(new FileTree(root), calls);
        tree.createDirectory("from/a/empty");
        tree.createDirectory("new");
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        StoreArchive.pack(tree, "from", new DataOutputStream(archive));

        StoreArchive.unpack(new DataInputStream(new ByteArrayInputStream(archive.toByteArray())), tree, "new");

        assertEquals(
                List.of("force new", "force new/a", "force new/a/empty"),
                calls.stream().filter(call -> call.startsWith("force")).toList());
    }
}
