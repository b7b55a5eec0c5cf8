// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WorkingDirectoryTest {

    private static final String GARBLED = "/srv/b" + Character.toString(0xfffd) + "ro";
    private static final Path DATA = Path.of("data");

    @Test
    void relativePathResolvesAgainstTheWorkingDirectory() throws IOException {
        assertEquals(DATA.toAbsolutePath(), WorkingDirectory.resolve(DATA));
    }

    @Test
    void missingWorkingDirectoryRefusesOnlyRelativePaths() throws IOException {
        Path missing = Path.of("no-such-directory").toAbsolutePath();
        IOException refused = assertThrows(IOException.class, () -> WorkingDirectory.resolve(DATA, missing, "missing"));
        assertTrue(refused.getMessage().contains("LC_ALL=C.UTF-8"), refused.getMessage());
        assertEquals(DATA.toAbsolutePath(), WorkingDirectory.resolve(DATA.toAbsolutePath(), missing, GARBLED));
    }

    @Test
    void directoryWithAGarbledNameOffersOnlyExistingData(@TempDir Path home) throws IOException {
        assertThrows(IOException.class, () -> WorkingDirectory.resolve(DATA, home, GARBLED));
        Path existing = Files.createDirectory(home.resolve(DATA));
        assertEquals(existing, WorkingDirectory.resolve(DATA, home, GARBLED));
    }
}
