// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.internal.group.exchange.ExchangeStatus;
import io.paxos.model.HashSlotRange;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.TransactionOutcome.Reason;
import io.paxos.transaction.TransactionOutcome.Refused;
import io.paxos.typed.Codec;
import io.paxos.typed.TypedGroups;
import io.paxos.typed.TypedTransaction;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Transactions and messages on the real stores. A restart rebuilds locks and outboxes from the store's metadata. */
@Tag("slow")
@Timeout(120)
class StoresAcrossGroupsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String ANN = Accounts.nameIn("ann", new HashSlotRange(0, 4_096));
    private static final String BOB = Accounts.nameIn("bob", new HashSlotRange(12_288, 4_096));

    private static TypedGroups<String, Long, String, Long> bank(PaxosHost<?> host) {
        return StoredAccounts.CODECS.on(host, StoredAccounts::accountOf);
    }

    private static TypedTransaction<String, Long> transfer(PaxosHost<?> host, String from, String to, long amount) {
        return bank(host).transaction().add(from + " " + -amount).add(to + " " + amount);
    }

    private static void awaitBalances(TestHostCluster<?> hosts, long ann, long bob) {
        hosts.await(
                "the outboxes are empty",
                () -> Stream.of(1, 2)
                        .noneMatch(
                                group -> Internals.rulesOf(hosts.leader(group).node())
                                        .exchange()
                                        .hasWork()));
        hosts.await(
                "the balances are " + ann + " and " + bob,
                () -> transfer(hosts.host(1), ANN, BOB, 0)
                        .commit(TIMEOUT)
                        .join()
                        .resultsOrThrow()
                        .equals(List.of(ann, bob)));
        hosts.awaitEqualState();
    }

    private static boolean shows(PaxosHost<?> host, int group, Predicate<ExchangeStatus> condition) {
        return host.groups().stream()
                .filter(replica -> replica.number() == group)
                .map(replica -> Internals.rulesOf(replica.node()).exchange().status())
                .anyMatch(status -> status != null && condition.test(status));
    }

    @ParameterizedTest
    @EnumSource
    void refusedCommandsLeaveNoRowAndNoMessage(StoredAccounts store) {
        try (var hosts = TestHostCluster.of(1, 2, group -> store.create(() -> {}))) {
            PaxosHost<?> host = hosts.host(1);
            bank(host).submit(ANN + " 10").join();

            assertEquals(
                    List.of(7L, 3L),
                    transfer(host, ANN, BOB, 3).commit(TIMEOUT).join().resultsOrThrow());
            assertEquals(
                    new Refused(Reason.CHECK, "the state machine refuses a command"),
                    transfer(host, ANN, BOB, 4)
                            .add(ANN + " 4 " + BOB + " 1")
                            .commit(TIMEOUT)
                            .join()
                            .outcome());
            assertEquals(-1, bank(host).submit(ANN + " 8 " + BOB + " 1").join());
            assertEquals(
                    List.of(6L, 1L, 4L),
                    transfer(host, ANN, "newbie", 1)
                            .add(ANN + " 1 " + BOB + " 2")
                            .commit(TIMEOUT)
                            .join()
                            .resultsOrThrow());
            bank(host).submit(ANN + " 2 closed 2").join();

            awaitBalances(hosts, 4, 5);
            hosts.kill(host);
            hosts.start(1).awaitReady(TIMEOUT);
            awaitBalances(hosts, 4, 5);
        }
    }

    @ParameterizedTest
    @EnumSource
    void anOpenLockAndWaitingMessagesSurviveAKill(StoredAccounts store) {
        killWithLockAndMessages(store, false);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("thorough")
    @Timeout(300)
    void anOpenLockAndAFullOutboxSurviveAKill(StoredAccounts store) {
        killWithLockAndMessages(store, true);
    }

    private static void killWithLockAndMessages(StoredAccounts store, boolean fillsOutbox) {
        int messages = fillsOutbox ? 70 : 5;
        CompletableFuture<Boolean> isChecking = new CompletableFuture<>();
        CompletableFuture<Boolean> mayVote = new CompletableFuture<>();
        IntFunction<StateMachine> machines = group -> store.create(() -> {
            if (group == 1) {
                isChecking.complete(true);
                mayVote.completeOnTimeout(true, 30, TimeUnit.SECONDS).join();
            }
        });
        try (var hosts = TestHostCluster.builder(machines)
                .hosts(5)
                .groups(2)
                .timeout(Duration.ofSeconds(100))
                .start()) {
            hosts.move(1, 1, 2, 3);
            hosts.move(2, 3, 4, 5);
            PaxosHost<?> host = hosts.host(1);
            String amy = Accounts.nameIn("amy", new HashSlotRange(4_096, 4_096));
            bank(host).submit(ANN + " 100").join();
            bank(host).submit(amy + " 100").join();
            // Group 2 loses its quorum before it decides. So the lock and the messages stay in group 1.
            TypedTransaction<String, Long> payment = transfer(host, BOB, ANN, -30);
            var firstOutcome = payment.commit(TIMEOUT);
            isChecking.orTimeout(30, TimeUnit.SECONDS).join();
            hosts.isolate(hosts.host(4));
            hosts.isolate(hosts.host(5));
            mayVote.complete(true);
            for (int i = 0; i < messages / 5; i++) {
                bank(host).submit(amy + " 1 " + BOB + " 5").join();
            }
            if (fillsOutbox) {
                assertThrows(
                        OverloadedException.class, () -> bank(host).forKey(amy).submitAndWait(amy + " 1", TIMEOUT));
            }
            Predicate<ExchangeStatus> hasBoth =
                    status -> status.locks().size() == 1 && status.messages().count() == messages;
            hosts.await("n2 has the lock and the messages", () -> shows(hosts.host(2), 1, hasBoth));

            hosts.kill(hosts.host(2));
            hosts.start(2);

            hosts.await("n2 has both again", () -> shows(hosts.host(2), 1, hasBoth));
            hosts.heal();
            firstOutcome.join(); // The attempt may have been aborted meanwhile.
            hosts.await(
                    "the payment commits", () -> payment.commit(TIMEOUT).join().isCommitted());
            awaitBalances(hosts, 70, 30 + messages);
            hosts.hosts().forEach(hosts::kill);
            hosts.startAll();
            awaitBalances(hosts, 70, 30 + messages);
            assertEquals(100 - messages, bank(hosts.host(2)).submit(amy + " 0").join());
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("thorough")
    void theTrialOfAStoreIsAValidCheck(StoredAccounts store) {
        StateMachineCheck.of(
                        () -> store.create(() -> {}),
                        Codec.STRING,
                        random -> "a" + random.nextInt(4) + " " + random.nextInt(-5, 5))
                .withoutOtherJvms()
                .strict()
                .assertTransactional();
    }
}
