// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.BackupListener;
import io.paxos.CommandTooLargeException;
import io.paxos.Echo;
import io.paxos.Internals;
import io.paxos.InvalidCommandException;
import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.NoLeaderException;
import io.paxos.NodeBuilder;
import io.paxos.NodeClosedException;
import io.paxos.OtherLogException;
import io.paxos.Outcome;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.ReadRefusedException;
import io.paxos.ReadTimedOutException;
import io.paxos.ReplicatedLog;
import io.paxos.Watch;
import io.paxos.internal.facade.node.NodeLogReader;
import io.paxos.model.Position;
import io.paxos.testing.TestHostCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each test keeps group 1 on the hosts 1 to 3 at first, so host 4 must relay. */
@Tag("slow")
@Timeout(120)
class RelayedLogTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static TestHostCluster<Echo> start(Consumer<NodeBuilder> settings) {
        TestHostCluster<Echo> cluster = TestHostCluster.<Echo>builder(group -> new Echo())
                .hosts(4)
                .groups(1)
                .configure(host ->
                        host.eachReplica(node -> node.submitTimeout(TIMEOUT)).eachReplica(settings))
                .start();
        cluster.move(1, 1, 2, 3);
        return cluster;
    }

    private static long submit(ReplicatedLog log, String command) {
        return Echo.countOf(log.submitAndWait(command.getBytes(UTF_8), TIMEOUT));
    }

    @Test
    void commandsTakeEffectOnceAndInOrderAcrossMovesAndAKilledHost() {
        try (var cluster = start(node -> {})) {
            ReplicatedLog log = cluster.host(4).forKey("any");
            List<CompletableFuture<byte[]>> results = new CopyOnWriteArrayList<>();
            AtomicBoolean isWriting = new AtomicBoolean(true);
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
                while (isWriting.get()) {
                    List<CompletableFuture<byte[]>> batch = log.submitAll(Collections.nCopies(5, new byte[0]));
                    results.addAll(batch);
                    batch.get(0).join();
                }
            });
            cluster.move(1, 2, 3, 4);
            cluster.move(1, 1, 2, 3);
            cluster.kill(cluster.hostOf(cluster.leader(1)));
            int before = results.size();
            cluster.await("commands succeed after the kill", () -> results.size() > before + 20 || writer.isDone());
            isWriting.set(false);
            writer.join();

            assertEquals(
                    LongStream.rangeClosed(1, results.size()).boxed().toList(),
                    results.stream().map(result -> Echo.countOf(result.join())).toList());
        }
    }

    @Test
    void badInputGetsAClearRefusalWithAndWithoutAnOwnReplica() throws InterruptedException {
        try (var cluster = start(node -> node.batchBytesMax(4_096))) {
            for (PaxosHost<Echo> host : List.of(cluster.host(1), cluster.host(4))) {
                ReplicatedLog log = host.log(1);
                var invalid = assertThrows(InvalidCommandException.class, () -> submit(log, "invalid"));
                assertThrows(CommandTooLargeException.class, () -> submit(log, " ".repeat(5_000)));
                var unknown = assertThrows(InvalidCommandException.class, () -> submit(host.log(77), "a"));
                var threw = assertThrows(
                        ReadRefusedException.class,
                        () -> log.queryAndWait(ReadLevel.LOCAL, "throw".getBytes(UTF_8), TIMEOUT));
                assertThrows(
                        ReadRefusedException.class, () -> host.log(77).reader().readAndWait(Position.FIRST, TIMEOUT));
                assertThrows(
                        IllegalArgumentException.class, () -> log.reader().readAndWait(new Position(999, 0), TIMEOUT));
                assertThrows(IllegalArgumentException.class, () -> host.log(0));

                assertTrue(invalid.getMessage().contains("that word is not allowed"), invalid.getMessage());
                assertEquals("group 77 does not exist; it was deleted, or never created", unknown.getMessage());
                assertTrue(threw.getMessage().contains("no such query"), threw.getMessage());
                assertEquals(
                        submit(log, ""),
                        Echo.countOf(log.queryAndWait(ReadLevel.LINEARIZABLE, new byte[0], TIMEOUT)
                                .value()));
            }
        }
    }

    /** The session stays with the leader, while one silent read sends the later ones to a follower. */
    @Test
    void weakReadsSeeTheHostsOwnCommandsOnAnotherReplica() {
        try (var cluster = start(node -> {})) {
            ReplicatedLog log = cluster.host(4).forKey("any");
            submit(log, "");
            CompletableFuture<Void> resume = new CompletableFuture<>();
            var _ = cluster.leader(1).node().read(ReadLevel.LOCAL, resume::join);
            try {
                log.query(ReadLevel.atLeast(1), new byte[0]).join();
            } finally {
                resume.complete(null);
            }

            for (int round = 0; round < 40; round++) {
                ReadLevel level = round % 2 == 0 ? ReadLevel.LOCAL : ReadLevel.notOlderThan(Duration.ofHours(1));
                long count = submit(log, "");
                assertEquals(
                        count, Echo.countOf(log.query(level, new byte[0]).join().value()));
            }
        }
    }

    @Test
    void aHostThatKnowsNoGroupsYetRefusesKeysAsTransient() {
        try (var cluster = TestHostCluster.<Echo>builder(group -> new Echo())
                .hosts(3)
                .groups(1)
                .build()) {
            PaxosHost<Echo> alone = cluster.start(1);

            assertThrows(NoLeaderException.class, () -> alone.forKey("any"));
        }
    }

    @Test
    void aNewGroupWorksAtOnceOnEveryHostAndADeletedOneRefuses() {
        try (var cluster = start(node -> {})) {
            cluster.host(1).createGroupIfAbsent(9, TIMEOUT).join();
            assertEquals(1, submit(cluster.host(4).log(9), "a"));
            assertEquals(List.of(1, 9), cluster.host(2).groupNumbers().join());

            cluster.host(4).deleteGroup(9, TIMEOUT).join();
            assertThrows(
                    InvalidCommandException.class, () -> submit(cluster.host(4).log(9), "b"));
        }
    }

    @Test
    void aReaderGetsEventsLargerThanAFrameAndHoldsTheLogOnAllReplicas() {
        try (var cluster = start(node -> node.logRetainedBytes(0))) {
            ReplicatedLog log = cluster.host(4).log(1);
            String large = "x".repeat(900_000);
            Position from = log.reader().end().join();
            cluster.await(
                    "all replicas have the hold",
                    () -> log.reader().hold("test", from).join().missed().isEmpty());
            Stream.of("a b", large, large, "c").forEach(command -> submit(log, command));
            cluster.host(1)
                    .group(1)
                    .orElseThrow()
                    .node()
                    .reader()
                    .release("test")
                    .join();
            for (int round = 0; round < 3; round++) {
                submit(log, "");
                Stream.of(1, 2, 3).forEach(host -> {
                    PaxosNode node = cluster.host(host).group(1).orElseThrow().node();
                    node.reader().end().thenCompose(end -> node.snapshot()).join();
                });
            }

            assertEquals(List.of("a", "b", large, large, "c"), Echo.eventsFrom(from, log.reader()));
            assertEquals(
                    List.of("a", "b", large, large, "c"),
                    Echo.eventsFrom(from, cluster.host(1).log(1).reader()));
            assertTrue(log.reader().first().join().compareTo(from) <= 0);
            assertEquals(
                    cluster.host(1).layout().group(1).orElseThrow().founding(),
                    log.reader().logId().join());
        }
    }

    @Test
    void aHoldReachesTheReplicaThatAMoveAdds() {
        try (var cluster = start(node -> {})) {
            LogReader reader = cluster.host(4).log(1).reader();
            reader.hold("test", reader.end().join()).join();
            cluster.move(1, 2, 3, 4);

            PaxosNode added = cluster.host(4).group(1).orElseThrow().node();
            cluster.await(
                    "the new replica has the hold",
                    () -> !Internals.runtimeOf(added).status().log().holds().isEmpty());
        }
    }

    @Test
    void aRestoreEndsTheReaderAndCommandsReachTheNewLog() throws IOException, InterruptedException {
        try (var cluster = start(node -> {})) {
            ReplicatedLog log = cluster.host(4).log(1);
            LogReader reader = log.reader();
            submit(log, "a");
            reader.end().join();
            Path backup = cluster.directory(1).resolveSibling("backup");
            cluster.host(1).backup(backup);
            cluster.host(1).restoreGroup(1, backup, new BackupListener() {}, TIMEOUT);
            cluster.awaitSettled();

            assertEquals(2, submit(log, "b"));
            assertThrows(OtherLogException.class, () -> reader.readAndWait(Position.FIRST, Duration.ZERO));
            assertEquals(List.of("b"), Echo.eventsFrom(log.reader().first().join(), log.reader()));
        }
    }

    @Test
    void finishedCommandsAndCancelledReadsReleaseTheirCapacity() {
        try (var cluster = TestHostCluster.<Echo>builder(group -> new Echo())
                .hosts(1)
                .groups(1)
                .configure(host -> host.backlogBytesMax(16 << 20))
                .start()) {
            ReplicatedLog log = cluster.host(1).log(1);
            for (int i = 1; i <= 20; i++) {
                assertEquals(i, Echo.countOf(log.submitAndWait(new byte[900_000], TIMEOUT)));
            }
            Position end = log.reader().end().join();
            for (int i = 0; i < 2 * NodeLogReader.READS_MAX; i++) {
                CompletableFuture<LogPage> read = log.reader().read(end, TIMEOUT);
                log.query(ReadLevel.LOCAL, new byte[0]).join(); // The read has reached the replica.
                assertTrue(read.cancel(false));
            }
            LogReader ofReplica = cluster.replica(1).node().reader();
            log.query(ReadLevel.LOCAL, new byte[0]).join();
            assertEquals(List.of(), ofReplica.read(end, Duration.ZERO).join().entries());
        }
    }

    @Test
    void aWatchFollowsItsGroupAndEndsWithItsHost() throws InterruptedException {
        try (var cluster = start(node -> {})) {
            ReplicatedLog log = cluster.host(4).log(1);
            BlockingQueue<Long> counts = new LinkedBlockingQueue<>();
            Watch watch = log.watch(new byte[0], result -> counts.add(Echo.countOf(result.value())));
            assertEquals(0, counts.take());
            submit(log, "");
            assertEquals(1, counts.take());
            cluster.kill(cluster.hostOf(cluster.leader(1)));
            submit(log, "");
            assertEquals(2, counts.take());

            cluster.stop(cluster.host(4));
            watch.ended().join();
            assertThrows(NodeClosedException.class, () -> submit(log, ""));
        }
    }

    @Test
    void aHostThatIsCutOffClaimsNothing() throws InterruptedException {
        try (var cluster = start(node -> {})) {
            ReplicatedLog log = cluster.host(4).log(1);
            submit(log, "");
            cluster.isolate(cluster.host(4));
            Duration brief = Duration.ofMillis(300);

            var failure = assertThrows(
                    ReadTimedOutException.class, () -> log.queryAndWait(ReadLevel.LOCAL, new byte[0], brief));
            var unknown = (Outcome.Refused) cluster.host(4).log(77).executeAndWait(new byte[0], brief);
            Outcome outcome = log.executeAndWait(new byte[0], brief);
            cluster.heal();
            if (outcome instanceof Outcome.Unknown open) {
                outcome = log.ask(open.token().orElseThrow(), TIMEOUT).join();
            }

            assertTrue(failure.getMessage().contains("n1 (it is unreachable)"), failure.getMessage());
            assertEquals(Outcome.Reason.NO_LEADER, unknown.reason());
            assertEquals(outcome instanceof Outcome.Done ? 3 : 2, submit(log, ""));
        }
    }
}
