// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static io.paxos.Texts.N1;
import static io.paxos.Texts.lastSlotIn;
import static io.paxos.Texts.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.journal.SlotTimesFile;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
@Timeout(120)
final class PastStateTest {
    @TempDir
    Path home;

    /** The text after each written command, by its slot. */
    private final NavigableMap<Long, String> history = new TreeMap<>();

    /** Starts a node that retains no log. */
    private TestCluster<StateMachine> start(Texts kind) {
        return TestCluster.<StateMachine>builder(kind::create)
                .voters(1)
                .configure(node -> node.logRetainedBytes(0))
                .start();
    }

    /** Returns the slot of the last command. */
    private long record(PaxosNode node, String... commands) {
        for (String command : commands) {
            String text = write(node, command);
            history.put(lastSlotIn(text), text);
        }
        return history.lastKey();
    }

    private String textAt(long slot) {
        return history.floorKey(slot) == null ? "" : history.get(history.floorKey(slot));
    }

    /** Trims the log up to the command "trimmed", at least. */
    private void trim(TestCluster<?> cluster) {
        long slot = record(cluster.leader(), "trimmed");
        for (int i = 0; i < 2; i++) {
            cluster.leader().snapshot().join();
            record(cluster.leader(), "later");
        }
        cluster.await("the trim", () -> cluster.leader().reader().first().join().slot() > slot);
    }

    private static void assertRefused(Executable call, String... parts) {
        String message = String.valueOf(assertThrows(IOException.class, call).getMessage());
        for (String part : parts) {
            assertTrue(message.contains(part), message);
        }
    }

    @ParameterizedTest
    @EnumSource
    void eachSlotIsRestoredFromAnEarlierBackupAndTheLaterLog(Texts kind) throws Exception {
        try (var cluster = start(kind)) {
            PaxosNode node = cluster.leader();
            Path backup = home.resolve("backup");
            trim(cluster);
            node.backup(backup);
            long backupSlot = Backup.verify(backup).slot();
            long last = record(node, "a", "b", "c", "d");

            PastState sources = PastState.of(backup, cluster.directory(1));

            assertTrue(sources.lastSlot() >= last, sources.describeReach());
            for (long slot = backupSlot; slot <= sources.lastSlot(); slot++) {
                PastState past = sources.beforeSlot(slot + 1);
                assertEquals(List.of(backupSlot, slot), List.of(past.startSlot(), past.slot()));
                assertEquals(textAt(slot), kind.restore(past, home));
            }
        }
    }

    /** The copy of a store includes the slots that the node has applied during the copy. */
    @ParameterizedTest
    @EnumSource(names = {"SQLITE", "ROCKSDB"})
    void theOldestStateOfABusyStoreIsExact(Texts kind) throws Exception {
        try (var cluster = start(kind)) {
            PaxosNode node = cluster.leader();
            trim(cluster);
            var isDone = new AtomicBoolean();
            var writer = CompletableFuture.runAsync(() -> {
                for (int i = 0; i < 2_000 && !isDone.get(); i++) {
                    record(node, "x");
                }
            });
            node.backup(home.resolve("backup"));
            isDone.set(true);
            writer.join();

            PastState sources = PastState.of(home.resolve("backup"), cluster.directory(1));

            long first = sources.firstSlot();
            assertEquals(textAt(first), kind.restore(sources.beforeSlot(first + 1), home));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLogFromItsStartNeedsNoBackup(Texts kind) throws Exception {
        try (var cluster = start(kind)) {
            long slot = record(cluster.leader(), "a", "b");
            cluster.stop(cluster.leader());

            PastState sources = PastState.of(cluster.directory(1));

            assertEquals(textAt(slot - 1), kind.restore(sources.beforeSlot(slot), home));
            assertEquals("", kind.restore(sources.beforeSlot(1), home));
        }
    }

    @Test
    void theLogOfABackupBridgesAGapAndCanBeReplayed() throws Exception {
        try (var cluster = start(Texts.MEMORY)) {
            PaxosNode node = cluster.leader();
            Path first = home.resolve("first");
            Path second = home.resolve("second");
            long early = record(node, "a", "b");
            Backup.copy(cluster.directory(1), first);
            node.snapshot().join();
            long bridged = record(node, "c", "d");
            Backup.copy(cluster.directory(1), second);
            node.snapshot().join();
            record(node, "e");
            node.snapshot().join();
            cluster.await("the trim", () -> node.reader().first().join().slot() > bridged);
            record(node, "f");

            PastState withGap = PastState.of(first, cluster.directory(1));
            PastState sources = PastState.of(first, second, cluster.directory(1));

            assertEquals(textAt(early - 1), Texts.MEMORY.restore(withGap.beforeSlot(early), home));
            assertRefused(() -> withGap.beforeSlot(bridged), "a gap");
            assertRefused(() -> withGap.replayingFrom(early), "no saved state before slot " + early);
            assertEquals(textAt(bridged - 1), Texts.MEMORY.restore(sources.beforeSlot(bridged), home));
            PastState replayed = sources.replayingFrom(sources.firstSlot() + 1);
            assertEquals(0, replayed.startSlot());
            assertEquals(textAt(sources.lastSlot()), Texts.MEMORY.restore(replayed, home));
        }
    }

    @Test
    void aRestoredClusterHasHigherPositionsAndItsOwnWayBack() throws Exception {
        try (var cluster = start(Texts.MEMORY)) {
            long cut = record(cluster.leader(), "a", "cut");
            Path directory = home.resolve("second");
            PastState past = PastState.of(cluster.directory(1)).beforeSlot(cut);

            RestoreReport report = Backup.restore(past, directory, new ClusterId("second"), N1);

            assertEquals(new RestoreReport(cut - 1, 0, cut - 1, report.firstNewSlot()), report);
            history.remove(cut);
            try (PaxosNode node = Texts.start(directory, "second", Texts.MEMORY.create())) {
                long last = record(node, "b", "c");
                assertTrue(history.lowerKey(last) >= report.firstNewSlot() && report.firstNewSlot() > cut);
                Backup.copy(directory, home.resolve("backup"));
                for (Path source : List.of(directory, home.resolve("backup"))) {
                    PastState again = PastState.of(source);
                    assertEquals(report.firstNewSlot() - 1, again.firstSlot());
                    assertEquals(textAt(last - 1), Texts.MEMORY.restore(again.beforeSlot(last), home));
                }
            }
            assertRefused(() -> PastState.of(directory, cluster.directory(1)), "different clusters", "'second'");
        }
    }

    @Test
    void aSkipThatWasDecidedAfterTheTargetStillCounts() throws Exception {
        try (var cluster = TestCluster.<StateMachine>builder(Texts.MEMORY::create)
                .voters(1)
                .configure(node -> node.onFailedCommand(FailedCommand.Policy.WAIT))
                .start()) {
            PaxosNode node = cluster.leader();
            record(node, "a");
            node.snapshot().join();
            var _ = node.submit(Codec.STRING.encode("bad"));
            cluster.await("the node waits", () -> node.failedCommand().isPresent());
            FailedCommand failed = node.failedCommand().orElseThrow();
            node.skipCommand(failed.position(), failed.checksum()).join();
            record(node, "b");
            node.snapshot().join();

            long slot = failed.position().slot();
            PastState past = PastState.of(cluster.directory(1)).beforeSlot(slot + 1);

            assertEquals(textAt(slot), Texts.MEMORY.restore(past, home));
        }
    }

    @Test
    void anOlderSnapshotReplacesADamagedOne() throws Exception {
        try (var cluster = start(Texts.MEMORY)) {
            trim(cluster);
            cluster.stop(cluster.leader());
            PastState latest = PastState.of(cluster.directory(1));
            Path newest = cluster.directory(1).resolve(SnapshotSource.fileOf(latest.startSlot()));
            byte[] bytes = Files.readAllBytes(newest);
            bytes[bytes.length - 40] ^= 1;
            Files.write(newest, bytes);

            assertEquals(textAt(latest.slot()), Texts.MEMORY.restore(latest, home));
        }
    }

    @Test
    void aTimeMapsToTheSlotsBeforeItAcrossARestart() throws Exception {
        try (var cluster = start(Texts.MEMORY)) {
            Path directory = cluster.directory(1);
            Instant beforeAll = Instant.now().minusSeconds(3_600);
            long a = record(cluster.leader(), "a");
            Instant afterA = awaitMark(directory, a);
            cluster.stop(cluster.leader());
            Instant whileDown = Instant.now();
            cluster.start(1);
            long b = record(cluster.leader(), "b");
            Instant afterB = awaitMark(directory, b);
            record(cluster.leader(), "c");

            PastState sources = PastState.of(directory);

            assertEquals(textAt(a), textAt(sources.before(afterA).slot()));
            assertEquals(textAt(a), textAt(sources.before(whileDown).slot()));
            assertEquals(textAt(b), Texts.MEMORY.restore(sources.before(afterB), home));
            Instant timeOfB = sources.timeOf(b).orElseThrow();
            assertTrue(timeOfB.isAfter(whileDown) && timeOfB.isBefore(afterB), timeOfB.toString());
            assertRefused(() -> sources.before(beforeAll), "no source has recorded a slot before", "reach from slot 0");
            assertRefused(() -> sources.before(afterB.plusSeconds(3_600)), "the sources end before");
        }
    }

    /** Returns a past time at which the node had recorded the slot. */
    private static Instant awaitMark(Path directory, long slot) throws IOException {
        var files = new FileStorage(directory);
        FoundingId founding = SurvivingLog.ownerOf(files).founding().id();
        eventually("a mark for slot " + slot, () -> {
            try {
                return SlotTimesFile.read(files, founding).stream().anyMatch(mark -> mark.slot() >= slot);
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        });
        Instant time = Instant.now().plusMillis(1);
        eventually("the next millisecond", () -> Instant.now().isAfter(time.plusMillis(1)));
        return time;
    }

    @Test
    void aTargetOutsideTheReachIsRefusedWithTheReach() throws Exception {
        try (var cluster = start(Texts.MEMORY)) {
            trim(cluster);
            PastState sources = PastState.of(cluster.directory(1));
            String reach = "The sources reach from slot " + sources.firstSlot();

            assertRefused(() -> sources.beforeSlot(sources.firstSlot()), "add an earlier backup", reach);
            assertRefused(() -> sources.beforeSlot(sources.lastSlot() + 2), "the sources end at slot", reach);
            assertThrows(IllegalArgumentException.class, () -> sources.beforeSlot(0));
            assertThrows(IllegalArgumentException.class, PastState::of);
            assertRefused(() -> PastState.of(home), "holds no usable log");
        }
    }

    @Test
    void aStoreNeedsABackupThatItsLogContinues() throws Exception {
        try (var cluster = start(Texts.SQLITE)) {
            Path backup = home.resolve("backup");
            record(cluster.leader(), "a");
            cluster.leader().backup(backup);
            long slot = Backup.verify(backup).slot();
            trim(cluster);

            assertRefused(() -> PastState.of(cluster.directory(1)), "holds only its present state", "earlier backup");
            assertRefused(
                    () -> PastState.of(backup, cluster.directory(1)),
                    "a gap: none has slot " + (slot + 1),
                    "The sources reach slot " + slot);
        }
    }

    @Test
    void aFileThatTheNodeHasDeletedMeanwhileIsNamed() throws Exception {
        try (var cluster = start(Texts.MEMORY)) {
            trim(cluster);
            PastState outdated = PastState.of(cluster.directory(1));
            trim(cluster);

            assertRefused(() -> Texts.MEMORY.restore(outdated, home), "run the restore again");
        }
    }

    @Test
    void aPlainLogIsRefused() {
        try (var cluster = TestCluster.builder(() -> StateMachine.NONE)
                .voters(1)
                .configure(node -> node.logRetainedAge(Duration.ofDays(1)))
                .start()) {
            write(cluster.leader(), "a");

            assertRefused(() -> PastState.of(cluster.directory(1)), "a log without a state machine");
            assertFalse(Files.exists(cluster.directory(1).resolve("log-times")));
        }
    }
}
