// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.NodeStartException;
import io.paxos.examples.kv.store.RocksLibrary;
import io.paxos.internal.base.jvm.PrivilegedPortException;
import io.paxos.internal.storage.FileInUseException;
import io.paxos.internal.storage.ResourceShortageException;
import io.paxos.internal.storage.StorageFailureException;
import io.paxos.internal.storage.UnusableStateException;
import java.io.IOException;
import java.net.BindException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class LastingFailureTest {

    private static Exception opening(IOException cause) {
        return new NodeStartException("directory d cannot be opened", cause);
    }

    private static Exception restoring(IOException cause) {
        return new NodeStartException("any words", new UnusableStateException(new IOException("store", cause)));
    }

    @Test
    void rightsAndDamageLast() {
        List<Exception> failures = List.of(
                opening(new AccessDeniedException("d")),
                new IOException("cannot listen", new PrivilegedPortException(new BindException("Keine Berechtigung"))),
                restoring(new StorageFailureException("RocksDB: CURRENT file does not end with newline", null, false)),
                restoring(new IOException("has metadata of version 9")));
        assertEquals(
                failures, failures.stream().filter(LastingFailure::isLasting).toList());
    }

    @Test
    void shortagesPortsNamesAndDiskErrorsPass() {
        List<Exception> failures = List.of(
                opening(new FileSystemException("d", null, "Too many open files")),
                opening(new IOException("Input/output error")),
                new IOException("taken or needs privileges", new BindException("Address already in use")),
                new IOException("cannot listen", new UnknownHostException("kv-1")),
                restoring(StorageFailureException.noSpace("any words")),
                restoring(new ResourceShortageException(new IOException("files"))));
        assertEquals(
                List.of(), failures.stream().filter(LastingFailure::isLasting).toList());
    }

    @Test
    void theTextOfAnErrorDecidesNothing(@TempDir Path directory) {
        String file = directory.resolve("identity").toString();
        assertFalse(LastingFailure.isLasting(opening(new FileSystemException(file, null, "Read-only file system"))));
        assertTrue(LastingFailure.isLasting(restoring(new IOException("a key is \"No space left on device\""))));
    }

    @Test
    void aPathThatCannotExistLasts(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        for (Path path :
                List.of(file.resolve("a"), file.resolve("a").resolve("b"), directory.resolve("n".repeat(256)))) {
            var failed = new FileSystemException(path.toString(), null, "in any language");
            assertTrue(LastingFailure.isLasting(opening(failed)), path::toString);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void anErrorOfTheOperatingSystemDuringARestorePasses() {
        IOException full = assertThrows(
                IOException.class, () -> Files.write(Path.of("/dev/full"), new byte[1], StandardOpenOption.WRITE));
        assertFalse(LastingFailure.isLasting(restoring(full)));
    }

    @Test
    void aFileThatWindowsKeepsOpenPasses() {
        var replacing = new AccessDeniedException("identity.new", "identity", null);
        assertFalse(LastingFailure.isLasting(opening(new FileInUseException(replacing))));
    }

    @Test
    void missingNativeLibraryNamesTheRightJarFirst() {
        Throwable unlinked = new UnsatisfiedLinkError("noexec");
        Exception missing = RocksLibrary.failureOf(unlinked, unlinked, false);
        assertTrue(missing.getMessage().startsWith("--store disk needs the jar of RocksDB for all platforms"));
        assertTrue(LastingFailure.isLasting(missing));
        assertTrue(LastingFailure.isLasting(RocksLibrary.failureOf(unlinked, unlinked, true)));
        assertFalse(LastingFailure.isLasting(RocksLibrary.failureOf(new IOException("No space left"), unlinked, true)));
    }
}
