// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member joins real nodes whose state machines are saturated. */
@Tag("slow")
class SlowJoinTest {
    private static final int CLIENTS = 32;

    private final AtomicInteger answers = new AtomicInteger();
    private volatile boolean isLoaded = true;

    private static final class Sleeper implements StateMachine {
        private volatile long millis;

        Sleeper(long millis) {
            this.millis = millis;
        }

        @Override
        public byte[] apply(Entry entry) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
            return new byte[0];
        }
    }

    private void keepWriting(PaxosNode node) {
        if (isLoaded) {
            var _ = node.submit(new byte[100]).thenRun(() -> {
                answers.incrementAndGet();
                keepWriting(node);
            });
        }
    }

    private static boolean showsDelay(PaxosNode node) {
        boolean isMetered = node.metrics().all().stream()
                .anyMatch(metric -> metric.key().equals("paxos.join.delay") && metric.value() > 0);
        return isMetered
                && node.health().reasons().stream().anyMatch(reason -> reason.matches("n4 waits .* holds writes .*"));
    }

    @Test
    void leaderShowsTheDelayUntilTheMemberVotes(@TempDir Path root) {
        try (var cluster =
                TestCluster.builder(() -> new Sleeper(20)).directory(root).start()) {
            PaxosNode leader = cluster.leader();
            for (int i = 0; i < CLIENTS; i++) {
                keepWriting(leader);
            }
            cluster.await("the log has some work", () -> answers.get() >= 300);
            var slower = new Sleeper(27);
            cluster.start(4, slower, node -> {});
            var change = MembershipChange.from(leader.status().membership()).add(new NodeId(4));
            CompletableFuture<MembershipOutcome> outcome = leader.changeMembership(change, Duration.ofMinutes(2));

            cluster.await("the delay is shown", () -> cluster.nodes().stream().anyMatch(SlowJoinTest::showsDelay));

            slower.millis = 0;
            assertInstanceOf(MembershipOutcome.Done.class, outcome.join());
            cluster.await("the delay has ended", () -> cluster.nodes().stream().noneMatch(SlowJoinTest::showsDelay));
            isLoaded = false;
        }
    }
}
