// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.RunningServers;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(60)
class EventsTest {

    /** Keeps its commits at a kill, so a restart does not apply their commands again. */
    private static final class EchoStore extends SumStore {
        EchoStore() {
            keepsCommits = true;
        }

        @Override
        public byte[] apply(Entry entry) {
            Echo.emitWords(entry);
            return super.apply(entry);
        }
    }

    private static <M extends StateMachine> TestCluster<M> start(int voters, Supplier<M> machines) {
        return TestCluster.<M>builder(machines)
                .voters(voters)
                .configure(node -> node.logRetainedBytes(1 << 30))
                .start();
    }

    private static void submit(PaxosNode node, String... commands) {
        Stream.of(commands)
                .forEach(command -> node.submit(command.getBytes(UTF_8)).join());
    }

    private static List<Path> eventFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().startsWith("events-"))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void everyReplicaHasEachEventOnceAcrossSnapshotsAndRestarts() {
        for (Supplier<StateMachine> machines : List.<Supplier<StateMachine>>of(Echo::new, EchoStore::new)) {
            try (var cluster = start(3, machines)) {
                submit(cluster.leader(), "a b", "", "c");
                cluster.nodes()
                        .forEach(node -> node.reader()
                                .end()
                                .thenCompose(end -> node.snapshot())
                                .join());
                submit(cluster.leader(), "d");
                cluster.nodes().forEach(node -> node.reader().end().join());
                cluster.nodes().forEach(cluster::kill);
                cluster.startAll();
                submit(cluster.leader(), "e f");

                for (PaxosNode node : cluster.nodes()) {
                    assertEquals(List.of("a", "b", "c", "d", "e", "f"), Echo.eventsFrom(Position.FIRST, node.reader()));
                }
            }
        }
    }

    @Test
    void aMachineWithoutEventsWritesNoFileAndTheReleasedIndex() throws IOException {
        try (var cluster = start(1, Echo::new)) {
            submit(cluster.leader(), "", "");
            cluster.leader().snapshot().join();

            assertEquals(List.of(), eventFiles(cluster.directory(1)));
            assertEquals(1, Files.readAllBytes(cluster.directory(1).resolve("log-index"))[9]);
        }
    }

    @Test
    void aLostFileTrimsTheLogInsteadOfHidingItsEvents() throws IOException {
        try (var cluster = start(1, Echo::new)) {
            submit(cluster.leader(), "a");
            cluster.leader().snapshot().join();
            submit(cluster.leader(), "b");
            cluster.leader().snapshot().join();
            cluster.stop(cluster.leader());
            Files.delete(eventFiles(cluster.directory(1)).get(0));
            LogReader reader = cluster.startAll().leader().reader();

            var trimmed =
                    assertThrows(LogTrimmedException.class, () -> reader.readAndWait(Position.FIRST, Duration.ZERO));
            assertEquals(List.of("b"), Echo.eventsFrom(trimmed.first(), reader));
            assertEquals(trimmed.first(), reader.first().join());
        }
    }

    @Test
    void aPageThatItsEventsCutShortSkipsNoEntry() {
        StateMachine amplifier = entry -> {
            entry.emit(new byte[600_000]);
            return new byte[0];
        };
        try (var cluster = start(1, () -> amplifier)) {
            cluster.leader().submitAll(Collections.nCopies(5, new byte[0])).forEach(CompletableFuture::join);

            assertEquals(
                    5,
                    Echo.eventsFrom(Position.FIRST, cluster.leader().reader()).size());
        }
    }

    @Test
    void aDamagedFileFailsTheReadAndNamesTheRemedy() throws IOException {
        try (var cluster = start(1, Echo::new)) {
            submit(cluster.leader(), "abc");
            cluster.leader().snapshot().join();
            Path file = eventFiles(cluster.directory(1)).get(0);
            flipBit(file);

            var failure = assertThrows(
                    ReadTimedOutException.class,
                    () -> cluster.leader().reader().readAndWait(Position.FIRST, Duration.ZERO));
            assertTrue(failure.getMessage().contains("read from another node"), failure.getMessage());
            assertTrue(reportsDamage(cluster.leader()), cluster.leader().health()::toString);

            PaxosNode restarted = cluster.restart(cluster.leader());
            cluster.await("the start finds the damage without a reader", () -> reportsDamage(restarted));

            flipBit(file);
            assertEquals(
                    List.of("abc"),
                    Echo.eventsFrom(Position.FIRST, cluster.leader().reader()));
            assertFalse(reportsDamage(restarted));
        }
    }

    private static void flipBit(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 5] ^= 1;
        Files.write(file, bytes);
    }

    private static boolean reportsDamage(PaxosServer server) {
        return server.health().reasons().stream()
                .anyMatch(reason -> reason.contains("events are damaged here (events-"));
    }

    @Test
    void aReplicaWithDamagedEventsCoversNoHold() throws IOException, InterruptedException {
        try (var cluster =
                TestHostCluster.builder(group -> new Echo()).hosts(1).groups(1).start()) {
            PaxosHost<Echo> host = cluster.host(1);
            PaxosNode replica = host.group(1).orElseThrow().node();
            replica.reader().hold("audit", Position.FIRST).join();
            submit(replica, "abc");
            long slot = replica.reader()
                    .readAndWait(Position.FIRST, Duration.ZERO)
                    .entries()
                    .get(0)
                    .position()
                    .slot();
            replica.snapshot().join();
            flipBit(eventFiles(RunningServers.of(replica).configuration().directory())
                    .get(0));

            assertThrows(
                    ReadTimedOutException.class, () -> replica.reader().readAndWait(Position.FIRST, Duration.ZERO));
            assertTrue(reportsDamage(host), host.health()::toString);
            cluster.await(
                    "the placement knows that the replica serves only later slots",
                    () -> Internals.runtimeOf(host)
                                    .placement()
                                    .replicaOf(1, host.node())
                                    .holds()
                                    .firstSlot()
                            == slot + 1);
        }
    }

    @Test
    void largeEventsCauseSnapshotsAndAreDeletedWithTheirLog() {
        StateMachine amplifier = new StateMachine() {
            @Override
            public byte[] apply(Entry entry) {
                entry.emit(new byte[100_000]);
                return new byte[0];
            }

            @Override
            public Snapshot snapshot() {
                return out -> {};
            }
        };
        try (var cluster = TestCluster.builder(() -> amplifier)
                .voters(1)
                .configure(node -> node.snapshotEveryBytes(200_000).logRetainedBytes(0))
                .start()) {
            submit(cluster.leader(), "first");
            cluster.await("the first file is deleted", () -> {
                submit(cluster.leader(), "more");
                return cluster.leader().reader().first().join().slot() > 10;
            });

            cluster.await("at most the files of three snapshots remain", () -> {
                try {
                    return eventFiles(cluster.directory(1)).size() <= 3;
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            });
            assertTrue(cluster.leader().status().applied() < 200, "the commands alone are too small for a snapshot");
        }
    }

    @Test
    void aNodeWithOtherEventsStopsEvenIfItsDigestAgrees() {
        AtomicInteger instances = new AtomicInteger();
        Supplier<StateMachine> machines = () -> {
            byte[] event = {(byte) (instances.incrementAndGet() == 3 ? 1 : 0)};
            return new StateMachine() {
                @Override
                public byte[] apply(Entry entry) {
                    entry.emit(event);
                    return new byte[0];
                }

                @Override
                public OptionalLong digest() {
                    return OptionalLong.of(7);
                }

                @Override
                public int release() {
                    return 1;
                }
            };
        };
        try (var cluster = start(3, machines)) {
            cluster.await("the third node stops", () -> {
                var _ = cluster.node(1).execute(new byte[0]).join();
                return !cluster.node(3).health().isLive();
            });
            assertEquals(2, cluster.nodes().size());
        }
    }

    @Test
    void anOversizedOrLateEventIsRefused() {
        Entry entry = new Entry(Position.FIRST, 0, SessionId.NONE, new byte[0]);
        entry.emit(new byte[Entry.EVENT_BYTES_MAX - 8]);
        var refusal = assertThrows(IllegalArgumentException.class, () -> entry.emit(new byte[1]));
        entry.emit(new byte[0]);
        assertTrue(refusal.getMessage().contains("above the limit of 4194304"), refusal.getMessage());
        assertEquals(2, entry.events().size());

        AtomicReference<Entry> kept = new AtomicReference<>();
        StateMachine keeper = applied -> {
            kept.set(applied);
            return new byte[0];
        };
        try (var cluster = start(1, () -> keeper)) {
            submit(cluster.leader(), "a");
            assertThrows(IllegalStateException.class, () -> kept.get().emit(new byte[1]));
        }
    }
}
