// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.placement.KeyRanges;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.GroupMessage;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.TransactionOutcome;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The agreed release on real nodes and hosts. */
@Tag("slow")
class AgreedReleaseTest {
    private static final Duration WAIT = Duration.ofSeconds(30);

    private static final byte[] OLD = "1".getBytes(UTF_8);
    private static final byte[] NEW = "2".getBytes(UTF_8);

    /** Sends {@link #NEW} to group 1. */
    private static final byte[] SEND = "1 send".getBytes(UTF_8);

    /** The first digit of a command is its release. The result and the snapshot show the agreed release. */
    private static final class Machine implements KeyedStateMachine, TransactionalStateMachine {
        private final int release;
        private final AtomicInteger newCommands = new AtomicInteger();
        private volatile int restoredFormat;
        private volatile CompletableFuture<Void> mayApply = CompletableFuture.completedFuture(null);

        Machine(int release) {
            this.release = release;
        }

        @Override
        public byte[] apply(Entry entry) {
            mayApply.join();
            newCommands.addAndGet(entry.command()[0] == NEW[0] ? 1 : 0);
            if (entry.command().length == SEND.length) {
                entry.send(GroupMessage.toGroup(1, NEW));
            }
            return new byte[] {(byte) entry.agreedRelease()};
        }

        @Override
        public int release() {
            return release;
        }

        @Override
        public int requiredRelease(byte[] command) {
            return Math.min(release, command[0] - '0');
        }

        @Override
        public Snapshot snapshot(int agreedRelease) {
            int captured = newCommands.get();
            return out -> {
                out.writeInt(agreedRelease);
                out.writeInt(captured);
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            restoredFormat = in.readInt();
            newCommands.set(in.readInt());
        }

        @Override
        public List<byte[]> keys(byte[] command) {
            return List.of(command);
        }

        @Override
        public void retain(HashSlotRange range) {}

        @Override
        public Optional<String> check(List<byte[]> commands) {
            return Optional.empty();
        }
    }

    private static TestCluster<Machine> nodes(int release, int automaticMax) {
        return TestCluster.builder(() -> new Machine(release))
                .configure(node -> node.automaticReleaseMax(automaticMax))
                .start();
    }

    private static TestCluster<Machine> loneNode() {
        return TestCluster.builder(() -> new Machine(2))
                .voters(1)
                .configure(node -> node.automaticReleaseMax(1))
                .start();
    }

    /** Returns a command of this release whose key belongs to one of two groups. */
    private static byte[] commandOf(int release, int group) {
        return IntStream.range(0, 100)
                .mapToObj(suffix -> (release + " " + suffix).getBytes(UTF_8))
                .filter(command -> KeyRanges.atFounding(group, 2).contains(HashSlots.of(command)))
                .findFirst()
                .orElseThrow();
    }

    private static int releaseSeenBy(ReplicatedLog log, byte[] command) {
        return log.submitAndWait(command, WAIT)[0];
    }

    private static String refusalOfConfirmation(PaxosServer server, int release) {
        Throwable failure = assertThrows(
                CompletionException.class,
                () -> server.confirmRelease(release, WAIT).join());
        var refusal = assertInstanceOf(InvalidCommandException.class, failure.getCause());
        assertEquals(release, refusal.missingRelease());
        assertTrue(refusal.getMessage().startsWith("cannot confirm release " + release), refusal::getMessage);
        return refusal.getMessage();
    }

    @Test
    void theReleaseRisesWithTheLastUpgradeAndSurvivesARestartWhileAMemberIsDown() throws Exception {
        try (TestCluster<Machine> cluster = nodes(1, Integer.MAX_VALUE)) {
            cluster.restart(cluster.node(1), () -> new Machine(2));
            var refusal = assertThrows(InvalidCommandException.class, () -> releaseSeenBy(cluster.node(1), NEW));
            assertEquals(2, refusal.missingRelease());
            assertTrue(refusal.isTransient());
            assertEquals(1, releaseSeenBy(cluster.node(1), OLD));

            cluster.restart(cluster.node(2), () -> new Machine(2));
            cluster.restart(cluster.node(3), () -> new Machine(2));
            assertTrue(cluster.node(1).awaitRelease(2, WAIT));
            assertEquals(2, releaseSeenBy(cluster.node(1), OLD));
            cluster.node(1).snapshot().join();

            cluster.stop(cluster.node(3));
            PaxosNode restarted = cluster.restart(cluster.node(1), () -> new Machine(2));
            assertEquals(2, releaseSeenBy(restarted, NEW));
            assertEquals(2, cluster.machine(restarted).restoredFormat);
            cluster.await("the status shows it", () -> restarted.status().agreedRelease() == 2);
            assertEquals(
                    List.of(2.0),
                    restarted.metrics().all().stream()
                            .filter(metric -> metric.name().equals("paxos.release.agreed"))
                            .map(metric -> metric.value())
                            .toList());
        }
    }

    @Test
    void aHeldReleaseAllowsARollbackUntilItIsConfirmed() throws Exception {
        try (TestCluster<Machine> cluster = nodes(2, 1)) {
            var refused = (Outcome.Refused) cluster.node(1).executeAndWait(NEW, WAIT);
            assertEquals(2, refused.missingRelease());
            assertTrue(refused.detail().endsWith("the agreed release is 1, so first confirm the new one"));
            releaseSeenBy(cluster.node(1), SEND);

            PaxosNode old = cluster.restart(cluster.node(3), () -> new Machine(1));
            assertEquals(1, releaseSeenBy(old, OLD));
            assertTrue(refusalOfConfirmation(old, 2).endsWith("first upgrade [n3]"));
            assertEquals(0, cluster.machine(old).newCommands.get(), "the message waits");

            cluster.restart(old, () -> new Machine(2)).confirmRelease(2, WAIT).join();
            assertEquals(2, releaseSeenBy(cluster.node(3), NEW));
            cluster.await(
                    "the message arrives",
                    () -> cluster.machine(cluster.node(3)).newCommands.get() == 2);
        }
    }

    @Test
    void anOlderMemberStopsAtTheRiseInItsLogOrInItsSnapshot() throws Exception {
        try (TestCluster<Machine> cluster = loneNode()) {
            cluster.node(1).confirmRelease(2, WAIT).join();
            releaseSeenBy(cluster.node(1), NEW);
            cluster.stop(cluster.node(1));
            String why = "the state machine has release 1, but the cluster has agreed on release 2";

            Machine machine = new Machine(1);
            PaxosNode old = cluster.start(1, machine, node -> {});
            assertTrue(old.awaitEnd().reason().contains(why));
            assertTrue(old.needsOperator());
            assertEquals(0, machine.newCommands.get());
            cluster.kill(old);

            PaxosNode upgraded = cluster.start(1, new Machine(2), node -> {});
            releaseSeenBy(upgraded, NEW);
            upgraded.snapshot().join();
            cluster.stop(upgraded);
            Machine second = new Machine(1);
            var refusal = assertThrows(NodeStartException.class, () -> cluster.start(1, second, node -> {}));
            assertTrue(refusal.getMessage().startsWith(why), refusal.getMessage());
            assertEquals(0, second.restoredFormat);
        }
    }

    @Test
    void aHostNamesTheGroupsWhoseConfirmationIsDue() throws Exception {
        try (TestHostCluster<Machine> cluster = TestHostCluster.builder(group -> new Machine(2))
                .hosts(1)
                .groups(2)
                .start()) {
            PaxosHost<Machine> host = cluster.host(1);
            cluster.await("the advice", () -> host.health().toString().contains("groups 1, 2: a confirmation is due"));
            assertTrue(host.health().isReady());

            host.confirmRelease(2, WAIT).join();

            cluster.await("no reason", () -> host.health().reasons().isEmpty());
        }
    }

    @Test
    void thePartOfATransactionRaisesTheReleaseOfItsGroup() throws Exception {
        try (TestHostCluster<Machine> cluster = TestHostCluster.builder(group -> new Machine(2))
                .hosts(2)
                .groups(2)
                .configure(host -> host.replicas(1))
                .start()) {
            PaxosHost<Machine> host = cluster.host(1);
            int remote = host.layout().group(1).orElseThrow().voters().contains(new NodeId(1)) ? 2 : 1;
            assertInstanceOf(
                    TransactionOutcome.Committed.class,
                    host.transaction()
                            .add(1, commandOf(1, 1))
                            .add(2, commandOf(1, 2))
                            .commit(WAIT)
                            .join());
            assertEquals(1, host.log(remote).agreedRelease().join(), "an old part raises nothing");

            assertInstanceOf(
                    TransactionOutcome.Committed.class,
                    host.transaction()
                            .add(1, commandOf(2, 1))
                            .add(2, commandOf(2, 2))
                            .commit(WAIT)
                            .join());

            assertEquals(2, host.agreedRelease().join());
        }
    }

    @Test
    void aMessageRaisesTheRelease() throws Exception {
        try (TestCluster<Machine> cluster = nodes(2, 0)) {
            assertEquals(1, releaseSeenBy(cluster.node(1), SEND));

            cluster.await(
                    "the message arrives",
                    () -> cluster.machine(cluster.node(1)).newCommands.get() == 1);
            assertEquals(2, cluster.node(1).agreedRelease().join());
        }
    }

    @Test
    void restartedHostsAcceptANewCommandWhileAHostIsDown() throws Exception {
        try (TestHostCluster<Machine> cluster = TestHostCluster.builder(group -> new Machine(2))
                .hosts(3)
                .groups(2)
                .start()) {
            for (int number = 1; number <= 2; number++) {
                PaxosHost<Machine> host = cluster.host(number);
                cluster.await("all reports", () -> host.health().toString().contains("a confirmation is due"));
                Path file = cluster.directory(number).resolve("releases");
                cluster.await("the file", () -> Files.exists(file));
            }
            cluster.stop(cluster.host(3));
            cluster.restart(cluster.host(1));
            cluster.restart(cluster.host(2));

            assertEquals(2, releaseSeenBy(cluster.host(1).log(1), NEW));
            assertEquals(2, releaseSeenBy(cluster.host(2).log(2), commandOf(2, 2)));
        }
    }

    @Test
    void aWokenGroupAcceptsItsFirstNewCommandWhileAHostIsDown() throws Exception {
        try (TestHostCluster<Machine> cluster = TestHostCluster.builder(group -> new Machine(2))
                .hosts(3)
                .groups(32) // Fewer groups never become dormant.
                .configure(host -> host.dormantAfter(Duration.ofSeconds(1)))
                .timeout(Duration.ofMinutes(2))
                .start()) {
            cluster.await(
                    "all replicas are dormant",
                    () -> cluster.hosts().stream()
                            .allMatch(host -> Internals.dormantGroupsOf(host).size() == 32));
            cluster.stop(cluster.host(3));

            assertEquals(2, releaseSeenBy(cluster.host(1).forKey(NEW), NEW));
        }
    }

    @Test
    void aMovedReplicaAcceptsAUsedReleaseWhileAHostIsDown() throws Exception {
        try (TestHostCluster<Machine> cluster = TestHostCluster.builder(group -> new Machine(2))
                .hosts(3)
                .groups(1)
                .start()) {
            assertEquals(2, releaseSeenBy(cluster.host(1).log(1), NEW));
            PaxosHost<Machine> added = cluster.add();
            cluster.move(1, 2, 3, 4);
            cluster.stop(cluster.host(3));
            cluster.stop(added);
            Files.deleteIfExists(cluster.directory(4).resolve("releases"));

            assertEquals(2, releaseSeenBy(cluster.start(4).log(1), NEW));
        }
    }

    @Test
    void aHoldEndsWithTheRemovalOfItsMember() throws Exception {
        try (TestCluster<Machine> cluster = TestCluster.builder(() -> new Machine(2))
                .configure(node -> node.automaticReleaseMax(2))
                .build()) {
            PaxosNode holder = cluster.start(3, node -> node.automaticReleaseMax(1));
            cluster.startAll();
            assertThrows(InvalidCommandException.class, () -> releaseSeenBy(cluster.node(1), NEW));

            cluster.remove(holder);

            assertTrue(cluster.node(1).awaitRelease(2, WAIT));
        }
    }

    @Test
    void aConfirmationIsNotRefusedAfterItsRiseWasChosen() throws Exception {
        CompletableFuture<Void> mayApply = new CompletableFuture<>();
        try (TestCluster<Machine> cluster = nodes(2, 1)) {
            CompletableFuture<Void> confirmed;
            try {
                cluster.machine(cluster.node(1)).mayApply = mayApply;
                releaseSeenBy(cluster.node(2), OLD);
                confirmed = cluster.node(1).confirmRelease(2, WAIT);
                assertTrue(cluster.node(2).awaitRelease(2, WAIT));
                cluster.kill(cluster.node(3));

                assertThrows(TimeoutException.class, () -> confirmed.get(500, TimeUnit.MILLISECONDS));
            } finally {
                mayApply.complete(null);
            }
            confirmed.join();
        }
    }

    @Test
    void theAdditionOfAnOlderNodeNamesTheRelease() throws Exception {
        try (TestCluster<Machine> cluster = loneNode()) {
            PaxosNode node = cluster.node(1);
            node.confirmRelease(2, WAIT).join();
            PaxosNode old = cluster.start(2, new Machine(1), builder -> {});
            MembershipChange change =
                    MembershipChange.from(node.status().membership()).add(new NodeId(2));

            String outcome =
                    node.changeMembership(change, Duration.ofSeconds(1)).join().toString();

            assertTrue(outcome.contains("has agreed on release 2") || outcome.contains("release is below 2"), outcome);
            assertTrue(old.awaitEnd().reason().contains("has agreed on release 2"));
            cluster.kill(old);
        }
    }

    @Test
    void aRestoredClusterKeepsTheRelease(@TempDir Path home) throws Exception {
        try (TestCluster<Machine> cluster = loneNode()) {
            cluster.node(1).confirmRelease(2, WAIT).join();
            cluster.stop(cluster.node(1));
            Backup.copy(cluster.directory(1), home.resolve("backup"));
        }
        try (TestCluster<Machine> cluster = TestCluster.builder(() -> new Machine(2))
                .voters(1)
                .configure(node -> node.cluster("restored").automaticReleaseMax(1))
                .build()) {
            Backup.restore(home.resolve("backup"), cluster.directory(1), new ClusterId("restored"), new NodeId(1));

            var refusal = assertThrows(NodeStartException.class, () -> cluster.start(1, new Machine(1), node -> {}));
            assertTrue(refusal.getMessage().contains("has agreed on release 2"), refusal.getMessage());
            assertEquals(2, releaseSeenBy(cluster.start(1), OLD));
        }
    }

    @Test
    void hostsConfirmAllGroupsOrNoneAndNewGroupsFollow() throws Exception {
        try (TestHostCluster<Machine> cluster = TestHostCluster.builder(group -> new Machine(2))
                .hosts(3)
                .groups(2)
                .configure(host -> host.eachReplica(replica -> replica.automaticReleaseMax(1)))
                .start()) {
            PaxosHost<Machine> host = cluster.host(1);
            TransactionOutcome outcome =
                    host.transaction().add(1, OLD).add(2, NEW).commit(WAIT).join();
            assertEquals(
                    2,
                    assertInstanceOf(TransactionOutcome.Refused.class, outcome).missingRelease());
            assertEquals(
                    2,
                    assertThrows(InvalidCommandException.class, () -> releaseSeenBy(host.forKey(NEW), NEW))
                            .missingRelease());
            releaseSeenBy(host.forKey(SEND), SEND);

            assertTrue(refusalOfConfirmation(host, 3).contains("first upgrade [n1, n2, n3], for group"));
            assertEquals(1, host.agreedRelease().join());
            assertEquals(0, cluster.replica(1).stateMachine().newCommands.get(), "the message waits");

            host.confirmRelease(2, WAIT).join();
            assertEquals(2, cluster.host(2).agreedRelease().join());
            cluster.await(
                    "the message arrives",
                    () -> cluster.replica(1).stateMachine().newCommands.get() == 1);

            host.splitGroup(1, WAIT);
            host.createGroupIfAbsent(9, WAIT).join();
            assertTrue(host.awaitRelease(2, WAIT));
            assertEquals(2, releaseSeenBy(host.log(9), OLD));
        }
    }
}
