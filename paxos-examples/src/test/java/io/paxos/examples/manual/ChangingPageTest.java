// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.paxos.InvalidCommandException;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.ReplicatedLog;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.sqlite.SqliteDataException;
import io.paxos.sqlite.SqliteStateMachine;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.TypedStateMachine;
import io.paxos.typed.ValueMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** Runs the Java code of {@code docs/one-log/changing.md}, which is quoted from this file. */
@Tag("slow")
class ChangingPageTest {

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();
    private static final Codecs<OldOrder, Long, OldOrder, Long> OLD_CODECS = codecsOf(OldOrder.class);
    static final Codecs<Command, Long, Command, Long> CODECS = Codecs.of(Codec.json(Command.class), Codec.LONG)
            .withReleases(command -> {
                boolean hasDiscount = command instanceof Order order && order.discount() != null;
                return hasDiscount || command instanceof Refund ? 2 : 1;
            });

    record OldOrder(String type, long cents) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
    @JsonSubTypes({@JsonSubTypes.Type(Order.class), @JsonSubTypes.Type(Refund.class), @JsonSubTypes.Type(Migrate.class)
    })
    sealed interface Command {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Order(long cents, Long discount) implements Command {}

    record Refund() implements Command {}

    record Migrate() implements Command {}

    record OldTotals(long fees) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Totals(long fees, Integer refunds) {}

    private static final class OldShop extends TypedStateMachine<OldOrder, Long, OldOrder, Long> {
        private long fees;

        OldShop() {
            super(OLD_CODECS);
        }

        OldShop(Codec<OldOrder> orders) {
            super(Codecs.of(orders, Codec.LONG));
        }

        @Override
        protected Long execute(OldOrder order, Entry entry) {
            fees += order.cents() * 3 / 100;
            return fees;
        }

        @Override
        public Snapshot snapshot() {
            long savedFees = fees;
            return out -> {
                out.writeByte(1);
                out.writeLong(savedFees);
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            if (in.readByte() != 1) {
                throw new IOException("unknown format");
            }
            fees = in.readLong();
        }
    }

    private static final class NewShop extends TypedStateMachine<Command, Long, Command, Long> {
        private long fees;
        private long refunds;

        NewShop() {
            super(CODECS);
        }

        @Override
        public int release() {
            return 2;
        }

        @Override
        protected Long execute(Command command, Entry entry) {
            if (!(command instanceof Order order)) {
                return ++refunds;
            }
            long cents = order.cents() - (order.discount() == null ? 0 : order.discount());
            long fee = entry.agreedRelease() >= 2 ? (cents * 3 + 50) / 100 : cents * 3 / 100;
            fees += fee;
            return fees;
        }

        @Override
        public Snapshot snapshot(int agreedRelease) {
            long savedFees = fees;
            long savedRefunds = refunds;
            return out -> {
                out.writeByte(agreedRelease >= 2 ? 2 : 1); // the format
                out.writeLong(savedFees);
                if (agreedRelease >= 2) {
                    out.writeLong(savedRefunds);
                }
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            int format = in.readByte();
            fees = in.readLong();
            refunds = format >= 2 ? in.readLong() : 0;
        }
    }

    /** Returns the version of its schema for each command. */
    private static final class SqliteShop extends SqliteStateMachine<Command, Long, Command, Long> {
        SqliteShop() {
            super(CODECS, "CREATE TABLE sale (id INTEGER PRIMARY KEY)", "ALTER TABLE sale ADD COLUMN discount INTEGER");
        }

        @Override
        protected int releaseFor(Command command) {
            return command instanceof Migrate ? 2 : 1;
        }

        @Override
        protected Long transact(Command command, Entry entry) {
            return (long) schemaVersion();
        }

        @Override
        protected Long onDataError(Command command, SqliteDataException error) {
            return -1L;
        }
    }

    private static <C> Codecs<C, Long, C, Long> codecsOf(Class<C> type) {
        return Codecs.of(Codec.of(JSON::writeValueAsBytes, bytes -> JSON.readValue(bytes, type)), Codec.LONG);
    }

    @Test
    void everySnippetIsPartOfThisTest() {
        String source = MarkdownPage.contentOf(Path.of("src/test/java/io/paxos/examples/manual/ChangingPageTest.java"))
                .replaceAll("\\s", "");
        List<String> snippets =
                new ArrayList<>(MarkdownPage.read("docs/one-log/changing.md").codeBlocks("java"));
        snippets.addAll(MarkdownPage.read("docs/groups/operations.md")
                .section("Migrate the schema of all groups")
                .codeBlocks("java"));

        assertFalse(snippets.isEmpty());
        assertEquals(
                List.of(),
                snippets.stream()
                        .filter(snippet -> !source.contains(snippet.replaceAll("\\s", "")))
                        .toList());
    }

    @Test
    void aValueMachineDeclaresTheReleaseOfEachCommand() {
        BiFunction<Long, Command, Transition<Long, Long>> step = (count, command) -> new Transition<>(count + 1, count);
        var machine = ValueMachine.of(CODECS, 0L, Codec.LONG, step).withRelease(2);

        assertEquals(2, machine.requiredRelease(CODECS.commands().encode(new Refund())));
        assertEquals(1, machine.requiredRelease(CODECS.commands().encode(new Order(5, null))));
    }

    @Test
    void anOldNodeWithAStrictCodecRefusesAnUndeclaredField() {
        try (var cluster = TestCluster.of(1, OldShop::new)) {
            var call = CODECS.on(cluster.leader()).submit(new Order(100, 10L));

            assertInstanceOf(
                    InvalidCommandException.class,
                    assertThrows(CompletionException.class, call::join).getCause());
        }
    }

    @Test
    void theChangesPassTheCheck(@TempDir Path resources) {
        StateMachineCheck<?> old = StateMachineCheck.of(
                OldShop::new, OLD_CODECS.commands(), random -> new OldOrder("Order", random.nextInt(999)));
        StateMachineCheck<?> check = old;
        check.recordTo(resources.resolve("shop-1.txt"));

        check = StateMachineCheck.of(
                        NewShop::new,
                        CODECS.commands(),
                        random -> random.nextInt(9) == 0
                                ? new Refund()
                                : new Order(random.nextInt(999), random.nextBoolean() ? 5L : null))
                .withSeeds(1, 1)
                .strict();
        check.assertUpgradesFrom(resources.resolve("shop-1.txt"));
        check.assertUpgradesFrom(old);
        check.assertRestorable();
        check.assertGoodInClusters();
    }

    @Test
    void theCheckFindsASerializerThatReadsOldCommandsDifferently(@TempDir Path resources) {
        Function<SplittableRandom, OldOrder> orders = random -> new OldOrder("Order", random.nextInt(999));
        StateMachineCheck.of(OldShop::new, OLD_CODECS.commands(), orders).recordTo(resources.resolve("shop-1.txt"));
        JsonMapper renaming = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.UPPER_CAMEL_CASE)
                .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .build();
        Codec<OldOrder> other =
                Codec.of(renaming::writeValueAsBytes, bytes -> renaming.readValue(bytes, OldOrder.class));
        Codec<OldOrder> same = Codec.json(OldOrder.class);

        StateMachineCheck.of(() -> new OldShop(same), same, orders).assertUpgradesFrom(resources.resolve("shop-1.txt"));
        assertThrows(
                AssertionError.class,
                () -> StateMachineCheck.of(() -> new OldShop(other), other, orders)
                        .assertUpgradesFrom(resources.resolve("shop-1.txt")));
    }

    record OrderWithZero(String type, long cents, long discount) {}

    private static <C> StateMachineCheck<?> checkOf(Class<C> type, int release, C command) {
        Codecs<C, Long, C, Long> codecs = Codecs.of(Codec.json(type), Codec.LONG);
        return StateMachineCheck.of(
                () -> ValueMachine.of(codecs, 0L, Codec.LONG, (count, order) -> new Transition<>(count + 1, count))
                        .withRelease(release),
                codecs.commands(),
                random -> command);
    }

    @Test
    void theCheckFindsANewFieldThatCannotBeNull(@TempDir Path resources) {
        checkOf(OldOrder.class, 1, new OldOrder("Order", 5)).recordTo(resources.resolve("shop-1.txt"));
        var check = checkOf(OrderWithZero.class, 2, new OrderWithZero("Order", 5, 0));

        var failure =
                assertThrows(AssertionError.class, () -> check.assertUpgradesFrom(resources.resolve("shop-1.txt")));

        assertEquals(
                "a new command or field is not declared", failure.getMessage().split(":", 2)[0]);
    }

    @Test
    void aReleaseIsRolledBackAndThenConfirmed() throws InterruptedException {
        try (TestCluster<StateMachine> cluster = TestCluster.<StateMachine>builder(OldShop::new)
                .voters(1)
                .configure(builder -> builder.automaticReleaseMax(1))
                .start()) {
            PaxosNode held = restart(cluster, NewShop::new);
            assertEquals(2, CODECS.on(held).submit(new Order(99, null)).join());
            Throwable refusal = assertThrows(
                            CompletionException.class,
                            () -> CODECS.on(held).submit(new Refund()).join())
                    .getCause();
            assertTrue(assertInstanceOf(InvalidCommandException.class, refusal).isTransient());
            held.snapshot().join();

            assertEquals(
                    4,
                    CODECS.on(restart(cluster, OldShop::new))
                            .submit(new Order(99, null))
                            .join());

            PaxosNode node = restart(cluster, NewShop::new);
            node.confirmRelease(2, Duration.ofSeconds(30)).join();
            ReplicatedLog log = node;
            boolean offersRefunds = log.awaitRelease(2, Duration.ofMinutes(1));
            assertTrue(offersRefunds);
            assertEquals(7, CODECS.on(node).submit(new Order(99, null)).join());
            assertEquals(1, CODECS.on(node).submit(new Refund()).join());
        }
    }

    @Test
    void withoutASettingTheFirstRefundRaisesTheRelease() {
        try (TestCluster<StateMachine> cluster = TestCluster.<StateMachine>of(1, OldShop::new)) {
            PaxosNode node = restart(cluster, NewShop::new);
            assertEquals(2, CODECS.on(node).submit(new Order(99, null)).join());

            assertEquals(1, CODECS.on(node).submit(new Refund()).join());

            assertEquals(5, CODECS.on(node).submit(new Order(99, null)).join());
        }
    }

    @Test
    void theOldCodeReadsBothKindsOfSnapshotOfAValueMachine() throws IOException {
        Codec<OldTotals> oldTotals = codecsOf(OldTotals.class).commands();
        var machine = ValueMachine.of(
                        CODECS,
                        new Totals(7, null),
                        codecsOf(Totals.class).commands(),
                        (state, command) -> new Transition<>(state, 0L))
                .withRelease(2, command -> 1);
        byte[] old = bytesOf(
                ValueMachine.of(CODECS, new OldTotals(7), oldTotals, (state, command) -> new Transition<>(state, 0L)));
        assertArrayEquals(old, bytesOf(machine));
        machine.restore(new DataInputStream(new ByteArrayInputStream(old)));

        machine = machine.withSnapshotsBefore(2, totals -> JSON.writeValueAsBytes(new OldTotals(totals.fees())));

        assertArrayEquals(old, bytesOf(machine));
    }

    private static byte[] bytesOf(StateMachine machine) throws IOException {
        var bytes = new ByteArrayOutputStream();
        machine.snapshot(1).writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    @Test
    void aClientKeepsADiscountFromAnOldNodeWithALenientCodec() throws IOException {
        JsonMapper lenient = JsonMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
        Codec<OldOrder> orders =
                Codec.of(lenient::writeValueAsBytes, bytes -> lenient.readValue(bytes, OldOrder.class));
        PaxosClientBuilder builder = PaxosClient.builder();
        builder.requiredRelease(new NewShop()::requiredRelease);
        try (var cluster = TestCluster.of(1, () -> new OldShop(orders));
                var endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                        .gateway(cluster.leader().clients())
                        .start();
                PaxosClient client = builder.address(
                                "127.0.0.1", endpoint.localAddress().getPort())
                        .connect()) {
            var discounted = client.submit(CODECS.commands().encode(new Order(200, 100L)));

            Throwable refusal =
                    assertThrows(CompletionException.class, discounted::join).getCause();
            assertEquals(
                    2, assertInstanceOf(InvalidCommandException.class, refusal).missingRelease());
            assertEquals(6, CODECS.on(client).submit(new Order(200, null)).join());
        }
    }

    private static PaxosNode restart(TestCluster<StateMachine> cluster, Supplier<StateMachine> release) {
        cluster.restart(cluster.node(1), release);
        return cluster.startAll().node(1);
    }

    @Test
    void allGroupsAreMigrated() {
        try (TestHostCluster<SqliteShop> cluster = TestHostCluster.<SqliteShop>builder(group -> new SqliteShop())
                .hosts(1)
                .groups(2)
                .start()) {
            PaxosHost<?> host = cluster.host(1);
            Codecs<Command, Long, Command, Long> codecs = CODECS;
            assertEquals(List.of(1L, 1L), schemasOf(host));

            for (int group : host.groupNumbers().join()) {
                codecs.on(host.log(group)).submit(new Migrate()).join();
            }

            assertEquals(List.of(2L, 2L), schemasOf(host));
        }
    }

    private static List<Long> schemasOf(PaxosHost<?> host) {
        return host.groupNumbers().join().stream()
                .map(group ->
                        CODECS.on(host.log(group)).submit(new Order(1, null)).join())
                .toList();
    }
}
