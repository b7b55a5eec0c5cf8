// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Releases on real nodes without {@code automaticReleaseMax}. */
@Tag("slow")
class DefaultReleaseTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final Codecs<Long, Long, Long, Long> CODECS =
            new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG);

    /** A command is the release that it needs. It adds to the state, and returns the sum. */
    private static ValueMachine<Long, Long, Long, Long, Long> counter(int release, ToLongFunction<Entry> step) {
        return ValueMachine.of(CODECS, 0L, Codec.LONG, (sum, command, entry) -> {
                    long next = sum + step.applyAsLong(entry);
                    return new Transition<>(next, next);
                })
                .withRelease(release, Long::intValue);
    }

    private static Supplier<StateMachine> counters(int release) {
        return () -> counter(release, entry -> 1);
    }

    private static long submit(PaxosNode node, long release) {
        return Codec.LONG.decode(node.submitAndWait(Codec.LONG.encode(release), WAIT));
    }

    private static Path reportsOf(TestCluster<?> cluster, int node) {
        return cluster.directory(node).resolve("releases");
    }

    private static void awaitAllReports(TestCluster<?> cluster) {
        for (PaxosNode node : cluster.nodes()) {
            cluster.await(
                    "all reports",
                    () -> node.status().membership().members().stream()
                            .allMatch(member -> member.release().isPresent()));
        }
    }

    @Test
    void aReleaseThatAllHaveReportedStaysUsableAfterARestartWhileAMemberIsDown() {
        for (int release : List.of(1, 2)) {
            try (TestCluster<StateMachine> cluster = TestCluster.of(3, counters(release))) {
                awaitAllReports(cluster);
                cluster.stop(cluster.node(3));

                assertEquals(1, submit(cluster.restart(cluster.node(1)), release));
            }
        }
    }

    @Test
    void aMemberThatHasNeverHadTheReleaseHoldsItBackWhileItIsDown() {
        try (TestCluster<StateMachine> cluster = TestCluster.of(3, counters(1))) {
            awaitAllReports(cluster);
            cluster.stop(cluster.node(3));
            cluster.restart(cluster.node(2), counters(2));
            PaxosNode node = cluster.restart(cluster.node(1), counters(2));

            var refusal = assertThrows(InvalidCommandException.class, () -> submit(node, 2));

            assertTrue(refusal.getMessage().contains("[n3]"), refusal::getMessage);
            assertEquals(1, submit(node, 1));
        }
    }

    /** Older libraries have left such a log: it has commands of release 2, but no rise and no stored reports. */
    @Test
    void theCommandsInTheLogShowTheReleaseOfAMemberThatHasNeverReported() throws IOException {
        try (TestCluster<StateMachine> cluster =
                TestCluster.of(3, () -> counter(2, entry -> 1).withRelease(2, command -> 1))) {
            assertEquals(1, submit(cluster.node(1), 2));
            cluster.stop(cluster.node(3));
            cluster.stop(cluster.node(1));
            Files.deleteIfExists(reportsOf(cluster, 1));

            PaxosNode node = cluster.start(1, counters(2).get(), builder -> {});
            assertEquals(2, submit(node, 2));
            assertEquals(2, node.agreedRelease().join());

            node.snapshot().join();
            assertEquals(3, submit(cluster.restart(node, counters(2)), 2));
        }
    }

    @Test
    void damagedReportsAreIgnoredAndReplaced() throws IOException {
        try (TestCluster<StateMachine> cluster = TestCluster.of(3, counters(2))) {
            cluster.stop(cluster.node(1));
            Files.writeString(reportsOf(cluster, 1), "damaged");
            cluster.start(1);
            awaitAllReports(cluster);
            cluster.stop(cluster.node(3));

            assertEquals(1, submit(cluster.restart(cluster.node(1)), 2));
        }
    }

    @Test
    void aRollbackIsPossibleUntilTheFirstNewCommandAndRefusedAfterwards() throws Exception {
        try (TestCluster<StateMachine> cluster = TestCluster.of(3, counters(2))) {
            assertEquals(1, submit(cluster.node(1), 1));
            assertEquals(2, submit(cluster.restart(cluster.node(3), counters(1)), 1));
            assertEquals(3, submit(cluster.restart(cluster.node(3), counters(2)), 2));
            cluster.stop(cluster.node(3));

            PaxosNode old = cluster.start(3, counter(1, entry -> 1), builder -> {});

            assertTrue(old.awaitEnd().reason().contains("has release 1, but the cluster has agreed on release 2"));
            assertTrue(old.needsOperator());
            cluster.kill(old);
            assertEquals(4, submit(cluster.start(3), 2));
        }
    }

    @Test
    void aChangedResultWaitsForTheConfirmationThatTheHealthAsksFor() {
        try (TestCluster<StateMachine> cluster = TestCluster.of(3, () -> counter(2, Entry::agreedRelease))) {
            PaxosNode node = cluster.node(1);
            assertEquals(1, submit(node, 1));
            List<String> due = List.of("a confirmation is due: all members run release 2, but the agreed release is 1."
                    + " Call confirmRelease or run `confirm 2` once you need no rollback."
                    + " The first command that needs the release confirms it too");
            cluster.await("the advice", () -> node.health().reasons().equals(due));
            assertTrue(node.health().isReady());

            node.confirmRelease(2, WAIT).join();

            assertEquals(3, submit(node, 1));
            cluster.await("no reason", () -> node.health().reasons().isEmpty());
        }
    }

    @Test
    void noSnapshotInTheOldFormatLosesAnAcknowledgedWrite() {
        // Release 1 had no sum.
        Supplier<StateMachine> machines =
                () -> counter(2, entry -> 1).withSnapshotsBefore(2, sum -> Codec.LONG.encode(0L));
        try (TestCluster<StateMachine> cluster = TestCluster.of(1, machines)) {
            assertEquals(1, submit(cluster.node(1), 2));
            cluster.node(1).snapshot().join();

            assertEquals(2, submit(cluster.restart(cluster.node(1)), 2));
        }
    }

    @Test
    void theStartReleasesEachCaptureThatItTakes() {
        var open = new AtomicInteger();
        var machine = new StateMachine() {
            @Override
            public byte[] apply(Entry entry) {
                return entry.command();
            }

            @Override
            public int release() {
                return 2;
            }

            @Override
            public Snapshot snapshot(int agreedRelease) {
                open.incrementAndGet();
                return out -> open.decrementAndGet();
            }
        };
        try (var cluster = TestCluster.of(1, () -> machine)) {
            assertTrue(cluster.leader().health().isReady());
            assertEquals(0, open.get());
        }
    }

    @Test
    void theRebuildAfterASkipRepeatsEachCommandAtItsRelease() {
        Supplier<StateMachine> machines = () -> counter(
                        2,
                        entry -> Codec.LONG.decode(entry.command()) == 0
                                ? List.<Long>of().iterator().next()
                                : 10L * entry.agreedRelease())
                .withSnapshotsBefore(2, Codec.LONG::encode);
        try (TestCluster<StateMachine> cluster = TestCluster.builder(machines)
                .voters(1)
                .configure(node -> node.onFailedCommand(FailedCommand.Policy.SKIP))
                .start()) {
            PaxosNode node = cluster.node(1);
            assertEquals(10, submit(node, 1));
            assertEquals(30, submit(node, 2));

            assertThrows(PaxosException.class, () -> submit(node, 0));

            assertEquals(50, submit(node, 2));
        }
    }
}
