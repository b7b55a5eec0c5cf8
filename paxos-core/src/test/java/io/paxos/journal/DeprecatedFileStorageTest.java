// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.PaxosNode;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.snapshot.SnapshotInspection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that were written for the first release pass a storage to the inspections. */
@SuppressWarnings("deprecation")
class DeprecatedFileStorageTest {

    @Test
    void bothInspectionsAcceptIt(@TempDir Path directory) throws IOException {
        PaxosNode.format(directory, new ClusterId("c"), new NodeId(1));
        assertEquals(
                JournalInspection.of(directory),
                JournalInspection.of(new FileStorage(directory), () -> 0, new JournalInspection.Listener() {}));
        assertEquals(List.of(), SnapshotInspection.of(new FileStorage(directory, false)));
    }
}
