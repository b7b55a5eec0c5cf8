// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Texts.lastSlotIn;
import static io.paxos.Texts.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.ClusterId;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.testing.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node's own directory is a source of past states. */
@Tag("slow")
@Timeout(120)
final class WayBackRetentionTest {
    public record Order(long cents) {}

    private static final Table<String, Order> ORDERS = Table.of("orders", String.class, Order.class);

    @TempDir
    Path home;

    /** Returns the slot of the snapshot that follows the update. */
    private static long putAndSave(TestCluster<TableMachine> cluster, long cents) {
        PaxosNode node = cluster.leader();
        cluster.machine(node).tables().update(tx -> {
            tx.put(ORDERS, "o1", new Order(cents));
            return cents;
        });
        return node.snapshot().join();
    }

    private static List<Long> snapshotsIn(Path directory) {
        try {
            return SnapshotSource.slotsIn(new FileStorage(directory));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Test
    void tablesKeepTheirPastByDefaultAcrossARestart() throws IOException {
        try (var cluster = TestCluster.of(1, TableMachine::new)) {
            Path directory = cluster.directory(1);
            long first = putAndSave(cluster, 1);
            for (int cents = 2; cents <= 8; cents++) {
                putAndSave(cluster, cents);
            }
            cluster.await("six snapshots", () -> snapshotsIn(directory).size() == 6);
            List<Long> before = snapshotsIn(directory);
            cluster.restart(cluster.leader());
            assertTrue(snapshotsIn(directory).containsAll(before));
            putAndSave(cluster, 9);
            putAndSave(cluster, 10);

            PastState past = PastState.of(directory).beforeSlot(first + 1);

            assertEquals(List.of(0L, first), List.of(past.firstSlot(), past.startSlot()));
            assertFalse(DetailedStatus.of(cluster.leader().status()).isRetentionLocal());
            Backup.restore(past, home.resolve("new"), new ClusterId("new"), Texts.N1);
            var machine = new TableMachine();
            try (var _ = Texts.start(home.resolve("new"), "new", machine)) {
                assertEquals(Optional.of(new Order(1)), machine.tables().read(rows -> rows.get(ORDERS, "o1")));
            }
        }
    }

    @Test
    void anAgeOfZeroReplacesTheDefaultOfTables() throws IOException {
        try (var cluster = TestCluster.builder(TableMachine::new)
                .voters(1)
                .configure(node -> node.logRetainedAge(Duration.ZERO))
                .start()) {
            putAndSave(cluster, 1);
            long second = putAndSave(cluster, 2);
            putAndSave(cluster, 3);

            assertEquals(second, PastState.of(cluster.directory(1)).firstSlot());
        }
    }

    @Test
    void theReachOfANodeBeginsAtTheSnapshotThatItHasReceived() throws IOException {
        try (var cluster =
                TestCluster.<StateMachine>builder(Texts.MEMORY::create).build()) {
            cluster.start(1);
            cluster.start(2);
            cluster.start(3);
            write(cluster.leader(), "a");
            cluster.awaitEqualState();
            cluster.stop(cluster.node(3));
            for (int i = 0; i < 3; i++) {
                write(cluster.leader(), "missed");
                cluster.awaitEqualState();
                cluster.nodes().forEach(node -> node.snapshot().join());
            }
            PaxosNode late = cluster.start(3, node -> node.logRetainedAge(Duration.ofHours(2)));
            String text = write(late, "b");
            long received = snapshotsIn(cluster.directory(3)).getLast();
            for (int i = 0; i < 3; i++) {
                write(late, "c");
                late.snapshot().join();
            }

            PastState past = PastState.of(cluster.directory(3)).beforeSlot(lastSlotIn(text) + 1);

            assertEquals(List.of(received, received), List.of(past.firstSlot(), past.startSlot()));
            assertEquals(text, Texts.MEMORY.restore(past, home));
        }
    }
}
