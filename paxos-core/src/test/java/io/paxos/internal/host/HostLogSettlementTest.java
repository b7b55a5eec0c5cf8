// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.agent.ReplicaDirectories;
import io.paxos.internal.host.runtime.FileHostStorage;
import io.paxos.internal.hostlog.HostLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostLogSettlementTest {
    @TempDir
    Path directory;

    private Path writeLogFile(FileHostStorage storage) throws IOException {
        Path log = Files.createDirectories(storage.pathOf(HostLog.DIRECTORY));
        return Files.write(log.resolve("log-0000000000000001-0000000000000007"), new byte[4_096]);
    }

    @Test
    void aStopKeepsALogThatWasMountedAfterTheStart() throws IOException {
        var storage = new FileHostStorage(directory);
        HostJournals journals = HostParts.newJournals(storage);
        Path file = writeLogFile(storage);
        assertEquals(List.of(), journals.close());
        assertTrue(Files.exists(file));
    }

    @Test
    void aDamagedLogStaysWhileADirectoryIsUnsettled() throws IOException {
        var storage = new FileHostStorage(directory);
        Path file = writeLogFile(storage);
        Path unreadable = Files.createDirectory(storage.pathOf("1" + ReplicaDirectories.KEPT_SUFFIX));
        assertEquals(1, HostLogSettlement.settle(storage).size());
        assertEquals(1, HostParts.newJournals(storage).close().size());
        assertTrue(Files.exists(file));
        Files.delete(unreadable);
        assertEquals(List.of(), HostLogSettlement.settle(storage));
        assertFalse(Files.exists(storage.pathOf(HostLog.DIRECTORY)));
    }
}
