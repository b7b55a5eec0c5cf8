// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.snapshot.SnapshotInspection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls the inspections as a program for the first release does. */
@SuppressWarnings("deprecation")
class ReleasedInspectionCallsTest {

    @TempDir
    Path directory;

    private Storage storage;

    @BeforeEach
    void writeJournal() throws IOException {
        storage = new FileStorage(directory);
        SegmentedJournal.format(storage, Samples.CLUSTER, Samples.A.node(), Samples.A.incarnation());
        try (SegmentedJournal journal =
                SegmentedJournal.open(storage, Samples.CLUSTER, Samples.A.node(), new JournalOptions(8 << 10))) {
            journal.append(Samples.founding());
        }
    }

    @Test
    void journalReportEqualsTheReportForThePath() throws IOException {
        JournalInspection report = JournalInspection.of(storage, () -> 0, new JournalInspection.Listener() {});

        assertEquals(JournalInspection.Verdict.SOUND, report.verdict());
        assertEquals(JournalInspection.of(directory), report);
    }

    @Test
    void snapshotReportListsADamagedFile() throws IOException {
        Files.write(directory.resolve("snapshot-0000000000000227.snap"), new byte[] {1, 2, 3});

        assertEquals(
                List.of(SnapshotInspection.State.DAMAGED),
                SnapshotInspection.of(storage).stream()
                        .map(SnapshotInspection::state)
                        .toList());
    }

    @Test
    void bytesBehindAreTheTrailingBytes() {
        assertEquals(7, new JournalInspection.End("file", 100, 7, true, "label", "detail").bytesBehind());
    }
}
