// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.InvalidCommandException;
import io.paxos.Outcome;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.ReplicatedGroups;
import io.paxos.ReplicatedLog;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.GroupMessage;
import io.paxos.sqlite.SqliteDataException;
import io.paxos.sqlite.SqliteStateMachine;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.json.JsonMapper;

/** A node refuses JSON with a field that its lenient mapper would ignore. No client or machine declares a release. */
@Tag("slow")
@Timeout(120)
class UnknownFieldTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final JsonMapper LENIENT = new JsonMapper();
    private static final Codecs<OldOrder, Long, OldOrder, Long> OLD = Codecs.of(lenient(OldOrder.class), Codec.LONG);
    private static final Codecs<Order, Long, Order, Long> NEW = Codecs.of(lenient(Order.class), Codec.LONG);
    private static final Order PLAIN = new Order(100, null);
    private static final Order DISCOUNTED = new Order(100, 30L);
    private static final String FIELD = "this code does not know the field discount";
    private static final String REFUSAL = "the state machine does not know a field of the command: " + FIELD
            + "; upgrade the nodes, or omit the field";

    record OldOrder(long cents) {}

    record Order(long cents, Long discount) {}

    private static <T> Codec<T> lenient(Class<T> type) {
        return Codec.of(LENIENT::writeValueAsBytes, bytes -> LENIENT.readValue(bytes, type));
    }

    private static ValueMachine<Long, OldOrder, Long, OldOrder, Long> oldShop(Codec<OldOrder> orders) {
        return ValueMachine.of(
                        Codecs.of(orders, Codec.LONG),
                        0L,
                        Codec.LONG,
                        (total, order) -> new Transition<>(total + order.cents(), total + order.cents()))
                .withQueries((total, query) -> total)
                .withTransactions(total -> false);
    }

    private static StateMachine oldShop() {
        return oldShop(OLD.commands());
    }

    private static ValueMachine<Long, Order, Long, Order, Long> newShop() {
        return ValueMachine.of(NEW, 0L, Codec.LONG, (total, order) -> {
                    long next = total + order.cents() - (order.discount() == null ? 0 : order.discount());
                    return new Transition<>(next, next);
                })
                .withQueries((total, query) -> total)
                .withTransactions(total -> false);
    }

    private static final class SqliteShop extends SqliteStateMachine<OldOrder, Long, OldOrder, Long> {
        SqliteShop(Codec<OldOrder> orders) {
            super(Codecs.of(orders, Codec.LONG), "CREATE TABLE sale (id INTEGER PRIMARY KEY)");
        }

        @Override
        protected Long transact(OldOrder order, Entry entry) {
            return order.cents();
        }

        @Override
        protected Long onDataError(OldOrder order, SqliteDataException error) {
            return -1L;
        }
    }

    private static NettyClientEndpoint serve(PaxosNode node, int port) throws IOException {
        return NettyClientEndpoint.on("127.0.0.1", port).gateway(node.clients()).start();
    }

    private static PaxosClient clientOf(NettyClientEndpoint endpoint) {
        return PaxosClient.builder()
                .timeout(TIMEOUT)
                .address("127.0.0.1", endpoint.localAddress().getPort())
                .connect();
    }

    private static Throwable failureOf(CompletableFuture<?> call) {
        return assertThrows(CompletionException.class, call::join).getCause();
    }

    private static void assertRefusesDiscount(ReplicatedLog log) {
        var refusal = assertInstanceOf(
                InvalidCommandException.class, failureOf(NEW.on(log).submit(DISCOUNTED)));

        assertEquals(REFUSAL, refusal.getMessage());
        assertTrue(refusal.isTransient());
        assertFalse(refusal.mayHaveBeenApplied());
        assertEquals(0, refusal.missingRelease());
    }

    private static void assertNamesField(CompletableFuture<?> read) {
        String message = failureOf(read).getMessage();
        assertTrue(message.endsWith(FIELD), message);
    }

    private static long totalOf(ReplicatedLog log) {
        return NEW.on(log).query(ReadLevel.LINEARIZABLE, PLAIN, TIMEOUT).join().value();
    }

    @Test
    void eachKindOfMachineRefusesTheCommandOfALocalOrRemoteCaller() throws IOException {
        for (Codec<OldOrder> orders : List.of(OLD.commands(), Codec.json(OldOrder.class))) {
            for (Supplier<StateMachine> machines : List.<Supplier<StateMachine>>of(
                    () -> oldShop(orders),
                    () -> oldShop(orders).perKey(order -> "shop", query -> "shop"),
                    () -> new SqliteShop(orders))) {
                try (var cluster = TestCluster.of(1, machines);
                        var endpoint = serve(cluster.leader(), 0);
                        PaxosClient client = clientOf(endpoint)) {
                    assertRefusesDiscount(cluster.leader());
                    assertRefusesDiscount(client);

                    assertEquals(100, NEW.on(client).submit(PLAIN).join());
                }
            }
        }
    }

    @Test
    void aQueryAndAWatchWithAnUnknownFieldFail() throws IOException {
        try (var cluster = TestCluster.of(1, UnknownFieldTest::oldShop);
                var endpoint = serve(cluster.leader(), 0);
                PaxosClient client = clientOf(endpoint)) {
            for (ReplicatedLog log : List.of(cluster.leader(), client)) {
                assertNamesField(NEW.on(log).query(ReadLevel.LINEARIZABLE, DISCOUNTED));
                try (var watch = NEW.on(log).watch(DISCOUNTED, answer -> {})) {
                    assertNamesField(watch.ended());
                }
                assertEquals(0, totalOf(log));
            }
        }
    }

    @Test
    void aCommandThatIsAlreadyInTheLogIsReplayedAsBefore() {
        try (var cluster = TestCluster.<StateMachine>of(1, UnknownFieldTest::newShop)) {
            assertEquals(70, NEW.on(cluster.leader()).submit(DISCOUNTED).join());

            cluster.restart(cluster.node(1), UnknownFieldTest::oldShop);

            assertEquals(100, totalOf(cluster.startAll().leader()));
        }
    }

    @Test
    void aCommandThatAnotherNodeHasAcceptedIsUnknownAndNotRefused() throws IOException {
        try (var cluster = TestCluster.of(3, UnknownFieldTest::oldShop)) {
            var accepted = new CompletableFuture<Order>();
            cluster.restart(
                    cluster.node(1),
                    () -> newShop().withValidation(order -> {
                        if (order.discount() != null) {
                            cluster.isolate(cluster.node(1)); // The client gets no result.
                            accepted.complete(order);
                        }
                    }));
            NettyClientEndpoint endpoint = serve(cluster.startAll().node(1), 0);
            int port = endpoint.localAddress().getPort();
            try (PaxosClient client = clientOf(endpoint)) {
                assertEquals(100, NEW.on(client).submit(PLAIN).join());
                var sent = NEW.on(client).execute(DISCOUNTED);
                accepted.join();

                endpoint.close();
                endpoint = serve(cluster.node(2), port);

                assertInstanceOf(Outcome.Unknown.class, sent.join().outcome());
            } finally {
                endpoint.close();
            }
        }
    }

    /** Only host 1 has the new code. It holds group 1, and host 2 holds group 2. */
    private static TestHostCluster<StateMachine> newAndOldHost(
            Supplier<StateMachine> ofNew, Supplier<StateMachine> old) {
        var cluster =
                TestHostCluster.builder(group -> old.get()).hosts(2).groups(2).start();
        cluster.move(1, 1);
        cluster.move(2, 2);
        cluster.restart(cluster.host(1), group -> ofNew.get()).awaitReady(TIMEOUT);
        return cluster;
    }

    private static String refusalOfTransaction(ReplicatedGroups groups, boolean hasPlainPart) {
        var transaction = NEW.on(groups, order -> "shop").transaction().add(2, DISCOUNTED);
        var outcome = (hasPlainPart ? transaction.add(1, PLAIN) : transaction)
                .commit(TIMEOUT)
                .join();
        var refused = assertInstanceOf(TransactionOutcome.Refused.class, outcome.outcome());
        assertEquals(TransactionOutcome.Reason.INVALID, refused.reason());
        return refused.detail();
    }

    @Test
    void anOldReplicaRefusesRelayedCommandsPartsAndQueries() throws IOException {
        try (var cluster = newAndOldHost(UnknownFieldTest::newShop, UnknownFieldTest::oldShop);
                var endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                        .gateways(cluster.host(2).clients())
                        .start();
                PaxosClient client = clientOf(endpoint)) {
            PaxosHost<StateMachine> host = cluster.host(1);

            assertRefusesDiscount(host.log(2));
            assertRefusesDiscount(client.log(2));
            assertEquals(REFUSAL, refusalOfTransaction(host, false));
            assertEquals(REFUSAL, refusalOfTransaction(client, false));
            assertEquals(REFUSAL, refusalOfTransaction(host, true));
            assertNamesField(NEW.on(host.log(2)).query(ReadLevel.LINEARIZABLE, DISCOUNTED));

            assertEquals(List.of(0L, 0L), List.of(totalOf(host.log(1)), totalOf(host.log(2))));
        }
    }

    @Test
    void aKeyedQueryAndAJointReadWithAnUnknownFieldFail() {
        try (var cluster = TestHostCluster.builder(group -> oldShop(OLD.commands())
                        .withHistory(Duration.ofMinutes(1))
                        .perKey(order -> "shop", query -> "shop"))
                .hosts(1)
                .groups(2)
                .configure(host -> host.commitTime(true))
                .start()) {
            var groups = NEW.on(cluster.host(1), order -> "shop");
            assertEquals(100, groups.submit(PLAIN).join());

            assertNamesField(groups.forKey("shop").query(ReadLevel.LINEARIZABLE, DISCOUNTED));
            assertNamesField(groups.queryTogether(Map.of("shop", DISCOUNTED)));

            assertEquals(
                    Map.of("shop", 100L),
                    groups.queryTogether(Map.of("shop", PLAIN)).join());
        }
    }

    @Test
    void aMessageWithAnUnknownFieldWaitsUntilItsTargetIsUpgraded() {
        var attempts = new AtomicInteger();
        Codec<OldOrder> counting = Codec.of(OLD.commands()::encode, bytes -> {
            attempts.incrementAndGet();
            return OLD.commands().decode(bytes);
        });
        Supplier<StateMachine> sender = () -> ValueMachine.of(NEW, 0L, Codec.LONG, (total, order, entry) -> {
            entry.send(GroupMessage.toGroup(2, NEW.commands().encode(order)));
            return new Transition<>(total, total);
        });
        try (var cluster = newAndOldHost(sender, () -> oldShop(counting))) {
            ReplicatedLog target = cluster.host(1).log(2);
            NEW.on(cluster.host(1).log(1)).submit(DISCOUNTED).join();
            cluster.await("several deliveries have failed", () -> attempts.get() > 5);
            assertEquals(0, totalOf(target));

            cluster.restart(cluster.host(2), group -> newShop()).awaitReady(TIMEOUT);

            cluster.await("the whole message has arrived", () -> totalOf(target) == 70);
        }
    }
}
