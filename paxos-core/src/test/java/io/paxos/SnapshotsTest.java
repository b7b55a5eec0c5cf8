// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.RecordingMachine.bytes;
import static io.paxos.RecordingMachine.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestClusterBuilder;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests snapshots of running nodes (hazards R1, R5, S22). A restart must restore the snapshot and apply only later
 * commands. The log must be trimmed. A member must catch up even if all others have trimmed its missing slots.
 */
@Tag("slow")
class SnapshotsTest {

    /** Records every command in order, and counts the restored and the applied ones. */
    private static final class Diary implements StateMachine {
        private final List<String> state = new ArrayList<>();
        private int restored;
        private int applied;

        @Override
        public synchronized byte[] apply(Entry entry) {
            applied++;
            state.add(text(entry.command()));
            return bytes(Integer.toString(state.size()));
        }

        @Override
        public synchronized Snapshot snapshot() {
            List<String> now = List.copyOf(state);
            return out -> {
                out.writeInt(now.size());
                for (String each : now) {
                    out.writeUTF(each);
                }
            };
        }

        @Override
        public synchronized void restore(DataInput in) throws IOException {
            state.clear();
            int size = in.readInt();
            for (int i = 0; i < size; i++) {
                state.add(in.readUTF());
            }
            restored = size;
        }

        synchronized List<String> state() {
            return List.copyOf(state);
        }

        synchronized int restored() {
            return restored;
        }

        synchronized int applied() {
            return applied;
        }
    }

    private final List<String> submitted = new ArrayList<>();

    private void submit(PaxosNode node, int count) {
        for (int i = 0; i < count; i++) {
            String command = "command " + submitted.size();
            submitted.add(command);
            assertEquals(Integer.toString(submitted.size()), text(node.submitAndWait(bytes(command), TIMEOUT)));
        }
    }

    /** No fixed number of commands is enough: a node starts no snapshot while it is still writing the previous one. */
    private void submitUntilTrimmed(TestCluster<Diary> cluster, int number, long slot) {
        eventually("n" + number + " trims its log beyond slot " + slot, () -> {
            submit(cluster.node(1), 1);
            return DetailedStatus.of(cluster.node(number).status()).floor() > slot;
        });
    }

    private static TestClusterBuilder<Diary> snapshotsEvery(long slots) {
        return TestCluster.builder(Diary::new).configure(builder -> builder.snapshotEverySlots(slots));
    }

    private static List<String> snapshotFiles(Path of) throws IOException {
        try (Stream<Path> files = Files.list(of)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".snap"))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void restartUsesTheNewestSnapshotAndTheLogBeginsAfterThePreviousOne() throws Exception {
        try (var cluster = snapshotsEvery(0).voters(1).start()) {
            PaxosNode node = cluster.node(1);
            submit(node, 20);
            long first = node.snapshot().get(30, TimeUnit.SECONDS);
            assertEquals(first, node.snapshot().get(30, TimeUnit.SECONDS), "nothing was applied since");
            eventually(
                    "the status shows the snapshot",
                    () -> DetailedStatus.of(node.status()).snapshotSlot() == first);
            assertEquals(0, DetailedStatus.of(node.status()).floor());
            submit(node, 20);
            long second = node.snapshot().get(30, TimeUnit.SECONDS);
            assertTrue(second > first);
            eventually(
                    "the floor is the older one",
                    () -> DetailedStatus.of(node.status()).floor() == first);
            submit(node, 5);
            cluster.stop(node);
            assertEquals(2, snapshotFiles(cluster.directory(1)).size());

            PaxosNode restarted = cluster.start(1);
            Diary again = cluster.machine(restarted);
            restarted.awaitReady(TIMEOUT);
            submit(restarted, 1);
            assertEquals(submitted, again.state());
            assertEquals(40, again.restored());
            assertEquals(6, again.applied());
            assertEquals(first, DetailedStatus.of(restarted.status()).floor());
            assertEquals(second, DetailedStatus.of(restarted.status()).snapshotSlot());
        }
    }

    @Test
    void snapshotsAreTakenAutomaticallyAndTwoAreKept() throws Exception {
        try (var cluster = snapshotsEvery(20).start()) {
            for (int number = 1; number <= 3; number++) {
                submitUntilTrimmed(cluster, number, 50);
                assertTrue(snapshotFiles(cluster.directory(number)).size() >= 2);
            }
        }
    }

    @Test
    void aDamagedSnapshotFallsBackToTheOneBefore() throws Exception {
        try (var cluster = snapshotsEvery(0).voters(1).start()) {
            PaxosNode node = cluster.node(1);
            submit(node, 10);
            node.snapshot().get(30, TimeUnit.SECONDS);
            submit(node, 10);
            node.snapshot().get(30, TimeUnit.SECONDS);
            submit(node, 3);
            cluster.stop(node);
            List<String> files = snapshotFiles(cluster.directory(1));
            Path newest = cluster.directory(1).resolve(files.get(1));
            byte[] content = Files.readAllBytes(newest);
            content[content.length / 2] ^= 1;
            Files.write(newest, content);

            PaxosNode restarted = cluster.start(1);
            Diary again = cluster.machine(restarted);
            restarted.awaitReady(TIMEOUT);
            submit(restarted, 1);
            assertEquals(submitted, again.state());
            assertEquals(10, again.restored());
        }
    }

    /** Node n3 is down while n1 and n2 trim slots that it has not received. */
    @Test
    void nodeThatMissedTrimmedSlotsReceivesASnapshot() throws Exception {
        try (var cluster = snapshotsEvery(20).start()) {
            submit(cluster.node(1), 5);
            eventually(
                    "n3 has them",
                    () -> cluster.node(3).status().applied()
                            == cluster.node(1).status().applied());
            long known = DetailedStatus.of(cluster.node(3).status()).knownChosen();
            cluster.stop(cluster.node(3));
            for (int number = 1; number <= 2; number++) {
                submitUntilTrimmed(cluster, number, known);
            }
            PaxosNode node = cluster.start(3);
            Diary behind = cluster.machine(node);
            node.awaitReady(TIMEOUT);
            submit(node, 2);
            assertEquals(submitted, behind.state());
            assertTrue(behind.restored() > 5);
            assertEquals(submitted.size(), behind.restored() + appliedSinceRestore(behind));
            eventually(
                    "the fetch is over",
                    () -> DetailedStatus.of(node.status()).snapshotProgress().isEmpty());
            eventually(
                    "n3 trims its log", () -> DetailedStatus.of(node.status()).floor() > known);

            PaxosNode again = cluster.restart(node);
            Diary restarted = cluster.machine(again);
            again.awaitReady(TIMEOUT);
            submit(again, 1);
            assertEquals(submitted, restarted.state());
        }
    }

    private static int appliedSinceRestore(Diary diary) {
        return diary.state().size() - diary.restored();
    }

    /** Node n3 loses all its snapshots. Its log is trimmed, so it must fetch the state from another node. */
    @Test
    void nodeThatLostItsSnapshotsFetchesOneAndKeepsItsVote() throws Exception {
        try (var cluster = snapshotsEvery(20).start()) {
            submitUntilTrimmed(cluster, 3, 20);
            cluster.stop(cluster.node(3));
            for (String each : snapshotFiles(cluster.directory(3))) {
                Files.delete(cluster.directory(3).resolve(each));
            }
            PaxosNode node = cluster.start(3);
            Diary empty = cluster.machine(node);
            node.awaitReady(TIMEOUT);
            cluster.stop(cluster.node(2));
            submit(node, 3); // needs its vote
            assertEquals(submitted, empty.state());
            assertTrue(empty.restored() > 0);
        }
    }

    /** The cluster is idle, so the other nodes take a snapshot only because n3 needs one. */
    @Test
    void nodeThatLostItsSnapshotsRecoversAlthoughNoOtherNodeHasOne() throws Exception {
        try (var cluster = snapshotsEvery(0).start()) {
            for (int snapshots = 0; snapshots < 2; snapshots++) {
                submit(cluster.node(3), 5);
                cluster.node(3).snapshot().get(30, TimeUnit.SECONDS);
            }
            eventually(
                    "n3 trims its log",
                    () -> DetailedStatus.of(cluster.node(3).status()).floor() > 0);
            cluster.stop(cluster.node(3));
            for (String each : snapshotFiles(cluster.directory(3))) {
                Files.delete(cluster.directory(3).resolve(each));
            }
            PaxosNode node = cluster.start(3);
            node.awaitReady(TIMEOUT);
            assertEquals(submitted, cluster.machine(node).state());
        }
    }

    /** The founding needs all three nodes, but only one runs. */
    @Test
    void snapshotIsRefusedBeforeTheFirstAppliedSlot() throws Exception {
        try (var cluster = snapshotsEvery(0).build()) {
            PaxosNode node = cluster.start(1);
            ExecutionException refused =
                    assertThrows(ExecutionException.class, () -> node.snapshot().get(30, TimeUnit.SECONDS));
            assertInstanceOf(IllegalStateException.class, refused.getCause());
            assertTrue(node.health().isLive());
        }
    }

    @Test
    void snapshotFailsIfTheStateMachineDoesNotSupportIt() throws Exception {
        try (var cluster = TestCluster.of(1, RecordingMachine::new)) {
            PaxosNode node = cluster.node(1);
            node.submitAndWait(bytes("x"), TIMEOUT);
            ExecutionException refused =
                    assertThrows(ExecutionException.class, () -> node.snapshot().get(30, TimeUnit.SECONDS));
            assertInstanceOf(UnsupportedOperationException.class, refused.getCause());
            assertThrows(ExecutionException.class, () -> node.snapshot().get(30, TimeUnit.SECONDS));
            node.submitAndWait(bytes("y"), TIMEOUT);
        }
    }

    @Test
    void aSnapshotThatCannotBeWrittenIsNoReasonToStop() throws Exception {
        Diary diary = new Diary();
        StateMachine failing = new StateMachine() {
            @Override
            public byte[] apply(Entry entry) {
                return diary.apply(entry);
            }

            @Override
            public Snapshot snapshot() {
                return out -> {
                    out.writeInt(7);
                    throw new IOException("the state would not be written");
                };
            }
        };
        try (var cluster = TestCluster.of(1, () -> failing)) {
            PaxosNode node = cluster.node(1);
            submit(node, 2);
            ExecutionException failed =
                    assertThrows(ExecutionException.class, () -> node.snapshot().get(30, TimeUnit.SECONDS));
            assertEquals("the state would not be written", failed.getCause().getMessage());
            submit(node, 2);
            assertEquals(List.of(), snapshotFiles(cluster.directory(1)));
            assertTrue(node.health().isLive());
        }
    }
}
