// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Skip;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.internal.storage.SmallFiles;
import io.paxos.model.Position;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FailureStoreTest {

    private static final int SKIPS = 3 * FailureStore.RECENT_SKIPS_MAX;

    private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1));

    private static Skip skipOf(long slot) {
        return new Skip(new Position(slot, 0), 0, "Odd");
    }

    private static List<Skip> skipsOf(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(FailureStoreTest::skipOf)
                .toList();
    }

    private FailureStore storeWith(int count) throws IOException {
        FailureStore store = FailureStore.open(disk);
        for (Skip skip : skipsOf(1, count)) {
            store.putSkips(List.of(skip), 0, true);
        }
        return store;
    }

    private int versionOfMainFile() throws IOException {
        return SmallFiles.read(disk, FailureFile.NAME, Integer.MAX_VALUE).get(Long.BYTES);
    }

    @Test
    void theMainFileStaysSmallAndNoSkipIsLost() throws IOException {
        storeWith(SKIPS);
        disk.powerLoss();

        assertEquals(skipsOf(1, SKIPS), FailureFile.readFrom(disk).skips());
        assertTrue(FailureFile.read(disk, FailureFile.NAME).skips().size() <= FailureStore.RECENT_SKIPS_MAX);
        assertEquals(2, versionOfMainFile(), "version 0.5.0 would miss the archives");
    }

    @Test
    void anArchiveIsDeletedWithItsLastSlot() throws IOException {
        FailureStore store = storeWith(SKIPS);
        long lastOfFirstArchive = FailureStore.RECENT_SKIPS_MAX + 1;

        store.putSkips(List.of(), lastOfFirstArchive - 1, false);
        assertEquals(skipsOf(1, SKIPS), store.content().skips());
        store.putSkips(List.of(), lastOfFirstArchive, false);

        assertEquals(
                skipsOf(lastOfFirstArchive + 1, SKIPS),
                FailureFile.readFrom(disk).skips());
    }

    @Test
    void aPowerLossAtAnyPointOfAnArchivingLosesNoSkip() throws IOException {
        List<Skip> stored = skipsOf(1, FailureStore.RECENT_SKIPS_MAX);
        for (int call = 1; call <= 40; call++) {
            disk.wipe();
            FailureStore store = FailureStore.open(disk);
            store.putSkips(stored, 0, false);
            disk.losePowerAtCall(call);
            try {
                store.putSkips(List.of(skipOf(SKIPS)), 0, false);
            } catch (IOException powerLost) {
                assertTrue(disk.isPowerCut());
            }
            disk.powerLoss();

            assertTrue(FailureFile.readFrom(disk).skips().containsAll(stored), "call " + call);
        }
        assertFalse(disk.isPowerCut(), "the last round must pass every call");
    }

    @Test
    void aPromiseSurvivesAPowerLossUntilItsSkipOrItsSlotHasPassed() throws IOException {
        new FailureFile(null, List.of(), List.of(skipOf(40), skipOf(50), skipOf(60))).writeTo(disk);
        disk.powerLoss();
        FailureStore reopened = FailureStore.open(disk);
        assertTrue(reopened.hasPromised(new Position(40, 0)));
        assertFalse(reopened.hasPromised(new Position(40, 1)));

        reopened.putSkips(List.of(skipOf(50)), 40, false);

        assertEquals(List.of(skipOf(60)), FailureFile.readFrom(disk).promises());
    }
}
