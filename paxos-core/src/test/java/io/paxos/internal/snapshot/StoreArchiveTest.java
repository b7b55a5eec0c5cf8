// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.storage.FileTree;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreArchiveTest {
    @TempDir
    Path root;

    static byte[] entry(String name, long length, int contentBytes) {
        byte[] encoded = name.getBytes(UTF_8);
        return ByteBuffer.allocate(2 + encoded.length + Long.BYTES + contentBytes)
                .putShort((short) encoded.length)
                .put(encoded)
                .putLong(length)
                .array();
    }

    private void unpack(byte[] archive) throws IOException {
        FileTree tree = new FileTree(root);
        tree.createDirectory("new");
        StoreArchive.unpack(new DataInputStream(new ByteArrayInputStream(archive)), tree, "new");
    }

    @Test
    void filesAndEmptyDirectoriesArriveUnchanged() throws IOException {
        byte[] large = new byte[600_000];
        new SplittableRandom(1).nextBytes(large);
        Files.createDirectories(root.resolve("from/wal"));
        Files.write(Files.createDirectories(root.resolve("from/a/b")).resolve("large.sst"), large);
        Files.createFile(root.resolve("from/LOCK"));
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        StoreArchive.pack(new FileTree(root), "from", new DataOutputStream(archive));

        unpack(archive.toByteArray());
        assertEquals(List.of("LOCK", "a/", "a/b/", "a/b/large.sst", "wal/"), new FileTree(root).list("new"));
        assertArrayEquals(large, Files.readAllBytes(root.resolve("new/a/b/large.sst")));
        assertEquals(large.length, StoreArchive.bytesIn(new FileTree(root), "new"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"../x", "a/../../x", "/x", "", "a//b", "..\\x", "C:x", ".", "../", "a\0"})
    void nameThatCanLeaveTheDirectoryIsRefused(String name) throws IOException {
        IOException refusal = assertThrows(IOException.class, () -> unpack(entry(name, 0, 0)));
        assertTrue(refusal.getMessage().contains("is no portable relative name"), refusal.getMessage());
        assertEquals(List.of("new/"), new FileTree(root).list(""));
    }

    @Test
    void sampleOfATransfersProgressIsRead() throws IOException {
        TransferProgress progress = TransferProgressFuzzTest.read(TransferProgressFuzzTest.SAMPLE);

        var entries = List.of(new ArchiveEntry("a/", 0), new ArchiveEntry("a/b", 2));
        assertEquals(new TransferProgress(26, 0x12345678, entries), progress);
        assertEquals(1, progress.missingBytes());
    }

    @Test
    void entryThatIsCutShortIsRefused() {
        assertThrows(EOFException.class, () -> unpack(entry("db", 10, 9)));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a symbolic link needs a privilege on Windows")
    void symbolicLinkIsNotPacked() throws IOException {
        Files.createSymbolicLink(Files.createDirectory(root.resolve("from")).resolve("link"), root);
        IOException refusal = assertThrows(IOException.class, () -> StoreArchive.bytesIn(new FileTree(root), "from"));
        assertTrue(refusal.getMessage().endsWith("link is neither a regular file nor a directory"));
    }
}
