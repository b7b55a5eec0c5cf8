// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.LogReaders.TIMEOUT;
import static io.paxos.LogReaders.failureOf;
import static io.paxos.LogReaders.numbers;
import static io.paxos.LogReaders.read;
import static io.paxos.LogReaders.texts;
import static io.paxos.LogReaders.write;
import static io.paxos.LogReaders.writeWithSnapshots;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.LogReaders.Forgetful;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.facade.node.NodeLogReader;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(60)
class LogReaderTest {

    private static List<String> describe(List<Entry> entries) {
        return entries.stream().map(Entry::toString).toList();
    }

    @Test
    void everyMemberReturnsTheEntriesThatTheStateMachineGot() {
        List<Entry> applied = new CopyOnWriteArrayList<>();
        AtomicInteger machines = new AtomicInteger();
        Supplier<StateMachine> firstRecords = () -> machines.getAndIncrement() > 0
                ? new Forgetful()
                : entry -> {
                    applied.add(entry);
                    return new byte[0];
                };
        try (var cluster = TestCluster.builder(firstRecords).learners(1).start()) {
            write(cluster.leader(), 1, 3_000);
            cluster.await("the first machine has applied all commands", () -> applied.size() == 3_000);

            for (PaxosNode node : cluster.nodes()) {
                assertEquals(describe(applied), describe(read(node, Position.FIRST)));
                assertEquals(
                        numbers(1_234, 3_000),
                        texts(read(node, applied.get(1_233).position())));
                int pageEntries = node.reader()
                        .read(Position.FIRST, Duration.ZERO)
                        .join()
                        .entries()
                        .size();
                assertTrue(pageEntries <= 1_048, pageEntries + " entries of 1,000 bytes exceed a page");
            }
        }
    }

    @Test
    void aReadAtTheEndWaitsForAnEntryAndPassesInternalCommands() throws Exception {
        try (var cluster = TestCluster.of(3, Forgetful::new)) {
            LogReader reader = cluster.followers().get(0).reader();
            LogPage idle = reader.readAndWait(Position.FIRST, Duration.ofMillis(20));
            assertEquals(List.of(), idle.entries());
            assertEquals(new Position(idle.appliedSlot() + 1, 0), idle.next());
            assertTrue(idle.appliedSlot() > 0);

            CompletableFuture<LogPage> waiting = reader.read(idle.next(), TIMEOUT);
            cluster.restart(cluster.followers().get(1)).awaitReady(TIMEOUT);
            reader.end().join();
            assertFalse(waiting.isDone());
            write(cluster.leader(), 1, 1);
            assertEquals(numbers(1, 1), texts(waiting.join().entries()));
        }
    }

    @Test
    void aTrimmedPositionNamesTheFirstReadableOne() {
        try (var cluster = TestCluster.of(1, Forgetful::new)) {
            writeWithSnapshots(cluster, 1, 30);
            LogReader reader = cluster.leader().reader();

            var trimmed = failureOf(LogTrimmedException.class, reader.read(Position.FIRST, TIMEOUT));
            assertEquals(reader.first().join(), trimmed.first());
            assertTrue(trimmed.getMessage()
                    .startsWith("position 1:0 is trimmed on n1; the log begins at " + trimmed.first()));
            assertEquals(numbers(21, 30), texts(read(cluster.leader(), trimmed.first())));
            Position before = new Position(trimmed.first().slot() - 1, 0);
            failureOf(LogTrimmedException.class, reader.read(before, TIMEOUT));
            failureOf(LogTrimmedException.class, reader.hold("late", before));
        }
    }

    @Test
    void aPositionBeyondTheEndIsRefused() {
        try (var cluster = TestCluster.of(1, Forgetful::new)) {
            LogReader reader = cluster.leader().reader();
            Position end = reader.end().join();

            for (long slot : new long[] {end.slot() + 1, 1L << 62}) {
                var refused = failureOf(IllegalArgumentException.class, reader.read(new Position(slot, 0), TIMEOUT));
                assertTrue(refused.getMessage().contains("is beyond the end of the log, which is " + end));
            }
            assertThrows(
                    IllegalArgumentException.class,
                    () -> reader.read(end, Duration.ofMillis(-1)).join());
            assertThrows(
                    IllegalArgumentException.class,
                    () -> reader.hold("two words", end).join());
        }
    }

    @Test
    void aNodeWithoutALeaderServesItsEntriesButNoEmptyPage() {
        try (var cluster = TestCluster.of(3, Forgetful::new)) {
            PaxosNode follower = cluster.followers().get(0);
            write(follower, 1, 2);
            cluster.isolate(follower);
            cluster.await(
                    "the follower loses its leader", () -> follower.leader().isEmpty());

            LogPage page = follower.reader().read(Position.FIRST, Duration.ZERO).join();
            assertEquals(numbers(1, 2), texts(page.entries()));
            failureOf(NoLeaderException.class, follower.reader().read(page.next(), Duration.ofMillis(10)));

            write(cluster.leader(), 3, 3);
            write(cluster.leader(), 4, 4);
            Position ahead = read(cluster.leader(), Position.FIRST).get(3).position();
            CompletableFuture<LogPage> lagging = follower.reader().read(ahead, TIMEOUT);
            cluster.heal();
            assertEquals(numbers(4, 4), texts(lagging.join().entries()));
        }
    }

    @Test
    void openReadsAreLimitedAndEndWhenCancelledOrWithTheNode() {
        try (var cluster = TestCluster.of(1, Forgetful::new)) {
            LogReader reader = cluster.leader().reader();
            Position end = reader.end().join();
            List<CompletableFuture<LogPage>> reads = Stream.generate(() -> reader.read(end, Duration.ofDays(1)))
                    .limit(NodeLogReader.READS_MAX)
                    .toList();
            failureOf(OverloadedException.class, reader.read(end, Duration.ZERO));

            reads.get(0).cancel(false);
            cluster.await(
                    "the cancelled read has ended",
                    () -> reader.read(end, Duration.ZERO)
                            .handle((page, thrown) -> thrown == null)
                            .join());

            cluster.stop(cluster.leader());
            failureOf(NodeClosedException.class, reads.get(1));
            failureOf(NodeClosedException.class, reader.first());
        }
    }

    @Test
    void theIdOfAnotherLogIsRefused() {
        try (var cluster = TestCluster.of(3, Forgetful::new)) {
            FoundingId id = cluster.leader().reader().logId().join();
            assertEquals(DetailedStatus.of(cluster.leader().status()).founding(), id);
            LogReader reader = cluster.followers().get(0).reader();
            reader.requireLog(FoundingId.parse(id.toString())).join();
            FoundingId other = new FoundingId(id.high() + 1, id.low());
            assertFalse(LogReader.canRetry(failureOf(OtherLogException.class, reader.requireLog(other))));
        }
    }

    @Test
    void aPositionInsideAFutureSlotIsRefused() {
        try (var cluster = TestCluster.of(1, Forgetful::new)) {
            write(cluster.leader(), 1, 1);
            LogReader reader = cluster.leader().reader();
            Position inside = new Position(reader.end().join().slot(), 5);
            failureOf(IllegalArgumentException.class, reader.read(inside, Duration.ZERO));
            failureOf(IllegalArgumentException.class, reader.read(inside, Duration.ofDays(1)));
        }
    }

    @Test
    void aHoldBeyondTheEndIsRefusedAndChangesNothing() {
        try (var cluster = TestCluster.of(1, Forgetful::new)) {
            write(cluster.leader(), 1, 1);
            LogReader reader = cluster.leader().reader();
            Position end = reader.end().join();
            reader.hold("audit", end).join();
            for (Position beyond : List.of(new Position(end.slot(), 1), new Position(end.slot() + 1_000, 0))) {
                failureOf(IllegalArgumentException.class, reader.hold("audit", beyond));
            }
            writeWithSnapshots(cluster, 2, 41);
            assertEquals(numbers(2, 41), texts(read(cluster.leader(), end)));
        }
    }

    @Test
    void aLaggingNodeSetsAHoldUnlessALaterCallReplacesIt() {
        try (var cluster = TestCluster.of(3, Forgetful::new)) {
            PaxosNode follower = cluster.followers().get(0);
            cluster.isolate(follower);
            write(cluster.leader(), 1, 1);
            Position end = cluster.leader().reader().end().join();
            CompletableFuture<HoldResult> kept = follower.reader().hold("kept", end);
            CompletableFuture<HoldResult> replaced = follower.reader().hold("released", end);
            follower.reader().release("released").join();
            cluster.heal();
            failureOf(ReadTimedOutException.class, replaced);
            assertEquals(2, kept.join().missed().size());
            cluster.await(
                    "only one hold",
                    () -> DetailedStatus.of(follower.status()).holds().equals(List.of("kept")));
        }
    }

    @Test
    void abandonedReadsFreeTheirCapacityAtOnce() throws Exception {
        try (var cluster = TestCluster.of(1, Forgetful::new)) {
            write(cluster.leader(), 1, 1);
            LogReader reader = cluster.leader().reader();
            Position end = reader.end().join();
            for (int i = 0; i < 2 * NodeLogReader.READS_MAX; i++) {
                assertTrue(reader.read(end, Duration.ofDays(1)).completeExceptionally(new TimeoutException()));
            }
            assertEquals(
                    numbers(1, 1),
                    texts(reader.readAndWait(Position.FIRST, TIMEOUT).entries()));
        }
    }

    @Test
    void aStoppedNodeEndsTheRetries() {
        try (var cluster = TestCluster.of(1, Forgetful::new)) {
            LogReader reader = cluster.leader().reader();
            cluster.stop(cluster.leader());
            assertFalse(LogReader.canRetry(assertThrows(CompletionException.class, reader.first()::join)));
            assertFalse(LogReader.canRetry(
                    assertThrows(NodeClosedException.class, () -> reader.readAndWait(Position.FIRST, TIMEOUT))));
            assertTrue(LogReader.canRetry(new CompletionException(new NoLeaderException("no leader"))));
        }
    }
}
