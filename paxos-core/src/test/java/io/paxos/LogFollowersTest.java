// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.LogReaders.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.LogReaders.Forgetful;
import io.paxos.internal.facade.node.FollowerReads;
import io.paxos.internal.facade.node.NodeLogReader;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(60)
class LogFollowersTest {
    private final ScriptedLogReader scripted = new ScriptedLogReader();
    private final LogFollowers followers = new LogFollowers(scripted::read, Runnable::run);

    private static RecordingSubscriber<Entry> subscribe(Flow.Publisher<Entry> publisher, long demand) {
        var subscriber = new RecordingSubscriber<Entry>(entry -> (int) entry.command()[0]);
        publisher.subscribe(subscriber);
        if (demand > 0) {
            subscriber.subscription().request(demand);
        }
        return subscriber;
    }

    private static Position at(long slot) {
        return new Position(slot, 0);
    }

    @Test
    void subscribersAtOnePositionWaitWithOneRead() throws Exception {
        var first = subscribe(followers.follow(at(1)), 1);
        subscribe(followers.follow(at(1)), 1);
        subscribe(followers.follow(at(1)), 1);
        scripted.awaitRead(at(1)).complete(new LogPage(List.of(), at(3), 2));
        CompletableFuture<LogPage> shared = scripted.awaitRead(at(3));
        assertEquals(0, scripted.newReads());

        first.subscription().cancel();
        shared.completeExceptionally(new NoLeaderException("no leader"));
        assertFalse(scripted.awaitRead(at(3)).isDone());
    }

    @Test
    void subscribersStillShareOneReadAfterItsOwnerHasCancelled() throws Exception {
        var first = subscribe(followers.follow(at(1)), 1);
        subscribe(followers.follow(at(1)), 1);
        subscribe(followers.follow(at(1)), 1);
        CompletableFuture<LogPage> cancelled = scripted.awaitRead(at(1));

        first.subscription().cancel();

        assertTrue(cancelled.isCancelled());
        assertEquals(1, scripted.newReads());
    }

    @Test
    void readsBeyondTheLimitWaitInTheOrderOfTheirArrival() throws Exception {
        LongStream.rangeClosed(1, 18).forEach(slot -> subscribe(followers.follow(at(slot)), 1));
        assertEquals(FollowerReads.OPEN_MAX, scripted.newReads());
        scripted.awaitRead(at(1)).complete(new LogPage(List.of(), at(99), 98));
        for (int slot = 2; slot <= 18; slot++) {
            scripted.awaitRead(at(slot)).completeExceptionally(new IllegalArgumentException("beyond the end"));
        }
        assertFalse(scripted.awaitRead(at(99)).isDone());
    }

    @Test
    void manySubscribersAndOtherReadsDoNotStarveEachOther() throws Exception {
        try (var cluster = TestCluster.of(1, Forgetful::new)) {
            LogReader reader = cluster.leader().reader();
            Position end = reader.end().join();
            var subscribers = Stream.generate(() -> subscribe(reader.follow(end), Long.MAX_VALUE))
                    .limit(2 * NodeLogReader.READS_MAX)
                    .toList();
            var waiting = Stream.generate(() -> reader.read(end, Duration.ofDays(1)))
                    .limit(NodeLogReader.READS_MAX)
                    .toList();
            assertTrue(waiting.stream().noneMatch(CompletableFuture::isDone));

            cluster.leader().submitAndWait(new byte[] {1}, TIMEOUT);
            cluster.leader().submitAndWait(new byte[] {2}, TIMEOUT);
            cluster.await("both entries", () -> subscribers.stream()
                    .allMatch(subscriber -> subscriber.signals().equals(List.of(1, 2))));
        }
    }

    @Test
    void aClosedNodeEndsSubscribersWithoutDemand() {
        try (var cluster = TestCluster.of(1, Forgetful::new)) {
            Flow.Publisher<Entry> publisher = cluster.leader().reader().follow(Position.FIRST);
            var before = subscribe(publisher, 0);
            cluster.stop(cluster.leader());
            cluster.await("the signal", () -> !before.signals().isEmpty());

            assertInstanceOf(NodeClosedException.class, before.signals().get(0));
            assertEquals(before.signals(), subscribe(publisher, 0).signals());
        }
    }

    @Test
    void aFailedNodeEndsSubscribersWithoutDemand() {
        try (var cluster = TestCluster.of(1, () -> (StateMachine) entry -> {
            throw new IllegalStateException("a bug");
        })) {
            PaxosNode node = cluster.leader();
            var subscriber = subscribe(node.reader().follow(Position.FIRST), 0);
            node.execute(new byte[1]).join();
            Eventually.eventually("the signal", () -> !subscriber.signals().isEmpty());

            assertInstanceOf(NodeFailedException.class, subscriber.signals().get(0));
            cluster.stop(node);
        }
    }
}
