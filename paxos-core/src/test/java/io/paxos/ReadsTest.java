// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.RecordingMachine.bytes;
import static io.paxos.RecordingMachine.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.ReadReceiver;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(120)
class ReadsTest {

    private static <R> R valueOf(CompletableFuture<ReadResult<R>> read) throws Exception {
        return read.get(30, TimeUnit.SECONDS).value();
    }

    private static Throwable failureOf(CompletableFuture<?> read) {
        return assertThrows(ExecutionException.class, () -> read.get(30, TimeUnit.SECONDS))
                .getCause();
    }

    private static void assertUnapplied(Class<? extends PaxosException> kind, CompletableFuture<?> read) {
        PaxosException thrown = assertInstanceOf(kind, failureOf(read));
        assertFalse(thrown.mayHaveBeenApplied());
    }

    @Test
    void linearizableReadsSeeAcknowledgedWritesOnEveryNode() throws Exception {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            for (int number = 1; number <= 3; number++) {
                cluster.node(number).submitAndWait(bytes("from n" + number), TIMEOUT);
                for (int reader = 1; reader <= 3; reader++) {
                    RecordingMachine machine = cluster.machine(cluster.node(reader));
                    ReadResult<Integer> read = cluster.node(reader)
                            .read(
                                    ReadLevel.LINEARIZABLE,
                                    () -> machine.applied().size())
                            .get(30, TimeUnit.SECONDS);
                    assertEquals(number, read.value());
                    assertEquals(Duration.ZERO, read.age().orElseThrow());
                }
            }
        }
    }

    private static long slotOf(PaxosNode node) throws Exception {
        return node.read(ReadLevel.LINEARIZABLE, () -> 7)
                .get(30, TimeUnit.SECONDS)
                .slot();
    }

    @Test
    void readsLeaveNothingInTheLog() throws Exception {
        try (var cluster = TestCluster.of(1, RecordingMachine::new)) {
            cluster.node(1).submitAndWait(bytes("a"), TIMEOUT);
            long before = slotOf(cluster.node(1));
            for (int i = 0; i < 100; i++) {
                assertEquals(before, slotOf(cluster.node(1)));
            }
        }
    }

    @Test
    void readAtLeastASlotNeverSeesAnOlderState() throws Exception {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            for (int i = 1; i <= 20; i++) {
                cluster.node(1).submitAndWait(bytes("x" + i), TIMEOUT);
                RecordingMachine first = cluster.machine(cluster.node(1));
                ReadResult<Integer> seen = cluster.node(1)
                        .read(ReadLevel.LOCAL, () -> first.applied().size())
                        .get(30, TimeUnit.SECONDS);
                RecordingMachine second = cluster.machine(cluster.node(2));
                ReadResult<Integer> later = cluster.node(2)
                        .read(
                                ReadLevel.atLeast(seen.slot()),
                                () -> second.applied().size())
                        .get(30, TimeUnit.SECONDS);
                assertTrue(later.value() >= seen.value(), later + " after " + seen);
                assertTrue(later.slot() >= seen.slot(), later + " after " + seen);
            }
        }
    }

    @Test
    void withoutAQuorumOnlyLocalReadsAreAnsweredAndTheirAgeGrows() throws Exception {
        try (var cluster = TestCluster.of(3, RecordingMachine::new)) {
            cluster.node(1).submitAndWait(bytes("a"), TIMEOUT);
            cluster.stop(cluster.node(2));
            cluster.stop(cluster.node(3));
            PaxosNode alone = cluster.node(1);
            assertUnapplied(
                    NoLeaderException.class, alone.read(ReadLevel.LINEARIZABLE, () -> 1, Duration.ofMillis(1_500)));
            ReadResult<Integer> local = alone.read(ReadLevel.LOCAL, () -> 1).get(30, TimeUnit.SECONDS);
            assertTrue(local.age().orElseThrow().toMillis() >= 500, local.toString());
            assertUnapplied(
                    ReadTimedOutException.class,
                    alone.read(ReadLevel.atLeast(local.slot() + 1_000), () -> 1, Duration.ofMillis(50)));
        }
    }

    @Test
    void leasedReadsSeeAcknowledgedWrites() throws Exception {
        try (var cluster = TestCluster.builder(RecordingMachine::new)
                .configure(builder -> builder.leasedReads(1_000))
                .start()) {
            for (int i = 1; i <= 30; i++) {
                int asked = 1 + i % 3;
                cluster.node(asked).submitAndWait(bytes("x" + i), TIMEOUT);
                int reader = 1 + (i / 3) % 3;
                RecordingMachine machine = cluster.machine(cluster.node(reader));
                assertEquals(
                        i,
                        valueOf(cluster.node(reader)
                                .read(ReadLevel.LEASED, () -> machine.applied().size())));
            }
        }
    }

    @Test
    void queryIsAnsweredByTheStateMachineOrFailsAsUnsupported() throws Exception {
        List<String> applied = new ArrayList<>();
        StateMachine machine = new StateMachine() {
            @Override
            public byte[] apply(Entry entry) {
                applied.add(text(entry.command()));
                return new byte[0];
            }

            @Override
            public byte[] query(byte[] query) {
                return bytes(text(query) + applied);
            }
        };
        try (var cluster = TestCluster.of(1, () -> machine)) {
            cluster.node(1).submitAndWait(bytes("a"), TIMEOUT);
            byte[] question = bytes("all: ");
            CompletableFuture<ReadResult<byte[]>> answer = cluster.node(1).query(ReadLevel.LINEARIZABLE, question);
            question[0] = 'X';
            assertEquals("all: [a]", text(valueOf(answer)));
        }
        try (var cluster = TestCluster.of(1, RecordingMachine::new)) {
            assertInstanceOf(
                    UnsupportedOperationException.class,
                    failureOf(cluster.node(1).query(ReadLevel.LOCAL, new byte[0])));
        }
    }

    /** Records the outcome of each remote query as one line. */
    private static final class Heard implements ReadReceiver {
        private final List<String> lines = new ArrayList<>();
        private final CountDownLatch all;

        Heard(int queries) {
            all = new CountDownLatch(queries);
        }

        @Override
        public void answered(int query, byte[] result, long slot, long ageMillis) {
            lines.add(query + " " + text(result));
            all.countDown();
        }

        @Override
        public void refused(int query, ReadRefusal reason, String detail) {
            lines.add(query + " " + reason);
            all.countDown();
        }

        List<String> lines() throws InterruptedException {
            assertTrue(all.await(30, TimeUnit.SECONDS), lines.toString());
            return lines;
        }
    }

    @Test
    void queryGroupIsAdmittedAsAWholeAndAnsweredIndividually() throws Exception {
        CountDownLatch busy = new CountDownLatch(1);
        StateMachine machine = new StateMachine() {
            @Override
            public byte[] apply(Entry entry) {
                return new byte[0];
            }

            @Override
            public byte[] query(byte[] query) {
                if (query.length == 0) {
                    throw new IllegalArgumentException("nothing asked");
                }
                return query;
            }
        };
        try (var cluster = TestCluster.builder(() -> machine)
                .voters(1)
                .configure(builder -> builder.readsMax(3))
                .start()) {
            PaxosNode node = cluster.node(1);
            SessionGateway gateway = SessionGateway.of(node.clients());
            Heard heard = new Heard(3);
            gateway.read(ReadLevel.LINEARIZABLE, List.of(bytes("a"), bytes(""), bytes("c")), 30_000, heard);
            assertEquals(List.of("0 a", "1 THREW", "2 c"), heard.lines());
            assertThrows(
                    IllegalArgumentException.class,
                    () -> gateway.read(ReadLevel.LOCAL, Collections.nCopies(4, bytes("a")), 30_000, heard));
            CompletableFuture<ReadResult<Integer>> first = node.read(ReadLevel.LOCAL, () -> {
                try {
                    busy.await();
                } catch (InterruptedException gone) {
                    throw new IllegalStateException(gone);
                }
                return 1;
            });
            Heard refused = new Heard(3);
            gateway.read(ReadLevel.LOCAL, Collections.nCopies(3, bytes("a")), 30_000, refused);
            assertEquals(List.of("0 OVERLOADED", "1 OVERLOADED", "2 OVERLOADED"), refused.lines());
            Heard taken = new Heard(2);
            gateway.read(ReadLevel.LOCAL, Collections.nCopies(2, bytes("a")), 30_000, taken);
            busy.countDown();
            assertEquals(List.of("0 a", "1 a"), taken.lines());
            assertEquals(1, valueOf(first));
        } finally {
            busy.countDown();
        }
    }

    /** Without a limit, the answers to a few hundred queries of one client could fill the heap. */
    @Test
    void queriesBeyondTheAnswerSizeLimitOfAGroupAreRefused() throws Exception {
        StateMachine machine = new StateMachine() {
            @Override
            public byte[] apply(Entry entry) {
                return new byte[0];
            }

            @Override
            public byte[] query(byte[] query) {
                return new byte[5 << 20];
            }
        };
        try (var cluster = TestCluster.of(1, () -> machine)) {
            PaxosNode node = cluster.node(1);
            AtomicInteger answered = new AtomicInteger();
            CountDownLatch all = new CountDownLatch(10);
            List<String> refused = new ArrayList<>();
            SessionGateway.of(node.clients())
                    .read(ReadLevel.LINEARIZABLE, Collections.nCopies(10, bytes("a")), 30_000, new ReadReceiver() {
                        @Override
                        public void answered(int query, byte[] result, long slot, long ageMillis) {
                            answered.incrementAndGet();
                            all.countDown();
                        }

                        @Override
                        public void refused(int query, ReadRefusal reason, String detail) {
                            refused.add(query + " " + reason);
                            all.countDown();
                        }
                    });
            assertTrue(all.await(30, TimeUnit.SECONDS));
            assertEquals(4, answered.get());
            assertEquals("4 OVERLOADED", refused.get(0));
            assertEquals("9 OVERLOADED", refused.get(5));
        }
    }

    @Test
    void readerExceptionReachesTheCallerAndTheNodeContinues() throws Exception {
        try (var cluster = TestCluster.of(1, RecordingMachine::new)) {
            IllegalStateException mine = new IllegalStateException("mine");
            assertSame(mine, failureOf(cluster.node(1).read(ReadLevel.LOCAL, () -> {
                throw mine;
            })));
            assertNull(valueOf(cluster.node(1).<Object>read(ReadLevel.LINEARIZABLE, ReadsTest::nothing)));
        }
    }

    @SuppressWarnings("NullAway")
    private static Object nothing() {
        return null;
    }

    @Test
    void excessReadsAreRefusedAndPendingReadsFailOnClose() throws Exception {
        var cluster = TestCluster.builder(RecordingMachine::new)
                .voters(1)
                .configure(builder -> builder.readsMax(2))
                .start();
        CountDownLatch busy = new CountDownLatch(1);
        try {
            PaxosNode node = cluster.node(1);
            CompletableFuture<ReadResult<Integer>> first = node.read(ReadLevel.LOCAL, () -> {
                try {
                    busy.await();
                } catch (InterruptedException gone) {
                    throw new IllegalStateException(gone);
                }
                return 1;
            });
            CompletableFuture<ReadResult<Integer>> second = node.read(ReadLevel.LOCAL, () -> 2, Duration.ofMillis(300));
            assertUnapplied(OverloadedException.class, node.read(ReadLevel.LOCAL, () -> 3));
            assertUnapplied(ReadTimedOutException.class, second);
            busy.countDown();
            assertEquals(1, valueOf(first));
            CompletableFuture<ReadResult<Integer>> never = node.read(ReadLevel.atLeast(1_000_000), () -> 4);
            node.close();
            assertUnapplied(NodeClosedException.class, never);
            assertUnapplied(NodeClosedException.class, node.read(ReadLevel.LOCAL, () -> 5));
        } finally {
            busy.countDown();
            cluster.close();
        }
    }
}
