// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.NodeStartException;
import io.paxos.examples.kv.store.RocksLibrary;
import io.paxos.internal.storage.FileInUseException;
import io.paxos.internal.storage.ResourceShortageException;
import io.paxos.internal.storage.UnusableStateException;
import java.io.IOException;
import java.net.BindException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.List;
import org.junit.jupiter.api.Test;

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
                opening(new FileSystemException("d", null, "Read-only file system")),
                new IOException("cannot listen", new BindException("Permission denied")),
                restoring(new IOException("RocksDB: CURRENT file does not end with newline")),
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
                restoring(new IOException("RocksDB: While appending to file: No space left on device")),
                restoring(new ResourceShortageException(new IOException("files"))));
        assertEquals(
                List.of(), failures.stream().filter(LastingFailure::isLasting).toList());
    }

    @Test
    void theErrorsOfWindowsAreClassifiedToo() {
        for (String text :
                List.of("Access is denied", "The media is write protected", "The directory name is invalid")) {
            assertTrue(LastingFailure.isLasting(opening(new FileSystemException("d", null, text))), text);
        }
        for (String text : List.of(
                "The process cannot access the file because it is being used by another process",
                "There is not enough space on the disk",
                "The request could not be performed because of an I/O device error",
                "Insufficient system resources exist to complete the requested service")) {
            assertFalse(LastingFailure.isLasting(restoring(new IOException("RocksDB: LOCK: " + text))), text);
        }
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
