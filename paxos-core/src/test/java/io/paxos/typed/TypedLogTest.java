// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.CommandToken;
import io.paxos.InvalidCommandException;
import io.paxos.Outcome;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.StateMachine;
import io.paxos.UnknownOutcomeException;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.model.GroupMessage;
import io.paxos.testing.TestCluster;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class TypedLogTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static Throwable failureOf(CompletableFuture<?> future) {
        return future.handle((result, failure) -> failure).join();
    }

    @Test
    void everyMethodCarriesTheTypes() throws Exception {
        try (var cluster = TestCluster.of(1, Sums::machine)) {
            var sums = Sums.CODECS.on(cluster.leader());

            assertEquals(1, sums.submit(1L).join());
            assertEquals(3, sums.submitAndWait(2L, TIMEOUT));
            assertEquals(
                    List.of(6L, 10L),
                    sums.submitAll(List.of(3L, 4L)).stream()
                            .map(CompletableFuture::join)
                            .toList());
            assertEquals(15, sums.execute(5L).join().resultOrThrow());
            TypedOutcome<Long> last = sums.executeAndWait(5L, TIMEOUT);
            ReadLevel own = ReadLevel.atLeast(
                    assertInstanceOf(Outcome.Done.class, last.outcome()).position());
            assertEquals(10, sums.query(own, "2").join().value());
            assertEquals(
                    20, sums.queryAndWait(ReadLevel.LINEARIZABLE, "1", TIMEOUT).value());
            assertInstanceOf(ArithmeticException.class, failureOf(sums.query(ReadLevel.LOCAL, "0")));
        }
    }

    @Test
    void anUnknownOutcomeCanBeLookedUp() {
        try (var cluster = TestCluster.of(3, Sums::machine)) {
            PaxosNode leader = cluster.leader();
            var sums = Sums.CODECS.on(leader);
            cluster.isolate(leader);

            TypedOutcome<Long> outcome = sums.execute(7L, Duration.ofMillis(50)).join();
            cluster.heal();

            var thrown = assertThrows(UnknownOutcomeException.class, outcome::resultOrThrow);
            CommandToken token = assertInstanceOf(Outcome.Unknown.class, outcome.outcome())
                    .token()
                    .orElseThrow();
            assertEquals(Optional.of(token), thrown.token());
            assertEquals(7, sums.ask(token, TIMEOUT).join().resultOrThrow());
        }
    }

    @Test
    void aCommandThatCannotBeDecodedOrFailsItsCheckIsRefusedAndStopsNothing() {
        try (var cluster = TestCluster.of(1, () -> Sums.machine().withValidation(amount -> Math.toIntExact(amount)))) {
            Throwable refusal = failureOf(
                    Codecs.of(Codec.STRING, Codec.LONG).on(cluster.leader()).submit("one"));
            var sums = Sums.CODECS.on(cluster.leader());

            assertFalse(assertInstanceOf(InvalidCommandException.class, refusal).isTransient());
            assertTrue(refusal.getMessage().endsWith("cannot decode 3 bytes: a long has 8 bytes"), refusal::toString);
            assertInstanceOf(InvalidCommandException.class, failureOf(sums.submit(Long.MAX_VALUE)));
            assertThrows(IllegalArgumentException.class, () -> sums.submitAll(Arrays.asList(5L, null)));
            assertEquals(1, sums.submit(1L).join());
        }
    }

    @Test
    void outcomeWithoutANumberHasNoToken() {
        var unknown = new Outcome.Unknown(Optional.empty(), "no answer");

        assertEquals(
                Optional.empty(),
                assertThrows(UnknownOutcomeException.class, unknown::resultOrThrow)
                        .token());
    }

    @Test
    void messageNeedsNoRefund() {
        byte[] five = Codec.LONG.encode(5L);

        assertEquals(GroupMessage.of(five), Sums.CODECS.message(5L));
        assertEquals(GroupMessage.toKey(Codec.STRING.encode("ann"), five), Sums.CODECS.messageTo("ann", 5L));
    }

    @Test
    void anUndecodableResultCountsAsApplied() {
        Codec<Long> unreadable = Codec.of(Codec.LONG::encode, bytes -> null);
        try (var cluster = TestCluster.of(1, Sums::machine)) {
            var sums = new Codecs<>(Codec.LONG, unreadable, Codec.STRING, unreadable).on(cluster.leader());

            Throwable ofCommand = failureOf(sums.submit(1L));
            Throwable ofQuery = failureOf(sums.query(ReadLevel.LOCAL, "1"));

            assertTrue(assertInstanceOf(UndecodableResultException.class, ofCommand)
                    .mayHaveBeenApplied());
            assertFalse(
                    assertInstanceOf(UndecodableResultException.class, ofQuery).mayHaveBeenApplied());
        }
    }

    /** If the old node skipped the command, it would differ from the others, and no comparison would show it. */
    @Test
    void anOldReleaseStopsAtANewCommandAndContinuesAfterItsUpgrade() {
        Codec<Long> onlyPositive =
                Codec.of(Codec.LONG::encode, bytes -> bytes[0] < 0 ? null : Codec.LONG.decode(bytes));
        Supplier<StateMachine> old = () -> ValueMachine.of(
                Codecs.of(onlyPositive, Codec.LONG),
                0L,
                Codec.LONG,
                (sum, amount) -> new Transition<>(sum + amount, sum));
        Supplier<StateMachine> next = () -> Sums.machine().withRelease(2, amount -> 1);
        try (TestCluster<StateMachine> cluster = TestCluster.of(3, old)) {
            cluster.restart(cluster.node(1), next).awaitReady(TIMEOUT);
            cluster.restart(cluster.node(2), next).awaitReady(TIMEOUT);
            cluster.await(
                    "n3 knows the releases", () -> releasesAt(cluster.node(3)).equals(List.of(2, 2, 1)));
            assertTrue(cluster.node(3).status().membership().allRunRelease(1));
            assertFalse(cluster.node(3).status().membership().allRunRelease(2));

            assertEquals(-5, Sums.CODECS.on(cluster.node(1)).submit(-5L).join());

            cluster.await("n3 stops", () -> !cluster.node(3).health().isLive());
            assertTrue(cluster.node(3).health().toString().contains("a release that knows the command"));
            cluster.restart(cluster.node(3), next);
            cluster.awaitEqualState();
            cluster.await(
                    "all know the releases",
                    () -> cluster.nodes().stream()
                            .allMatch(node -> node.status().membership().allRunRelease(2)));
        }
    }

    @Test
    void aDeclaredNewCommandIsRefusedUntilEveryMemberIsUpgraded() {
        Supplier<StateMachine> next = () -> Sums.machine().withRelease(2, amount -> amount < 0 ? 2 : 1);
        try (TestCluster<StateMachine> cluster = TestCluster.of(3, Sums::machine)) {
            PaxosNode upgraded = cluster.restart(cluster.node(1), next);
            var sums = Sums.CODECS.on(upgraded);
            cluster.await("n1 knows the releases", () -> releasesAt(upgraded).equals(List.of(2, 1, 1)));

            String refusal = "the command needs release 2 of the state machine; first upgrade [n2, n3]";
            assertEquals(refusal, failureOf(sums.submit(-1L)).getMessage());
            assertEquals(
                    Optional.of(refusal), SessionGateway.of(upgraded.clients()).validate(Codec.LONG.encode(-1L)));
            assertEquals(5, sums.submit(5L).join());

            cluster.restart(cluster.node(2), next);
            cluster.restart(cluster.node(3), next);
            cluster.await(
                    "all are upgraded", () -> upgraded.status().membership().allRunRelease(2));
            assertEquals(4, sums.submit(-1L).join());
        }
    }

    @Test
    void theCommandsOfTheFirstReleaseDoNotWaitForAMemberThatIsDown() {
        try (TestCluster<StateMachine> cluster =
                TestCluster.of(3, () -> Sums.machine().withRelease(1, amount -> 1))) {
            cluster.stop(cluster.node(3));
            PaxosNode restarted = cluster.restart(cluster.node(1));

            assertEquals(5, Sums.CODECS.on(restarted).submit(5L).join());
        }
    }

    private static List<Integer> releasesAt(PaxosNode node) {
        return node.status().membership().members().stream()
                .map(member -> member.release().orElse(-1))
                .toList();
    }

    @Test
    void aMemberThatHasNotReportedRunsNoRelease() {
        try (var cluster = TestCluster.builder(Sums::machine).learners(2).start()) {
            cluster.await(
                    "all know the releases",
                    () -> cluster.nodes().stream()
                            .allMatch(node -> node.status().membership().allRunRelease(1)));
            cluster.stop(cluster.node(5));

            PaxosNode node = cluster.restart(cluster.node(1));

            cluster.await("n1 knows the running nodes", () -> releasesAt(node).equals(List.of(1, 1, 1, 1, -1)));
            assertFalse(node.status().membership().allRunRelease(1));
        }
    }

    /** Decodes like a recursive parser, with one call for each opening bracket. */
    private static long depthOf(byte[] text, int from) {
        return from < text.length && text[from] == '[' ? 1 + depthOf(text, from + 1) : 0;
    }

    @Test
    void aQueryThatOverflowsTheDecoderFailsOnlyThatRead() {
        Codec<Long> nested = Codec.of(depth -> Codec.STRING.encode("[".repeat(depth.intValue())), t -> depthOf(t, 0));
        var codecs = Codecs.of(nested, Codec.LONG).withQueries(nested, Codec.LONG);
        Supplier<StateMachine> machines =
                () -> ValueMachine.of(codecs, 0L, Codec.LONG, (state, depth) -> new Transition<>(depth, depth))
                        .withQueries((state, depth) -> depth);
        try (TestCluster<StateMachine> cluster = TestCluster.of(1, machines)) {
            var log = codecs.on(cluster.leader());
            assertThrows(CompletionException.class, log.submit(200_000L)::join);
            assertEquals(1, log.submit(1L).join());

            assertThrows(CompletionException.class, log.query(ReadLevel.LOCAL, 200_000L)::join);

            assertEquals(2, log.submit(2L).join());
        }
    }
}
