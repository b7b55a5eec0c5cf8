// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.backup.BackupDetails;
import io.paxos.internal.facade.backup.DirectoryBackups;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup holds the log after the snapshot, or reports what it lacks. It never replaces a newer one. */
@Tag("slow")
final class BackupLogTest {
    private static final NodeId N1 = new NodeId(1);

    @TempDir
    Path home;

    private final List<String> warnings = new ArrayList<>();
    private final BackupListener listener = new BackupListener() {
        @Override
        public void warning(String text) {
            warnings.add(text);
        }
    };

    private static final class Digest implements StateMachine {
        volatile long value;

        @Override
        public byte[] apply(Entry entry) {
            long next = 31 * value + Arrays.hashCode(entry.command());
            value = next;
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            long captured = value;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            value = in.readLong();
        }
    }

    private PaxosNode start(String directory, String cluster, Digest machine) {
        PaxosNode node = PaxosNode.builder()
                .cluster(cluster)
                .node(N1)
                .voters(N1)
                .directory(home.resolve(directory))
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(N1))
                .heartbeat(Duration.ofMillis(5))
                .retransmit(Duration.ofMillis(10))
                .electionTimeout(Duration.ofMillis(20), Duration.ofMillis(40))
                .stateMachine(machine)
                .start();
        node.awaitReady(TIMEOUT);
        return node;
    }

    private static void write(PaxosNode node, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            byte[] command = new byte[bytes];
            command[0] = (byte) i;
            node.submitAndWait(command, TIMEOUT);
        }
    }

    private BackupInfo copy(String directory, BackupOption... options) throws IOException {
        return DirectoryBackups.copy(home.resolve(directory), home.resolve("file"), listener, options);
    }

    private long restoredValue(String cluster) throws IOException {
        RestoreReport report = Backup.restore(home.resolve("file"), home.resolve(cluster), new ClusterId(cluster), N1);
        assertEquals(0, report.uncertainSlots());
        Digest restored = new Digest();
        start(cluster, cluster, restored).close();
        return restored.value;
    }

    private void assertOnlyAStaleBackupSucceeds(String directory, long slot, String shortfall, String detail)
            throws IOException {
        String refusal = assertThrows(IOException.class, () -> copy(directory)).getMessage();
        assertTrue(refusal.startsWith(shortfall) && refusal.contains(detail), refusal);
        assertFalse(Files.exists(home.resolve("file")));
        assertEquals(slot, copy(directory, BackupOption.ALLOW_STALE).slot());
        assertTrue(warnings.get(warnings.size() - 1).startsWith(shortfall), warnings::toString);
    }

    @Test
    void backupOfARunningNodeHoldsItsLastWriteWithAndWithoutASnapshot() throws IOException {
        Instant begin = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        Digest original = new Digest();
        try (PaxosNode node = start("old", "old", original)) {
            write(node, 3, 10);
            copy("old");
            assertEquals(original.value, restoredValue("from-log"));

            node.snapshot().join();
            write(node, 9, 500_000); // more than the backup keeps in memory
            ByteArrayOutputStream stream = new ByteArrayOutputStream();
            DirectoryBackups.copy(home.resolve("old"), stream, listener);
            Files.write(home.resolve("file"), stream.toByteArray());
            assertEquals(original.value, restoredValue("from-both"));
        }
        assertEquals(List.of(), warnings);
        BackupDetails details = DirectoryBackups.inspect(home.resolve("file"), listener);
        assertEquals(new ClusterId("old"), details.cluster());
        assertFalse(details.writtenAt().isBefore(begin) || details.writtenAt().isAfter(Instant.now()));
    }

    @Test
    void backupOfAStoppedNodeHoldsItsLastWrite() throws IOException {
        Digest original = new Digest();
        try (PaxosNode node = start("old", "old", original)) {
            write(node, 3, 10);
        }
        assertEquals(copy("old").slot(), copy("old").slot(), "a backup of the same slot is replaced");
        assertEquals(List.of(), warnings);
        assertEquals(original.value, restoredValue("new"));
    }

    @Test
    void missingLogFailsUnlessAStaleBackupIsAllowed() throws IOException {
        long older;
        long newer;
        try (PaxosNode node = start("old", "old", new Digest())) {
            write(node, 1, 10);
            older = node.snapshot().join();
            write(node, 4, 10);
            newer = node.snapshot().join();
        }
        Path old = home.resolve("old");
        Files.write(old.resolve(SnapshotSource.fileOf(newer)), new byte[10]);
        for (InspectedJournal.Segment segment : InspectedJournal.of(old).segments()) {
            Files.delete(old.resolve(segment.file()));
        }
        String shortfall = "the backup lacks " + (newer - older) + " slots after slot " + older + " (the snapshot of";
        assertOnlyAStaleBackupSucceeds("old", older, shortfall, "--allow-stale");
    }

    @Test
    void logWithAnUnknownEndFailsUnlessAStaleBackupIsAllowed() throws IOException {
        Path old = home.resolve("old");
        try (PaxosNode node = start("old", "old", new Digest())) {
            write(node, 1, 10);
            long slot = node.snapshot().join();
            write(node, 4, 10);
            // The files of a running node equal those after a crash: only the log shows how far the node has come.
            Path crashed = Files.createDirectory(home.resolve("crashed"));
            for (String name : List.of("identity", SnapshotSource.fileOf(slot))) {
                Files.copy(old.resolve(name), crashed.resolve(name));
            }
            assertOnlyAStaleBackupSucceeds(
                    "crashed", slot, "the backup may lack slots after slot " + slot, " is missing");
        }
    }

    @Test
    void backupOfAnotherClusterOfTheSameNameStaysUnlessItIsDamaged() throws IOException {
        Path file = home.resolve("file");
        try (PaxosNode node = start("lost", "shop", new Digest())) {
            write(node, 5, 10);
            copy("lost");
        }
        byte[] newer = Files.readAllBytes(file);
        try (PaxosNode node = start("empty", "shop", new Digest())) {
            write(node, 1, 10);
            node.snapshot().join();
        }
        String refusal = assertThrows(IOException.class, () -> copy("empty", BackupOption.ALLOW_STALE))
                .getMessage();
        assertTrue(refusal.contains("another cluster that is also named shop"), refusal);
        assertArrayEquals(newer, Files.readAllBytes(file));

        Files.write(file, Arrays.copyOf(newer, newer.length - 1));
        assertEquals(copy("empty"), Backup.verify(file));
        Path kept = home.toRealPath().resolve("file.damaged.kept");
        assertEquals(List.of("the last backup is damaged, and is now " + kept), warnings);
        assertArrayEquals(Arrays.copyOf(newer, newer.length - 1), Files.readAllBytes(kept));
        Files.write(file, Arrays.copyOf(newer, 20));
        copy("empty");
        assertEquals(newer.length - 1, Files.size(kept));
        assertEquals(20, Files.size(home.resolve("file.damaged-2.kept")));

        refusal = assertThrows(IOException.class, () -> copy("lost")).getMessage();
        assertTrue(refusal.contains("another cluster that is also named shop"), "a lower slot stays too: " + refusal);
    }

    @Test
    void aFileThatIsNoBackupIsNeverReplaced() throws Exception {
        Path file = home.resolve("file");
        try (PaxosNode node = start("n1", "shop", new Digest())) {
            write(node, 1, 10);
            for (byte[] other : List.of(new byte[] {'x', '\n'}, new byte[100_000])) {
                Files.write(file, other);

                String refusal =
                        assertThrows(IOException.class, () -> copy("n1")).getMessage();

                assertTrue(refusal.contains("exists, and is no backup"), refusal);
                assertArrayEquals(other, Files.readAllBytes(file));
            }
        }
    }

    @Test
    void backupOfAClusterWithAnotherNameStays() throws IOException {
        Path file = home.resolve("file");
        for (String name : List.of("live", "trial")) {
            try (PaxosNode node = start(name, name, new Digest())) {
                write(node, 1, 10);
            }
        }
        copy("live");
        byte[] live = Files.readAllBytes(file);

        assertEquals(
                file + " holds a backup of another cluster, named live; choose another file, or delete this one",
                assertThrows(IOException.class, () -> copy("trial", BackupOption.ALLOW_STALE))
                        .getMessage());
        assertArrayEquals(live, Files.readAllBytes(file));
    }

    @Test
    void newerBackupThatAppearsDuringTheCopyStays() throws IOException {
        Path file = home.resolve("file");
        try (PaxosNode node = start("old", "old", new Digest())) {
            write(node, 1, 10);
            BackupListener slowJob = new BackupListener() {
                @Override
                public void progress(long bytesRead, long bytesTotal) {
                    if (Files.notExists(file)) {
                        write(node, 1, 10);
                        assertDoesNotThrow(() -> copy("old"));
                    }
                }
            };
            String refusal = assertThrows(
                            IOException.class, () -> DirectoryBackups.copy(home.resolve("old"), file, slowJob))
                    .getMessage();
            assertTrue(refusal.contains("holds a newer backup"), refusal);
            assertEquals(node.status().applied(), Backup.verify(file).slot());
        }
    }
}
