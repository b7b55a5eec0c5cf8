// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage.windows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.simulation.client.DirectoryCopies;
import io.paxos.internal.simulation.node.StoreRig;
import io.paxos.internal.snapshot.OfferedCheckpoints;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.WriteThrottle;
import io.paxos.internal.storage.FilePool;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.FileTree;
import io.paxos.internal.storage.SmallFiles;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.windows.WindowsVolume.Sharing;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the file operations against handles that forbid deletion. */
class HeldFilesTest {
    private final WindowsVolume volume = new WindowsVolume();
    private final Path home = volume.newProcess().getPath("C:\\data");
    private final FileStorage storage = new FileStorage(home);
    private final FileTree tree = new FileTree(home);

    @AfterEach
    void noFileStaysOpen() throws IOException {
        try (volume) {
            assertEquals(0, volume.openFileCount());
        }
    }

    private Path write(String path, String text) throws IOException {
        Path file = home.resolve(path);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private List<String> allPaths() throws IOException {
        try (Stream<Path> paths = Files.walk(home)) {
            return paths.skip(1)
                    .map(path -> home.relativize(path).toString().replace('\\', '/'))
                    .sorted()
                    .toList();
        }
    }

    /** Runs the operation against a handle that closes after it has caused three refusals. */
    private void outlast(Path file, Sharing sharing, ThrowingRunnable<IOException> operation) throws IOException {
        int refusals = volume.refusals();
        volume.holdFor(3, file, sharing);
        operation.run();
        assertEquals(refusals + 3, volume.refusals());
    }

    @ParameterizedTest
    @ValueSource(strings = {"table", "table.tmp"})
    void aSmallFileIsReplacedAfterTheReaderHasLeft(String held) throws IOException {
        write("table", "old");
        write("table.tmp", "torn");

        outlast(
                home.resolve(held),
                Sharing.READ,
                () -> SmallFiles.replace(storage, "table", ByteBuffer.wrap("new".getBytes(StandardCharsets.UTF_8))));

        assertEquals("new", Files.readString(home.resolve("table")));
        assertEquals(List.of("table"), allPaths());
    }

    @Test
    void everyOperationWaitsForAReader() throws IOException {
        Path file = write("a", "text");
        outlast(file, Sharing.NOTHING, () -> storage.open("a").close());
        outlast(file, Sharing.READ, () -> storage.openToWrite("a").close());
        outlast(file, Sharing.READ, () -> tree.openToWrite("a").close());
        outlast(file, Sharing.READ_AND_WRITE, () -> storage.rename("a", "b"));
        outlast(home.resolve("b"), Sharing.READ_AND_WRITE, () -> storage.delete("b"));
        outlast(write("lock", ""), Sharing.READ, () -> storage.lock("lock").close());
        outlast(write("c/file", ""), Sharing.READ, () -> tree.rename("c", "d"));
        outlast(home.resolve("d/file"), Sharing.READ, () -> tree.moveTo("d", tree, "e"));
        outlast(home.resolve("e/file"), Sharing.READ, () -> tree.delete("e"));

        assertEquals(List.of("lock"), allPaths());
    }

    @Test
    void aDeferredDeletionSparesALaterFileOfThatName() throws IOException {
        Closeable lock = storage.lock("lock");
        try (lock) {
            Closeable reader = volume.hold(write("snapshot", "old"), Sharing.READ);
            try (reader) {
                storage.discard("snapshot");
                assertEquals(List.of("lock"), storage.list());
                assertNull(storage.status("snapshot"));
            }
            write("next", "new");

            storage.rename("next", "snapshot");
            storage.renewLock();

            assertEquals("new", Files.readString(home.resolve("snapshot")));
            assertEquals(List.of("lock", "snapshot"), storage.list());
        }
    }

    @Test
    void aNameIsUsedAgainOnlyAfterItsDeferredDeletion() throws IOException {
        Closeable lock = storage.lock("lock");
        try (lock) {
            for (String name : List.of("created", "opened", "renamed")) {
                Closeable reader = volume.hold(write(name, "old"), Sharing.READ);
                try (reader) {
                    storage.discard(name);
                }
            }
            write("next", "new");

            storage.create("created").close();
            assertThrows(NoSuchFileException.class, () -> storage.openToWrite("opened"));
            assertFalse(storage.tryRename("next", "renamed"));
            storage.renewLock();

            assertEquals(List.of("created", "lock", "next"), allPaths());
            assertEquals("", Files.readString(home.resolve("created")));
        }
    }

    @Test
    void aPooledStorageDefersADeletionToo() throws IOException {
        Storage pooled = new FilePool(2).viewOf(storage);
        Closeable reader = volume.hold(write("segment", ""), Sharing.READ);
        try (reader) {
            pooled.discard("segment");

            assertEquals(1, volume.refusals());
            assertEquals(List.of(), pooled.list());
        }
    }

    @Test
    void aHeldCheckpointIsDeletedLaterUnlessItsSlotIsOfferedAgain() throws IOException {
        OfferedCheckpoints offered = new OfferedCheckpoints(tree);
        for (int slot = 1; slot <= 2; slot++) {
            offer(offered, slot);
            Closeable reader = volume.hold(home.resolve("checkpoint-" + slot + "/table"), Sharing.READ);
            try (reader) {
                offered.deleteUnheld();
            }
            assertEquals(List.of("checkpoint-" + slot), tree.names());
        }

        offered.hold(offer(offered, 2));
        offered.deleteUnheld();

        assertEquals(List.of("checkpoint-2", "checkpoint-2/table"), allPaths());
    }

    private SnapshotId offer(OfferedCheckpoints offered, long slot) throws IOException {
        write("copy/table", "rows");
        Founding founding = StoreRig.FOUNDING;
        var meta = new SnapshotMeta(founding.id(), founding.membership(), slot, 0, 0).withArchiveOf(founding.id());
        return offered.offer("copy", meta, WriteThrottle.NONE);
    }

    @Test
    void aDeferredDeletionEndsWithTheLock() throws IOException {
        Closeable lock = storage.lock("lock");
        Closeable reader = volume.hold(write("snapshot", "old"), Sharing.READ);
        try (lock;
                reader) {
            storage.discard("snapshot");
        }
        write("snapshot", "of another process");

        Closeable again = storage.lock("lock");
        try (again) {
            storage.renewLock();
        }

        assertEquals("of another process", Files.readString(home.resolve("snapshot")));
    }

    @Test
    void onlyTheHeldFileOfADirectoryStays() throws IOException {
        write("copy/a", "");
        write("copy/z/z", "");
        Closeable reader = volume.hold(write("copy/m/held", ""), Sharing.READ);
        try (reader) {
            assertFalse(tree.tryDelete("copy"));
            assertEquals(List.of("copy", "copy/m", "copy/m/held"), allPaths());
        }

        assertTrue(tree.tryDelete("copy"));
        assertEquals(List.of(), allPaths());
    }

    @Test
    void aDirectoryLosesItsNameWhileTheDeletionOfAFileIsPending() throws IOException {
        FileChannel reader = FileChannel.open(write("copy/table", ""));
        try (reader) {
            tree.delete("copy");
            assertEquals(List.of(), tree.names());
        }

        assertEquals(List.of(), allPaths());
    }

    @Test
    void anOpenStoreIsCopiedDespiteItsLocks() throws IOException {
        write("store/state.db-wal", "commits");
        Path copy = Files.createDirectory(home.resolve("copy"));
        Closeable lockFile = volume.hold(write("store/LOCK", ""), Sharing.NOTHING);
        try (lockFile;
                FileChannel memory = FileChannel.open(write("store/state.db-shm", "index"), StandardOpenOption.WRITE)) {
            memory.tryLock(2, 1, false);

            assertTrue(DirectoryCopies.copyAtOneInstant(home.resolve("store"), copy));
        }

        assertEquals(List.of("LOCK", "state.db-wal"), tree.list("copy"));
        assertEquals("commits", Files.readString(copy.resolve("state.db-wal")));
    }
}
