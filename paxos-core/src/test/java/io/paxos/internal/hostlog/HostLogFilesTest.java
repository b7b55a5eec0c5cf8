// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.hostlog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.windows.WindowsVolume;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class HostLogFilesTest {
    /** All replicas wait for a checkpoint. After a failed one, they force their own logs. */
    @Test
    void aCheckpointDoesNotWaitForAReaderAndTheNextOneCleansUp() throws IOException {
        var options = new HostLogOptions(HostLogOptions.Sharing.ALWAYS, 1 << 20, 8, 10_000, false);
        try (WindowsVolume volume = new WindowsVolume()) {
            Path directory = volume.newProcess(path -> {}).getPath("C:\\hostlog");
            FileStorage storage = new FileStorage(directory);
            try (HostLogFiles files = new HostLogFiles(storage, options, new SplittableRandom(1))) {
                files.checkpoint(List.of());
                String first = LogFileName.newestIn(storage).toString();
                Closeable reader = volume.hold(directory.resolve(first), WindowsVolume.Sharing.READ_AND_WRITE);
                try (reader) {
                    assertEquals(
                            first + " cannot be renamed to spare; another program may have it open",
                            assertThrows(IOException.class, () -> files.checkpoint(List.of()))
                                    .getMessage());
                }

                files.checkpoint(List.of());

                assertEquals(
                        List.of(3L),
                        LogFileName.allIn(storage).stream()
                                .map(LogFileName::number)
                                .toList());
            }
        }
    }
}
