// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.CommandCounter.MEMORY;
import static io.paxos.CounterCalls.TIMEOUT;
import static io.paxos.CounterCalls.add;
import static io.paxos.CounterCalls.awaitCount;
import static io.paxos.CounterCalls.awaitFailure;
import static io.paxos.CounterCalls.awaitReason;
import static io.paxos.CounterCalls.countOf;
import static io.paxos.CounterCalls.loseThirdInTheMomentOf;
import static io.paxos.CounterCalls.readLog;
import static io.paxos.CounterCalls.refusalOf;
import static io.paxos.CounterCalls.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.FailedCommand.Policy;
import io.paxos.internal.message.Skip;
import io.paxos.internal.node.driver.failure.FailureRecovery;
import io.paxos.internal.node.failure.FailureFile;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.transport.InProcessNetwork;
import io.paxos.typed.Codec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** The way past a command that throws, with real threads and files. The simulator covers its schedules. */
@Tag("slow")
class FailedCommandTest {

    @TempDir
    Path temporary;

    private static TestCluster<StateMachine> start(int voters, Policy policy, Supplier<StateMachine> machines) {
        return TestCluster.builder(machines)
                .voters(voters)
                .configure(node -> node.onFailedCommand(policy).logRetainedBytes(1 << 20))
                .start();
    }

    @ParameterizedTest
    @EnumSource
    void aSkipKeepsEveryOtherCommandOfItsSlotAndSurvivesACorrectedBuild(CommandCounter kind) {
        try (var cluster = start(3, Policy.WAIT, kind::faulty)) {
            PaxosNode node = cluster.followers().get(0);
            add(node, "a");
            var results = node.submitAll(
                    Stream.of("b", "bad", "c").map(Codec.STRING::encode).toList(), TIMEOUT);

            FailedCommand failed = awaitFailure(cluster, cluster.nodes());
            awaitReason(cluster, node, "All voters have failed there");
            assertTrue(node.health().isLive());
            assertFalse(node.health().isReady());
            assertFalse(node.health().reasons().toString().contains("cannot handle"), "the health is public");
            assertEquals("bad", Codec.STRING.decode(failed.commands().get(0)));
            assertTrue(
                    refusalOf(node.skipCommand(failed.position(), "00000000")).endsWith(failed.checksum()));
            node.skipCommand(failed.position(), failed.checksum()).join();
            node.skipCommand(failed.position(), failed.checksum()).join();

            assertEquals(2, Codec.LONG.decode(results.get(0).join()));
            assertEquals(3, Codec.LONG.decode(results.get(2).join()));
            Throwable refusal = assertThrows(CompletionException.class, results.get(1)::join)
                    .getCause();
            assertEquals(
                    "the cluster has skipped the command, because the state machine threw"
                            + " java.lang.ArithmeticException: cannot handle bad",
                    assertInstanceOf(InvalidCommandException.class, refusal).getMessage());
            awaitCount(cluster, 3);
            assertEquals(List.of("a", "a", "b", "b", "c", "c"), readLog(node));

            cluster.restart(node, kind::corrected);
            awaitCount(cluster, 3);
            for (PaxosNode each : cluster.nodes()) {
                assertEquals(List.of("a", "a", "b", "b", "c", "c"), readLog(each));
            }
        }
    }

    @Test
    void aWaitingNodeRefusesEvenLocalReads() {
        try (var cluster = start(1, Policy.WAIT, MEMORY::faulty)) {
            var _ = send(cluster.node(1), "bad");
            awaitFailure(cluster, cluster.nodes());

            var read = cluster.node(1).query(ReadLevel.LOCAL, Codec.STRING.encode("count"), TIMEOUT);
            String reason = assertThrows(ExecutionException.class, () -> read.get(10, TimeUnit.SECONDS))
                    .getMessage();
            assertTrue(reason.contains(FailureRecovery.READ_REFUSAL.detail()), reason);
        }
    }

    @Test
    void theAuditLogRecordsASkip() {
        var audit = (Logger) LoggerFactory.getLogger("io.paxos.audit");
        Level level = audit.getLevel();
        var lines = new ListAppender<ILoggingEvent>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        audit.addAppender(lines);
        audit.setLevel(Level.INFO);
        try (var cluster = start(1, Policy.WAIT, MEMORY::faulty)) {
            var _ = send(cluster.node(1), "bad");
            FailedCommand failed = awaitFailure(cluster, cluster.nodes());
            cluster.node(1).skipCommand(failed.position(), failed.checksum()).join();

            String line = "n1: the command at position " + failed.position() + " is skipped";
            cluster.await(
                    line,
                    () -> lines.list.stream()
                            .map(ILoggingEvent::getFormattedMessage)
                            .anyMatch(line::equals));
        } finally {
            audit.detachAppender(lines);
            audit.setLevel(level);
        }
    }

    @Test
    void aNewMemberWithCorrectedCodeLeavesOutTheCommandToo() {
        List<Supplier<StateMachine>> build = new ArrayList<>(List.of(MEMORY::faulty));
        try (var cluster = start(1, Policy.SKIP, () -> build.get(0).get())) {
            assertInstanceOf(Outcome.Refused.class, send(cluster.node(1), "bad").join());
            add(cluster.node(1), "a");

            build.set(0, MEMORY::corrected);
            cluster.add();

            awaitCount(cluster, 1);
        }
    }

    @Test
    void nodesThatHaveStoppedPrintTheCommandAndSkipItAfterARestartThatWaits() throws Exception {
        try (var cluster = start(1, Policy.STOP, MEMORY::faulty)) {
            add(cluster.node(1), "a");
            cluster.node(1).snapshot().join();
            add(cluster.node(1), "b");
            var _ = send(cluster.node(1), "bad");
            String reason = cluster.node(1).awaitEnd().reason();
            cluster.stop(cluster.node(1));

            FailedCommand failed = FailedCommand.readFrom(cluster.directory(1)).orElseThrow();
            assertEquals("java.lang.ArithmeticException: cannot handle bad", failed.exception());
            assertTrue(reason.contains("`command skip " + failed.position() + " " + failed.checksum() + "`"), reason);
            PaxosNode node = cluster.start(1, builder -> builder.onFailedCommand(Policy.WAIT));
            awaitFailure(cluster, List.of(node));
            node.skipCommand(failed.position(), failed.checksum()).join();

            awaitCount(cluster, 2);
            assertTrue(FailedCommand.readFrom(cluster.directory(1)).isEmpty());
        }
    }

    @Test
    void aNewLogIgnoresTheSkipsThatAnEarlierOneHasLeftInItsDirectory() throws Exception {
        var skip = new Skip(new Position(5, 0), 0, "Odd");
        var directory = new FileStorage(temporary);
        new FailureFile(null, List.of(skip)).writeTo(directory);

        Internals.format(temporary, new ClusterId("new"), new NodeId(1));

        assertEquals(FailureFile.EMPTY, FailureFile.readFrom(directory));
    }

    @Test
    void aCorrectedBuildAppliesTheCommandInstead() {
        try (var cluster = start(3, Policy.WAIT, MEMORY::faulty)) {
            var _ = send(cluster.node(1), "bad");
            FailedCommand failed = awaitFailure(cluster, cluster.nodes());
            awaitReason(cluster, cluster.node(1), "All voters have failed there");

            cluster.restart(cluster.node(3), MEMORY::corrected).awaitReady(TIMEOUT);

            assertEquals(
                    "the command is not skipped: [n3] has applied the command, so the fault is local or not"
                            + " deterministic",
                    refusalOf(cluster.node(1).forceSkipCommand(failed.position(), failed.checksum())));
            cluster.restart(cluster.node(2), MEMORY::corrected);
            cluster.await("n1 stops", () -> !cluster.node(1).health().isLive());
            cluster.restart(cluster.node(1), MEMORY::corrected);
            awaitCount(cluster, 1);
        }
    }

    @Test
    void aRestartedVoterLeavesTheCommandAloneUntilItHasALeader() {
        try (var cluster = start(3, Policy.WAIT, MEMORY::faulty)) {
            var _ = send(cluster.node(1), "bad");
            awaitFailure(cluster, cluster.nodes());
            awaitReason(cluster, cluster.node(1), "All voters have failed there");
            cluster.nodes().forEach(cluster::stop);

            List<String> applied = new CopyOnWriteArrayList<>();
            PaxosNode alone = cluster.start(3, MEMORY.create(command -> !applied.add(command)), builder -> {});

            cluster.await(
                    "the node decides",
                    () -> !applied.isEmpty() || alone.health().toString().contains("an earlier process has failed"));
            assertEquals(List.of(), applied, "the others may have skipped the command");
        }
    }

    @Test
    void aVoterThatWasDownBeforeTheCommandNeedsNoForce() {
        try (var cluster = start(3, Policy.WAIT, MEMORY::faulty)) {
            add(cluster.node(3), "a");
            cluster.stop(cluster.node(3));
            PaxosNode node = cluster.leader();
            var _ = send(node, "bad");
            FailedCommand failed = awaitFailure(cluster, cluster.nodes());

            node.skipCommand(failed.position(), failed.checksum()).join();

            cluster.start(3, MEMORY.corrected(), builder -> {});
            awaitCount(cluster, 1);
        }
    }

    @Test
    void aVoterThatFailsInTheSameMomentNeedsForceAndLearnsOfTheSkipLater() {
        try (var cluster = start(3, Policy.WAIT, MEMORY::faulty)) {
            var _ = loseThirdInTheMomentOf(cluster, MEMORY, sender -> send(sender, "bad"));
            cluster.stop(cluster.node(3));
            PaxosNode node = cluster.node(1);
            FailedCommand failed = awaitFailure(cluster, cluster.nodes());
            awaitReason(cluster, node, "However, [n3] has not answered");

            assertEquals(
                    "the command is not skipped: [n3] has not answered, and may have applied the command. "
                            + "Only --force or forceSkipCommand takes that risk",
                    refusalOf(node.skipCommand(failed.position(), failed.checksum())));
            node.forceSkipCommand(failed.position(), failed.checksum()).join();

            cluster.heal();
            cluster.start(3, MEMORY.corrected(), builder -> {});
            awaitCount(cluster, 1);
        }
    }

    @Test
    void aCommandThatAnEarlierBuildHasAcknowledgedIsNeverSkipped() {
        try (var cluster = start(1, Policy.SKIP, MEMORY::corrected)) {
            add(cluster.node(1), "bad");
            add(cluster.node(1), "a");

            PaxosNode node = cluster.restart(cluster.node(1), MEMORY::faulty);
            FailedCommand failed = awaitFailure(cluster, List.of(node));

            assertEquals(
                    "the command is not skipped: the sender has received the command's result, so start the build that"
                            + " has applied it",
                    refusalOf(node.forceSkipCommand(failed.position(), failed.checksum())));
            cluster.restart(node, MEMORY::corrected);
            awaitCount(cluster, 2);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRestoreOfTheLogRespectsTheSkip(CommandCounter kind) throws Exception {
        try (var cluster = start(1, Policy.SKIP, kind::faulty)) {
            add(cluster.node(1), "a");
            assertInstanceOf(Outcome.Refused.class, send(cluster.node(1), "bad").join());
            add(cluster.node(1), "b");
            cluster.stop(cluster.node(1));
            Backup.restore(cluster.directory(1), temporary.resolve("new"), new ClusterId("new"), new NodeId(1));
        }
        for (int start = 0; start < 2; start++) {
            try (PaxosNode restored = PaxosNode.builder()
                    .cluster("new")
                    .node("n1")
                    .voters("n1")
                    .directory(temporary.resolve("new"))
                    .transport(new InProcessNetwork().transport(new NodeId(1)))
                    .stateMachine(kind.create(command -> command.equals("bad again")))
                    .onFailedCommand(Policy.SKIP)
                    .start()) {
                restored.awaitReady(TIMEOUT);
                assertInstanceOf(
                        Outcome.Refused.class, send(restored, "bad again").join());
                assertEquals(2, countOf(restored));
            }
        }
    }

    @Test
    void hostsSkipCommandsMessagesAndChecksButBreakATransactionOnlyByForce() {
        try (var cluster = TestHostCluster.<StateMachine>builder(group -> MEMORY.faulty())
                .groups(2)
                .configure(host -> host.eachReplica(replica -> replica.onFailedCommand(Policy.SKIP)))
                .start()) {
            PaxosHost<StateMachine> host = cluster.host(1);
            assertInstanceOf(Outcome.Refused.class, send(host.log(2), "bad").join());
            add(host.log(1), "to 2 bad message");
            add(host.log(1), "to 2 good message");
            cluster.await("the good message arrives", () -> countsOne(host.log(2)));
            assertInstanceOf(
                    TransactionOutcome.Refused.class,
                    transact(host, "unchecked").join());

            CompletableFuture<TransactionOutcome> broken = transact(host, "bad part");
            cluster.await(
                    "the part fails",
                    () -> failureOf(host)
                            .filter(FailedCommand::isPartOfTransaction)
                            .isPresent());
            FailedCommand failed = failureOf(host).orElseThrow();
            PaxosNode replica = host.waitingGroups().get(2);
            assertTrue(refusalOf(replica.skipCommand(failed.position(), failed.checksum()))
                    .contains("Broken"));
            replica.forceSkipCommand(failed.position(), failed.checksum()).join();

            assertInstanceOf(TransactionOutcome.Broken.class, broken.join());
            assertEquals(4, add(host.log(1), "a"));
            assertEquals(2, add(host.log(2), "a"));
        }
    }

    private static boolean countsOne(ReplicatedLog log) {
        return log.query(ReadLevel.LINEARIZABLE, new byte[0], TIMEOUT)
                .handle((count, failure) -> failure == null && Codec.LONG.decode(count.value()) == 1)
                .join();
    }

    private static Optional<FailedCommand> failureOf(PaxosHost<?> host) {
        return Optional.ofNullable(host.waitingGroups().get(2)).flatMap(PaxosNode::failedCommand);
    }

    private static CompletableFuture<TransactionOutcome> transact(PaxosHost<?> host, String second) {
        return host.transaction()
                .add(1, Codec.STRING.encode("first"))
                .add(2, Codec.STRING.encode(second))
                .commit(TIMEOUT);
    }
}
