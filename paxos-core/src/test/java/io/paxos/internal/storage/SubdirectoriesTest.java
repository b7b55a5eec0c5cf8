// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "each directory has its own lock there")
class SubdirectoriesTest {
    @TempDir
    Path home;

    /** Prints whether each file is locked. All releases test it in this way. */
    static final class OtherProcess {
        private OtherProcess() {}

        public static void main(String[] files) throws IOException {
            for (String file : files) {
                try (FileChannel channel = FileChannel.open(Path.of(file))) {
                    System.out.print(channel.tryLock(0, Long.MAX_VALUE, true) == null ? "locked " : "free ");
                }
            }
        }
    }

    private String inOtherProcess(String... names) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                Path.of(URI.create(OtherProcess.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toString()))
                        .toString(),
                OtherProcess.class.getName()));
        Stream.of(names).forEach(name -> command.add(lockOf(name).toString()));
        return new String(new ProcessBuilder(command).start().getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .strip();
    }

    private Path lockOf(String name) {
        return home.resolve(name).resolve("lock");
    }

    /** Leaves the files of a process that has crashed. */
    private void leaveLinks(String... names) throws IOException {
        Path shared = Files.createFile(home.resolve(Subdirectories.LOCK));
        for (String name : names) {
            Files.createDirectory(home.resolve(name));
            Files.createLink(lockOf(name), shared);
        }
    }

    @Test
    void oneFileLocksExactlyTheOpenDirectoriesForAllProcesses() throws IOException {
        leaveLinks("a", "b", "c");
        Subdirectories all = new Subdirectories(home);
        Closeable a = all.get("a", true).lock("lock");
        Closeable b = all.get("b", true).lock("lock");
        Storage ofTool = new FileStorage(home.resolve("a"));
        try (a;
                b) {
            assertTrue(Files.isSameFile(lockOf("a"), lockOf("b")));
            assertTrue(ofTool.isLocked("lock"));
            assertThrows(DirectoryLockedException.class, () -> ofTool.lock("lock"));
            assertThrows(
                    DirectoryLockedException.class, () -> all.get("a", true).lock("lock"));
            all.deleteUnusedLock("a", "lock");
            assertEquals("locked locked free", inOtherProcess("a", "b", "c"));

            Files.copy(lockOf("a"), OutputStream.nullOutputStream());
            all.renewLock();
            a.close();
            ofTool.lock("lock").close();
            assertEquals("free locked", inOtherProcess("a", "b"));
        }
        all.deleteUnusedLock("c", "lock");
        assertFalse(Stream.of(lockOf("b"), lockOf("c"), home.resolve(Subdirectories.LOCK))
                .anyMatch(Files::exists));
    }

    @Test
    void aDirectoryThatAToolHoldsIsRefused() throws IOException {
        Closeable ofTool = new FileStorage(home.resolve("a")).lock("lock");
        try (ofTool) {
            assertThrows(
                    DirectoryLockedException.class,
                    () -> new Subdirectories(home).get("a", true).lock("lock"));
        }
    }

    @Test
    void aDeletedLinkReturnsAndAMovedDirectoryIsLost() throws IOException {
        leaveLinks("a", "b");
        Subdirectories all = new Subdirectories(home);
        Storage directory = all.get("a", true);
        Closeable a = directory.lock("lock");
        Closeable b = all.get("b", true).lock("lock");
        try (a;
                b) {
            Files.delete(lockOf("a"));
            directory.renewLock();
            assertTrue(directory.isLocked("lock"));

            Files.move(home.resolve("a"), home.resolve("moved"));
            assertEquals(
                    "it was moved, deleted or replaced",
                    assertThrows(IOException.class, directory::renewLock).getMessage());
            a.close();
            assertFalse(new FileStorage(home.resolve("moved")).isLocked("lock"));
        }
    }

    @Test
    void theFilesOfASubdirectoryHaveNoCacheId(@TempDir Path parent) throws IOException {
        FileStorage replica = new Subdirectories(parent).get("1", false);
        replica.lock("lock").close();
        replica.create("applied").close();

        assertEquals(0, replica.cacheId("applied"));
    }
}
