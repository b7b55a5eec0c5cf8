// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage.windows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Backup;
import io.paxos.PaxosNode;
import io.paxos.SumStore;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.FileTree;
import io.paxos.internal.storage.windows.WindowsVolume.Sharing;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Sums;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs real nodes on a volume with Windows' rules, while readers forbid the deletion of their files. */
@Tag("slow")
class HeldFilesNodeTest {
    private final WindowsVolume volume = new WindowsVolume();
    private final Path home = volume.newProcess().getPath("C:\\cluster");

    @AfterEach
    void noFileStaysOpen() throws IOException {
        try (volume) {
            assertEquals(0, volume.openFileCount());
        }
    }

    private static long addAndSnapshot(PaxosNode node) {
        long sum = Sums.CODECS.on(node).submit(1L).join();
        node.snapshot().join();
        return sum;
    }

    private static List<Path> filesIn(Path directory, String prefix) throws IOException {
        return new FileStorage(directory)
                .list().stream()
                        .filter(name -> name.startsWith(prefix))
                        .map(directory::resolve)
                        .toList();
    }

    @Test
    void anOldSnapshotIsDeletedOnceItsReaderHasLeft() throws IOException {
        try (var cluster =
                TestCluster.builder(Sums::machine).directory(home).voters(1).start()) {
            addAndSnapshot(cluster.leader());
            Path oldest = filesIn(cluster.directory(1), "snapshot-").get(0);
            Closeable reader = volume.hold(oldest, Sharing.READ);
            try (reader) {
                addAndSnapshot(cluster.leader());
                addAndSnapshot(cluster.leader());
                cluster.restart(cluster.node(1));
                assertEquals(4, addAndSnapshot(cluster.leader()));
                assertEquals(5, addAndSnapshot(cluster.leader()));
                assertTrue(Files.exists(oldest));
            }

            cluster.await("the snapshot is deleted", () -> Files.notExists(oldest));
        }
    }

    @Test
    void aNodeRestartsWhileAScannerVisitsEveryFile() throws IOException {
        try (var cluster =
                TestCluster.builder(Sums::machine).directory(home).voters(1).start()) {
            addAndSnapshot(cluster.leader());
            cluster.stop(cluster.node(1));
            Files.writeString(cluster.directory(1).resolve("identity.new"), "left by a crash");
            List<Closeable> handles = new ArrayList<>();
            for (Path file : filesIn(cluster.directory(1), "")) {
                handles.add(volume.holdFor(3, file, Sharing.NOTHING));
            }

            assertEquals(2, addAndSnapshot(cluster.start(1)));

            for (Closeable handle : handles) {
                handle.close();
            }
        }
    }

    @Test
    void aBackupWaitsForAReaderOfTheLastOne() throws IOException {
        Path backup = home.resolveSibling("sums.backup");
        try (var cluster =
                TestCluster.builder(Sums::machine).directory(home).voters(1).start()) {
            addAndSnapshot(cluster.leader());
            var first = Backup.copy(cluster.directory(1), backup);
            addAndSnapshot(cluster.leader());
            volume.holdFor(3, backup, Sharing.READ);

            var second = Backup.copy(cluster.directory(1), backup);

            assertEquals(second, Backup.verify(backup));
            assertTrue(second.slot() > first.slot());
        }
    }

    @Test
    void snapshotsOfAStoreSucceedWhileReadersHoldEarlierCheckpoints() throws IOException {
        List<Closeable> readers = new CopyOnWriteArrayList<>();
        class ScannedStore extends SumStore {
            @Override
            public synchronized void checkpoint(Path emptyDirectory) throws IOException {
                super.checkpoint(emptyDirectory);
                if (readers.size() < 2) {
                    readers.add(volume.hold(emptyDirectory.resolve("sum"), Sharing.READ));
                }
            }
        }
        try (var cluster = TestCluster.<SumStore>builder(ScannedStore::new)
                .directory(home)
                .voters(1)
                .start()) {
            FileTree stores = new FileTree(cluster.directory(1).resolve("store"));
            assertEquals(1, addToStoreAndSnapshot(cluster.leader()));
            assertEquals(2, addToStoreAndSnapshot(cluster.leader()));
            cluster.restart(cluster.node(1));
            assertEquals(3, addToStoreAndSnapshot(cluster.leader()));
            assertEquals(List.of("checkpoint", "checkpoint-substitute-1", "current"), stores.directories());
            for (Closeable reader : readers) {
                reader.close();
            }

            assertEquals(4, addToStoreAndSnapshot(cluster.leader()));

            assertEquals(List.of("current"), stores.directories());
        }
    }

    private static long addToStoreAndSnapshot(PaxosNode node) {
        long sum = SumStore.sumOf(node.submitAndWait(new byte[1], Duration.ofSeconds(20)));
        node.snapshot().join();
        return sum;
    }
}
