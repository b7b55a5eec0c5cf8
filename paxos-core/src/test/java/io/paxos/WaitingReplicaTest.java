// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.CommandCounter.MEMORY;
import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.FailedCommand.Policy;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What operators and applications see of a replica whose state machine has thrown. */
@Tag("slow")
@Timeout(120)
class WaitingReplicaTest {
    private static final byte[] BAD = Codec.STRING.encode("bad");
    private static final byte[] GOOD = Codec.STRING.encode("good");

    @TempDir
    Path root;

    /** What the host has reported while it created a state machine. A restart ends that report soon afterwards. */
    private final List<String> reportsAtStart = new CopyOnWriteArrayList<>();

    private TestHostCluster<StateMachine> oneHost(Supplier<StateMachine> machines) {
        AtomicReference<PaxosHost<?>> started = new AtomicReference<>();
        return TestHostCluster.builder(group -> {
                    Optional.ofNullable(started.get())
                            .ifPresent(host ->
                                    reportsAtStart.addAll(host.failedGroups().values()));
                    return machines.get();
                })
                .hosts(1)
                .groups(1)
                .onStart(started::set)
                .build();
    }

    private void assertReportEnded(String ending) {
        assertTrue(reportsAtStart.stream().anyMatch(report -> report.endsWith(ending)), reportsAtStart::toString);
    }

    private static String awaitFailure(PaxosHost<?> host, String text) {
        eventually(text, () -> host.failedGroups().getOrDefault(1, "").contains(text));
        return host.failedGroups().getOrDefault(1, "");
    }

    private static void skip(PaxosNode node) {
        FailedCommand failed = node.failedCommand().orElseThrow();
        node.skipCommand(failed.position(), failed.checksum()).join();
    }

    /** After an error of the JVM, a store does not undo the command. So the cluster does not skip it by itself. */
    private static StateMachine storeThatCannotUndo() {
        return CommandCounter.SQLITE.create(command -> {
            if (command.equals("bad")) {
                throw new InternalError("cannot handle bad");
            }
            return false;
        });
    }

    /** Has no snapshots. */
    private static StateMachine stateless() {
        StateMachine faulty = MEMORY.faulty();
        return entry -> faulty.apply(entry);
    }

    @Test
    void aWaitingGroupCountsAsFailedAndItsMoveContinuesAfterTheSkip() {
        AtomicInteger tasks = new AtomicInteger();
        try (var cluster = TestHostCluster.<StateMachine>builder(group -> MEMORY.faulty())
                .groups(1)
                .start()) {
            PaxosHost<?> added = cluster.add();
            cluster.move(1, 1, 2, 3);
            PaxosHost<?> host = cluster.host(1);
            PaxosNode node = host.group(1).orElseThrow().node();
            for (int number = 1; number <= 3; number++) {
                var _ = cluster.host(number).group(1).orElseThrow().node().whileLeading(leadership -> {
                    tasks.incrementAndGet();
                    return tasks::decrementAndGet;
                });
            }
            eventually("the task runs", () -> tasks.get() == 1);
            CompletableFuture<Outcome> relayed = added.log(1).execute(BAD, Duration.ofMinutes(1));

            assertFalse(awaitFailure(host, "All voters have failed there").contains("away"));
            assertEquals(Set.of(1), host.waitingGroups().keySet());
            assertEquals(List.of(), host.groups());
            eventually(
                    "the layout",
                    () -> added.layout().failedGroupsOn(host.node()).equals(List.of(1)));
            eventually("the task stops", () -> tasks.get() == 0);
            assertInstanceOf(
                    IllegalStateException.class,
                    assertThrows(CompletionException.class, node.snapshot()::join)
                            .getCause());
            assertThrows(IOException.class, () -> host.backup(root));
            assertThrows(
                    CompletionException.class,
                    () -> added.log(1)
                            .query(ReadLevel.LINEARIZABLE, GOOD, Duration.ofMillis(200))
                            .join());
            host.replaceHost(new NodeId(2), TIMEOUT).join();
            host.moveGroup(1, List.of(new NodeId(1), new NodeId(2), added.node()), TIMEOUT)
                    .join();
            var settled = CompletableFuture.runAsync(() ->
                    eventually("the move", () -> host.layout().pendingWork().isEmpty()));
            assertThrows(TimeoutException.class, () -> settled.get(1, TimeUnit.SECONDS));

            skip(node);

            assertInstanceOf(Outcome.Refused.class, relayed.join());
            settled.join();
            eventually(
                    "no failure",
                    () -> host.failedGroups().isEmpty()
                            && added.layout().failedGroupsOn(host.node()).isEmpty());
            eventually(
                    "the task runs again",
                    () -> tasks.get() == 1
                            || added.group(1).orElseThrow().node().isLeader());
            assertEquals(1, Codec.LONG.decode(added.log(1).submitAndWait(GOOD, TIMEOUT)));
        }
    }

    @Test
    @Tag("thorough")
    void hostsWhoseReplicasWaitUseTheOneThatHasApplied() {
        try (var cluster = TestHostCluster.<StateMachine>builder(group -> MEMORY.faulty())
                .groups(1)
                .build()) {
            PaxosHost<?> working = cluster.start(1, group -> MEMORY.corrected(), builder -> {});
            cluster.startAll().move(1, 2, 1, 3);
            eventually(
                    "n2 leads",
                    () -> cluster.host(2).group(1).orElseThrow().node().isLeader());
            assertEquals(1, Codec.LONG.decode(working.log(1).submitAndWait(BAD, TIMEOUT)));
            awaitFailure(cluster.host(2), "[n1] has applied the command");
            awaitFailure(cluster.host(3), "[n1] has applied the command");

            ReplicatedLog log = cluster.host(3).log(1);
            assertEquals(2, Codec.LONG.decode(log.submitAndWait(GOOD, TIMEOUT)));
            assertEquals(
                    2,
                    Codec.LONG.decode(log.query(ReadLevel.LINEARIZABLE, GOOD, TIMEOUT)
                            .join()
                            .value()));
        }
    }

    @Test
    void aReplicaThatFailsAloneIsBypassedAndReplaced() {
        try (var cluster = TestHostCluster.<StateMachine>builder(group -> MEMORY.corrected())
                .groups(1)
                .start()) {
            List<StateMachine> machines = new ArrayList<>(List.of(MEMORY.faulty()));
            PaxosHost<?> odd = cluster.restart(
                    cluster.host(3), group -> machines.isEmpty() ? MEMORY.corrected() : machines.remove(0));
            odd.awaitReady(TIMEOUT);

            assertEquals(1, Codec.LONG.decode(odd.log(1).submitAndWait(BAD, TIMEOUT)));

            awaitFailure(odd, "away and run host replace n3");
            assertEquals(Map.of(), odd.waitingGroups());
            cluster.host(1).replaceHost(odd.node(), TIMEOUT).join();
            eventually(
                    "the new replica",
                    () -> odd.failedGroups().isEmpty() && odd.group(1).isPresent());
        }
    }

    @Test
    void aReplicaWithAListenerStopsAndItsHostAdvisesNoMove() {
        CompletableFuture<String> reported = new CompletableFuture<>();
        NodeListener listener = new NodeListener() {
            @Override
            public void failed(String reason, Throwable cause) {
                reported.complete(reason + " | " + cause.getMessage());
            }
        };
        try (var cluster = oneHost(MEMORY::faulty)) {
            PaxosHost<?> host = cluster.start(1, builder -> builder.eachReplica(replica -> replica.listener(listener)));
            host.awaitReady(TIMEOUT);
            var _ = host.log(1).execute(BAD);

            assertTrue(
                    reported.join().matches(".*: java.lang.ArithmeticException\\. .* \\| cannot handle bad"),
                    reported::join);
            String reason = awaitFailure(host, " --group 1`");
            assertTrue(reason.endsWith("Fix the cause and restart n1"), reason);
        }
    }

    @Test
    @Tag("thorough")
    void aReplicaWithAStoreIsTriedAgainBeforeItWaits() {
        try (var cluster = oneHost(WaitingReplicaTest::storeThatCannotUndo)) {
            PaxosHost<?> host = cluster.start(1);
            host.awaitReady(TIMEOUT);
            var result = host.log(1).execute(BAD, TIMEOUT);

            awaitFailure(host, "All voters have failed there");
            assertReportEnded("Keep the directory if other hosts fail there too. The host tries again");
            skip(host.waitingGroups().get(1));

            assertInstanceOf(Outcome.Refused.class, result.join());
            assertEquals(1, Codec.LONG.decode(host.log(1).submitAndWait(GOOD, TIMEOUT)));
        }
    }

    @Test
    @Tag("thorough")
    void aMemberThatHasAppliedASkippedCommandNeedsAnOperator() throws InterruptedException {
        try (var cluster = TestCluster.builder(MEMORY::faulty)
                .voters(1)
                .learners(1)
                .configure(node -> node.onFailedCommand(Policy.WAIT))
                .start()) {
            PaxosNode voter = cluster.node(1);
            PaxosNode learner = cluster.restart(cluster.node(2), MEMORY::corrected);
            learner.awaitReady(TIMEOUT);
            var _ = voter.execute(BAD);
            eventually("the failure", () -> voter.failedCommand().isPresent());
            FailedCommand failed = voter.failedCommand().orElseThrow();
            eventually(
                    "the learner applies",
                    () -> learner.status().applied() >= failed.position().slot());

            voter.forceSkipCommand(failed.position(), failed.checksum()).join();

            assertTrue(learner.awaitEnd().reason().contains("which the cluster has skipped"));
            assertTrue(learner.needsOperator());
            PaxosNode restarted = cluster.restart(learner);
            restarted.awaitReady(TIMEOUT);
            assertEquals(1, Codec.LONG.decode(restarted.submitAndWait(GOOD, TIMEOUT)));
        }
    }

    @Test
    void aStoreThatHasAppliedASkippedCommandNamesItsOwnRepair() throws Exception {
        try (var cluster = TestCluster.builder(CommandCounter.SQLITE::faulty)
                .voters(1)
                .learners(1)
                .start()) {
            PaxosNode voter = cluster.node(1);
            PaxosNode learner = cluster.restart(cluster.node(2), CommandCounter.SQLITE::corrected);
            learner.awaitReady(TIMEOUT);
            assertEquals(1, Codec.LONG.decode(learner.submitAndWait(BAD, TIMEOUT)));
            cluster.stop(learner);
            eventually("the failure", () -> voter.failedCommand().isPresent());
            FailedCommand failed = voter.failedCommand().orElseThrow();
            voter.forceSkipCommand(failed.position(), failed.checksum()).join();

            String reason = cluster.start(2).awaitEnd().reason();
            assertTrue(reason.contains("Move store/current away and start the node"), reason);
            cluster.stop(cluster.node(2));
            Files.move(
                    cluster.directory(2).resolve("store/current"),
                    cluster.directory(2).resolveSibling("moved"));

            PaxosNode repaired = cluster.start(2);
            repaired.awaitReady(TIMEOUT);
            assertEquals(1, Codec.LONG.decode(repaired.submitAndWait(GOOD, TIMEOUT)));
        }
    }

    @Test
    void aHostRestartsAReplicaWithoutSnapshotsAfterASkip() {
        try (var cluster = oneHost(WaitingReplicaTest::stateless)) {
            PaxosHost<?> host = cluster.start(1);
            host.awaitReady(TIMEOUT);
            var _ = host.log(1).execute(BAD);
            awaitFailure(host, "All voters have failed there");

            skip(host.waitingGroups().get(1));

            assertEquals(1, Codec.LONG.decode(host.log(1).submitAndWait(GOOD, TIMEOUT)));
            assertReportEnded("continues without the command. The host tries again");
        }
    }

    @Test
    void aNodeWithoutSnapshotsNeedsOnlyARestartAfterASkip() throws InterruptedException {
        try (var cluster = TestCluster.builder(WaitingReplicaTest::stateless)
                .voters(1)
                .configure(node -> node.onFailedCommand(Policy.WAIT))
                .start()) {
            PaxosNode node = cluster.node(1);
            var _ = node.execute(BAD);
            eventually("the failure", () -> node.failedCommand().isPresent());
            assertFalse(node.needsOperator());

            skip(node);

            assertTrue(node.awaitEnd().failed());
            assertFalse(node.needsOperator());
            PaxosNode restarted = cluster.restart(node);
            restarted.awaitReady(TIMEOUT);
            assertEquals(1, Codec.LONG.decode(restarted.submitAndWait(GOOD, TIMEOUT)));
        }
    }
}
