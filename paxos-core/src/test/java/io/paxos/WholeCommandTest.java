// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.CounterCalls.TIMEOUT;
import static io.paxos.CounterCalls.add;
import static io.paxos.CounterCalls.awaitCount;
import static io.paxos.CounterCalls.countOf;
import static io.paxos.CounterCalls.rejectionOf;
import static io.paxos.CounterCalls.send;
import static io.paxos.CounterCalls.submit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.FailedCommand.Policy;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.backup.DirectoryBackups;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.transport.InProcessNetwork;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** In a new cluster, a command that a limit interrupts has no effect, although its state machine cannot undo it. */
@Tag("slow")
@Timeout(120)
class WholeCommandTest {
    private static final String HALF_EMOJI = "the text has the unpaired surrogate U+D83D at index 0";

    @TempDir
    Path home;

    /** Counts a command, and then fails to encode half of an emoji if the command begins with "bad". */
    private static StateMachine newCounter() {
        return CommandCounter.MEMORY.create(
                command -> command.startsWith("bad") && Codec.STRING.encode("\ud83d").length > 0);
    }

    private static StateMachine newCounterWithoutSnapshots() {
        StateMachine counter = newCounter();
        return entry -> counter.apply(entry).clone();
    }

    private static final class EmittingStore extends SumStore {
        @Override
        public byte[] apply(Entry entry) {
            byte[] result = super.apply(entry);
            entry.emit(Codec.STRING.encode(entry.command().length == 3 ? "\ud83d" : ""));
            return result;
        }
    }

    private static void assertRefusesBad(ReplicatedLog log) {
        String text = rejectionOf(submit(log, "bad"));
        assertTrue(text.contains(HALF_EMOJI), text);
    }

    @Test
    void theFirstReadOnEachMemberSeesTheSwitch() {
        try (var cluster =
                TestCluster.builder(WholeCommandTest::newCounter).learners(1).start()) {
            for (PaxosNode node : cluster.nodes()) {
                assertEquals(0, countOf(node));
                assertTrue(RunningServers.of(node).usesNewFormats(), node::toString);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void noPolicyLetsACallerStopTheNodes(Policy policy) {
        try (var cluster = TestCluster.builder(WholeCommandTest::newCounter)
                .configure(node -> node.onFailedCommand(policy))
                .start()) {
            assertRefusesBad(cluster.followers().get(0));

            assertEquals(1, add(cluster.leader(), "a"));
            awaitCount(cluster, 1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aStoppedVoterDelaysNoSkipAndAgreesAfterItsReturn(Policy policy) {
        try (var cluster = TestCluster.builder(WholeCommandTest::newCounter)
                .configure(node -> node.onFailedCommand(policy))
                .start()) {
            add(cluster.leader(), "a");
            awaitCount(cluster, 1);
            cluster.stop(cluster.node(3));

            assertRefusesBad(cluster.leader());
            assertEquals(2, add(cluster.leader(), "b"));

            assertEquals(3, add(cluster.start(3), "c"));
            awaitCount(cluster, 3);
        }
    }

    @Test
    void aVoterThatIsCutOffAtTheCommandIsAwaited() throws InterruptedException {
        var hasReachedCommand = new CountDownLatch(1);
        var isCutOff = new CompletableFuture<Void>();
        StateMachine slow = CommandCounter.MEMORY.create(command -> {
            if (command.startsWith("bad")) {
                hasReachedCommand.countDown();
                isCutOff.join();
                return Codec.STRING.encode("\ud83d").length > 0;
            }
            return false;
        });
        try (var cluster = TestCluster.<StateMachine>of(3, WholeCommandTest::newCounter)) {
            add(cluster.leader(), "a");
            cluster.stop(cluster.node(3));
            PaxosNode sender = cluster.leader();
            PaxosNode late = cluster.start(3, slow, node -> {});
            awaitCount(cluster, 1);

            var bad = submit(sender, "bad");
            while (!hasReachedCommand.await(10, TimeUnit.MILLISECONDS)) {
                bad = bad.isDone() ? submit(sender, "bad") : bad; // On a slow machine, n3 can be out for a moment.
            }
            cluster.isolate(late);
            isCutOff.complete(null);
            CounterCalls.awaitReason(cluster, sender, "[n3] has not answered");
            cluster.heal();

            assertTrue(rejectionOf(bad).contains(HALF_EMOJI));
            assertEquals(2, add(sender, "b"));
            awaitCount(cluster, 2);
        }
    }

    @Test
    void aCustomStoreReturnsToItsLastDurableCommit() {
        try (var cluster = TestCluster.of(3, EmittingStore::new)) {
            PaxosNode node = cluster.followers().get(0);
            add(node, "a");
            node.snapshot().join();
            add(node, "bb");

            assertRefusesBad(node);

            awaitCount(cluster, 3);
            cluster.restart(node);
            awaitCount(cluster, 3);
        }
    }

    @Test
    void aNodeWithoutSnapshotsStopsAndContinuesWithoutTheCommandAfterARestart() throws InterruptedException {
        try (var cluster = TestCluster.of(1, WholeCommandTest::newCounterWithoutSnapshots)) {
            add(cluster.node(1), "a");

            var _ = send(cluster.node(1), "bad");

            NodeEnd end = cluster.node(1).awaitEnd();
            assertTrue(end.reason().contains("After a restart, the node continues without the command"), end::reason);
            assertEquals(2, add(cluster.restart(cluster.node(1)), "b"));
        }
    }

    @Test
    void aRestoredClusterKeepsTheSwitchAndTheSkip() throws IOException {
        BackupListener listener = new BackupListener() {};
        Path file = home.resolve("backup");
        try (var cluster = TestCluster.of(1, WholeCommandTest::newCounter)) {
            add(cluster.node(1), "a");
            cluster.node(1).snapshot().join();
            assertRefusesBad(cluster.node(1));
            add(cluster.node(1), "b");
            cluster.stop(cluster.node(1));
            DirectoryBackups.copy(cluster.directory(1), file, listener);
        }
        var id = new NodeId(1);
        Backup.restore(file, home.resolve("new"), new ClusterId("new"), id, listener);

        try (PaxosNode node = PaxosNode.builder()
                .cluster("new")
                .node("n1")
                .voters("n1")
                .directory(home.resolve("new"))
                .transport(new InProcessNetwork().transport(id))
                .stateMachine(newCounter())
                .start()) {
            assertTrue(RunningServers.of(node).usesNewFormats());
            assertRefusesBad(node);
            assertEquals(3, add(node, "c"));
        }
    }

    @Test
    void aMessageAndAPartOfATransactionAreSkippedWithoutAnOperator() {
        try (var cluster = TestHostCluster.<StateMachine>of(3, 2, group -> newCounter())) {
            PaxosHost<StateMachine> host = cluster.host(1);
            add(host.log(1), "to 2 bad message");
            add(host.log(1), "to 2 good message");
            cluster.await(
                    "the good message arrives",
                    () -> host.log(2)
                            .query(ReadLevel.LINEARIZABLE, new byte[0], TIMEOUT)
                            .handle((count, failure) -> failure == null && Codec.LONG.decode(count.value()) == 1)
                            .join());

            TransactionOutcome outcome = host.transaction()
                    .add(1, Codec.STRING.encode("first"))
                    .add(2, Codec.STRING.encode("bad part"))
                    .commit(TIMEOUT)
                    .join();

            assertInstanceOf(TransactionOutcome.Broken.class, outcome);
            assertEquals(List.of(4L, 2L), List.of(add(host.log(1), "a"), add(host.log(2), "a")));
        }
    }

    @Test
    void aGroupThatIsCreatedWhileAHostIsDownSwitchesToo() {
        try (var cluster = TestHostCluster.<StateMachine>builder(group -> newCounter())
                .hosts(4)
                .groups(1)
                .start()) {
            cluster.awaitSettled();
            cluster.stop(cluster.host(4));
            PaxosHost<StateMachine> host = cluster.restart(cluster.host(1));

            host.createGroupIfAbsent(9, TIMEOUT).join();

            assertRefusesBad(host.log(9));
            assertEquals(1, add(host.log(9), "a"));
        }
    }
}
