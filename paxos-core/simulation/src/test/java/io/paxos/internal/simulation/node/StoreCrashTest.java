// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.store.StoreFailedException;
import io.paxos.internal.node.apply.store.StoreFlush;
import io.paxos.internal.snapshot.SnapshotCopy;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotPieces;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.snapshot.StoreArchive;
import io.paxos.model.FoundingId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One test for each crash point of a node with a store. Each tries several outcomes of a power loss. */
@Tag("slow")
class StoreCrashTest {
    private static final int SEEDS = 12;

    @FunctionalInterface
    private interface Step {
        void run(StoreRig rig) throws IOException;
    }

    /** Cuts the power at each disk call of the step in turn, and after the last one. */
    private static void crashAtEachCall(Step before, Step step, Step check) throws IOException {
        for (long seed = 1; seed <= SEEDS; seed++) {
            boolean isInterrupted = true;
            for (int call = 1; isInterrupted; call++) {
                StoreRig rig = StoreRig.withSlots(100 * seed + call, 3, 9);
                before.run(rig);
                rig.disk.losePowerAtCall(call);
                try {
                    step.run(rig);
                } catch (IOException | StoreFailedException failed) {
                    assertTrue(rig.disk.isPowerCut(), failed::toString);
                }
                isInterrupted = rig.disk.isPowerCut();
                assertTrue(isInterrupted || call > 1, "the step does not use the disk");
                rig.disk.powerLoss();
                check.run(rig);
            }
        }
    }

    private static void restartsAtOldBase(StoreRig rig) throws IOException {
        assertEquals(3, rig.start(3, 9).slot());
        rig.assertContinuesTo(14);
    }

    @Test
    void logSuppliesWhatACrashInACommitHasLost() throws IOException {
        crashAtEachCall(rig -> {}, rig -> rig.applyUpTo(12), StoreCrashTest::restartsAtOldBase);
    }

    @Test
    void commandsThatAreLostAfterTheirRepliesGetTheSameResults() throws IOException {
        Set<Long> survivingSlots = new TreeSet<>();
        for (long seed = 1; seed <= 4 * SEEDS; seed++) {
            StoreRig rig = StoreRig.withSlots(seed, 3, 14);
            rig.disk.powerLoss();
            rig.start(3, 14);
            long storeSlot = rig.state.storeSlot();
            survivingSlots.add(storeSlot);
            rig.assertContinuesTo(14);
            assertEquals(14 - storeSlot, rig.sum.applyCalls);
        }
        assertTrue(survivingSlots.containsAll(Set.of(3L, 14L)) && survivingSlots.size() > 2, survivingSlots::toString);
    }

    /** The driver trims its whole log, and may need a copy, if a start returns a slot above the journal's mark. */
    @Test
    void storeAheadOfTheLogNeedsNoCopy() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 3, 9);
        assertEquals(3, rig.start(0, 6).slot());
        rig.assertContinuesTo(9);
        assertEquals(0, rig.sum.applyCalls);
    }

    @Test
    void crashInAFlushLeavesTheOldOrTheNewBaseWithItsResults() throws IOException {
        Set<Long> bases = new TreeSet<>();
        Step flushWhileApplying = rig -> {
            StoreFlush flush = rig.capture();
            rig.state.commitBase(flush.base());
            rig.applyUpTo(12);
            rig.state.flush(flush.base());
        };
        crashAtEachCall(rig -> {}, flushWhileApplying, rig -> {
            bases.add(rig.start(3, 9).slot());
            rig.assertContinuesTo(14);
        });
        assertEquals(Set.of(3L, 9L), bases);
    }

    @Test
    void crashBeforeTheTrimLeavesOnlyALongerLog() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 9, 12);
        rig.disk.powerLoss();
        assertEquals(9, rig.start(0, 12).slot());
        rig.assertContinuesTo(14);
    }

    @Test
    void startAfterAKillFlushesWhatItFinds() throws IOException {
        for (long seed = 1; seed <= SEEDS; seed++) {
            StoreRig rig = StoreRig.withSlots(seed, 3, 9);
            rig.state.commitBase(rig.capture().base());
            assertEquals(9, rig.start(3, 3).slot()); // the driver now trims the log up to slot 9
            rig.disk.powerLoss();
            assertEquals(9, rig.start(9, 9).slot());
        }
    }

    @Test
    void startDeletesWhatACrashInACopyHasLeft() throws IOException {
        crashAtEachCall(StoreRig::flush, rig -> rig.pack(rig.capture()), rig -> {
            assertEquals(9, rig.start(3, 9).slot());
            assertEquals(List.of("current"), rig.storeDirectories());
            assertTrue(rig.disk.list().stream().allMatch(name -> name.endsWith(".snap")), rig.disk.list()::toString);
            rig.assertContinuesTo(14);
        });
    }

    @Test
    void startDeletesAnOfferedCheckpoint() throws IOException {
        crashAtEachCall(StoreRig::flush, rig -> rig.offer(rig.capture()), rig -> {
            assertEquals(9, rig.start(3, 9).slot());
            assertEquals(List.of("current"), rig.storeDirectories());
            assertEquals(List.of(), rig.disk.list());
        });
    }

    @Test
    void crashInAnUnpackedTransferLeavesTheOldOrTheNewStore() throws IOException {
        StoreRig source = StoreRig.withSlots(1, 20, 22);
        SnapshotId copy = source.offer(source.flush());
        Set<Long> bases = new TreeSet<>();
        Step fetch = rig -> {
            rig.receive(source, copy);
            rig.state.install(copy, null);
        };
        crashAtEachCall(rig -> {}, fetch, rig -> {
            long base = rig.start(3, 9).slot();
            bases.add(base);
            if (base < copy.slot()) {
                fetch.run(rig);
            }
            assertEquals(List.of("current"), rig.storeDirectories());
            rig.assertContinuesTo(24);
        });
        assertEquals(Set.of(3L, 22L), bases);
    }

    @Test
    void storeThatArrivedAsFilesIsDurableOnceItIsInstalled() throws IOException {
        StoreRig source = StoreRig.withSlots(1, 20, 22);
        SnapshotId copy = source.offer(source.flush());
        for (long seed = 1; seed <= SEEDS; seed++) {
            StoreRig rig = StoreRig.withSlots(seed, 3, 9);
            rig.receive(source, copy);
            rig.state.install(copy, null);
            assertEquals(List.of(), rig.disk.list());

            rig.disk.powerLoss();

            restartsAtCopy(rig);
        }
    }

    @Test
    void transferResumesAfterACrashAndLeavesTheStoreAlone() throws IOException {
        StoreRig source = StoreRig.withSlots(1, 20, 20);
        SnapshotId copy = source.pack(source.capture());
        StoreRig rig = StoreRig.withSlots(2, 3, 9);
        rig.files.receive(copy);
        rig.files.store(copy, 0, Value.of(SnapshotPieces.read(source.files.store(), copy, 0, 4_200)));
        assertEquals(3, rig.start(3, 9).slot());
        assertEquals(copy, rig.files.store().partial());
    }

    @Test
    void startCompletesAnInstallationThatACrashHasInterrupted() throws IOException {
        StoreRig source = StoreRig.withSlots(1, 20, 22);
        SnapshotId copy = source.pack(source.flush());
        crashAtEachCall(
                rig -> rig.receivePacked(source, copy), rig -> rig.state.install(copy, null), this::restartsAtCopy);
    }

    @Test
    void startCompletesAnInstallationThatHasDeletedTheOldStoreForItsSpace() throws IOException {
        StoreRig source = StoreRig.withSlots(1, 20, 22);
        SnapshotId copy = source.pack(source.flush());
        crashAtEachCall(
                rig -> {
                    rig.usableBytes = 1;
                    rig.receive(source, copy);
                },
                rig -> rig.state.install(copy, null),
                this::restartsAtCopy);
    }

    @Test
    void startCompletesAnInstallationThatAnEarlierStartHasBegun() throws IOException {
        StoreRig source = StoreRig.withSlots(1, 20, 22);
        SnapshotId copy = source.pack(source.flush());
        crashAtEachCall(
                rig -> rig.receivePacked(source, copy),
                rig -> rig.startWithoutKill(StoreRig.FOUNDING, 3, 9),
                this::restartsAtCopy);
    }

    /** The journal still has its old floor and mark, so this also covers a crash before the trim record. */
    private void restartsAtCopy(StoreRig rig) throws IOException {
        assertEquals(22, rig.start(3, 9).slot());
        assertEquals(List.of("current"), rig.storeDirectories());
        rig.assertContinuesTo(24);
    }

    @Test
    void crashInTheFirstStartLeavesNoStoreWithoutMetadata() throws IOException {
        crashAtEachCall(rig -> rig.disk.wipe(), rig -> rig.startWithoutKill(null, 0, 0), rig -> {
            assertEquals(0, rig.start(0, 0).slot());
            rig.assertContinuesTo(4);
        });
    }

    @Test
    void oldLogOfARestoreIsAppliedOnceDespiteACrash() throws IOException {
        Founding restored = StoreRig.founding(2);
        crashAtEachCall(
                rig -> turnIntoRestore(rig, StoreRig.FOUNDING, restored),
                rig -> rig.startWithoutKill(restored, 1_000, 1_000),
                rig -> {
                    assertEquals(1_000, rig.start(restored, 1_000, 1_000).slot());
                    assertEquals(11, rig.sum.value);
                    assertEquals(List.of(8L, 11L), List.of(rig.resultOf(9), rig.resultOf(12)));
                });
    }

    @Test
    void restoredStoreOfAnotherClusterThanItsLogIsRefused() throws IOException {
        StoreRig rig = StoreRig.withSlots(1, 3, 9);
        turnIntoRestore(rig, StoreRig.founding(3), StoreRig.founding(2));
        var refusal = assertThrows(IOException.class, () -> rig.start(StoreRig.founding(2), 1_000, 1_000));
        assertTrue(refusal.getMessage().contains("belongs to another cluster than its log"), refusal.getMessage());
    }

    /** Leaves only a snapshot with the node's store of slot 9, and the log from slot 3 to slot 12. */
    private static void turnIntoRestore(StoreRig rig, Founding oldCluster, Founding restored) throws IOException {
        var meta = new SnapshotMeta(
                        restored.id(), restored.membership(), 1_000, 0, 0, null, null, 2, 0, FoundingId.NONE)
                .withArchiveOf(oldCluster.id());
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        SnapshotCopy copy = new SnapshotCopy(meta, file, "restored");
        copy.appendArchive(rig.disk.stores(), StoreArchive.CURRENT, bytes -> {});
        for (long slot = 3; slot <= 12; slot++) {
            copy.appendSlot(slot, StoreRig.slot(slot).value());
        }
        copy.finish();
        rig.disk.rollBack(Map.of(SnapshotSource.fileOf(1_000), file.toByteArray()));
    }
}
