// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.journal.JournalInspection;
import io.paxos.snapshot.SnapshotInspection;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InspectionsTest {
    private static final Codecs<Long, Long, ?, ?> CODECS = Codecs.of(Codec.LONG, Codec.LONG);

    private static StateMachine newSum() {
        return ValueMachine.of(CODECS, 0L, Codec.LONG, (sum, added) -> new Transition<>(sum + added, sum));
    }

    @Test
    void aStoppedNodeIsSoundUntilItsSnapshotIsDamaged() throws IOException {
        try (var cluster =
                TestCluster.builder(InspectionsTest::newSum).voters(1).start()) {
            Path directory = cluster.directory(1);
            CODECS.on(cluster.leader()).submitAndWait(5L, Duration.ofSeconds(30));
            cluster.leader().snapshot().join();
            assertEquals(
                    JournalInspection.Verdict.RUNNING,
                    JournalInspection.of(directory).verdict());
            cluster.stop(cluster.leader());

            JournalInspection journal = JournalInspection.of(directory);
            assertEquals(JournalInspection.Verdict.SOUND, journal.verdict());
            assertTrue(journal.report().contains("owner     n1"), journal.report());
            assertEquals(
                    SnapshotInspection.Verdict.SOUND,
                    SnapshotInspection.of(directory).verdict());

            Path file = snapshotIn(directory);
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length / 2] ^= 1;
            Files.write(file, bytes);

            SnapshotInspection snapshots = SnapshotInspection.of(directory);
            assertEquals(SnapshotInspection.Verdict.DAMAGED, snapshots.verdict());
            assertTrue(snapshots.report().contains(file.getFileName().toString()), snapshots.report());
        }
    }

    private static Path snapshotIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().startsWith("snapshot"))
                    .findAny()
                    .orElseThrow();
        }
    }

    @Test
    void aMissingDirectoryIsNoEmptyOne(@TempDir Path empty) throws IOException {
        assertEquals(
                JournalInspection.Verdict.NO_JOURNAL,
                JournalInspection.of(empty).verdict());
        assertEquals(
                SnapshotInspection.Verdict.NO_SNAPSHOT,
                SnapshotInspection.of(empty).verdict());

        assertThrows(NoSuchFileException.class, () -> JournalInspection.of(empty.resolve("n1")));
        assertThrows(NoSuchFileException.class, () -> SnapshotInspection.of(empty.resolve("n1")));
    }
}
