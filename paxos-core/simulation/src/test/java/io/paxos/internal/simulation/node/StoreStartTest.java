// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.store.StoreFlush;
import io.paxos.internal.snapshot.SnapshotSource;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a start decides from its store, its snapshots and its log. */
class StoreStartTest {
    private static void assertRefused(StoreRig rig, Founding founding, String message) {
        Set<String> files = rig.disk.copy().keySet();
        assertEquals(
                "disk/store/current " + message,
                assertThrows(IOException.class, () -> rig.start(founding, 0, 0)).getMessage());
        assertEquals(files, rig.disk.copy().keySet());
    }

    private static StoreRig withReceivedCopyOf(long slot) throws IOException {
        StoreRig source = StoreRig.withSlots(1, slot, slot);
        StoreRig rig = StoreRig.withSlots(2, 3, 9);
        rig.receivePacked(source, source.pack(source.capture()));
        return rig;
    }

    @Test
    void storeOfAnotherClusterIsRefused() throws IOException {
        assertRefused(StoreRig.withSlots(1, 3, 9), StoreRig.founding(2), "belongs to another cluster; move it away");
    }

    @Test
    void usedStoreBesideANewLogIsRefused() throws IOException {
        assertRefused(
                StoreRig.withSlots(1, 3, 9),
                null,
                "holds a state, but the node's log is new; mount the log's disk, or move the store away");
    }

    @Test
    void storeWithoutAHeadIsRefused() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 3, 9);
        rig.sum.commit(Map.of(0L, new byte[0]));
        assertRefused(
                rig,
                StoreRig.FOUNDING,
                "has no metadata under the key 0; commit must store it with the state."
                        + " If the store is damaged, move it away");
    }

    @Test
    void metadataUnderAnotherKeyIsRefused() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 3, 9);
        rig.sum.commit(Map.of(-1L, rig.sum.metadata(0)));
        assertRefused(
                rig,
                StoreRig.FOUNDING,
                "has damaged metadata under the key -1; move it away, and the node fetches the state");
    }

    @Test
    void snapshotReplacesAMissingStore() throws IOException {
        StoreRig rig = withReceivedCopyOf(6);
        rig.disk.stores().rollBack(Map.of());
        assertEquals(6, rig.start(3, 9).slot());
        rig.assertContinuesTo(9);
    }

    @Test
    void outdatedStoreSurvivesAnArchiveThatCannotBeOpened() throws IOException {
        StoreRig rig = withReceivedCopyOf(20);
        rig.usableBytes = 1L << 40;
        rig.unopenable = "new";
        assertThrows(IOException.class, () -> rig.start(3, 9));

        rig.files.store().deleteUpTo(20);

        assertEquals(3, rig.start(3, 9).slot());
        rig.assertContinuesTo(10);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void outdatedStoreIsDeletedFirstIfTheArchiveNeedsItsSpace(long usableBytes) throws IOException {
        StoreRig rig = withReceivedCopyOf(20);
        rig.usableBytes = usableBytes;
        rig.unopenable = "new";
        assertThrows(IOException.class, () -> rig.start(3, 9));
        assertEquals(List.of("new"), rig.storeDirectories());

        rig.unopenable = "";

        assertEquals(20, rig.start(3, 9).slot());
    }

    @Test
    void archiveArrivesPackedOnlyIfTheVolumeOfTheStoreIsFull() throws IOException {
        StoreRig source = StoreRig.withSlots(1, 20, 20);
        SnapshotId copy = source.pack(source.capture());
        StoreRig unknown = StoreRig.withSlots(2, 3, 9);
        unknown.receive(source, copy);
        StoreRig full = StoreRig.withSlots(2, 3, 9);
        full.usableBytes = 0;
        full.receive(source, copy);

        assertEquals(List.of(), unknown.files.store().kept());
        assertEquals(List.of(copy), full.files.store().kept());
    }

    @Test
    void snapshotReplacesAStoreBelowTheFloor() throws IOException {
        assertEquals(20, withReceivedCopyOf(20).start(20, 30).slot());
    }

    @Test
    void snapshotAboveTheBaseAndTheMarkIsInstalled() throws IOException {
        assertEquals(20, withReceivedCopyOf(20).start(3, 19).slot());
    }

    @Test
    void snapshotThatTheLogReachesIsNotEvenRead() throws IOException {
        StoreRig rig = withReceivedCopyOf(20);
        Map<String, byte[]> files = rig.disk.copy();
        files.get(SnapshotSource.fileOf(20))[4_200] ^= 1;
        rig.disk.rollBack(files);
        assertEquals(3, rig.start(3, 20).slot());
        assertEquals(List.of(SnapshotSource.fileOf(20)), rig.disk.list());
    }

    @Test
    void missingStoreIsCreatedEmptyEvenIfTheStateMustBeFetched() throws IOException {
        StoreRig rig = withReceivedCopyOf(6);
        rig.disk.stores().rollBack(Map.of());
        assertEquals(0, rig.start(7, 9).slot());
        assertEquals(List.of("current"), rig.storeDirectories());
    }

    @Test
    void storeBelowTheFloorStaysUntilTheStateIsFetched() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 3, 9);
        assertEquals(3, rig.start(10, 30).slot());
        assertEquals(8, rig.sum.value);
    }

    @Test
    void storeThatReachesTheFloorNeedsNoCopyAlthoughItsBaseDoesNot() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 3, 9);
        assertEquals(9, rig.start(9, 30).slot());
        rig.assertContinuesTo(12);
    }

    @Test
    void baseAboveTheMarkCountsAsInstalled() throws IOException {
        assertEquals(9, StoreRig.withSlots(1, 9, 12).start(0, 5).slot());
    }

    @Test
    void unpackedStoreFromAnOutdatedCheckpointLeavesTheOldStore() throws IOException {
        StoreRig source = StoreRig.withSlots(1, 20, 22);
        byte[] outdatedHead = source.sum.metadata(0);
        StoreFlush flush = source.flush();
        source.sum.metadata.put(0L, outdatedHead);
        SnapshotId copy = source.offer(flush);
        StoreRig rig = StoreRig.withSlots(2, 3, 9);
        rig.receive(source, copy);

        String refusal = assertThrows(IOException.class, () -> rig.state.install(copy, null))
                .getMessage();

        assertTrue(refusal.contains("include all earlier commits; repair the cause and restart"), refusal);
        assertEquals(3, rig.start(3, 9).slot());
        assertEquals(List.of("current"), rig.storeDirectories());
    }

    @Test
    void unpackedStoreThatTheLogHasOvertakenIsDeleted() throws IOException {
        StoreRig source = StoreRig.withSlots(1, 20, 20);
        SnapshotId copy = source.offer(source.capture());
        StoreRig rig = StoreRig.withSlots(2, 3, 9);
        rig.receive(source, copy);
        rig.applyUpTo(21);

        assertTrue(rig.state.install(copy, null).skipped());

        assertEquals(List.of("current"), rig.storeDirectories());
        rig.assertContinuesTo(24);
    }

    @Test
    void unpackedStoreIsDeletedIfTheOwnStoreIncludesItsSlot() throws IOException {
        StoreRig source = StoreRig.withSlots(1, 20, 20);
        SnapshotId copy = source.offer(source.capture());
        StoreRig rig = StoreRig.withSlots(2, 3, 22);
        rig.start(3, 9);
        rig.receive(source, copy);

        assertEquals(20, rig.state.install(copy, null).restored().slot());

        assertEquals(List.of("current"), rig.storeDirectories());
        rig.assertContinuesTo(24);
    }

    @Test
    void unpackedStoreOfAnotherClusterLeavesTheOldStore() throws IOException {
        StoreRig source = StoreRig.withSlots(1, 20, 20);
        source.state.setFounding(StoreRig.founding(2));
        SnapshotId copy = source.offer(source.capture());
        StoreRig rig = StoreRig.withSlots(2, 3, 9);
        rig.receive(source, copy);

        String refusal = assertThrows(IOException.class, () -> rig.state.install(copy, null))
                .getMessage();

        assertTrue(refusal.contains("belongs to another cluster than its log"), refusal);
        assertEquals(3, rig.start(3, 9).slot());
    }

    /** A file system may store the second rename before the first. A start would then delete both stores. */
    @Test
    void newStoreHasADurableNameBeforeTheOldOneIsRenamed() throws IOException {
        StoreRig rig = withReceivedCopyOf(20);
        rig.treeCalls.clear();

        rig.start(3, 9);

        List<String> steps = rig.treeCalls.stream()
                .filter(call -> call.startsWith("rename") || call.equals("force "))
                .dropWhile(call -> !call.equals("rename new"))
                .toList();
        assertEquals(List.of("rename new", "force ", "rename current", "force ", "rename next", "force "), steps);
    }

    @Test
    void copyFromAnOutdatedCheckpointIsRefusedWithTheRemedy() throws IOException {
        StoreRig source = StoreRig.withSlots(1, 20, 22);
        byte[] outdatedHead = source.sum.metadata(0);
        StoreFlush flush = source.flush();
        source.sum.metadata.put(0L, outdatedHead);
        StoreRig rig = StoreRig.withSlots(2, 3, 9);
        rig.receivePacked(source, source.pack(flush));

        String refusal = assertThrows(IOException.class, () -> rig.start(3, 9)).getMessage();
        assertTrue(refusal.contains("include all earlier commits; repair the cause, or move the snapshot"), refusal);
        rig.disk.delete(SnapshotSource.fileOf(22));
        assertEquals(3, rig.start(3, 9).slot());
    }
}
