// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.FailedCommand.Policy;
import io.paxos.internal.facade.backup.DirectoryBackups;
import io.paxos.internal.facade.backup.GroupBackups;
import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.internal.node.failure.FailureFile;
import io.paxos.internal.node.failure.SkipPermit;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.rocksdb.RocksStateMachine;
import io.paxos.rocksdb.RocksTable;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transport.InProcessNetwork;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A restore from a node that waits at a failed command has a way out, and omits no command silently. */
@Tag("slow")
final class RestoredFailureTest {
    private static final Duration WAIT = Duration.ofSeconds(20);
    private static final NodeId N1 = new NodeId(1);

    @TempDir
    Path home;

    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final BackupListener listener = new BackupListener() {
        @Override
        public void warning(String text) {
            warnings.add(text);
        }
    };
    /** The state machines throw for commands that begin with this text. */
    private volatile String throwsAt = "bad";

    /** Appends each command to its text, even if it then throws. */
    private String append(String text, Entry entry) {
        return text + Codec.STRING.decode(entry.command()) + " ";
    }

    private byte[] resultOf(String text, Entry entry) {
        if (Codec.STRING.decode(entry.command()).startsWith(throwsAt)) {
            throw new ArithmeticException("/ by zero");
        }
        return Codec.STRING.encode(text.strip());
    }

    private final class InMemory implements StateMachine {
        private String text = "";

        @Override
        public byte[] apply(Entry entry) {
            text = append(text, entry);
            return resultOf(text, entry);
        }

        @Override
        public Snapshot snapshot() {
            String saved = text;
            return out -> out.writeUTF(saved);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            text = in.readUTF();
        }
    }

    private final class OnDisk extends RocksStateMachine<String, String, String, String> {
        private final RocksTable<String, String> texts = table("texts", Codec.STRING, Codec.STRING);

        OnDisk() {
            super(Codecs.of(Codec.STRING, Codec.STRING).withQueries(Codec.STRING, Codec.STRING));
        }

        @Override
        protected String transact(String command, Entry entry) {
            String text = append(texts.get("").orElse(""), entry);
            texts.put("", text);
            return Codec.STRING.decode(resultOf(text, entry));
        }
    }

    private static String write(ReplicatedLog log, String command) {
        return Codec.STRING.decode(log.submitAndWait(Codec.STRING.encode(command), WAIT));
    }

    private static void failAtASeries(PaxosNode node, TestCluster<?> cluster) {
        var _ = node.submitAll(List.of("b", "bad1", "c", "bad2", "d").stream()
                .map(Codec.STRING::encode)
                .toList());
        cluster.await("the node waits", () -> node.failedCommand().isPresent());
    }

    /** Returns the directory of a stopped node whose log is "a b bad1 c bad2 d". */
    private Path failedNode(Supplier<StateMachine> machines, boolean hasSnapshot) {
        try (var cluster = TestCluster.builder(machines)
                .voters(1)
                .directory(home.resolve("old"))
                .configure(node -> node.onFailedCommand(Policy.WAIT))
                .start()) {
            PaxosNode node = cluster.leader();
            write(node, "a");
            if (hasSnapshot) {
                node.snapshot().join();
            }
            failAtASeries(node, cluster);
            cluster.stop(node);
            return cluster.directory(1);
        }
    }

    private Path backupOf(Path directory) throws IOException {
        Path file = home.resolve("orders.backup");
        DirectoryBackups.copy(directory, file, listener);
        return file;
    }

    private Path restore(Path source, String name, RestoreOption... options) throws IOException {
        Backup.restore(source, home.resolve(name), new ClusterId(name), N1, listener, options);
        return home.resolve(name);
    }

    private static NodeBuilder builderOf(Path directory, StateMachine machine) {
        return PaxosNode.builder()
                .cluster(directory.getFileName().toString())
                .node("n1")
                .voters("n1")
                .directory(directory)
                .transport(new InProcessNetwork().transport(N1))
                .stateMachine(machine);
    }

    private static PaxosNode start(Path directory, StateMachine machine, Policy policy) {
        PaxosNode node = builderOf(directory, machine).onFailedCommand(policy).start();
        node.awaitReady(WAIT);
        return node;
    }

    private void assertWarnedOfFailure() {
        assertEquals(
                1,
                warnings.stream()
                        .filter(text -> text.matches("the data holds the failed command at position .*by zero.*"))
                        .count(),
                warnings::toString);
        warnings.clear();
    }

    @Test
    void theBackupItsVerificationAndTheRestoreWarn() throws IOException {
        Path directory = failedNode(InMemory::new, false);
        Path file = backupOf(directory);
        assertWarnedOfFailure();
        DirectoryBackups.inspect(file, listener).info();
        assertWarnedOfFailure();
        restore(file, "new");
        assertWarnedOfFailure();
        restore(directory, "newer");
        assertWarnedOfFailure();
    }

    @ParameterizedTest
    @CsvSource({"false,false,false", "false,true,false", "false,true,true", "true,true,false", "true,false,true"})
    void theOptionSkipsASeriesPermanently(boolean isStore, boolean hasSnapshot, boolean isFromDirectory)
            throws IOException {
        Supplier<StateMachine> machines = isStore ? OnDisk::new : InMemory::new;
        Path directory = failedNode(machines, hasSnapshot);
        Path restored =
                restore(isFromDirectory ? directory : backupOf(directory), "new", RestoreOption.SKIP_FAILED_COMMANDS);
        try (PaxosNode node = start(restored, machines.get(), Policy.STOP)) {
            assertEquals("a b c d e", write(node, "e"));
        }
        assertFalse(Files.exists(restored.resolve("skip-failed-commands")));

        throwsAt = "nothing";
        Path later = home.resolve("later.backup");
        try (PaxosNode node = start(restored, machines.get(), Policy.STOP)) {
            assertEquals("a b c d e f", write(node, "f"));
            node.backup(later);
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
        warnings.clear();
        DirectoryBackups.inspect(later, listener).info();
        assertEquals(List.of(), warnings);
        try (PaxosNode node = start(restore(later, "newer"), machines.get(), Policy.STOP)) {
            assertEquals("a b c d e f g", write(node, "g"));
        }
    }

    @Test
    void withoutPermissionNothingIsSkippedAndACorrectedBuildAppliesAll() throws IOException {
        Path restored = restore(backupOf(failedNode(InMemory::new, false)), "new");
        var refused = assertThrows(NodeStartException.class, () -> start(restored, new InMemory(), Policy.WAIT));
        assertTrue(refused.getMessage().contains("restore again with --skip-failed-commands"), refused::getMessage);
        throwsAt = "nothing";
        try (PaxosNode node = start(restored, new InMemory(), Policy.WAIT)) {
            assertEquals("a b bad1 c bad2 d e", write(node, "e"));
        }
    }

    @Test
    void thePolicySkipsWhatTheSourceHasNeverApplied() throws IOException {
        Path restored = restore(backupOf(failedNode(InMemory::new, false)), "new");
        try (PaxosNode node = start(restored, new InMemory(), Policy.SKIP)) {
            assertEquals("a b c d e", write(node, "e"));
        }
    }

    @Test
    void aStoreThatUndoesTheCommandSkipsItByDefault() throws IOException {
        Path restored = restore(failedNode(OnDisk::new, false), "new");
        try (PaxosNode node = builderOf(restored, new OnDisk()).start()) {
            assertEquals("a b c d e", write(node, "e"));
        }
    }

    @Test
    void theOptionSkipsACommandThatHasEndedTheSourceWithoutCallingIt() throws IOException {
        Path directory = failedNode(InMemory::new, false);
        var files = new FileStorage(directory);
        ApplyFailure thrown = Objects.requireNonNull(FailureFile.readFrom(files).failure());
        var call = FailedCall.ofUncalled(thrown.position(), new byte[0], "it hangs");
        new FailureFile(new ApplyFailure(call, 0, thrown.origin(), false, true), List.of()).writeTo(files);

        Path restored = restore(backupOf(directory), "new", RestoreOption.SKIP_FAILED_COMMANDS);
        assertTrue(warnings.contains("skipped the command at position " + thrown.position() + ": it hangs"));
        throwsAt = "nothing";
        try (PaxosNode node = start(restored, new InMemory(), Policy.STOP)) {
            assertEquals("a b c bad2 d e", write(node, "e"));
        }
    }

    @Test
    void onlyForceSkipsAnAcknowledgedCommand() throws IOException {
        Path restored = restore(backupOf(failedNode(InMemory::new, false)), "new");
        throwsAt = "a";
        assertThrows(NodeStartException.class, () -> start(restored, new InMemory(), Policy.SKIP));
        Files.createFile(restored.resolve("skip-failed-commands"));
        try (PaxosNode node = start(restored, new InMemory(), Policy.SKIP)) {
            assertEquals("b bad1 c bad2 d e", write(node, "e"));
        }
    }

    /** Restores the directory of n3, which fails at a command, and returns whether that permits automatic skips. */
    private boolean permitsSkipsIfOthersRun(Supplier<StateMachine> others) throws IOException {
        Path source;
        try (var cluster = TestCluster.builder(others)
                .directory(home.resolve("old"))
                .configure(node -> node.onFailedCommand(Policy.WAIT))
                .start()) {
            PaxosNode odd = cluster.restart(cluster.node(3), CommandCounter.VALUE::faulty);
            odd.awaitReady(CounterCalls.TIMEOUT);
            var _ = CounterCalls.send(cluster.node(1), "bad");
            cluster.await(
                    "n3 knows what the others have done",
                    () -> odd.needsOperator()
                            || odd.health().reasons().toString().contains("All voters have failed there"));
            source = cluster.directory(3);
        }
        Backup.restore(source, home.resolve("new"), new ClusterId("new"), new NodeId(1));
        return SkipPermit.existsIn(new FileStorage(home.resolve("new")));
    }

    @Test
    void aCommandThatOtherMembersHaveAcknowledgedIsNotSkippedAutomatically() throws IOException {
        assertFalse(permitsSkipsIfOthersRun(CommandCounter.VALUE::corrected));
    }

    @Test
    void aCommandThatHasFailedOnAllMembersIsSkippedAutomatically() throws IOException {
        assertTrue(permitsSkipsIfOthersRun(CommandCounter.VALUE::faulty));
    }

    @Test
    void aNodeThatHasServedSkipsNoOldCommand() throws IOException {
        Path restored = restore(backupOf(failedNode(InMemory::new, false)), "new");
        throwsAt = "nothing";
        try (PaxosNode node = start(restored, new InMemory(), Policy.STOP)) {
            write(node, "e");
        }
        throwsAt = "bad";
        Files.createFile(restored.resolve("skip-failed-commands"));
        assertThrows(NodeStartException.class, () -> start(restored, new InMemory(), Policy.SKIP));
    }

    @Test
    void aSkipThatTheOldClusterHasDecidedNeedsNoPermission() throws IOException {
        assertRestoresWithoutTheCommand(directoryWithSkip());
    }

    /** A backup of version 0.5.0 has no notes about skips, only the log. */
    @Test
    void aRestoreFindsASkipThatOnlyTheOldLogHolds() throws IOException {
        Path directory = directoryWithSkip();
        Files.delete(directory.resolve(FailureFile.NAME));

        assertRestoresWithoutTheCommand(directory);
    }

    private Path directoryWithSkip() {
        try (var cluster = TestCluster.builder(InMemory::new)
                .voters(1)
                .directory(home.resolve("old"))
                .configure(node -> node.onFailedCommand(Policy.SKIP))
                .start()) {
            assertThrows(PaxosException.class, () -> write(cluster.leader(), "bad"));
            write(cluster.leader(), "a");
            return cluster.directory(1);
        }
    }

    private void assertRestoresWithoutTheCommand(Path directory) throws IOException {
        Path restored = restore(backupOf(directory), "new");
        assertEquals(List.of(), warnings);
        try (PaxosNode node = start(restored, new InMemory(), Policy.STOP)) {
            assertEquals("a b", write(node, "b"));
        }
    }

    @Test
    void aForcedRestoreOfAGroupSkipsTheCommandAndTheOtherHostsFollow() throws Exception {
        Path backups = home.resolve("backups");
        try (var cluster = TestHostCluster.of(3, 1, group -> new InMemory())) {
            write(cluster.host(1).log(1), "a");
            var _ = cluster.host(1).log(1).submit(Codec.STRING.encode("bad"));
            cluster.await(
                    "the replica waits",
                    () -> cluster.host(1).health().toString().contains("All voters have failed there"));
            cluster.stop(cluster.host(1));
            new GroupBackups().copy(cluster.directory(1), backups);
            cluster.start(1);

            cluster.host(2).restoreGroup(1, backups, listener, WAIT, true);
            assertTrue(
                    warnings.stream().anyMatch(text -> text.contains("the source has failed at position")),
                    warnings::toString);
            assertEquals("a b", write(cluster.host(2).log(1), "b"));
            cluster.awaitSettled();
            cluster.awaitEqualState(machine -> machine.text);
        }
    }
}
