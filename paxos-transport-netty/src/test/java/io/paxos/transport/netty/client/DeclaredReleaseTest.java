// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Accounts;
import io.paxos.InvalidCommandException;
import io.paxos.ReadLevel;
import io.paxos.internal.base.admission.RefusalTexts;
import io.paxos.internal.facade.ReleaseQuery;
import io.paxos.internal.host.placement.KeyRanges;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.Transaction;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.transport.netty.ClientRight;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client that declares releases keeps its new commands from old nodes, which would ignore their new field. */
@Tag("slow")
@Timeout(120)
class DeclaredReleaseTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String IN_NEW = Accounts.nameIn("ann", KeyRanges.atFounding(1, 2));
    private static final String IN_OLD = Accounts.nameIn("bob", KeyRanges.atFounding(2, 2));

    /** Adds an optional factor to {@code add}. {@link Accounts} reads leniently, and ignores that word. */
    private static final class NewAccounts extends Accounts {
        @Override
        public int release() {
            return 2;
        }

        @Override
        public int requiredRelease(byte[] command) {
            return new String(command, UTF_8).endsWith(" twice") ? 2 : 1;
        }

        @Override
        public byte[] apply(Entry entry) {
            byte[] once = super.apply(entry);
            return requiredRelease(entry.command()) == 2 ? super.apply(entry) : once;
        }
    }

    private static byte[] addTwice(String account) {
        return ("add " + account + " 1 twice").getBytes(UTF_8);
    }

    private static TestCluster<Accounts> oneLog(Supplier<Accounts> machines) {
        return TestCluster.builder(machines)
                .voters(1)
                .configure(node -> node.automaticReleaseMax(1))
                .start();
    }

    private static TestHostCluster<Accounts> newAndOldGroup() {
        return TestHostCluster.<Accounts>builder(group -> group == 1 ? new NewAccounts() : new Accounts())
                .hosts(1)
                .groups(2)
                .configure(host -> host.replicas(1).eachReplica(replica -> replica.automaticReleaseMax(2)))
                .start();
    }

    private static NettyClientEndpoint serve(TestHostCluster<?> cluster) throws IOException {
        return NettyClientEndpoint.on("127.0.0.1", 0)
                .gateways(cluster.host(1).clients())
                .start();
    }

    private static NettyClientEndpoint serve(TestCluster<?> cluster, int port) throws IOException {
        return NettyClientEndpoint.on("127.0.0.1", port)
                .gateway(cluster.leader().clients())
                .start();
    }

    private static PaxosClientBuilder clientOf(NettyClientEndpoint endpoint) {
        return PaxosClient.builder()
                .timeout(TIMEOUT)
                .requiredRelease(new NewAccounts()::requiredRelease)
                .address("127.0.0.1", endpoint.localAddress().getPort());
    }

    private static long balanceAfter(PaxosClient client, byte[] command) {
        return Accounts.balanceIn(client.submitAndWait(command, TIMEOUT));
    }

    private static void assertLacksRelease(CompletableFuture<byte[]> result) {
        Throwable cause = assertThrows(CompletionException.class, result::join).getCause();
        var refusal = assertInstanceOf(InvalidCommandException.class, cause);
        assertEquals(2, refusal.missingRelease());
        assertTrue(refusal.isTransient());
    }

    @Test
    void onlyTheDeclarationKeepsANewCommandFromAnOldNode() throws Exception {
        try (var cluster = oneLog(Accounts::new);
                var endpoint = serve(cluster, 0);
                PaxosClient client = clientOf(endpoint).connect();
                PaxosClient undeclared =
                        clientOf(endpoint).requiredRelease(command -> 1).connect()) {
            var results = client.submitAll(List.of(addTwice("ann"), Accounts.add("ann", 10), addTwice("ann")));
            assertLacksRelease(results.get(0));
            assertEquals(10, Accounts.balanceIn(results.get(1).join()));
            assertLacksRelease(results.get(2));
            assertLacksRelease(client.forKey("ann").submit(addTwice("ann")));
            assertThrows(InvalidCommandException.class, () -> balanceAfter(client, addTwice("ann")));

            assertEquals(11, balanceAfter(undeclared, addTwice("ann")), "the node drops the new field");
        }
    }

    @Test
    void withoutASettingTheFirstNewCommandOfAnyClientRaisesTheRelease() throws Exception {
        for (boolean declares : List.of(true, false)) {
            try (TestCluster<Accounts> cluster = TestCluster.of(3, NewAccounts::new);
                    var endpoint = serve(cluster, 0);
                    PaxosClient client = (declares
                                    ? clientOf(endpoint)
                                    : clientOf(endpoint).requiredRelease(command -> 1))
                            .connect()) {
                assertEquals(10, balanceAfter(client, Accounts.add("ann", 10)));
                assertEquals(1, client.agreedRelease().join());

                assertEquals(12, balanceAfter(client, addTwice("ann")));

                assertEquals(2, client.agreedRelease().join());
            }
        }
    }

    @Test
    void aClientThatMayOnlyReadRaisesNoRelease() throws Exception {
        try (TestCluster<Accounts> cluster = TestCluster.of(1, NewAccounts::new);
                var endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                        .gateway(cluster.leader().clients())
                        .guard(login -> Optional.of(ClientRight.READ))
                        .start();
                PaxosClient client = clientOf(endpoint).connect()) {
            var denial = assertThrows(
                    CompletionException.class,
                    () -> client.query(ReadLevel.LINEARIZABLE, ReleaseQuery.demandOf(2))
                            .join());

            assertTrue(denial.getMessage().contains("a command"), denial::getMessage);
            assertEquals(1, client.agreedRelease().join());
        }
    }

    @Test
    void commandsPassInTheirOrderRightAfterTheRise() throws Exception {
        try (var cluster = oneLog(NewAccounts::new);
                var endpoint = serve(cluster, 0);
                PaxosClient client = clientOf(endpoint).connect()) {
            assertLacksRelease(client.submit(addTwice("ann")));
            cluster.leader().confirmRelease(2, TIMEOUT).join();

            var results = client.submitAll(List.of(addTwice("ann"), Accounts.add("ann", 10), addTwice("ann")));

            assertEquals(
                    List.of(2L, 12L, 14L),
                    results.stream()
                            .map(result -> Accounts.balanceIn(result.join()))
                            .toList());
        }
    }

    @Test
    void aQueuedCommandIsCheckedAgainIfAnOlderLogTakesOver(@TempDir Path directory) throws Exception {
        try (var upgraded = oneLog(NewAccounts::new);
                var older = RestoredCluster.start(TestCluster.builder(Accounts::new), "test", directory)) {
            upgraded.leader().confirmRelease(2, TIMEOUT).join();
            NettyClientEndpoint endpoint = serve(upgraded, 0);
            int port = endpoint.localAddress().getPort();
            try (PaxosClient client = clientOf(endpoint).connect()) {
                assertEquals(2, balanceAfter(client, addTwice("ann")));
                endpoint.close();
                upgraded.await(
                        "the client is disconnected", () -> client.leader().isEmpty());
                CompletableFuture<byte[]> queued = client.submit(addTwice("ann"));

                endpoint = serve(older, port);

                assertLacksRelease(queued);
            } finally {
                endpoint.close();
            }
        }
    }

    @Test
    void eachGroupAndEachPartOfATransactionNeedsItsOwnRelease() throws Exception {
        try (var cluster = newAndOldGroup();
                var endpoint = serve(cluster);
                PaxosClient client =
                        clientOf(endpoint).keys(new Accounts()::keys).connect();
                PaxosClient throwing = clientOf(endpoint)
                        .requiredRelease(command -> command[99])
                        .connect()) {
            assertTrue(client.log(1).awaitRelease(2, TIMEOUT));
            Transaction allowed =
                    client.transaction().add(Accounts.add(IN_OLD, 10)).add(addTwice(IN_NEW));
            assertInstanceOf(
                    TransactionOutcome.Committed.class, allowed.commit().join());

            assertLacksRelease(client.submit(addTwice(IN_OLD)));
            assertLacksRelease(client.forKey(IN_OLD).submit(addTwice(IN_OLD)));
            assertLacksRelease(client.log(2).submit(addTwice(IN_OLD)));
            for (List<String> accounts : List.of(List.of(IN_NEW, IN_OLD), List.of(IN_OLD, IN_NEW), List.of(IN_OLD))) {
                Transaction early = client.transaction();
                accounts.forEach(account -> early.add(Accounts.add(account, 1)).add(addTwice(account)));
                assertEquals(2, RefusalTexts.releaseIn(refusalOf(early)));
            }
            assertTrue(
                    refusalOf(throwing.transaction().add(1, addTwice(IN_NEW))).contains("requiredRelease threw"));

            assertEquals(4, balanceAfter(client, addTwice(IN_NEW)));
            assertEquals(10, balanceAfter(client, Accounts.add(IN_OLD, 0)));
        }
    }

    @Test
    void aTransactionThatWaitsForAFailedGroupDelaysNoOtherCommand() throws Exception {
        try (var cluster = newAndOldGroup();
                var endpoint = serve(cluster);
                PaxosClient client =
                        clientOf(endpoint).keys(new Accounts()::keys).connect()) {
            var _ = cluster.host(1).log(2).submit(("add " + IN_OLD + " much").getBytes(UTF_8));
            cluster.await(
                    "group 2 has failed", () -> !cluster.host(1).waitingGroups().isEmpty());
            assertEquals(1, balanceAfter(client, Accounts.add(IN_NEW, 1)));
            Transaction stuck =
                    client.transaction().add(Accounts.add(IN_NEW, 10)).add(addTwice(IN_OLD));

            var late = assertInstanceOf(
                    TransactionOutcome.Refused.class,
                    stuck.commit(Duration.ofMillis(50)).join());
            assertEquals(TransactionOutcome.Reason.UNAVAILABLE, late.reason());

            CompletableFuture<TransactionOutcome> waiting = stuck.commit(Duration.ofHours(1));
            assertEquals(2, balanceAfter(client, Accounts.add(IN_NEW, 1)));
            assertEquals(3, balanceAfter(client, Accounts.add(IN_NEW, 1)));
            client.close(Duration.ZERO);
            var closed = assertInstanceOf(TransactionOutcome.Refused.class, waiting.join());
            assertEquals(TransactionOutcome.Reason.CLOSED, closed.reason());
        }
    }

    @Test
    void aReadThatTimesOutDoesNotCountAsAMissingRelease() throws Exception {
        try (var cluster = newAndOldGroup();
                var endpoint = serve(cluster);
                PaxosClient client =
                        clientOf(endpoint).keys(new Accounts()::keys).connect()) {
            var _ = cluster.host(1).log(2).submit(("add " + IN_OLD + " much").getBytes(UTF_8));
            cluster.await(
                    "group 2 has failed", () -> !cluster.host(1).waitingGroups().isEmpty());
            assertEquals(1, balanceAfter(client, Accounts.add(IN_NEW, 1)));

            var outcomes = Stream.of(50, 400)
                    .map(millis -> client.transaction().add(addTwice(IN_OLD)).commit(Duration.ofMillis(millis)))
                    .toList();

            for (var outcome : outcomes) {
                var refused = assertInstanceOf(TransactionOutcome.Refused.class, outcome.join());
                assertEquals(TransactionOutcome.Reason.UNAVAILABLE, refused.reason());
            }
        }
    }

    private static String refusalOf(Transaction transaction) {
        var refused = assertInstanceOf(
                TransactionOutcome.Refused.class, transaction.commit().join());
        assertEquals(TransactionOutcome.Reason.INVALID, refused.reason());
        return refused.detail();
    }
}
