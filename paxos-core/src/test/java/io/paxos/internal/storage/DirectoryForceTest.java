// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class DirectoryForceTest {

    /** Like some shared folders, the proc file system answers the force of a directory with EINVAL. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "it needs the proc file system")
    void aRefusedForceNamesTheOperationTheFileSystemAndTheRemedy() {
        String message = assertThrows(IOException.class, () -> FileStorage.force(Path.of("/proc")))
                .getMessage();

        assertTrue(
                message.startsWith("cannot force (fsync) the directory /proc on a file system of the type proc: "),
                message);
        assertTrue(message.contains("Use a local disk"), message);
    }
}
