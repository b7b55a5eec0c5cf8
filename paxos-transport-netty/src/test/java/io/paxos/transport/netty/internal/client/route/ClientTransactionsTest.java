// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import static io.paxos.Accounts.add;
import static io.paxos.Accounts.get;
import static io.paxos.Accounts.sum;
import static io.paxos.transport.netty.client.SocketHosts.LOOPBACK;
import static io.paxos.transport.netty.client.SocketHosts.TIMEOUT;
import static io.paxos.transport.netty.client.TransactionMessages.SESSION;
import static io.paxos.transport.netty.client.TransactionMessages.answerTo;
import static io.paxos.transport.netty.client.TransactionMessages.await;
import static io.paxos.transport.netty.client.TransactionMessages.hello;
import static io.paxos.transport.netty.client.TransactionMessages.openSession;
import static io.paxos.transport.netty.client.TransactionMessages.rejectionOf;
import static io.paxos.transport.netty.client.TransactionMessages.transaction;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Accounts;
import io.paxos.ReadLevel;
import io.paxos.internal.facade.GroupGateways;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.TransactionReply;
import io.paxos.internal.model.Command;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.Transaction;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.transaction.TransactionOutcome.Reason;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.NettyClientEndpointBuilder;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import io.paxos.transport.netty.client.WireClient;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Transactions of remote clients, with real hosts. The clients use sockets. */
@Tag("slow")
@Timeout(120)
class ClientTransactionsTest {
    private static final String ANN = Accounts.nameIn("ann", new HashSlotRange(0, 4_096));
    private static final String AMY = Accounts.nameIn("amy", new HashSlotRange(0, 4_096));
    private static final String BOB = Accounts.nameIn("bob", new HashSlotRange(12_288, 4_096));

    /** The deposit of this amount blocks its group after the decision, until {@link #release}. */
    private static final int SLOW_AMOUNT = 77;

    private final CompletableFuture<Void> blocked = new CompletableFuture<>();
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final Map<Integer, NettyClientEndpoint> endpoints = new TreeMap<>();
    private final List<PaxosClient> clients = new ArrayList<>();
    private TestHostCluster<Accounts> hosts;

    private final class SlowAccounts extends Accounts {
        @Override
        public byte[] apply(Entry entry) {
            if (Arrays.equals(entry.command(), add(BOB, SLOW_AMOUNT))) {
                blocked.complete(null);
                release.join();
            }
            return super.apply(entry);
        }
    }

    private void start(int count, Consumer<NettyClientEndpointBuilder> settings) throws IOException {
        hosts = TestHostCluster.<Accounts>builder(group -> new SlowAccounts())
                .hosts(count)
                .groups(2)
                .start();
        for (int number = 1; number <= count; number++) {
            var builder = NettyClientEndpoint.on(LOOPBACK, 0)
                    .gateways(hosts.host(number).clients());
            settings.accept(builder);
            endpoints.put(number, builder.start());
        }
    }

    private PaxosClient connect(Consumer<PaxosClientBuilder> settings) {
        PaxosClientBuilder builder = PaxosClient.builder().timeout(TIMEOUT).keys(new Accounts()::keys);
        endpoints
                .values()
                .forEach(each -> builder.address(LOOPBACK, each.localAddress().getPort()));
        settings.accept(builder);
        clients.add(builder.connect());
        return clients.get(clients.size() - 1);
    }

    private PaxosClient connect() {
        return connect(builder -> {});
    }

    @AfterEach
    void stop() {
        release.complete(null);
        clients.forEach(client -> client.close(Duration.ZERO));
        endpoints.values().forEach(NettyClientEndpoint::close);
        if (hosts != null) {
            hosts.close();
        }
    }

    private static Transaction deposit(PaxosClient client, long toAnn, long toBob) {
        return client.transaction().add(add(ANN, toAnn)).add(add(BOB, toBob));
    }

    private static List<Long> balancesIn(CompletableFuture<TransactionOutcome> outcome) {
        return assertInstanceOf(TransactionOutcome.Committed.class, outcome.join()).results().stream()
                .map(Accounts::balanceIn)
                .toList();
    }

    private static void assertRefused(Reason reason, String detail, CompletableFuture<TransactionOutcome> outcome) {
        var refused = assertInstanceOf(TransactionOutcome.Refused.class, outcome.join());
        assertEquals(reason, refused.reason(), refused.detail());
        assertTrue(refused.detail().contains(detail), refused.detail());
    }

    /** Consecutive weak reads go to the hosts in turn, and the cut-off one lacks the transaction. */
    @Test
    void weakReadsSeeTheClientsOwnTransaction() throws IOException {
        start(3, endpoint -> {});
        PaxosClient client = connect();
        assertEquals(List.of(1L, 1L), balancesIn(deposit(client, 1, 1).commit()));
        List<Object> leaders = List.of(hosts.hostOf(hosts.leader(1)), hosts.hostOf(hosts.leader(2)));
        hosts.isolate(hosts.hosts().stream()
                .filter(host -> !leaders.contains(host))
                .findFirst()
                .orElseThrow());

        for (long balance = 2; balance <= 4; balance++) {
            assertEquals(
                    List.of(balance, balance), balancesIn(deposit(client, 1, 1).commit()));
            for (int read = 0; read < 4; read++) {
                byte[] answer = client.forKey(BOB)
                        .query(ReadLevel.LOCAL, get(BOB))
                        .join()
                        .value();
                assertEquals(balance, Accounts.balanceIn(answer));
            }
        }
    }

    @Test
    void aTransactionTakesEffectInAllGroupsOrIsRefusedWithItsCause() throws IOException {
        start(1, endpoint -> {});
        PaxosClient client = connect();

        assertEquals(
                List.of(10L, 1L, 2L),
                balancesIn(deposit(client, 10, 1).add(add(AMY, 2)).commit()));
        assertEquals(
                List.of(10L, 2L),
                balancesIn(client.transaction().add(get(ANN)).add(get(AMY)).commit()));
        assertRefused(Reason.CHECK, BOB + " lacks funds", deposit(client, 2, -2).commit());
        assertRefused(
                Reason.INVALID,
                "group 9 does not exist",
                deposit(client, 1, 1).add(9, sum()).commit());
        for (int group = 1; group <= 2; group++) {
            assertRefused(
                    Reason.INVALID,
                    "is invalid",
                    deposit(client, 1, 1).add(group, add("invalid", 1)).commit());
        }
        assertRefused(
                Reason.TOO_LARGE,
                "bytes",
                deposit(client, 1, 1).add(1, new byte[20 << 20]).commit());
        assertEquals(
                List.of(12L, 1L),
                balancesIn(client.transaction().add(1, sum()).add(2, sum()).commit()));

        List<CompletableFuture<TransactionOutcome>> conflicting =
                Stream.generate(() -> deposit(client, -1, 1).commit()).limit(10).toList();
        assertEquals(
                List.of(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L),
                conflicting.stream()
                        .map(each -> balancesIn(each).get(0))
                        .sorted()
                        .toList());

        Transaction wide = deposit(connect(builder -> builder.frameBytesMax(4_096)), 0, 0);
        IntStream.range(0, 1_000).forEach(i -> wide.add(get(BOB)));
        assertInstanceOf(
                TransactionOutcome.CommittedResultsGone.class, wide.commit().join());
    }

    @Test
    void aLockedKeyDelaysOnlyItsOwnCommandsWhichKeepTheirOrder() throws IOException {
        start(1, endpoint -> {});
        PaxosClient client = connect();
        assertEquals(List.of(0L, 0L), balancesIn(deposit(client, 0, 0).commit()));
        assertEquals(1, Accounts.balanceIn(client.submit(add(AMY, 1)).join()));
        CompletableFuture<TransactionOutcome> slow =
                deposit(client, 1, SLOW_AMOUNT).commit();
        blocked.join();

        var first = client.submit(add(ANN, 10));
        var second = client.submit(add(ANN, 100));
        var relayed = hosts.host(1).submit(add(ANN, 0));
        assertEquals(2, Accounts.balanceIn(client.submit(add(AMY, 1)).join()));
        assertEquals(3, Accounts.balanceIn(hosts.host(1).submit(add(AMY, 1)).join()));
        assertFalse(first.isDone() || second.isDone() || relayed.isDone());
        release.complete(null);

        assertEquals(List.of(1L, 77L), balancesIn(slow));
        assertEquals(11, Accounts.balanceIn(first.join()));
        assertEquals(111, Accounts.balanceIn(second.join()));
        assertEquals(1, Accounts.balanceIn(relayed.join()) % 10);
    }

    @Test
    void theOutcomeOutlastsATimeoutAndTheCoordinatorsLeader() throws IOException {
        start(3, endpoint -> {});
        PaxosClient client = connect();
        assertEquals(List.of(1L, 1L), balancesIn(deposit(client, 1, 1).commit()));

        Transaction slow = deposit(client, 1, SLOW_AMOUNT);
        assertInstanceOf(
                TransactionOutcome.Unknown.class,
                slow.commit(Duration.ofMillis(200)).join());
        blocked.join();
        CompletableFuture<TransactionOutcome> continued = slow.commit();
        int leader = client.log(1).leader().orElseThrow().number();
        endpoints.remove(leader).close();
        hosts.isolate(hosts.host(leader));
        release.complete(null);

        assertEquals(List.of(2L, 78L), balancesIn(continued));
        assertEquals(List.of(2L, 78L), balancesIn(deposit(client, 0, 0).commit()));
    }

    @Test
    void closingWaitsForASubmittedTransactionUntilItsTimeout() throws IOException {
        start(1, endpoint -> {});
        PaxosClient patient = connect();
        balancesIn(deposit(patient, 1, 1).commit());
        CompletableFuture<TransactionOutcome> last = deposit(patient, 1, 1).commit();
        patient.close(TIMEOUT);
        assertEquals(List.of(2L, 2L), balancesIn(last));
        assertRefused(Reason.CLOSED, "closed", deposit(patient, 1, 1).commit());

        PaxosClient hasty = connect(builder -> builder.inFlightCommandsMax(1));
        Transaction slow = deposit(hasty, 1, SLOW_AMOUNT);
        CompletableFuture<TransactionOutcome> open = slow.commit();
        blocked.join();
        assertRefused(Reason.OVERLOADED, "too many", deposit(hasty, 1, 1).commit());
        hasty.close(Duration.ZERO);
        assertInstanceOf(TransactionOutcome.Unknown.class, open.join());
        assertInstanceOf(TransactionOutcome.Unknown.class, slow.commit().join());
    }

    @Test
    void theFirstTransactionCommitsWhileAHostIsDown() throws IOException {
        start(3, endpoint -> {});
        endpoints.remove(3).close();
        hosts.stop(hosts.host(3));
        PaxosClient client = connect();
        client.submitAndWait(add(ANN, 1), TIMEOUT);
        client.submitAndWait(add(BOB, 1), TIMEOUT);

        SessionGateway replica =
                GroupGateways.of(hosts.host(1).clients()).group(1).orElseThrow();
        List<Command> direct = List.of(transaction(2, new Part(1, List.of(get(ANN)))));
        assertThrows(IllegalArgumentException.class, () -> replica.submit(direct));
        assertFalse(GroupGateways.of(hosts.host(1).clients()).hasTransactions());

        assertEquals(List.of(11L, 11L), balancesIn(deposit(client, 10, 10).commit()));
    }

    @Test
    void aClusterWithOneLogRefusesAtOnce() throws IOException {
        try (TestCluster<Accounts> cluster = TestCluster.of(1, Accounts::new)) {
            endpoints.put(
                    1,
                    NettyClientEndpoint.on(LOOPBACK, 0)
                            .gateway(cluster.leader().clients())
                            .start());
            assertRefused(
                    Reason.INVALID, "has one log", deposit(connect(), 1, 1).commit(Duration.ofDays(1)));

            try (WireClient wire = new WireClient(endpoints.get(1).localAddress(), hello(5))) {
                wire.expect(ClientMessage.Welcome.class);
                openSession(wire);
                assertEquals(
                        "a transaction needs groups, but this cluster has one log",
                        rejectionOf(wire, transaction(2, new Part(1, List.of(get(ANN))))));
                assertEquals(
                        ReadStatus.THREW, await(wire, Position.FIRST, 1_000).status());
            }
        }
    }

    @Test
    void aTransactionAndItsOutcomeNeedTheRightToWriteInEachGroup() throws IOException {
        start(
                1,
                endpoint -> endpoint.guard(
                        login -> Optional.of(ClientRight.WRITE),
                        (login, group) -> Optional.of(
                                group == 1 || login.user().equals("both") ? ClientRight.WRITE : ClientRight.READ)));
        String denial = "NOPERM user 'one' has the right read in group 2, a transaction needs write";
        PaxosClient one = connect(builder -> builder.login("one", ""));

        assertRefused(Reason.INVALID, denial, deposit(one, 5, 5).commit());
        assertFalse(GroupGateways.of(hosts.host(1).clients()).hasTransactions());
        assertEquals(List.of(0L), balancesIn(one.transaction().add(get(ANN)).commit()));
        assertEquals(
                List.of(1L, 2L),
                balancesIn(deposit(connect(builder -> builder.login("both", "")), 1, 2)
                        .commit()));

        Position id;
        try (WireClient wire = join(new ClientMessage.Login("both", new byte[0]), hello(5))) {
            openSession(wire);
            assertEquals(
                    ReadStatus.TIMED_OUT,
                    await(wire, new Position(1 << 30, 0), 1).status());
            Command audit = transaction(2, new Part(1, List.of(get(ANN))), new Part(2, List.of(get(BOB))));
            id = ((ClientMessage.Results) answerTo(wire, audit))
                    .results()
                    .get(0)
                    .position();
            assertEquals(
                    2,
                    TransactionReply.decode(await(wire, id, 10_000).bytes())
                            .results()
                            .size());
        }
        try (WireClient wire = join(new ClientMessage.Login("one", new byte[0]), hello(5))) {
            ReadAnswer answer = await(wire, id, 10_000);
            assertEquals(ReadStatus.THREW, answer.status());
            assertEquals(denial, new String(answer.bytes(), US_ASCII));
        }
    }

    @Test
    void theEndpointKeepsImpossibleTransactionsAndExchangeCommandsOutOfTheLog() throws IOException {
        start(1, endpoint -> {});
        Part own = new Part(1, List.of(add(ANN, 1)));
        byte[] unlock = ExchangeCodec.encode(new ExchangeCommand.Unlock(2, false));
        try (WireClient wire = join(hello(5))) {
            openSession(wire);
            assertEquals("group 9 does not exist", rejectionOf(wire, transaction(2, own, new Part(9, List.of(sum())))));
            assertEquals(
                    "the transaction must begin with its part for group 1",
                    rejectionOf(wire, transaction(2, new Part(2, List.of(sum())), own)));
            String malformed = rejectionOf(wire, new Command(Command.Kind.TRANSACTION, SESSION, 1, 2, 2, unlock));
            assertTrue(malformed.startsWith("the transaction is malformed"), malformed);

            wire.send(new ClientMessage.Submit(List.of(new Command(Command.Kind.EXCHANGE, SESSION, 1, 2, 2, unlock))));
            assertEquals(
                    ClientMessage.Reason.MISBEHAVED,
                    wire.expect(ClientMessage.Refusal.class).reason());
        }
        assertEquals(List.of(0L, 0L), balancesIn(deposit(connect(), 0, 0).commit()));
    }

    private WireClient join(ClientMessage... greeting) throws IOException {
        WireClient wire = new WireClient(endpoints.get(1).localAddress(), greeting);
        if (greeting.length > 1) {
            wire.expect(ClientMessage.LoggedIn.class);
        }
        wire.expect(ClientMessage.Welcome.class);
        wire.send(
                new ClientMessage.Group(1),
                new ClientMessage.Join(hosts.host(1).log(1).reader().logId().join()));
        wire.expect(ClientMessage.Joined.class);
        return wire;
    }
}
