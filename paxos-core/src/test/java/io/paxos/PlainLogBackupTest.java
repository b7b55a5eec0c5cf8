// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.LogReaders.TIMEOUT;
import static io.paxos.LogReaders.numbers;
import static io.paxos.LogReaders.readable;
import static io.paxos.LogReaders.write;
import static io.paxos.LogReaders.writeWithSnapshots;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.GoldenFile;
import io.paxos.internal.facade.backup.DirectoryBackups;
import io.paxos.internal.node.backup.BackupFile;
import io.paxos.internal.snapshot.EpochSection;
import io.paxos.internal.snapshot.FormatSection;
import io.paxos.internal.snapshot.SnapshotCopy;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.testing.TestHostClusterBuilder;
import io.paxos.transport.InProcessNetwork;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without a state machine, the retained entries are the data. So a restore keeps them readable. */
@Tag("slow")
@Timeout(120)
class PlainLogBackupTest {
    private static final long ALL_BYTES = 1 << 28;
    private static final BackupListener LISTENER = new BackupListener() {};

    private final InProcessNetwork network = new InProcessNetwork();
    private final List<String> warnings = new ArrayList<>();

    @TempDir
    Path home;

    private TestCluster<StateMachine> oldCluster(int voters, long retainedBytes) {
        return TestCluster.builder(() -> StateMachine.NONE)
                .voters(voters)
                .directory(home.resolve("old"))
                .configure(builder -> builder.logRetainedBytes(retainedBytes))
                .start();
    }

    private RestoreReport restore(Path source, String cluster) throws IOException {
        return Backup.restore(
                source, home.resolve(cluster + "-1"), new ClusterId(cluster), new NodeId(1), new BackupListener() {
                    @Override
                    public void warning(String text) {
                        warnings.add(text);
                    }
                });
    }

    private PaxosNode start(String cluster, int number) {
        PaxosNode node = PaxosNode.builder()
                .cluster(cluster)
                .node(new NodeId(number))
                .voters(new NodeId(1), new NodeId(2))
                .autoJoin(true)
                .directory(home.resolve(cluster + "-" + number))
                .transport(network.transport(new NodeId(number)))
                .stateMachine(StateMachine.NONE)
                .logRetainedBytes(ALL_BYTES)
                .start();
        node.awaitReady(TIMEOUT);
        return node;
    }

    private List<String> readableAfterRestoreOf(Path source) throws IOException {
        restore(source, "new");
        try (PaxosNode node = start("new", 1)) {
            return readable(node);
        }
    }

    private static List<Entry> entriesOf(PaxosNode node) {
        return LogReaders.read(node, node.reader().first().join());
    }

    private static List<String> describe(List<Entry> entries, long distance) {
        return entries.stream()
                .map(entry -> new Position(
                                entry.position().slot() + distance,
                                entry.position().index()) + " "
                        + entry.agreedTimeMillis() + " " + entry.session() + " "
                        + RecordingMachine.text(entry.command()).strip())
                .toList();
    }

    @Test
    void allEntriesMoveAboveTheOldLogAndReachNewMembersAndTheNextBackup() throws Exception {
        Path file = home.resolve("log.backup");
        List<Entry> before;
        long oldEndSlot;
        try (var old = oldCluster(3, ALL_BYTES)) {
            writeWithSnapshots(old, 1, 30);
            old.wipe(old.followers().getFirst()); // The log then holds changes of the members.
            write(old.leader(), 31, 40);
            old.leader().backup(file);
            before = entriesOf(old.leader());
            write(old.leader(), 41, 50);
            oldEndSlot = old.leader().reader().end().join().slot();
        }

        RestoreReport report = restore(file, "new");

        Path next = home.resolve("next.backup");
        try (PaxosNode first = start("new", 1)) {
            List<Entry> after = entriesOf(first);
            assertEquals(describe(before, report.firstNewSlot() - 1 - report.lastSlot()), describe(after, 0));
            assertTrue(after.getFirst().position().slot() > oldEndSlot);
            write(first, 41, 45);
            first.snapshot().join();
            try (PaxosNode second = start("new", 2)) {
                assertEquals(numbers(1, 45), readable(second));
                second.backup(next);
            }
        }
        assertTrue(restore(next, "third").firstNewSlot() > report.firstNewSlot());
        for (int run = 0; run < 2; run++) {
            try (PaxosNode node = start("third", 1)) {
                assertEquals(numbers(1, 45), readable(node));
                node.snapshot().join();
            }
        }
        assertEquals(List.of(), warnings);
    }

    @ParameterizedTest
    @ValueSource(strings = {"running", "stopped", "directory", "directory of 0.6", "restored directory"})
    void eachSourceKeepsWhatTheRetentionHasLeft(String kind) throws Exception {
        Path source = home.resolve("log.backup");
        List<String> retained;
        try (var old = oldCluster(1, 25_000)) {
            writeWithSnapshots(old, 1, 80);
            write(old.node(1), 81, 85);
            if (kind.equals("running")) {
                old.node(1).backup(source);
            }
            retained = readable(old.node(1));
            old.stop(old.node(1));
            switch (kind) {
                case "stopped" -> Backup.copy(old.directory(1), source);
                case "directory" -> source = old.directory(1);
                case "directory of 0.6" -> {
                    source = old.directory(1);
                    removeTracesOfThisRelease(source);
                }
                case "restored directory" -> {
                    restore(old.directory(1), "between");
                    source = home.resolve("between-1");
                }
                default -> {}
            }
            List<String> restored = readableAfterRestoreOf(source);

            assertFalse(restored.contains("1"));
            assertTrue(retained.size() >= 25, retained::toString);
            // The last trim may not be on disk yet, so a running node's backup can begin earlier.
            assertEquals(retained, restored.subList(Math.max(0, restored.size() - retained.size()), restored.size()));
        }
    }

    private static void removeTracesOfThisRelease(Path directory) throws IOException {
        Files.delete(directory.resolve("plain-log"));
        for (long slot : SnapshotSource.slotsIn(new FileStorage(directory))) {
            removeNewSections(directory.resolve(SnapshotSource.fileOf(slot)));
        }
    }

    /** Deletes the sections of the switch and of the epochs, with which the tables of this file begin. */
    private static void removeNewSections(Path file) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (SnapshotSource snapshot = BackupFile.open(file)) {
            ByteBuffer tables = ByteBuffer.wrap(snapshot.reader(read -> {}).sessions());
            assertTrue(FormatSection.read(tables));
            assertFalse(EpochSection.read(tables).isEmpty());
            var copy = new SnapshotCopy(snapshot.meta(), bytes, "copy");
            copy.appendTables(Arrays.copyOfRange(tables.array(), tables.position(), tables.limit()));
            copy.finish();
        }
        Files.write(file, bytes.toByteArray());
    }

    @Test
    void anOldBackupWithoutAStateFailsItsCheckButStillRestores() throws Exception {
        Path file = home.resolve("log.backup");
        try (var old = TestCluster.builder(LogReaders.Forgetful::new).voters(1).start()) {
            write(old.node(1), 1, 5);
            old.node(1).backup(file);
            assertEquals(Files.size(file), Backup.verify(file).bytes());
        }
        removeNewSections(file);

        assertLacksEntries(file, () -> Backup.verify(file));
        assertEquals(List.of(), readableAfterRestoreOf(file));
    }

    @Test
    void anOldBackupOfAGroupWithoutAStateFailsItsCheck() throws Exception {
        Path directory = home.resolve("backup");
        try (var old = TestHostCluster.builder(group -> new LogReaders.Forgetful())
                .hosts(1)
                .groups(1)
                .configure(host -> host.commitTime(false))
                .start()) {
            old.host(1).log(1).submitAndWait(RecordingMachine.bytes("1"), TIMEOUT);
            old.host(1).backup(directory);
        }
        Path file = directory.resolve("group-1-n1.backup");
        assertEquals(List.of(), Backup.verifyGroups(directory).lackingGroups());
        removeNewSections(file);

        assertLacksEntries(file, () -> Backup.verifyGroups(directory));
    }

    private static void assertLacksEntries(Path file, Executable check) {
        String refusal = assertThrows(IOException.class, check).getMessage();
        assertTrue(refusal.startsWith(file + " holds no state, and would restore no entries"), refusal);
    }

    @Test
    void aStateMachineWithAnEmptyStateIsNoPlainLog() throws Exception {
        try (var old = TestCluster.builder(LogReaders.Forgetful::new)
                .voters(1)
                .configure(builder -> builder.logRetainedBytes(ALL_BYTES))
                .start()) {
            writeWithSnapshots(old, 1, 30);

            BackupInfo written = Backup.copy(old.directory(1), home.resolve("state.backup"));

            assertTrue(written.bytes() < 10_000, written::toString);
        }
    }

    @Test
    void aStoppedNodeWithoutASnapshotShowsThatItIsAPlainLog() throws Exception {
        try (var old = oldCluster(1, ALL_BYTES)) {
            write(old.node(1), 1, 5);
            old.kill(old.node(1));
            Backup.copy(old.directory(1), home.resolve("log.backup"));
        }

        assertEquals(numbers(1, 5), readableAfterRestoreOf(home.resolve("log.backup")));
    }

    @Test
    void aLostFirstSnapshotFailsABackupAndLetsARestoreKeepTheNewerEntries() throws Exception {
        try (var old = oldCluster(1, 25_000)) {
            writeWithSnapshots(old, 1, 80);
            List<String> retained = readable(old.node(1));
            long floor = old.node(1).reader().first().join().slot() - 1;
            old.stop(old.node(1));
            Path directory = old.directory(1);
            assertTrue(SnapshotSource.slotsIn(new FileStorage(directory)).contains(floor));
            Files.writeString(directory.resolve(SnapshotSource.fileOf(floor)), "damage");

            String refusal = assertThrows(IOException.class, () -> Backup.copy(directory, home.resolve("log.backup")))
                    .getMessage();
            List<String> restored = readableAfterRestoreOf(directory);

            String loss = "the retained entries of the slots " + (floor + 1) + " to ";
            assertTrue(refusal.startsWith(loss), refusal);
            assertTrue(warnings.getLast().startsWith(loss), warnings::toString);
            assertEquals(retained.subList(10, retained.size()), restored);
        }
    }

    @Test
    void aBackupSucceedsWhileTheNodeTrims() throws Exception {
        Path file = home.resolve("log.backup");
        try (var old = oldCluster(1, 25_000)) {
            writeWithSnapshots(old, 1, 50);
            var isDone = new AtomicBoolean();
            var writer = CompletableFuture.runAsync(() -> {
                for (int number = 51; !isDone.get(); number += 10) {
                    writeWithSnapshots(old, number, number + 9);
                }
            });
            try {
                for (int backup = 0; backup < 5; backup++) {
                    old.node(1).backup(file);
                }
            } finally {
                isDone.set(true);
                writer.join();
            }
        }

        List<String> restored = readableAfterRestoreOf(file);

        assertTrue(restored.size() >= 20, restored::toString);
        assertEquals(numbers(Integer.parseInt(restored.getFirst()), Integer.parseInt(restored.getLast())), restored);
    }

    /** The journal needs several writes for them. */
    @Test
    void largeEntriesStayWhole() throws Exception {
        Path file = home.resolve("log.backup");
        try (var old = oldCluster(1, ALL_BYTES)) {
            for (String number : numbers(1, 30)) {
                old.node(1).submitAndWait(RecordingMachine.bytes(" ".repeat(500_000) + number), TIMEOUT);
            }
            old.node(1).backup(file);
        }

        assertEquals(numbers(1, 30), readableAfterRestoreOf(file));
    }

    @Test
    void aResetOfTheCommitTimeAlsoLowersThatOfTheEntries() throws Exception {
        Path file = home.resolve("log.backup");
        try (var old = TestCluster.builder(() -> StateMachine.NONE)
                .voters(1)
                .configure(builder -> builder.logRetainedBytes(ALL_BYTES).commitTime(true))
                .start()) {
            writeWithSnapshots(old, 1, 20);
            old.node(1).backup(file);
        }
        Instant yesterday = Instant.now().minus(Duration.ofDays(1)).truncatedTo(ChronoUnit.SECONDS);

        DirectoryBackups.restoreAt(
                yesterday.toEpochMilli() * 1_000,
                file,
                home.resolve("new-1"),
                new ClusterId("new"),
                new NodeId(1),
                LISTENER,
                writer -> writer.resetCommitTime(0));

        try (PaxosNode node = start("new", 1)) {
            assertEquals(numbers(1, 20), readable(node));
            Instant last = entriesOf(node).getLast().commitTime();
            assertEquals(0, Duration.between(yesterday, last).toSeconds(), last::toString);
        }
    }

    /** The sample's second command is in its log twice. */
    @Test
    void theSampleOfTheFormatRestores() throws Exception {
        Path file = Files.write(home.resolve("log.backup"), GoldenFile.read("snapshot", "backup-plain-log-v1.hex"));

        assertEquals(List.of("1", "2", "3"), readableAfterRestoreOf(file));
    }

    private static TestHostClusterBuilder<StateMachine> hosts(boolean isRestoring) {
        return TestHostCluster.builder(group -> StateMachine.NONE)
                .hosts(1)
                .groups(1)
                .configure(host -> host.commitTime(true)
                        .restoring(isRestoring)
                        .eachReplica(group -> group.logRetainedBytes(ALL_BYTES)));
    }

    private static List<String> readableIn(PaxosHost<?> host) {
        LogReader reader = host.log(1).reader();
        reader.end().join();
        List<Entry> entries = new ArrayList<>();
        for (LogPage page = reader.read(reader.first().join(), Duration.ZERO).join();
                !page.entries().isEmpty();
                page = reader.read(page.next(), Duration.ZERO).join()) {
            entries.addAll(page.entries());
        }
        return LogReaders.texts(entries);
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup", "consistent backup", "stopped host", "own replica"})
    void aGroupKeepsItsEntries(String kind) throws Exception {
        try (var old = hosts(false).start();
                var next = hosts(true).build()) {
            PaxosHost<?> host = old.host(1);
            for (String number : numbers(1, 3)) {
                host.log(1).submitAndWait(RecordingMachine.bytes(number), TIMEOUT);
                host.backup(home.resolve("backup")); // Each takes a snapshot.
            }
            if (kind.equals("own replica")) {
                host.restoreGroup(1, old.directory(1), LISTENER, TIMEOUT);
            } else {
                host.backupConsistently(home.resolve("consistent backup"), LISTENER);
                old.stop(host);
                host = next.start(1);
                host.awaitReady(TIMEOUT);
                host.restoreStoppedGroups(
                        kind.equals("stopped host") ? old.directory(1) : home.resolve(kind), LISTENER, TIMEOUT);
            }
            host.log(1).submitAndWait(RecordingMachine.bytes("4"), TIMEOUT);

            assertEquals(numbers(1, 4), readableIn(host));
        }
    }
}
