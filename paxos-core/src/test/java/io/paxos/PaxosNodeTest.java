// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.RecordingMachine.bytes;
import static io.paxos.RecordingMachine.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class PaxosNodeTest {
    @TempDir
    Path directory;

    // ---- the whole path -------------------------------------------------------------------------------------

    @Test
    void aSingleNodeAppliesWhatIsSubmittedAndRemembersItAcrossARestart() {
        try (var cluster = TestCluster.of(1, RecordingMachine::new)) {
            assertEquals("1", text(cluster.node(1).submitAndWait(bytes("a"), TIMEOUT)));
            assertEquals("2", text(cluster.node(1).submitAndWait(bytes("b"), TIMEOUT)));
            cluster.restart(cluster.node(1)).awaitReady(TIMEOUT);
            assertEquals(List.of("a", "b"), cluster.machine(cluster.node(1)).applied());
            assertEquals("3", text(cluster.node(1).submitAndWait(bytes("c"), TIMEOUT)));
            assertEquals(2, DetailedStatus.of(cluster.node(1).status()).boot());
        }
    }

    @Test
    void clusterContinuesWithoutItsLeaderAndAgreesAfterItReturns() throws Exception {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            for (int number = 1; number <= 3; number++) {
                cluster.node(number).submitAndWait(bytes("from n" + number), TIMEOUT);
            }
            PaxosNode leader = cluster.leader();
            cluster.stop(leader);
            PaxosNode other = cluster.nodes().get(0);
            for (int i = 0; i < 20; i++) {
                other.submitAndWait(bytes("without " + i), TIMEOUT);
            }
            PaxosNode returned = cluster.restart(leader);
            returned.awaitReady(TIMEOUT);
            returned.submitAndWait(bytes("back"), TIMEOUT);
            for (int number = 1; number <= 3; number++) {
                RecordingMachine machine = cluster.machine(cluster.node(number));
                eventually(
                        "all 24 commands are applied", () -> machine.applied().size() == 24);
                assertEquals(cluster.machine(returned).applied(), machine.applied());
            }
        }
    }

    @Test
    void everythingSubmittedIsAppliedOnceAndInTheOrderOfItsSubmitter() throws Exception {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            List<CompletableFuture<byte[]>> results = new ArrayList<>();
            for (int i = 0; i < 3_000; i++) {
                results.add(cluster.node(1 + i % 3).submit(bytes(i % 3 + ":" + i)));
            }
            for (CompletableFuture<byte[]> result : results) {
                result.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            }
            for (int number = 1; number <= 3; number++) {
                RecordingMachine machine = cluster.machine(cluster.node(number));
                eventually("all are applied", () -> machine.applied().size() == 3_000);
                for (int submitter = 0; submitter < 3; submitter++) {
                    String prefix = submitter + ":";
                    List<String> expected = IntStream.iterate(submitter, i -> i < 3_000, i -> i + 3)
                            .mapToObj(i -> prefix + i)
                            .toList();
                    assertEquals(
                            expected,
                            machine.applied().stream()
                                    .filter(command -> command.startsWith(prefix))
                                    .toList());
                }
            }
            eventually(
                    "all capacity is released",
                    () -> DetailedStatus.of(cluster.node(1).status()).submittedCommands() == 0);
            assertEquals(0, DetailedStatus.of(cluster.node(1).status()).submittedBytes());
        }
    }

    @Test
    void allNodesStopOneAfterAnotherAndNothingIsLost() {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            for (int round = 0; round < 3; round++) {
                for (int number = 1; number <= 3; number++) {
                    cluster.stop(cluster.node(number));
                    int other = number == 1 ? 2 : 1;
                    cluster.node(other).submitAndWait(bytes("r" + round + "n" + number), TIMEOUT);
                    cluster.start(number).awaitReady(TIMEOUT);
                }
            }
            for (int number = 1; number <= 3; number++) {
                RecordingMachine machine = cluster.machine(cluster.node(number));
                eventually("all 9 commands are applied", () -> machine.applied().size() == 9);
                assertEquals(
                        List.of("r0n1", "r0n2", "r0n3", "r1n1", "r1n2", "r1n3", "r2n1", "r2n2", "r2n3"),
                        machine.applied());
            }
        }
    }

    // ---- leadership -----------------------------------------------------------------------------------------

    @Test
    void leadershipMovesToTheTargetWhileCommandsContinue() throws Exception {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            PaxosNode leader = cluster.leader();
            leader.submitAndWait(bytes("before"), TIMEOUT);
            NodeId target = cluster.followers().get(1).status().node();
            List<CompletableFuture<byte[]>> meanwhile = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                meanwhile.add(cluster.node(1 + i % 3).submit(bytes("c" + i), TIMEOUT));
            }
            CompletableFuture<NodeId> transfer = leader.transferLeadership(target);
            assertEquals(target, transfer.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
            for (CompletableFuture<byte[]> each : meanwhile) {
                each.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            }
            // A node's status can be up to one tick old.
            eventually(
                    "the target leads", () -> cluster.leader().status().node().equals(target));

            NodeId next =
                    cluster.node(target.number()).transferLeadership().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            assertFalse(next.equals(target));
            assertEquals("102", text(cluster.node(1).submitAndWait(bytes("after"), TIMEOUT)));
        }
    }

    @Test
    void transferFromANonLeaderOrToAnUnusableTargetIsRefused() {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            PaxosNode leader = cluster.leader();
            List<PaxosNode> followers = cluster.followers();
            PaxosNode other = followers.get(0);
            NodeId third = followers.get(1).status().node();
            assertEquals("no transfer: this node does not lead", refusal(other.transferLeadership(third)));
            assertThrows(
                    IllegalArgumentException.class,
                    () -> leader.transferLeadership(leader.status().node()));
            assertThrows(IllegalArgumentException.class, () -> leader.transferLeadership(new NodeId(4)));
            cluster.stop(followers.get(1));
            eventually(
                    "the third is missed",
                    () -> refusal(cluster.leader().transferLeadership(third)).contains("is unreachable"));
            other.submitAndWait(bytes("still there"), TIMEOUT);
            cluster.stop(leader);
            assertEquals("no transfer: the node has ended", refusal(leader.transferLeadership()));
        }
    }

    /** Returns the reason why a transfer was refused, or an empty string if it succeeded. */
    private static String refusal(CompletableFuture<NodeId> transfer) {
        try {
            transfer.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return "";
        } catch (ExecutionException refused) {
            return assertInstanceOf(IllegalStateException.class, refused.getCause())
                    .getMessage();
        } catch (InterruptedException | TimeoutException never) {
            throw new AssertionError(never);
        }
    }

    // ---- a state machine with a bug -------------------------------------------------------------------------

    /** If the failure occurs on one node, it stops and the others continue. */
    @Test
    void aStateMachineThatThrowsOnOneNodeStopsThatNodeOnly() throws Exception {
        CountDownLatch failed = new CountDownLatch(1);
        HookedMachine buggy = new HookedMachine();
        buggy.onApply = HookedMachine.throwing(new IllegalStateException("a bug on n1 only"));
        try (var cluster = TestCluster.builder(HookedMachine::new).build()) {
            PaxosNode victim = cluster.start(
                    1,
                    buggy,
                    builder -> builder.listener(new NodeListener() {
                        @Override
                        public void failed(String reason, Throwable cause) {
                            failed.countDown();
                        }
                    }));
            cluster.start(2);
            cluster.start(3);
            victim.awaitReady(TIMEOUT);
            CompletableFuture<byte[]> poison = victim.submit(bytes("poison"));
            ExecutionException failure = assertThrows(ExecutionException.class, () -> poison.get(30, TimeUnit.SECONDS));
            NodeFailedException nodeFailed = assertInstanceOf(NodeFailedException.class, failure.getCause());
            assertTrue(nodeFailed.mayHaveBeenApplied());
            assertEquals("a bug on n1 only", nodeFailed.getCause().getMessage());
            assertTrue(failed.await(30, TimeUnit.SECONDS));
            assertFalse(victim.health().isLive());
            assertFalse(victim.status().isReady());
            assertThrows(NodeFailedException.class, () -> victim.awaitReady(TIMEOUT));

            cluster.node(2).submitAndWait(bytes("after"), TIMEOUT);
            HookedMachine third = cluster.machine(cluster.node(3));
            eventually("n3 applies both", () -> third.applied.size() == 2);
            assertEquals(List.of("poison", "after"), third.applied);
        }
    }

    /** If the failure occurs on all nodes, each stops at that slot, and again after a restart. */
    @Test
    void aPoisonCommandHaltsTheNodeAndARestartWaitsAtItsSlot() {
        StateMachine poisoned = entry -> {
            if (text(entry.command()).equals("poison")) {
                throw new IllegalStateException("at " + entry.position());
            }
            return entry.command();
        };
        try (var cluster = TestCluster.of(1, () -> poisoned)) {
            PaxosNode node = cluster.node(1);
            node.submitAndWait(bytes("good"), TIMEOUT);
            assertThrows(NodeFailedException.class, () -> node.submitAndWait(bytes("poison"), TIMEOUT));

            PaxosNode again = cluster.restart(node);
            eventually("it waits", () -> again.failedCommand().isPresent());
            assertTrue(again.failedCommand().orElseThrow().exception().contains("IllegalStateException: at "));
            assertTrue(again.health().isLive());
            assertFalse(again.health().isReady());
        }
    }

    // ---- outcomes -------------------------------------------------------------------------------------------

    @Test
    void withoutAMajorityACommandFailsAndCertainlyWasNotApplied() {
        try (var cluster = TestCluster.builder(RecordingMachine::new).build()) {
            PaxosNode alone = cluster.start(1);
            PaxosException failure = assertThrows(
                    NoLeaderException.class, () -> alone.submitAndWait(bytes("x"), Duration.ofMillis(200)));
            assertFalse(failure.mayHaveBeenApplied());
            NodeHealth health = alone.health();
            assertTrue(health.isLive());
            assertFalse(health.isReady());
            assertEquals(
                    List.of("the cluster is not founded yet; waiting for [n2, n3]. To add a node to a running"
                            + " cluster, start it with join(true) or --join"),
                    health.reasons());
            NoLeaderException notReady =
                    assertThrows(NoLeaderException.class, () -> alone.awaitReady(Duration.ofMillis(10)));
            assertTrue(notReady.getMessage().contains("waiting for [n2, n3]"), notReady.getMessage());
        }
    }

    @Test
    void aCommandThatWasSentAndNotAnsweredIsUnknown() {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            PaxosNode leader = cluster.leader();
            NodeId id = leader.status().node();
            cluster.followers()
                    .forEach(follower ->
                            cluster.network().cut(id, follower.status().node()));
            UnknownOutcomeException unknown = assertThrows(
                    UnknownOutcomeException.class, () -> leader.submitAndWait(bytes("x"), Duration.ofMillis(200)));
            assertTrue(unknown.mayHaveBeenApplied());
            assertEquals(id.number(), unknown.session().owner());
            assertEquals(1, unknown.boot());
            assertEquals(2, unknown.sequence());
        }
    }

    @Test
    void aCommandThatFitsNoBatchIsRefused() throws Exception {
        try (var cluster = TestCluster.of(1, RecordingMachine::new)) {
            int max = (1 << 20) - 20 - 45;
            cluster.node(1).submitAndWait(new byte[max], TIMEOUT);
            ExecutionException failure = assertThrows(
                    ExecutionException.class,
                    () -> cluster.node(1).submit(new byte[max + 1]).get(1, TimeUnit.SECONDS));
            assertInstanceOf(CommandTooLargeException.class, failure.getCause());
            assertEquals(
                    "command: 1048512 bytes is outside the allowed range 0..1048511, which follows from"
                            + " batchBytesMax. Split the command, or raise that setting",
                    failure.getCause().getMessage());
        }
    }

    @Test
    void commandBeyondTheSubmissionLimitIsRefusedAtOnce() throws Exception {
        CountDownLatch go = new CountDownLatch(1);
        try (var cluster = TestCluster.builder(HookedMachine::new)
                .voters(1)
                .configure(builder -> builder.submittedCommandsMax(10))
                .start()) {
            PaxosNode node = cluster.node(1);
            cluster.machine(node).onApply = () -> awaitQuietly(go);
            List<CompletableFuture<byte[]>> taken = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                taken.add(node.submit(bytes("c" + i)));
            }
            ExecutionException failure = assertThrows(
                    ExecutionException.class,
                    () -> node.submit(bytes("one more")).get());
            assertInstanceOf(OverloadedException.class, failure.getCause());
            go.countDown();
            for (int i = 0; i < 10; i++) {
                assertEquals("c" + i, text(taken.get(i).get(30, TimeUnit.SECONDS)));
            }
            node.submitAndWait(bytes("later"), TIMEOUT);
        }
    }

    @Test
    void closeUnderLoadCompletesEveryFutureWithACorrectOutcome() throws Exception {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            List<CompletableFuture<byte[]>> results = new ArrayList<>();
            for (int i = 0; i < 2_000; i++) {
                results.add(cluster.node(1).submit(bytes("c" + i)));
            }
            long before = System.nanoTime();
            cluster.stop(cluster.node(1));
            assertTrue(System.nanoTime() - before < TimeUnit.SECONDS.toNanos(8));
            int answered = 0;
            for (CompletableFuture<byte[]> result : results) {
                try {
                    result.get(10, TimeUnit.SECONDS);
                    answered++;
                } catch (ExecutionException failure) {
                    boolean honest = failure.getCause() instanceof UnknownOutcomeException
                            || failure.getCause() instanceof NodeClosedException;
                    assertTrue(honest, () -> "unexpected failure: " + failure.getCause());
                }
            }
            List<String> applied = cluster.machine(cluster.node(2)).applied();
            int atLeast = answered;
            eventually("everything answered is applied elsewhere", () -> applied.size() >= atLeast);
        }
    }

    @Test
    void closedNodeRefusesCallsWithNodeClosedException() throws Exception {
        try (var cluster = TestCluster.of(1, RecordingMachine::new)) {
            PaxosNode node = cluster.node(1);
            node.close();
            node.close();
            ExecutionException failure = assertThrows(
                    ExecutionException.class, () -> node.submit(bytes("x")).get());
            assertInstanceOf(NodeClosedException.class, failure.getCause());
            assertThrows(NodeClosedException.class, () -> node.awaitReady(TIMEOUT));
            assertFalse(node.health().isLive());
            assertEquals(new NodeId(1), node.status().node());
        }
    }

    @Test
    void interruptedCallerKeepsItsInterruptAndGetsAnUnknownOutcome() {
        try (var cluster = TestCluster.of(1, RecordingMachine::new)) {
            Thread.currentThread().interrupt();
            UnknownOutcomeException unknown = assertThrows(
                    UnknownOutcomeException.class, () -> cluster.node(1).submitAndWait(bytes("x"), TIMEOUT));
            assertTrue(Thread.interrupted());
            assertEquals(0, unknown.sequence());
        }
    }

    // ---- threads of the host --------------------------------------------------------------------------------

    @Test
    void futuresCompleteOnTheHostsExecutor() throws Exception {
        Executor executor = work -> new Thread(work, "host").start();
        try (var cluster = TestCluster.builder(HookedMachine::new)
                .voters(1)
                .configure(builder -> builder.completionExecutor(executor))
                .start()) {
            PaxosNode node = cluster.node(1);
            CompletableFuture<byte[]> result = new CompletableFuture<>();
            CompletableFuture<String> thread =
                    result.thenApply(_ -> Thread.currentThread().getName());
            node.submit(bytes("x")).thenAccept(result::complete).get(30, TimeUnit.SECONDS);
            assertTrue(List.of("host", Thread.currentThread().getName()).contains(thread.get(30, TimeUnit.SECONDS)));
        }
    }

    @Test
    void resultIsDeliveredDespiteARejectingExecutor() {
        Executor executor = work -> {
            throw new RejectedExecutionException("shut down");
        };
        try (var cluster = TestCluster.builder(HookedMachine::new)
                .voters(1)
                .configure(builder -> builder.completionExecutor(executor))
                .start()) {
            PaxosNode node = cluster.node(1);
            assertEquals("x", text(node.submitAndWait(bytes("x"), TIMEOUT)));
        }
    }

    @Test
    void cancellingTheFutureDoesNotWithdrawTheCommand() {
        try (var cluster = TestCluster.of(1, RecordingMachine::new)) {
            assertFalse(cluster.node(1).submit(bytes("a")).cancel(true));
            cluster.node(1).submitAndWait(bytes("b"), TIMEOUT);
            assertEquals(List.of("a", "b"), cluster.machine(cluster.node(1)).applied());
        }
    }

    // ---- starting -------------------------------------------------------------------------------------------

    @Test
    void anEmptyDirectoryIsNotFormattedByAccident() {
        try (var cluster = TestCluster.builder(RecordingMachine::new)
                .voters(1)
                .configure(builder -> builder.formatIfEmpty(false))
                .build()) {
            NodeStartException failure = assertThrows(NodeStartException.class, () -> cluster.start(1));
            assertTrue(failure.getMessage().contains("formatIfEmpty(true)"), failure.getMessage());
            assertTrue(failure.getMessage().contains("start it with join(true)"), failure.getMessage());
            assertFalse(Files.exists(cluster.directory(1)));
            Internals.format(cluster.directory(1), new ClusterId("test"), new NodeId(1));
            cluster.start(1).awaitReady(TIMEOUT);
        }
    }

    /** Returns a builder for a second n1 in the same network. */
    private static NodeBuilder duplicateOfFirst(TestCluster<?> cluster) {
        return PaxosNode.builder()
                .cluster("test")
                .node("n1")
                .voters("n1")
                .directory(cluster.directory(1))
                .formatIfEmpty(true)
                .transport(cluster.network().transport(new NodeId(1)))
                .stateMachine(new RecordingMachine());
    }

    @Test
    void aDirectoryOfAnotherClusterOrInUseIsRefusedInOneSentence() {
        try (var cluster = TestCluster.of(1, RecordingMachine::new)) {
            NodeBuilder other = duplicateOfFirst(cluster);
            NodeStartException inUse = assertThrows(NodeStartException.class, other::start);
            assertFalse(inUse.getMessage().contains("\n"));
            assertFalse(inUse.needsOperator());
            cluster.node(1).close();
            NodeStartException foreign = assertThrows(
                    NodeStartException.class, () -> other.cluster("another").start());
            assertTrue(foreign.getMessage().contains("another"), foreign.getMessage());
            assertTrue(foreign.needsOperator());
        }
    }

    @Test
    void aTransportThatCannotBeOpenedLeavesTheDirectoryFree() {
        try (var cluster = TestCluster.of(1, RecordingMachine::new)) {
            Path other = directory.resolve("other");
            NodeBuilder taken = duplicateOfFirst(cluster).directory(other);
            NodeStartException failure = assertThrows(NodeStartException.class, taken::start);
            assertTrue(failure.getMessage().startsWith("the transport cannot be opened: "), failure.getMessage());
            cluster.node(1).close();
            try (PaxosNode node = duplicateOfFirst(cluster).directory(other).start()) {

                node.awaitReady(TIMEOUT);
            }
        }
    }

    /** Node n3 loses its disk and returns as a new incarnation. It gets no vote, and the others continue. */
    @Test
    void aMemberWhoseDirectoryWasLostIsNotTakenBack() throws Exception {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            cluster.node(1).submitAndWait(bytes("before"), TIMEOUT);
            cluster.stop(cluster.node(3));
            try (Stream<Path> files = Files.list(cluster.directory(3))) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            PaxosNode stranger = cluster.start(3);
            cluster.node(1).submitAndWait(bytes("after"), TIMEOUT);
            assertThrows(NoLeaderException.class, () -> stranger.awaitReady(Duration.ofSeconds(1)));
            assertEquals(NodeStatus.Role.FOUNDING, stranger.status().role());
            assertEquals(List.of(), cluster.machine(cluster.node(3)).applied());
            assertTrue(stranger.health().isLive());
            assertTrue(
                    stranger.health().reasons().get(0).contains("is not part of its founding"),
                    stranger.health()::toString);
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            assertTrue(latch.await(30, TimeUnit.SECONDS));
        } catch (InterruptedException never) {
            throw new AssertionError(never);
        }
    }
}
