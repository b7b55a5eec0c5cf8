// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage.windows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import io.paxos.Backup;
import io.paxos.NodeStartException;
import io.paxos.PaxosNode;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestClusterBuilder;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Sums;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs real nodes on a simulated file system with Windows' rules. */
@Tag("slow")
class WindowsNodeTest {

    private final WindowsVolume volume = new WindowsVolume();
    private final Path home = volume.newProcess().getPath("C:\\Paxos Data\\cluster");

    @AfterEach
    void noFileStaysOpen() throws IOException {
        try (volume) {
            assertEquals(0, volume.openFileCount());
        }
    }

    private static TestClusterBuilder<ValueMachine<Long, Long, Long, String, Long>> sumsIn(Path parent) {
        return TestCluster.builder(Sums::machine).directory(parent);
    }

    private static long add(PaxosNode node, long amount) {
        return Sums.CODECS.on(node).submit(amount).join();
    }

    /** Lists the files as the operating system does, with those whose deletion is pending. */
    private static List<String> namesIn(Path directory, String prefix) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(prefix))
                    .sorted()
                    .toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Test
    void aNewMemberFetchesASnapshotAndAllMembersRestart() {
        try (var cluster = sumsIn(home).voters(2).start()) {
            for (int round = 0; round < 3; round++) {
                add(cluster.leader(), 1);
                cluster.awaitEqualState();
                cluster.nodes().forEach(node -> node.snapshot().join());
            }
            cluster.await(
                    "the logs are trimmed",
                    () -> cluster.nodes().stream()
                            .allMatch(node -> DetailedStatus.of(node.status()).floor() > 0));

            cluster.add();

            cluster.awaitEqualState();
            assertEquals(1, namesIn(cluster.directory(3), "snapshot-").size());
            cluster.nodes().forEach(cluster::kill);
            assertEquals(4, add(cluster.startAll().leader(), 1));
            cluster.awaitEqualState();
        }
    }

    @Test
    void aFullSegmentIsTrimmedWhileAReaderHasItOpen() throws IOException {
        var codecs = Codecs.of(Codec.BYTES, Codec.LONG);
        byte[] command = new byte[512 << 10];
        try (var cluster = TestCluster.builder(() -> ValueMachine.of(
                        codecs, 0L, Codec.LONG, (count, bytes) -> new Transition<>(count + 1, count + 1)))
                .voters(1)
                .directory(home)
                .configure(node -> node.snapshotEveryBytes(0))
                .start()) {
            PaxosNode node = cluster.leader();
            Path directory = cluster.directory(1);
            String first = namesIn(directory, "segment-").get(0);
            try (FileChannel reader = FileChannel.open(directory.resolve(first))) {
                for (int i = 0; i < 130; i++) {
                    codecs.on(node).submit(command).join();
                }
                node.snapshot().join();
                codecs.on(node).submit(command).join();
                node.snapshot().join();
                cluster.await(
                        "the segment is trimmed",
                        () -> namesIn(directory, first).isEmpty());

                cluster.restart(node);

                assertEquals(132, codecs.on(cluster.leader()).submit(command).join());
                assertTrue(reader.size() >= 64 << 20);
            }
        }
    }

    @Test
    void aDeletedSnapshotLosesItsNameWhileAReaderHasItOpen() throws IOException {
        try (var cluster = sumsIn(home).voters(1).start()) {
            add(cluster.leader(), 1);
            cluster.leader().snapshot().join();
            FileStorage storage = new FileStorage(cluster.directory(1));
            String oldest = namesIn(cluster.directory(1), "snapshot-").get(0);
            try (StorageFile reader = storage.open(oldest)) {
                for (int round = 0; round < 2; round++) {
                    add(cluster.leader(), 1);
                    cluster.leader().snapshot().join();
                }
                cluster.await(
                        "it is deleted",
                        () -> namesIn(cluster.directory(1), oldest).isEmpty());

                assertThrows(NoSuchFileException.class, () -> storage.open(oldest));
                assertEquals(1, namesIn(cluster.directory(1), "deleted-").size());
                assertFalse(storage.list().toString().contains("deleted-"));
                cluster.restart(cluster.node(1));
                assertEquals(4, add(cluster.leader(), 1));
                assertTrue(reader.size() > 0);
            }
            assertEquals(List.of(), namesIn(cluster.directory(1), "deleted-"));
        }
    }

    @Test
    void aStartWaitsForAReaderOfTheIdentity() throws IOException {
        try (var cluster = sumsIn(home).voters(1).start()) {
            add(cluster.leader(), 1);
            cluster.stop(cluster.node(1));
            FileChannel reader = FileChannel.open(cluster.directory(1).resolve("identity"));
            var start = CompletableFuture.runAsync(() -> cluster.start(1));
            try (reader) {
                cluster.await("a rename is refused", () -> volume.refusedRenames() > 0);
            }
            start.join();

            assertEquals(2, add(cluster.leader(), 1));
        }
    }

    @Test
    void aSecondNodeOnTheDirectoryIsRefused() {
        try (var cluster = sumsIn(home).voters(1).start()) {
            assertRefused(home, "this process has it open already");
            assertRefused(home.resolveSibling("CLUSTER"), "this process has it open already");
            assertRefused(volume.newProcess().getPath(home.toString()), "another process has it open");

            assertEquals(1, add(cluster.leader(), 1));
        }
    }

    private static void assertRefused(Path parent, String reason) {
        try (var second = sumsIn(parent).voters(1).build()) {
            NodeStartException refused = assertThrows(NodeStartException.class, () -> second.start(1));
            assertTrue(refused.getMessage().contains(reason), refused::toString);
        }
    }

    @Test
    void aBackupOfARunningNodeIsReplacedAndRestored() throws IOException {
        Path backup = home.resolveSibling("sums.backup");
        try (var cluster = sumsIn(home).voters(1).start()) {
            add(cluster.leader(), 1);
            cluster.leader().snapshot().join();
            var first = Backup.copy(cluster.directory(1), backup);
            add(cluster.leader(), 2);
            FileChannel reader = FileChannel.open(backup);
            try (reader) {
                assertThrows(AccessDeniedException.class, () -> Backup.copy(cluster.directory(1), backup));
            }
            assertEquals(first, Backup.verify(backup));

            Backup.copy(cluster.directory(1), backup);
            assertEquals(List.of(), namesIn(backup.getParent(), "backup-"));
        }

        for (Path source : List.of(backup, home.resolve("n1"))) {
            Path restored = home.resolveSibling("from-" + source.getFileName());
            Backup.restore(source, restored.resolve("n1"), new ClusterId("restored"), new NodeId(1));
            try (var cluster = sumsIn(restored)
                    .voters(1)
                    .configure(node -> node.cluster("restored"))
                    .start()) {
                assertEquals(7, add(cluster.leader(), 4));
            }
        }
    }

    @Test
    void anOpenFileThatAnOperatorDeletedCountsAsMissing() throws IOException {
        FileStorage storage = new FileStorage(home);
        FileStorage rival = new FileStorage(volume.newProcess().getPath(home.toString()));
        Closeable lock = storage.lock("lock");
        StorageFile spare = storage.create("spare");
        try (lock;
                spare) {
            Files.delete(home.resolve("spare"));
            Files.delete(home.resolve("lock"));

            assertNull(storage.status("spare"));
            storage.renewLock();
            assertTrue(rival.isLocked("lock"));
        }
        assertFalse(rival.isLocked("lock"));
    }

    @Test
    void aReplacedLockFileIsRecognizedWithoutAFileKey() throws IOException {
        FileStorage storage = new FileStorage(home);
        Closeable lock = storage.lock("lock");
        try (lock) {
            Files.move(home.resolve("lock"), home.resolve("moved"));
            Files.createFile(home.resolve("lock"));

            storage.renewLock();

            assertTrue(storage.isLocked("lock"));
        }
    }

    @Test
    void lockingDeletesTheLeftoverOfACrashedDelete() throws IOException {
        Files.createFile(Files.createDirectories(home).resolve("deleted-" + new UUID(1, 2) + ".tmp"));
        Files.createFile(home.resolve("deleted-notes.tmp"));

        new FileStorage(home).lock("lock").close();

        assertEquals(List.of("deleted-notes.tmp", "lock"), namesIn(home, ""));
    }

    @Test
    void elsewhereADirectoryThatCannotBeOpenedIsAnError() throws IOException {
        // Jimfs cannot open a directory in any configuration.
        for (Configuration configuration : List.of(Configuration.unix(), Configuration.osX())) {
            try (FileSystem other = Jimfs.newFileSystem(configuration)) {
                FileStorage storage = new FileStorage(Files.createDirectory(other.getPath("/data")));

                assertThrows(IOException.class, storage::force);
                assertThrows(IOException.class, () -> storage.lock("lock"));
            }
        }
    }
}
