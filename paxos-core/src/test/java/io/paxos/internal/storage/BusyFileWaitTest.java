// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import org.junit.jupiter.api.Test;

class BusyFileWaitTest {
    private int attempts;

    /** Returns the exception that ends an operation that always fails. */
    private IOException outcomeOf(Configuration platform, IOException failure) throws IOException {
        try (FileSystem files = Jimfs.newFileSystem(platform)) {
            return assertThrows(
                    IOException.class,
                    () -> BusyFileWait.SHORT.change(files.getPath("identity"), () -> {
                        attempts++;
                        throw failure;
                    }));
        }
    }

    @Test
    void aDiskErrorOnUnixIsNeverRepeated() throws IOException {
        IOException failure = new FileSystemException("identity", null, "Input/output error");

        assertSame(failure, outcomeOf(Configuration.unix(), failure));
        assertEquals(1, attempts);
    }

    @Test
    void aLastingDenialOnWindowsIsReportedAsAFileInUse() throws IOException {
        IOException outcome = outcomeOf(Configuration.windows(), new AccessDeniedException("identity"));

        assertEquals(FileInUseException.class, outcome.getClass());
        assertEquals(6, attempts);
    }
}
