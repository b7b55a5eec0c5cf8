// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.CommandCounter.MEMORY;
import static io.paxos.CommandCounter.VALUE;
import static io.paxos.CounterCalls.add;
import static io.paxos.CounterCalls.awaitCount;
import static io.paxos.CounterCalls.awaitFailure;
import static io.paxos.CounterCalls.awaitReason;
import static io.paxos.CounterCalls.countOf;
import static io.paxos.CounterCalls.refusalOf;
import static io.paxos.CounterCalls.rejectionOf;
import static io.paxos.CounterCalls.send;
import static io.paxos.CounterCalls.submitAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With no setting, a restart offers the skip of a command that the state machine cannot undo. */
@Tag("slow")
class FailedAgainTest {

    private final CountDownLatch endOfHangs = new CountDownLatch(1);
    private final AtomicInteger hangs = new AtomicInteger();

    @AfterEach
    void endHangs() {
        endOfHangs.countDown();
    }

    @Test
    void theNodesStopOnceAndOneRequestThenSkipsASeries() {
        try (var cluster = TestCluster.of(3, MEMORY::faulty)) {
            add(cluster.leader(), "a");
            for (PaxosNode node : cluster.nodes()) {
                assertEquals(1, countOf(node));
            }
            var _ = submitAll(cluster.leader(), List.of("b", "bad", "bad", "c"));
            stopAtFailureAndStartAgain(cluster);
            PaxosNode node = cluster.node(2);
            awaitReason(cluster, node, "All voters have failed there");
            FailedCommand failed = node.failedCommand().orElseThrow();

            node.skipCommandSeries(failed.position(), failed.checksum()).join();

            for (var result : submitAll(cluster.node(1), Collections.nCopies(15, "bad again"))) {
                assertTrue(rejectionOf(result).endsWith("cannot handle bad again"));
            }
            awaitCount(cluster, 3);
        }
    }

    /** A node that has stopped before it knew the command as chosen fails there for the first time after its start. */
    private static void stopAtFailureAndStartAgain(TestCluster<?> cluster) {
        cluster.await("all nodes wait", () -> {
            for (int number = 1; number <= 3; number++) {
                if (cluster.node(number).needsOperator()) {
                    cluster.restart(cluster.node(number));
                }
            }
            return IntStream.rangeClosed(1, 3)
                    .allMatch(number -> cluster.node(number).failedCommand().isPresent());
        });
    }

    @Test
    void aNodeWhoseCorrectedBuildHasPassedTheFailureStopsAtTheNextOne() throws InterruptedException {
        try (var cluster = TestCluster.of(1, MEMORY::faulty)) {
            var first = send(cluster.node(1), "bad");
            String advice = cluster.node(1).awaitEnd().reason();
            assertTrue(advice.contains("start all members again as they are"), advice);
            PaxosNode node = cluster.restart(cluster.node(1), () -> MEMORY.create("worse"::equals));
            awaitCount(cluster, 1);

            var second = send(node, "worse");

            assertEquals(
                    "cannot handle worse", node.awaitEnd().cause().orElseThrow().getMessage());
            assertInstanceOf(Outcome.Unknown.class, first.join());
            assertInstanceOf(Outcome.Unknown.class, second.join());
        }
    }

    private boolean hangsAtBad(String command) {
        if (command.equals("bad")) {
            hangs.incrementAndGet();
            while (endOfHangs.getCount() > 0) {
                try {
                    endOfHangs.await();
                } catch (InterruptedException ignored) {
                    // An endless loop does not notice an interrupt either.
                }
            }
        }
        return false;
    }

    @Test
    void aCommandThatHangsIsOfferedAfterRestartsAndNeedsForce() {
        try (var cluster = TestCluster.of(1, () -> VALUE.create(this::hangsAtBad))) {
            add(cluster.node(1), "a");
            var _ = submitAll(cluster.node(1), List.of("b", "bad", "c"));
            for (int start = 1; start <= 3; start++) {
                int expected = start;
                cluster.await("the command hangs", () -> hangs.get() == expected);
                assertEquals(Optional.empty(), cluster.node(1).failedCommand());
                cluster.restart(cluster.node(1));
            }
            PaxosNode node = cluster.node(1);
            FailedCommand failed = awaitFailure(cluster, List.of(node));
            awaitReason(cluster, node, failed.checksum() + " --force`");
            assertEquals("bad", Codec.STRING.decode(failed.commands().get(0)));
            assertTrue(refusalOf(node.skipCommand(failed.position(), failed.checksum()))
                    .endsWith("Only --force or forceSkipCommand takes that risk"));

            node.forceSkipCommand(failed.position(), failed.checksum()).join();

            awaitCount(cluster, 3);
            assertEquals(3, hangs.get());
        }
    }
}
