// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage.windows;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WindowsVolumeTest {

    @Test
    void aHolderForbidsWhatItDoesNotShare() throws IOException {
        try (WindowsVolume volume = new WindowsVolume()) {
            Path file = Files.writeString(volume.newProcess().getPath("C:\\file"), "text");
            Closeable reader = volume.hold(file, WindowsVolume.Sharing.READ);
            try (reader) {
                assertEquals("text", Files.readString(file));
                assertThrowsExactly(FileSystemException.class, () -> FileChannel.open(file, WRITE));
                assertThrowsExactly(FileSystemException.class, () -> Files.move(file, file.resolveSibling("other")));
                assertThrowsExactly(FileSystemException.class, () -> Files.delete(file));
            }
            Files.delete(file);
        }
    }

    @Test
    void theVolumeRefusesWhatWindowsRefuses() throws IOException {
        try (WindowsVolume volume = new WindowsVolume()) {
            Path directory = Files.createDirectory(volume.newProcess().getPath("C:\\data"));
            Path file = Files.writeString(directory.resolve("file"), "old");
            Path foreign = volume.newProcess().getPath("c:\\DATA\\File");
            Path other = Files.writeString(directory.resolve("other"), "new");

            assertThrows(AccessDeniedException.class, () -> FileChannel.open(directory, READ));
            assertThrows(InvalidPathException.class, () -> directory.resolve("a:b"));
            assertThrows(UnsupportedOperationException.class, () -> file.toFile());
            assertThrows(UnsupportedOperationException.class, () -> Files.getPosixFilePermissions(file));
            assertNull(Files.readAttributes(file, BasicFileAttributes.class).fileKey());

            try (FileChannel holder = FileChannel.open(file, READ, WRITE);
                    FileChannel sameProcess = FileChannel.open(file, READ, WRITE);
                    FileChannel otherProcess = FileChannel.open(foreign, READ, WRITE)) {
                assertNotNull(holder.tryLock(0, 1, false));
                assertThrows(OverlappingFileLockException.class, sameProcess::tryLock);
                assertNull(otherProcess.tryLock());
                assertThrows(IOException.class, () -> Files.readString(foreign));
                assertThrows(AccessDeniedException.class, () -> Files.move(other, file, ATOMIC_MOVE));
                assertThrows(AccessDeniedException.class, () -> Files.move(directory, directory.resolveSibling("b")));

                Files.delete(file);

                try (Stream<Path> listed = Files.list(directory)) {
                    assertEquals(List.of(file, other), listed.sorted().toList());
                }
                assertThrows(AccessDeniedException.class, () -> FileChannel.open(file, READ));
                assertThrows(AccessDeniedException.class, () -> Files.size(file));
                assertThrows(AccessDeniedException.class, () -> Files.createFile(file));
            }
            assertTrue(Files.notExists(file));
        }
    }
}
