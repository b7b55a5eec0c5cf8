// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.journal.ScarceStorage;
import io.paxos.internal.journal.ScarceStorage.Resource;
import io.paxos.internal.storage.FileStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Snapshot files on interrupted threads and during shortages. */
final class SnapshotResourcesTest {

    @Test
    void interruptedThreadWritesAndReadsSnapshots(@TempDir Path directory) throws IOException {
        SnapshotStore store = SnapshotStore.open(new FileStorage(directory));
        Thread.currentThread().interrupt();
        try {
            SnapshotSamples.assertReads(store, SnapshotSamples.write(store, 7));
            assertEquals(
                    InspectedSnapshot.State.WHOLE,
                    InspectedSnapshot.of(directory).get(0).state());
        } finally {
            assertTrue(Thread.interrupted());
        }
    }

    @ParameterizedTest
    @EnumSource(Resource.class)
    void shortageFailsOneSnapshotAndLeavesNoFileOfIt(Resource resource) throws IOException {
        ScarceStorage storage = new ScarceStorage(new MemoryStorage(), resource);
        SnapshotStore store = SnapshotStore.open(storage);
        SnapshotSamples.write(store, 1);
        storage.exhaust();
        SnapshotException failed = assertThrows(SnapshotException.class, () -> SnapshotSamples.write(store, 2));
        String reason = storage.isCopyOnWrite() ? "are kept for the log" : "out of " + resource;
        assertTrue(failed.getMessage().endsWith(reason), failed.getMessage());
        storage.replenish();
        SnapshotSamples.write(store, 3);
        assertEquals(List.of(SnapshotFileNames.complete(1), SnapshotFileNames.complete(3)), storage.list());
    }
}
