// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.typed.Codec;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A slow state machine gets early snapshots, which shorten its restart and leave its log alone. */
@Tag("slow")
final class EarlySnapshotTest {
    private static final byte[] SLOW = {1};
    private static final byte[] THROWS = {2};
    private static final Duration WAIT = Duration.ofSeconds(20);

    @TempDir
    Path home;

    private final AtomicInteger calls = new AtomicInteger();

    /** Each command counts as 20 ms, which is the most that a command can count. */
    private class Counter implements StateMachine {
        long count;

        @Override
        public byte[] apply(Entry entry) {
            if (entry.command()[0] == THROWS[0]) {
                throw new IllegalStateException("a bug");
            }
            calls.incrementAndGet();
            for (long end = System.nanoTime() + 21_000_000; System.nanoTime() < end; ) {
                LockSupport.parkNanos(end - System.nanoTime());
            }
            byte[] result = Codec.LONG.encode(++count);
            entry.emit(result);
            return result;
        }

        @Override
        public Snapshot snapshot() {
            long saved = count;
            return out -> out.writeLong(saved);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            count = in.readLong();
        }
    }

    private TestCluster<Counter> start(Consumer<NodeBuilder> settings) {
        return TestCluster.<Counter>builder(Counter::new)
                .voters(1)
                .directory(home)
                .configure(settings)
                .start();
    }

    private static long submit(ReplicatedLog log, int commands) {
        long count = 0;
        for (int i = 0; i < commands; i++) {
            count = Codec.LONG.decode(log.submitAndWait(SLOW, WAIT));
        }
        return count;
    }

    private static List<Long> snapshotsOf(TestCluster<?> cluster) throws IOException {
        return SnapshotSource.slotsIn(new FileStorage(cluster.directory(1)));
    }

    /** Writes until the node has taken this many further snapshots on its own. */
    private static void writeUntilSnapshots(PaxosNode node, int snapshots) {
        for (int i = 0; i < snapshots; i++) {
            long before = DetailedStatus.of(node.status()).snapshotSlot();
            for (int commands = 0; DetailedStatus.of(node.status()).snapshotSlot() == before; commands++) {
                assertTrue(commands < 2_000, "no early snapshot");
                submit(node, 1);
            }
        }
    }

    private static List<Long> eventsAfter(long slot, PaxosNode node, long last) throws InterruptedException {
        List<Long> events = new ArrayList<>();
        Position from = new Position(slot + 1, 0);
        while (!events.contains(last)) {
            LogPage page = node.reader().readAndWait(from, WAIT);
            page.entries()
                    .forEach(
                            entry -> events.add(Codec.LONG.decode(entry.events().get(0))));
            from = page.next();
        }
        return events;
    }

    @Test
    void aRestartAfterACloseRepeatsNoCommandAndKeepsTheLogWithItsEvents() throws Exception {
        try (var cluster = start(node -> {})) {
            submit(cluster.leader(), 6);
            calls.set(0);
            PaxosNode node = cluster.restart(cluster.leader());
            assertEquals(7, submit(node, 1));
            assertEquals(1, calls.get());
            assertEquals(List.of(1L, 2L, 3L, 4L, 5L, 6L, 7L), eventsAfter(0, node, 7));
        }
    }

    @Test
    void aNewMemberGetsTheLogAfterTheLastRegularSnapshot() throws Exception {
        try (var cluster = start(node -> {})) {
            for (int i = 0; i < 2; i++) {
                submit(cluster.leader(), 1);
                cluster.leader().snapshot().join();
            }
            long regular = cluster.leader().snapshot().join();
            cluster.await(
                    "the log is trimmed",
                    () -> DetailedStatus.of(cluster.leader().status()).floor() > 0);
            cluster.await(
                    "the status has it",
                    () -> DetailedStatus.of(cluster.leader().status()).snapshotSlot() == regular);
            writeUntilSnapshots(cluster.leader(), 3);
            long last = submit(cluster.restart(cluster.leader()), 1);

            PaxosNode added = cluster.add();

            assertEquals(last - 2, eventsAfter(regular, added, last).size());
        }
    }

    @Test
    void aStateThatMayNotFitIntoTheHeapGetsNoEarlySnapshot() throws IOException {
        class Large extends Counter {
            @Override
            public long snapshotHeapBytes() {
                return Long.MAX_VALUE;
            }
        }
        try (var cluster =
                TestCluster.builder(Large::new).voters(1).directory(home).start()) {
            submit(cluster.leader(), 30);
            cluster.stop(cluster.leader());

            assertEquals(List.of(), snapshotsOf(cluster));
        }
    }

    @Test
    void onlyRegularSnapshotsTrimTheLogEvenAcrossARestart() throws Exception {
        try (var cluster = start(node -> {})) {
            PaxosNode node = cluster.leader();
            submit(node, 1);
            long first = node.snapshot().join();
            cluster.await(
                    "the status shows the snapshot",
                    () -> DetailedStatus.of(cluster.leader().status()).snapshotSlot() == first);
            writeUntilSnapshots(node, 2);
            node = cluster.restart(node);
            long last = submit(node, 1);
            assertEquals(last, eventsAfter(0, node, last).size());

            long second = node.snapshot().join();
            cluster.await(
                    "the log begins after the first snapshot",
                    () -> DetailedStatus.of(cluster.leader().status()).floor() == first);
            assertEquals(last - 1, eventsAfter(first, node, last).size());

            submit(node, 1);
            node.snapshot().join();
            cluster.await(
                    "the log begins after the second one",
                    () -> DetailedStatus.of(cluster.leader().status()).floor() == second);
        }
    }

    @Test
    void aRequestedSnapshotTrimsEvenIfAnEarlyOneHoldsItsState() {
        try (var cluster = start(node -> {})) {
            PaxosNode node = cluster.leader();
            submit(node, 1);
            long first = node.snapshot().join();
            long slot = 0;
            for (int commands = 0;
                    commands < 2_000 && DetailedStatus.of(node.status()).snapshotSlot() <= first;
                    commands++) {
                submit(node, 1);
                LockSupport.parkNanos(60_000_000); // Lets an early snapshot end before the next command.
                slot = DetailedStatus.of(node.status()).snapshotSlot();
            }
            assertTrue(node.snapshot().join() >= slot);
            cluster.await(
                    "the log begins after the first snapshot",
                    () -> DetailedStatus.of(node.status()).floor() == first);
        }
    }

    @Test
    void anExplicitIntervalIsTheOnlyTrigger() throws IOException {
        try (var cluster = start(node -> node.snapshotEveryBytes(64 << 20))) {
            submit(cluster.leader(), 15);
            cluster.stop(cluster.leader());
            assertEquals(List.of(), snapshotsOf(cluster));
        }
    }

    @Test
    void aFailedStateMachineGetsNoSnapshotAtTheClose() throws IOException {
        try (var cluster = start(node -> node.onFailedCommand(FailedCommand.Policy.WAIT))) {
            PaxosNode node = cluster.leader();
            submit(node, 6);
            var _ = node.submit(THROWS);
            cluster.await("the node waits", () -> node.failedCommand().isPresent());
            cluster.stop(node);
            assertEquals(List.of(), snapshotsOf(cluster));
        }
    }

    @Test
    void aSeriesOfReplaysAfterFailedCommandsEndsWithASnapshot() {
        try (var cluster = start(node -> node.onFailedCommand(FailedCommand.Policy.SKIP))) {
            PaxosNode node = cluster.leader();
            submit(node, 6);

            for (int i = 0; i < 2; i++) {
                assertThrows(InvalidCommandException.class, () -> node.submitAndWait(THROWS, WAIT));
            }

            cluster.await(
                    "a snapshot follows", () -> DetailedStatus.of(node.status()).snapshotSlot() > 0);
            assertEquals(7, submit(node, 1));
        }
    }

    @Test
    void aStateMachineWithoutSnapshotsStaysHealthy() {
        var attempts = new AtomicInteger();
        try (var cluster = TestCluster.of(1, () -> new Counter() {
            @Override
            public Snapshot snapshot() {
                attempts.addAndGet(count > 0 ? 1 : 0);
                throw new UnsupportedOperationException();
            }
        })) {
            submit(cluster.leader(), 20);
            assertEquals(1, attempts.get());
            assertFalse(cluster.leader().health().toString().contains("snapshot"));
        }
    }

    @Test
    void aReplicaOfAHostTakesEarlySnapshotsButNoneAtTheClose() {
        try (var cluster = TestHostCluster.<Counter>builder(group -> new Counter())
                .hosts(1)
                .groups(1)
                .start()) {
            submit(cluster.host(1).log(1), 6);
            calls.set(0);
            var host = cluster.restart(cluster.host(1));
            assertEquals(7, submit(host.log(1), 1));
            assertEquals(7, calls.get());
            writeUntilSnapshots(cluster.leader(1).node(), 1);
        }
    }
}
