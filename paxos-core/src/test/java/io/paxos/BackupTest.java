// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.RecordingMachine.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.backup.DirectoryBackups;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.transport.InProcessNetwork;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up and restores real nodes through the public API. */
@Tag("slow")
final class BackupTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);

    @TempDir
    Path home;

    /** Hashes each command with its position and time, so that any change in a replay shows. */
    private static final class HashingMachine implements StateMachine {
        final NavigableMap<Long, Long> hashAfterSlot = new ConcurrentSkipListMap<>();
        volatile long hash;
        volatile long timeMillis;

        @Override
        public byte[] apply(Entry entry) {
            long next = 31 * hash
                    + Objects.hash(entry.position(), entry.agreedTimeMillis(), Arrays.hashCode(entry.command()));
            hash = next;
            timeMillis = entry.agreedTimeMillis();
            hashAfterSlot.put(entry.position().slot(), next);
            return new byte[0];
        }

        @Override
        public OptionalLong digest() {
            return OptionalLong.of(hash);
        }

        @Override
        public Snapshot snapshot() {
            long captured = hash;
            return out -> {
                out.writeLong(captured);
                out.write(new byte[200_000]);
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            hash = in.readLong();
            in.readFully(new byte[200_000]);
        }
    }

    private NodeBuilder builder(String name, StateMachine machine) {
        return PaxosNode.builder()
                .cluster(name)
                .node(N1)
                .voters(List.of(N1))
                .directory(home.resolve(name))
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(N1))
                .heartbeat(Duration.ofMillis(10))
                .electionTimeout(Duration.ofMillis(100), Duration.ofMillis(200))
                .stateMachine(machine);
    }

    private PaxosNode start(String name, StateMachine machine) {
        PaxosNode node = builder(name, machine).start();
        node.awaitReady(TIMEOUT);
        return node;
    }

    private RestoreReport restore(String from, String name) throws IOException {
        return Backup.restore(home.resolve(from), home.resolve(name), new ClusterId(name), N1);
    }

    private static long write(PaxosNode node) {
        return assertInstanceOf(
                        Outcome.Done.class, node.execute(bytes("x"), TIMEOUT).join())
                .position()
                .slot();
    }

    private static long writeAndSnapshot(PaxosNode node) {
        write(node);
        return node.snapshot().join();
    }

    @Test
    void backupsOfAFollowerAndALearnerUnderLoadHoldTheStateOfTheirSlot() throws IOException {
        try (var cluster = TestCluster.builder(HashingMachine::new).learners(1).start()) {
            PaxosNode leader = cluster.leader();
            AtomicBoolean loading = new AtomicBoolean(true);
            CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
                while (loading.get()) {
                    write(leader);
                }
            });
            for (PaxosNode node : List.of(cluster.followers().get(0), cluster.node(4))) {
                int number = node.status().node().number();
                HashingMachine original = cluster.machine(node);
                Eventually.eventually("load", () -> original.hashAfterSlot.size() > 10);
                node.snapshot().join();
                Path file = home.resolve("file");
                BackupInfo info = Backup.copy(cluster.directory(number), file);
                assertEquals(info, Backup.verify(file));
                if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
                }
                assertEquals(info.slot(), restore("file", "from-" + number).certainSlot());
                HashingMachine restored = new HashingMachine();
                start("from-" + number, restored).close();
                assertEquals(original.hashAfterSlot.floorEntry(info.slot()).getValue(), restored.hash);
            }
            loading.set(false);
            load.join();
        }
    }

    @Test
    void restoredCommandsKeepTheirPositionsAndNewOnesOnlyGrow() throws IOException {
        long highest = 0;
        HashingMachine previous = new HashingMachine();
        for (int generation = 0; generation < 4; generation++) {
            HashingMachine machine = new HashingMachine();
            try (PaxosNode node = start("c" + generation, machine)) {
                assertEquals(previous.hash, machine.hash);
                assertTrue(write(node) > highest);
                if (generation == 2) {
                    node.snapshot().join();
                }
                highest = write(node);
                assertTrue(machine.timeMillis > previous.timeMillis, "agreed time continues");
            }
            restore("c" + generation, "c" + (generation + 1));
            previous = machine;
        }
        Backup.copy(home.resolve("c1"), home.resolve("older"));
        for (String name : List.of("again", "once-more")) {
            restore("older", name);
            try (PaxosNode node = start(name, new HashingMachine())) {
                assertTrue(write(node) > highest);
                highest = write(node);
            }
        }
    }

    @Test
    void stateMachineWithoutSnapshotsIsRestoredFromItsLog() throws IOException {
        try (PaxosNode node = start("old", new RecordingMachine())) {
            write(node);
        }
        restore("old", "new");
        InProcessNetwork network = new InProcessNetwork();
        try (PaxosNode first = builder("new", new RecordingMachine())
                        .transport(network.transport(N1))
                        .start();
                PaxosNode second = joining("new", new RecordingMachine(), network)) {
            assertArrayEquals(bytes("2"), first.submitAndWait(bytes("y"), TIMEOUT));
            addVoter(first);
            assertArrayEquals(bytes("3"), second.submitAndWait(bytes("z"), TIMEOUT));
        }
    }

    @Test
    void snapshotThatTheNodeDeletesDuringTheCopyIsCopiedCompletely() throws IOException {
        try (PaxosNode node = start("old", new HashingMachine())) {
            long slot = writeAndSnapshot(node);
            Path snapshot = home.resolve("old").resolve(SnapshotSource.fileOf(slot));
            DirectoryBackups.copy(home.resolve("old"), home.resolve("file"), new BackupListener() {
                @Override
                public void progress(long bytesRead, long bytesTotal) {
                    if (bytesRead < bytesTotal / 2) {
                        writeAndSnapshot(node);
                    } else {
                        assertFalse(Files.exists(snapshot));
                    }
                }
            });
            assertFalse(Files.exists(snapshot));
            assertEquals(slot, Backup.verify(home.resolve("file")).slot());
        }
    }

    @Test
    void damagedSnapshotIsSkippedForFilesAndStreams() throws IOException {
        long older;
        long newer;
        try (PaxosNode node = start("old", new HashingMachine())) {
            older = writeAndSnapshot(node);
            newer = writeAndSnapshot(node);
        }
        Path old = home.resolve("old");
        Files.write(old.resolve(SnapshotSource.fileOf(newer)), new byte[1], StandardOpenOption.APPEND);
        List<String> warnings = new ArrayList<>();
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        DirectoryBackups.copy(old, stream, new BackupListener() {
            @Override
            public void warning(String text) {
                warnings.add(text);
            }
        });
        assertEquals(
                List.of("the snapshot of slot " + newer + " is damaged; copied the one of slot " + older), warnings);
        assertEquals(newer, Backup.copy(old, home.resolve("file")).slot(), "the log follows the older snapshot");
        assertEquals(stream.size(), Files.size(home.resolve("file")));
        Files.write(home.resolve("file"), stream.toByteArray());
        assertEquals(newer, Backup.verify(home.resolve("file")).slot());

        Files.delete(old.resolve(SnapshotSource.fileOf(older)));
        for (String name : new FileStorage(old).list()) {
            if (name.startsWith("segment-")) { // a log that is not yet trimmed would give a complete backup
                Files.delete(old.resolve(name));
            }
        }
        assertThrows(IOException.class, () -> Backup.copy(old, home.resolve("file")));
        assertArrayEquals(stream.toByteArray(), Files.readAllBytes(home.resolve("file")));
        assertEquals(List.of("file", "old"), new FileStorage(home).list());
    }

    @Test
    void oldMembersAndTheirChangesStayOutOfTheNewCluster() throws IOException {
        for (boolean changeIsInSnapshot : new boolean[] {false, true}) {
            String old = "old-" + changeIsInSnapshot;
            String name = "new-" + changeIsInSnapshot;
            HashingMachine original = new HashingMachine();
            InProcessNetwork network = new InProcessNetwork();
            try (PaxosNode first = builder(old, original)
                            .transport(network.transport(N1))
                            .start();
                    PaxosNode second = joining(old, new HashingMachine(), network)) {
                addVoter(first);
                if (changeIsInSnapshot) {
                    first.snapshot().join();
                }
                write(second);
                write(first);
            }
            long firstNewSlot = restore(old, name).firstNewSlot();
            HashingMachine restored = new HashingMachine();
            try (PaxosNode first =
                    builder(name, restored).transport(network.transport(N1)).start()) {
                assertEquals(original.hash, restored.hash);
                try (PaxosNode returned = joining(old, new HashingMachine(), network)) {
                    long slot = write(first);
                    assertFalse(
                            returned.execute(bytes("old"), Duration.ofMillis(300))
                                            .join()
                                    instanceof Outcome.Done);
                    assertTrue(returned.status().applied() < firstNewSlot - 1);
                    assertEquals(slot, restored.hashAfterSlot.lastKey());
                }
                HashingMachine joined = new HashingMachine();
                try (PaxosNode second = joining(name, joined, network)) {
                    assertEquals(1, first.status().membership().version());
                    addVoter(first);
                    write(second);
                    Eventually.eventually("equal states", () -> joined.hash == restored.hash);
                }
            }
        }
    }

    private PaxosNode joining(String name, StateMachine machine, InProcessNetwork network) {
        return builder(name, machine)
                .node(N2)
                .directory(home.resolve(name + "-n2"))
                .join(true)
                .transport(network.transport(N2))
                .start();
    }

    private static void addVoter(PaxosNode node) {
        node.awaitReady(TIMEOUT);
        MembershipOutcome outcome = node.changeMembership(
                        MembershipChange.from(node.status().membership()).add(N2), TIMEOUT)
                .join();
        assertInstanceOf(MembershipOutcome.Done.class, outcome, outcome::toString);
    }
}
