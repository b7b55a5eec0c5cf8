// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.opentelemetry.api.OpenTelemetry;
import io.paxos.LogTrimmedException;
import io.paxos.NoLeaderException;
import io.paxos.NodeClosedException;
import io.paxos.OtherLogException;
import io.paxos.PaxosNode;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import io.paxos.opentelemetry.PaxosTracing;
import io.paxos.testing.TestCluster;
import java.io.DataInput;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Consumers of one log, on real nodes. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LogConsumerTest {
    private static final String STOPPED = "the consumer audit has stopped: its status() has the cause";

    private final MemoryPages pages = new MemoryPages();

    private static TestCluster<?> oneNode() {
        return TestCluster.of(1, LogConsumerTest::newMachine);
    }

    private static StateMachine newMachine() {
        return new StateMachine() {
            @Override
            public byte[] apply(Entry entry) {
                return new byte[0];
            }

            @Override
            public Snapshot snapshot() {
                return out -> {};
            }

            @Override
            public void restore(DataInput in) {}
        };
    }

    private static List<String> numbers(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(Integer::toString).toList();
    }

    private static void write(PaxosNode node, int first, int last) {
        numbers(first, last).forEach(number -> node.submitAndWait(number.getBytes(UTF_8), TIMEOUT));
    }

    /** Three snapshots trim all earlier entries that no hold covers. */
    private static void writeWithSnapshots(PaxosNode node, int first) {
        for (int number = first; number < first + 3; number++) {
            write(node, number, number);
            node.snapshot().join();
        }
    }

    private static <T extends Throwable> T failureOf(Class<T> type, CompletableFuture<?> future) {
        return assertInstanceOf(
                type, assertThrows(CompletionException.class, future::join).getCause());
    }

    private void consumeAll(PaxosNode node) {
        try (LogConsumer consumer = LogConsumer.ofLog("audit", node, pages)) {
            consumer.caughtUp().join();
        }
    }

    @Test
    void theHoldKeepsTheLogForARestartedConsumerAndThenMoves() {
        try (var cluster = oneNode()) {
            PaxosNode node = cluster.leader();
            write(node, 1, 5);
            consumeAll(node);
            Position paused = pages.position(0).orElseThrow().next();
            writeWithSnapshots(node, 6);

            consumeAll(node);

            assertEquals(numbers(1, 8), pages.texts(0));
            writeWithSnapshots(node, 9);
            eventually("the trimming", () -> node.reader().first().join().compareTo(paused) > 0);
        }
    }

    @Test
    void aStoreThatThrowsBeforeOrAfterItsCommitGetsEachEntryOnce() {
        AtomicInteger calls = new AtomicInteger();
        pages.beforeCommit = group -> failIf(calls.incrementAndGet() == 1);
        pages.afterCommit = group -> failIf(calls.get() == 2);
        PageStore unchecked = new PageStore() {
            @Override
            public Optional<ConsumerPosition> position(int group) {
                return pages.position(group);
            }

            @Override
            public void store(int group, List<Entry> entries, Optional<ConsumerPosition> old, ConsumerPosition next) {
                pages.store(group, entries, pages.position(group), next);
            }
        };
        try (var cluster = oneNode();
                LogConsumer consumer = LogConsumer.ofLog("audit", cluster.leader(), unchecked)) {
            write(cluster.leader(), 1, 3);
            consumer.caughtUp().join();
            write(cluster.leader(), 4, 6);
            consumer.caughtUp().join();

            assertEquals(numbers(1, 6), pages.texts(0));
            ConsumerStatus status = consumer.status().get(0);
            assertEquals(
                    List.of(new ConsumerStatus(0, pages.position(0), 0, status.lag(), Optional.empty(), false)),
                    List.of(status));
        }
    }

    @Test
    void losingARaceForAPageIsNoFailure() {
        CompletableFuture<LogConsumer> started = new CompletableFuture<>();
        List<Optional<Throwable>> seen = new CopyOnWriteArrayList<>();
        pages.beforeCommit = group -> seen.add(started.join().status().get(0).failure());
        pages.afterCommit = group -> failIf(true); // The consumer cannot tell this from a faster rival.
        try (var cluster = oneNode();
                LogConsumer consumer = LogConsumer.ofLog("audit", cluster.leader(), pages)) {
            started.complete(consumer);
            for (int number = 1; number <= 3; number++) {
                write(cluster.leader(), number, number);
                consumer.caughtUp().join();
            }

            assertEquals(numbers(1, 3), pages.texts(0));
            assertEquals(List.of(Optional.empty()), seen.stream().distinct().toList());
        }
    }

    private static void failIf(boolean fails) {
        if (fails) {
            throw new IllegalStateException("planted");
        }
    }

    @Test
    void theStatusShowsTheLagAndTheFailureOfAStore() {
        pages.beforeCommit = group -> failIf(true);
        try (var cluster = oneNode()) {
            write(cluster.leader(), 1, 3);
            long slots = cluster.leader().reader().end().join().slot() - 1;
            try (LogConsumer consumer = LogConsumer.ofLog("audit", cluster.leader(), pages)) {
                eventually(
                        "the failure", () -> consumer.status().get(0).failure().isPresent());
                eventually("the lag", () -> consumer.status().get(0).lag().compareTo(Duration.ofMillis(200)) > 0);

                ConsumerStatus status = consumer.status().get(0);
                assertEquals("planted", status.failure().orElseThrow().getMessage());
                assertEquals(slots, status.lagSlots());
                assertFalse(status.isStopped());
            }
        }
    }

    @Test
    void aNewConsumerRefusesATrimmedLogUntilAStartIsStored() {
        try (var cluster = oneNode()) {
            PaxosNode node = cluster.leader();
            writeWithSnapshots(node, 1);
            eventually("the trimming", () -> node.reader().first().join().slot() > 1);

            try (LogConsumer consumer = LogConsumer.ofLog("audit", node, pages)) {
                failureOf(LogTrimmedException.class, consumer.ended());
                failureOf(LogTrimmedException.class, consumer.caughtUp());
                assertTrue(consumer.status().get(0).isStopped());
            }
            pages.setPosition(
                    0,
                    new ConsumerPosition(
                            node.reader().logId().join(), node.reader().end().join()));
            write(node, 4, 5);
            consumeAll(node);

            assertEquals(numbers(4, 5), pages.texts(0));
        }
    }

    private static TestCluster<?> threeNodes() {
        return TestCluster.builder(LogConsumerTest::newMachine)
                .configure(node -> node.heartbeat(Duration.ofMillis(20)))
                .start();
    }

    /** Returns a follower that lacks the entry after the stored position. The leader's hold keeps that entry. */
    private PaxosNode followerThatSkippedEntries(TestCluster<?> cluster) {
        PaxosNode leader = cluster.leader();
        write(leader, 1, 2);
        consumeAll(leader);
        write(leader, 3, 3);
        PaxosNode follower = cluster.followers().get(0);
        writeWithSnapshots(follower, 4);
        long stored = pages.position(0).orElseThrow().next().slot();
        eventually("the trimming", () -> follower.reader().first().join().slot() > stored);
        return follower;
    }

    private static List<String> reasonsAboutConsumers(PaxosNode node) {
        return node.health().reasons().stream()
                .filter(reason -> reason.contains("consumer"))
                .toList();
    }

    /** Returns the warnings and errors of the consumer "audit" during the action. */
    private static List<String> logOf(Runnable action) {
        Logger logger = (Logger) LoggerFactory.getLogger(LogConsumer.class);
        Level level = logger.getLevel();
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        logger.addAppender(events);
        logger.setLevel(Level.WARN);
        try {
            action.run();
        } finally {
            logger.setLevel(level);
            logger.detachAppender(events);
        }
        return events.list.stream()
                .map(event -> event.getLevel() + " " + event.getFormattedMessage())
                .filter(line -> line.contains(" audit: "))
                .toList();
    }

    @Test
    void aConsumerAtAGapOfItsNodeContinuesOnceAnotherMemberHasFilledIt() {
        try (var cluster = threeNodes()) {
            PaxosNode follower = followerThatSkippedEntries(cluster);
            try (LogConsumer consumer = LogConsumer.ofLog("audit", follower, pages)) {
                failureOf(LogTrimmedException.class, consumer.caughtUp());
                assertEquals(List.of(STOPPED), reasonsAboutConsumers(follower));

                consumeAll(cluster.leader());
                write(cluster.leader(), 7, 8);

                eventually(
                        "the consumer continues",
                        () -> !consumer.status().get(0).isStopped());
                consumer.caughtUp().join();
                assertEquals(numbers(1, 8), pages.texts(0));
                assertEquals(List.of(), reasonsAboutConsumers(follower));
            }
        }
    }

    @Test
    void aGapEndsAWatchedConsumerAndReachesTheLogAndTheHealth() {
        try (var cluster = threeNodes()) {
            PaxosNode follower = followerThatSkippedEntries(cluster);

            List<String> lines = logOf(() -> {
                try (LogConsumer consumer = LogConsumer.ofLog("audit", follower, pages)) {
                    failureOf(LogTrimmedException.class, consumer.ended());
                    assertEquals(List.of(STOPPED), reasonsAboutConsumers(follower));
                }
            });

            String last = lines.get(lines.size() - 1);
            assertTrue(
                    last.matches("ERROR audit: the consumer has stopped .* To lose no entry, .* To accept the gap, .*"),
                    last);
            assertEquals(List.of(), reasonsAboutConsumers(follower));
        }
    }

    @Test
    void aConsumerOfOneNodeDoesNotWarnOfTheOtherMembers() {
        try (var cluster = threeNodes()) {
            PaxosNode node = cluster.leader();

            List<String> lines = logOf(() -> {
                try (var traced =
                        LogConsumer.ofLog("audit", PaxosTracing.traceLog(node, OpenTelemetry.noop()), pages)) {
                    traced.caughtUp().join();
                }
                try (var ofReader = LogConsumer.ofLog("audit", node.reader(), pages)) {
                    ofReader.caughtUp().join();
                }
            });

            assertEquals(
                    List.of(),
                    lines.stream().filter(line -> line.contains("hold")).toList());
        }
    }

    @Test
    void aPositionOfAnotherLogOrBeyondTheEndStopsTheConsumer() {
        try (var cluster = oneNode()) {
            PaxosNode node = cluster.leader();
            write(node, 1, 1);

            pages.setPosition(0, new ConsumerPosition(new FoundingId(1, 2), Position.FIRST));
            failureOf(
                    OtherLogException.class,
                    LogConsumer.ofLog("audit", node, pages).ended());
            pages.setPosition(0, new ConsumerPosition(node.reader().logId().join(), new Position(999, 0)));
            failureOf(
                    IllegalArgumentException.class,
                    LogConsumer.ofLog("audit", node, pages).ended());

            assertEquals(List.of(), pages.texts(0));
        }
    }

    @Test
    void aStoreThatForgetsItsPositionStopsTheConsumerAfterOnePage() {
        AtomicInteger calls = new AtomicInteger();
        PageStore forgetful = new PageStore() {
            @Override
            public Optional<ConsumerPosition> position(int group) {
                return Optional.empty();
            }

            @Override
            public void store(int group, List<Entry> entries, Optional<ConsumerPosition> old, ConsumerPosition next) {
                calls.incrementAndGet();
            }
        };
        try (var cluster = oneNode();
                LogConsumer consumer = LogConsumer.ofLog("audit", cluster.leader(), forgetful)) {
            write(cluster.leader(), 1, 1);

            String message =
                    failureOf(IllegalStateException.class, consumer.ended()).getMessage();

            assertTrue(message.startsWith("store() has returned, but position(0) does not return"), message);
            assertEquals(1, calls.get());
        }
    }

    @Test
    void twoConsumersWithOneStoreStoreEachEntryOnceWhileOneIsCutOff() {
        try (var cluster = TestCluster.builder(LogConsumerTest::newMachine)
                .configure(node -> node.heartbeat(Duration.ofMillis(20)).submitTimeout(Duration.ofSeconds(1)))
                .start()) {
            PaxosNode leader = cluster.leader();
            PaxosNode follower = cluster.followers().get(0);
            try (LogConsumer first = LogConsumer.ofLog("audit", leader, pages);
                    LogConsumer second = LogConsumer.ofLog("audit", follower, pages)) {
                write(leader, 1, 30);
                cluster.isolate(follower);
                eventually(
                        "the second consumer reports the lost leader",
                        () -> second.status()
                                .get(0)
                                .failure()
                                .filter(NoLeaderException.class::isInstance)
                                .isPresent());
                write(cluster.leader(), 31, 40);
                first.caughtUp().join();
                cluster.heal();
                write(cluster.leader(), 41, 50);
                second.caughtUp().join();
            }

            assertEquals(numbers(1, 50), pages.texts(0));
        }
    }

    @Test
    void invalidAndRunningNamesAndUnknownGroupsAreRefused() {
        try (var cluster = oneNode()) {
            PaxosNode node = cluster.leader();
            assertThrows(IllegalArgumentException.class, () -> LogConsumer.ofLog("a/b", node, pages));
            try (LogConsumer consumer = LogConsumer.ofLog("audit", node, pages)) {
                assertEquals(
                        "a consumer named audit already runs here; close it first, or choose another name",
                        assertThrows(IllegalStateException.class, () -> LogConsumer.ofLog("audit", node, pages))
                                .getMessage());
                assertEquals(
                        "consumer audit has no group 1; one log is group 0",
                        failureOf(IllegalArgumentException.class, consumer.reached(1, Position.FIRST))
                                .getMessage());
            }
        }
    }

    @Test
    void theEndWaitsForTheStoreWhichMayCloseItsConsumer() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        try (var cluster = oneNode()) {
            CompletableFuture<LogConsumer> started = new CompletableFuture<>();
            pages.beforeCommit = group -> {
                started.join().close();
                closed.complete(null);
                release.join();
            };
            write(cluster.leader(), 1, 1);
            LogConsumer consumer = LogConsumer.ofLog("audit", cluster.leader(), pages);
            started.complete(consumer);
            CompletableFuture<Void> waiting = consumer.reached(0, new Position(999, 0));

            closed.join();
            assertFalse(consumer.ended().isDone());
            release.complete(null);
            consumer.close();

            assertEquals(numbers(1, 1), pages.texts(0));
            consumer.ended().join();
            assertEquals(
                    "consumer audit is closed",
                    failureOf(IllegalStateException.class, waiting).getMessage());
        }
    }

    @Test
    void theConsumerEndsWithItsNode() {
        try (var cluster = oneNode();
                LogConsumer consumer = LogConsumer.ofLog("audit", cluster.leader(), pages)) {
            consumer.caughtUp().join();

            cluster.stop(cluster.leader());

            failureOf(NodeClosedException.class, consumer.ended());
        }
    }
}
