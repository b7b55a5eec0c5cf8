// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.model.Command;
import io.paxos.model.Entry;
import io.paxos.model.GroupMessage;
import io.paxos.model.SessionId;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.TransactionOutcome;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transactions and messages meet the same checks as commands: the releases of the members, and a full witness. */
@Tag("slow")
class AdmissionOnHostsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String NEEDS_RELEASE = "the command needs release 2 of the state machine; first upgrade ";

    private final AtomicInteger questionsAboutTen = new AtomicInteger();

    /**
     * Each command adds 1. Release 2 adds 10 for "ten", and release 1 takes that for an ordinary command. "send X" also
     * sends X to group 2.
     */
    private final class Counter implements TransactionalStateMachine {
        private final int release;
        private long count;

        Counter(int release) {
            this.release = release;
        }

        @Override
        public byte[] apply(Entry entry) {
            String command = new String(entry.command(), UTF_8);
            if (command.startsWith("send ")) {
                entry.send(GroupMessage.toGroup(2, bytes(command.substring("send ".length()))));
            }
            count += release > 1 && command.equals("ten") ? 10 : 1;
            return new byte[0];
        }

        @Override
        public int release() {
            return release;
        }

        @Override
        public int requiredRelease(byte[] command) {
            boolean isNew = release > 1 && new String(command, UTF_8).equals("ten");
            questionsAboutTen.addAndGet(isNew ? 1 : 0);
            return isNew ? 2 : 0;
        }

        @Override
        public Optional<String> check(List<byte[]> commands) {
            return Optional.empty();
        }

        @Override
        public byte[] query(byte[] query) {
            return bytes(Long.toString(count));
        }

        @Override
        public Snapshot snapshot() {
            long captured = count;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            count = in.readLong();
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static long countOf(ReplicatedLog log) {
        return Long.parseLong(new String(
                log.query(ReadLevel.LINEARIZABLE, new byte[0], TIMEOUT).join().value(), UTF_8));
    }

    private static TransactionOutcome transact(PaxosHost<?> host, String second, Duration timeout) {
        return host.transaction()
                .add(1, bytes("one"))
                .add(2, bytes(second))
                .commit(timeout)
                .join();
    }

    /** Group 1 runs on n1 to n3, and group 2 on n2 to n4. Host n2 leads both. */
    private TestHostCluster<Counter> startRelease1() {
        var cluster = TestHostCluster.<Counter>builder(group -> new Counter(1))
                .hosts(4)
                .groups(2)
                .start();
        cluster.move(1, 2, 1, 3);
        cluster.move(2, 2, 3, 4);
        return cluster;
    }

    private PaxosHost<Counter> upgrade(TestHostCluster<Counter> cluster, int host) {
        PaxosHost<Counter> upgraded = cluster.restart(cluster.host(host), group -> new Counter(2));
        upgraded.awaitReady(TIMEOUT);
        return upgraded;
    }

    @Test
    void anUpgradedHostRefusesANewCommandInAnyPartOfATransaction() {
        try (var cluster = startRelease1()) {
            assertInstanceOf(TransactionOutcome.Committed.class, transact(cluster.host(1), "one", TIMEOUT));

            for (PaxosHost<Counter> host : List.of(upgrade(cluster, 1), upgrade(cluster, 4))) {
                var refused = assertInstanceOf(TransactionOutcome.Refused.class, transact(host, "ten", TIMEOUT));
                assertTrue(refused.toString().contains(NEEDS_RELEASE), refused::toString);
                assertInstanceOf(TransactionOutcome.Committed.class, transact(host, "one", TIMEOUT));
            }

            SessionGateway coordinator = SessionGateway.of(
                    cluster.host(1).group(1).orElseThrow().node().clients());
            var parts = List.of(new Part(1, List.of(bytes("one"))), new Part(2, List.of(bytes("ten"))));
            var ofClient = new Command(
                    Command.Kind.TRANSACTION,
                    new SessionId(0, 7),
                    1,
                    2,
                    0,
                    ExchangeCodec.encode(new Submission(parts, null, false)));
            // The validation asks no other host. It uses the last answer, which this host forgets after a timeout.
            cluster.await(
                    "the refusal of a client's transaction",
                    () -> transact(cluster.host(1), "ten", TIMEOUT) instanceof TransactionOutcome.Refused
                            && coordinator
                                    .validateTransaction(ofClient)
                                    .equals(Optional.of(NEEDS_RELEASE + "[n2, n3]")));

            upgrade(cluster, 2);
            upgrade(cluster, 3);
            cluster.await(
                    "the commit",
                    () -> transact(cluster.host(1), "ten", TIMEOUT) instanceof TransactionOutcome.Committed);
            cluster.awaitEqualState();
            assertEquals(13, countOf(cluster.host(4).log(2)));
        }
    }

    /** A host without a free service cannot state its version, so the others take it for one of 0.4.0. */
    private static void hideVersion(PaxosHost<?> host) {
        IntStream.range(0, 8).forEach(service -> host.advertise("service" + service, "localhost:1"));
    }

    @Test
    void aHostAsksEachReplicaIfNoneCanAnswerForItsGroup() {
        try (var cluster = startRelease1()) {
            PaxosHost<Counter> caller = upgrade(cluster, 1);
            List.of(upgrade(cluster, 2), upgrade(cluster, 3), cluster.host(4))
                    .forEach(AdmissionOnHostsTest::hideVersion);
            cluster.await(
                    "the services",
                    () -> caller.layout().hosts().stream()
                                    .filter(host -> host.addresses().size() == 8)
                                    .count()
                            == 3);

            var refused = assertInstanceOf(TransactionOutcome.Refused.class, transact(caller, "ten", TIMEOUT));
            assertTrue(refused.toString().contains(NEEDS_RELEASE + "[n4]"), refused::toString);

            hideVersion(upgrade(cluster, 4));
            cluster.await("the commit", () -> transact(caller, "ten", TIMEOUT) instanceof TransactionOutcome.Committed);
            assertEquals(10, countOf(caller.log(2)));
        }
    }

    @Test
    void aMessageWithANewCommandWaitsUntilItsTargetIsUpgraded() {
        try (var cluster = startRelease1()) {
            for (int host : List.of(1, 2, 3)) {
                upgrade(cluster, host);
            }
            ReplicatedLog sender = cluster.host(1).log(1);
            sender.submitAndWait(bytes("send one"), TIMEOUT);
            sender.submitAndWait(bytes("send ten"), TIMEOUT);
            ReplicatedLog target = cluster.host(1).log(2);
            cluster.await("the old message", () -> countOf(target) == 1);
            int earlier = questionsAboutTen.get();
            cluster.await("further deliveries", () -> questionsAboutTen.get() > earlier + 2);
            assertEquals(1, countOf(target));

            upgrade(cluster, 4);

            cluster.await("the new message", () -> countOf(target) == 11);
        }
    }

    @Test
    void aFullWitnessStopsCommandsMessagesAndTransactionsUntilTheRepair() {
        try (var cluster = TestHostCluster.<Counter>builder(group -> new Counter(1))
                .hosts(4)
                .groups(2)
                .witness(4)
                .configure(host -> host.eachReplica(
                        replica -> replica.snapshotEverySlots(10).logRetainedBytesMax(1 << 20)))
                .start()) {
            cluster.move(1, 1, 2, 4);
            cluster.move(2, 1, 3, 4);
            PaxosHost<Counter> host = cluster.host(2);
            assertInstanceOf(TransactionOutcome.Committed.class, transact(host, "one", TIMEOUT));
            cluster.kill(cluster.host(3));
            cluster.await(
                    "the limit",
                    () -> host.log(2).execute(new byte[32 << 10], TIMEOUT).join() instanceof Outcome.Refused);
            long before = countOf(host.log(2));

            var overloaded =
                    assertThrows(OverloadedException.class, () -> host.log(2).submitAndWait(bytes("one"), TIMEOUT));
            assertTrue(overloaded.getMessage().contains("a witness is full"), overloaded::toString);
            host.log(1).submitAndWait(bytes("send one"), TIMEOUT);
            TransactionOutcome transaction = transact(host, "one", Duration.ofMillis(700));
            assertTrue(
                    transaction instanceof TransactionOutcome.Refused
                            || transaction instanceof TransactionOutcome.Unknown,
                    transaction::toString);
            cluster.await(
                    "the end of the transaction",
                    () -> Internals.rulesOf(cluster.leader(1).node())
                            .exchange()
                            .tables()
                            .coordinator()
                            .awaitedGroups()
                            .isEmpty());
            assertEquals(before, countOf(host.log(2)));

            cluster.start(3);
            cluster.await("the message", () -> countOf(host.log(2)) == before + 1);
        }
    }
}
