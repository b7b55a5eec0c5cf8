// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.MembershipChange;
import io.paxos.NodeClosedException;
import io.paxos.NodeFailedException;
import io.paxos.OverloadedException;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.Watch;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Sums;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class NodeWatchTest {

    private final BlockingQueue<Long> answers = new LinkedBlockingQueue<>();

    private Watch watch(PaxosNode node, String divisor) {
        return Sums.CODECS.on(node).watch(divisor, answer -> answers.add(answer.value()));
    }

    private long nextAnswer() throws InterruptedException {
        return answers.poll(30, TimeUnit.SECONDS);
    }

    private static Throwable endOf(Watch watch) throws Exception {
        return watch.ended().handle((done, failure) -> failure).get(30, TimeUnit.SECONDS);
    }

    @Test
    void theFirstAnswerIsLinearizableAndOnlyChangesFollow() throws Exception {
        try (var cluster = TestCluster.of(3, Sums::machine)) {
            PaxosNode follower = cluster.followers().get(0);
            var sums = Sums.CODECS.on(cluster.leader());
            cluster.isolate(follower);
            sums.submit(10L).join();

            Watch watch = watch(follower, "10");
            cluster.await(
                    "the follower loses its leader", () -> follower.leader().isEmpty());
            assertFalse(watch.isConnected());
            cluster.heal();

            assertEquals(1, nextAnswer());
            cluster.await("the watch is connected", watch::isConnected);
            sums.submit(1L).join();
            follower.query(ReadLevel.LINEARIZABLE, Codec.STRING.encode("1")).join();
            sums.submit(9L).join();
            assertEquals(2, nextAnswer());
            cluster.stop(follower);
            assertNull(endOf(watch));
            assertNull(endOf(watch(follower, "1")));
        }
    }

    @Test
    void aBlockedListenerDelaysNoCommandAndThenSeesTheLastState() throws Exception {
        try (var cluster = TestCluster.of(1, Sums::machine)) {
            var sums = Sums.CODECS.on(cluster.leader());
            CompletableFuture<Boolean> released = new CompletableFuture<>();
            sums.watch("1", answer -> {
                answers.add(answer.value());
                released.join();
            });
            assertEquals(0, nextAnswer());

            LongStream.range(0, 50).forEach(i -> sums.submit(1L).join());
            released.complete(true);

            cluster.await("the last state arrives", () -> answers.contains(50L));
        }
    }

    @Test
    void aWatchEndsIfItsQueryThrowsOrItsNodeFails() throws Exception {
        try (var cluster = TestCluster.of(1, Sums::machine)) {
            PaxosNode node = cluster.leader();
            assertInstanceOf(ArithmeticException.class, endOf(watch(node, "0")));
            Watch healthy = watch(node, "1");

            var _ = node.read(ReadLevel.LOCAL, () -> {
                throw new AssertionError("stops the node");
            });

            assertInstanceOf(NodeFailedException.class, endOf(healthy));
        }
    }

    @Test
    void aWatchOfARemovedNodeEnds() throws Exception {
        try (var cluster = TestCluster.of(3, Sums::machine)) {
            PaxosNode node = cluster.followers().get(0);
            Watch watch = watch(node, "1");
            var change = MembershipChange.from(node.status().membership())
                    .remove(node.status().node());

            cluster.leader().changeMembership(change, Duration.ofSeconds(30)).join();

            assertInstanceOf(NodeClosedException.class, endOf(watch));
        }
    }

    @Test
    void aClosedWatchFreesItsPlace() throws Exception {
        try (var cluster = TestCluster.of(1, Sums::machine)) {
            PaxosNode node = cluster.leader();
            List<Watch> watches = Stream.generate(() -> watch(node, "1"))
                    .limit(NodeWatch.WATCHES_MAX)
                    .toList();
            assertInstanceOf(OverloadedException.class, endOf(watch(node, "1")));

            watches.get(0).close();

            cluster.await("a new watch is served", watch(node, "1")::isConnected);
        }
    }

    @Test
    void anAnsweredWatchIsNotConnectedWhileItsNodeKnowsNoLeader() {
        try (var cluster = TestCluster.of(3, Sums::machine)) {
            PaxosNode follower = cluster.followers().get(0);
            Watch watch = watch(follower, "1");
            cluster.await("the watch is connected", watch::isConnected);

            cluster.isolate(follower);

            cluster.await("the watch is disconnected", () -> !watch.isConnected());
            assertFalse(watch.ended().isDone());
        }
    }

    @Test
    void aWatchFreesItsPlaceBeforeItReportsItsEnd() {
        try (var cluster = TestCluster.of(1, Sums::machine)) {
            PaxosNode node = cluster.leader();
            List<Watch> watches = Stream.generate(() -> watch(node, "1"))
                    .limit(NodeWatch.WATCHES_MAX)
                    .toList();
            CompletableFuture<Watch> successor = watches.get(0).ended().thenApply(done -> watch(node, "1"));

            watches.get(0).close();

            assertFalse(successor.join().ended().isDone());
        }
    }

    @Test
    void theNodeKeepsNoReferenceToAClosedWatch() throws Exception {
        try (var cluster = TestCluster.of(1, Sums::machine)) {
            WeakReference<Watch> closed = openAndClose(cluster.leader());
            cluster.await("the watch is unreachable", () -> {
                System.gc();
                return closed.get() == null;
            });
        }
    }

    private WeakReference<Watch> openAndClose(PaxosNode node) throws InterruptedException {
        try (Watch watch = node.watch(Codec.STRING.encode("1"), answer -> answers.add(0L))) {
            nextAnswer();
            return new WeakReference<>(watch);
        }
    }
}
