// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.File;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes and hosts that charge different fees. Each deposit is 500, and the right fee is 10. */
@Tag("slow")
class ContradictedStateTest {
    private static final Codecs<Long, Long, String, Long> CODECS =
            Codecs.of(Codec.LONG, Codec.LONG).withQueries(Codec.STRING, Codec.LONG);

    @TempDir
    Path scratch;

    /** Has no digest, and its results hide the fee. So only its bytes differ. */
    private static StateMachine till(LongSupplier fee) {
        return ValueMachine.of(
                        CODECS,
                        0L,
                        Codec.LONG,
                        (balance, amount) -> new Transition<>(balance + amount - fee.getAsLong(), amount))
                .withQueries((balance, query) -> balance);
    }

    private static StateMachine tillWithDigest(long fee) {
        return ValueMachine.of(CODECS, 0L, Codec.LONG, (balance, amount) -> {
                    long next = balance + amount - fee;
                    return new Transition<>(next, next);
                })
                .withQueries((balance, query) -> balance)
                .perKey(amount -> "ann", query -> "ann");
    }

    /** A correct state machine. Its snapshot contains the capacity of its map, which a restore changes. */
    private static final class Cart implements StateMachine {
        private HashMap<Integer, Integer> items = new HashMap<>();

        @Override
        public byte[] apply(Entry entry) {
            items.clear();
            for (int item = 0; item < entry.command()[0]; item++) {
                items.put(item, item);
            }
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            var bytes = new ByteArrayOutputStream();
            try (var objects = new ObjectOutputStream(bytes)) {
                objects.writeObject(items);
            } catch (IOException impossible) {
                throw new AssertionError(impossible);
            }
            return out -> {
                out.writeInt(bytes.size());
                out.write(bytes.toByteArray());
            };
        }

        @Override
        @SuppressWarnings("unchecked")
        public void restore(DataInput in) throws IOException {
            byte[] bytes = new byte[in.readInt()];
            in.readFully(bytes);
            try (var objects = new ObjectInputStream(new ByteArrayInputStream(bytes))) {
                items = (HashMap<Integer, Integer>) objects.readObject();
            } catch (ClassNotFoundException impossible) {
                throw new IOException(impossible);
            }
        }
    }

    private static TestCluster<StateMachine> start(StateMachine... machines) {
        var cluster = TestCluster.<StateMachine>builder(() -> till(() -> 10)).build();
        for (int number = 1; number <= 3; number++) {
            cluster.start(number, machines[number - 1], builder -> {});
        }
        cluster.nodes().forEach(node -> node.awaitReady(TIMEOUT));
        return cluster;
    }

    /** Returns the balance afterwards. */
    private static long deposit(ReplicatedLog log) {
        CODECS.on(log).submitAndWait(500L, TIMEOUT);
        return balance(log);
    }

    private static long balance(ReplicatedLog log) {
        return CODECS.on(log).query(ReadLevel.LINEARIZABLE, "", TIMEOUT).join().value();
    }

    private static boolean withholds(NodeHealth health) {
        return health.reasons().toString().contains("answers nothing from its state");
    }

    private static void assertRefused(CompletableFuture<?> call) {
        Throwable refusal = assertThrows(CompletionException.class, call::join).getCause();
        assertInstanceOf(NoLeaderException.class, refusal);
        assertTrue(refusal.getMessage().contains("differs from another member's"), refusal::toString);
    }

    private static void assertAnswersNothing(PaxosNode node) {
        assertFalse(node.health().isReady() || node.isLeader());
        for (ReadLevel level : List.of(
                ReadLevel.LINEARIZABLE,
                ReadLevel.LEASED,
                ReadLevel.LOCAL,
                ReadLevel.atLeast(1),
                ReadLevel.notOlderThan(Duration.ofHours(1)))) {
            assertRefused(CODECS.on(node).query(level, ""));
        }
        assertRefused(CODECS.on(node).submit(500L));
        assertRefused(node.reader().read(new Position(1, 0), Duration.ZERO));
    }

    @Test
    void aNodeWithAnotherFeeAnswersNothingUntilItRestartsWithTheRightOne() {
        try (var cluster = start(till(() -> 10), till(() -> 10), till(() -> 90))) {
            PaxosNode wrong = cluster.node(3);
            assertEquals(490, deposit(cluster.node(1)));
            eventually("the finding", () -> withholds(wrong.health()));

            List<Long> seen = new CopyOnWriteArrayList<>();
            Watch watch = CODECS.on(wrong).watch("", answer -> seen.add(answer.value()));
            assertAnswersNothing(wrong);
            assertThrows(IOException.class, () -> wrong.backup(scratch.resolve("online")));
            assertThrows(IOException.class, () -> Backup.copy(cluster.directory(3), scratch.resolve("copy")));
            assertEquals(980, deposit(cluster.node(2)));
            assertFalse(watch.isConnected());
            assertEquals(List.of(), seen);

            assertAnswersNothing(cluster.restart(wrong, () -> till(() -> 90)));
            eventually(
                    "the finding",
                    () -> cluster.node(3).health().reasons().toString().contains("agree on another"));
            cluster.node(3).snapshot().join();

            cluster.restart(cluster.node(3), () -> till(() -> 10)).awaitReady(TIMEOUT);
            assertEquals(980, balance(cluster.node(3)));
        }
    }

    @Test
    void aNodeWhoseRestoreChangesItsBytesKeepsServingAlsoAfterASecondRestart() throws IOException {
        try (var cluster = start(new Cart(), new Cart(), new Cart())) {
            cluster.node(1).submitAndWait(new byte[] {100}, TIMEOUT);
            for (byte items = 2; items <= 3; items++) {
                cluster.node(3).submitAndWait(new byte[] {items}, TIMEOUT);
                cluster.node(3).snapshot().join();
                PaxosNode restarted = cluster.restart(cluster.node(3), Cart::new);
                eventually("the files of a second comparison", () -> hasComparedState(cluster.directory(3)));
                restarted.awaitReady(TIMEOUT);
                assertFalse(withholds(restarted.health()));
                deleteComparedStates(cluster.directory(3));
            }
        }
    }

    private static File[] comparedStates(Path directory) {
        return requireNonNull(directory.toFile().listFiles((_, name) -> name.matches("compared-state-\\d+")));
    }

    private static boolean hasComparedState(Path directory) {
        return comparedStates(directory).length > 0;
    }

    private static void deleteComparedStates(Path directory) throws IOException {
        for (File file : comparedStates(directory)) {
            Files.deleteIfExists(file.toPath());
        }
    }

    @Test
    void aRestoredNodeWithAnotherFeeAnswersNothing() {
        try (var cluster = start(till(() -> 10), till(() -> 10), till(() -> 10))) {
            deposit(cluster.node(3));
            cluster.node(3).snapshot().join();
            cluster.stop(cluster.node(3));
            deposit(cluster.node(1));

            PaxosNode wrong = cluster.start(3, till(() -> 90), builder -> {});
            eventually("the finding", () -> withholds(wrong.health()));
        }
    }

    @Test
    void aNodeThatHasStoppedForItsDigestAnswersNothingAfterARestartEither() {
        try (var cluster = start(tillWithDigest(10), tillWithDigest(10), tillWithDigest(90))) {
            deposit(cluster.node(1));
            eventually("the stop", cluster.node(3)::needsOperator);
            cluster.stop(cluster.node(3));
            cluster.stop(cluster.node(2));
            cluster.stop(cluster.node(1));
            assertAnswersNothing(cluster.start(3, tillWithDigest(90), builder -> {}));

            cluster.start(1, tillWithDigest(10), builder -> {});
            cluster.restart(cluster.node(3), () -> tillWithDigest(10)).awaitReady(TIMEOUT);
            assertEquals(490, balance(cluster.node(3)));
        }
    }

    @Test
    void ifAllDigestsDifferOneNodeServesUntilTheOperatorNamesAnother() throws IOException {
        try (var cluster = start(tillWithDigest(1), tillWithDigest(10), tillWithDigest(90))) {
            deposit(cluster.node(1));
            for (PaxosNode node : List.of(cluster.node(2), cluster.node(3))) {
                eventually("the finding", () -> withholds(node.health()));
                assertAnswersNothing(node);
            }
            eventually("the keeper's leadership", cluster.node(1)::isLeader);
            assertEquals(998, deposit(cluster.node(1)));

            cluster.stop(cluster.node(1));
            cluster.stop(cluster.node(2));
            Files.delete(cluster.directory(2).resolve("withheld-state"));
            cluster.start(2, tillWithDigest(10), builder -> {}).awaitReady(TIMEOUT);
            assertEquals(980, balance(cluster.node(2)));
            assertAnswersNothing(cluster.node(3));
        }
    }

    @Test
    void aHostServesAContradictedGroupThroughOtherReplicasUntilItsOwnIsReplaced() {
        AtomicLong feeOfN3 = new AtomicLong(90);
        try (var cluster = TestHostCluster.<StateMachine>builder(group -> till(() -> 10))
                .groups(2)
                .build()) {
            cluster.start(1);
            cluster.start(2);
            PaxosHost<StateMachine> wrong = cluster.start(3, group -> till(feeOfN3::get), builder -> {});
            cluster.awaitSettled();
            long first = deposit(cluster.host(1).log(1));
            assertTrue(first == 490 || first == 410, "n3 may lead, and answers until the first comparison");

            eventually("the finding", () -> withholds(wrong.health()));
            assertTrue(wrong.health().isReady());
            assertTrue(wrong.group(1).isEmpty());
            assertEquals(
                    490,
                    CODECS.on(wrong.log(1))
                            .query(ReadLevel.LOCAL, "", TIMEOUT)
                            .join()
                            .value());
            assertEquals(980, deposit(wrong.log(1)));

            feeOfN3.set(10);
            cluster.host(1).replaceHost(new NodeId(3), TIMEOUT).join();
            eventually("the new replica", () -> wrong.group(1).isPresent() && !withholds(wrong.health()));
            assertEquals(980, balance(wrong.log(1)));
        }
    }
}
