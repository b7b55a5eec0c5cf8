// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static io.paxos.internal.json.JsonSamples.JACKSON_2;
import static io.paxos.internal.json.JsonSamples.JACKSON_3;
import static io.paxos.internal.json.JsonSamples.json;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.paxos.InvalidCommandException;
import io.paxos.ReadLevel;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.time.Duration;
import java.time.Month;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The rule for JSON holds for rows, stored results, events, commands, queries and results. */
final class JsonInClustersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    sealed interface Change {}

    record Refunded(long cents, @JsonIgnore String token) implements Change {}

    record Loose(Object amount) {}

    private static void assertNamesAmount(Class<? extends Exception> type, Executable call) {
        String message = assertThrows(type, call).getMessage();
        assertTrue(message.contains("the field amount is a java.lang.Long"), message);
    }

    @Test
    void theFirstUpdateOfANewClusterStoresWhatTheOldFormatCannotHold() throws Exception {
        Table<String, Change> changes = Table.of("changes", String.class, Change.class);
        Change refund = new Refunded(500, "secret");
        try (var cluster = TestCluster.of(3, TableMachine::new)) {
            Tables tables = cluster.machine(cluster.node(2)).tables();
            tables.updateOnce("1", "", Change.class, rows -> {
                rows.emit(Tables.json(Change.class), refund);
                return rows.put(changes, "a", refund);
            });

            assertEquals(Optional.of(refund), tables.read(rows -> rows.get(changes, "a")));
            assertEquals(refund, tables.updateOnce("1", "", Change.class, rows -> new Refunded(0, "again")));
            assertEquals(
                    List.of(refund),
                    cluster.node(2).reader().readAndWait(Position.FIRST, TIMEOUT).entries().stream()
                            .flatMap(entry -> Tables.json(Change.class).decodeAll(entry.events()).stream())
                            .toList());
        }
    }

    @Test
    void aRefusedRowEventOrResultCommitsNothing() {
        Table<String, Loose> table = Table.of("loose", String.class, Loose.class);
        var lossy = new Loose(5L);
        Codec<Loose> unreadable = Codec.of(value -> new byte[1], bytes -> null);
        try (var cluster = TestCluster.of(1, TableMachine::new)) {
            Tables tables = cluster.machine(cluster.node(1)).tables();

            assertNamesAmount(IllegalArgumentException.class, () -> tables.update(rows -> rows.put(table, "a", lossy)));
            assertNamesAmount(
                    IllegalArgumentException.class,
                    () -> tables.updateOnce("1", "", Loose.class, rows -> {
                        rows.put(table, "a", new Loose(5));
                        return lossy;
                    }));
            for (Codec<Loose> events : List.of(Tables.json(Loose.class), unreadable)) {
                assertThrows(
                        IllegalArgumentException.class,
                        () -> tables.update(rows -> {
                            rows.emit(events, lossy);
                            return rows.put(table, "a", new Loose(5));
                        }));
            }
            assertEquals(List.of(), tables.read(rows -> rows.scan(table).keys()));
        }
    }

    @Test
    void aRefusedCommandQueryOrResultHasNoEffect() throws InterruptedException {
        var codecs = Codecs.of(Codec.json(Loose.class), Codec.json(Loose.class));
        try (var cluster = TestCluster.of(
                3,
                () -> ValueMachine.of(
                                codecs,
                                0L,
                                Codec.LONG,
                                (count, command) -> new Transition<>(count + 1, new Loose(count)))
                        .withQueries((count, query) -> new Loose(count.intValue())))) {
            var log = codecs.on(cluster.leader());

            assertNamesAmount(
                    IllegalArgumentException.class,
                    () -> log.submit(new Loose(5L)).join());
            assertNamesAmount(
                    IllegalArgumentException.class,
                    () -> log.query(ReadLevel.LOCAL, new Loose(5L)).join());
            assertNamesAmount(InvalidCommandException.class, () -> log.submitAndWait(new Loose(5), TIMEOUT));
            assertEquals(
                    new Loose(0),
                    log.queryAndWait(ReadLevel.LINEARIZABLE, new Loose(1), TIMEOUT)
                            .value());
        }
    }

    @Test
    void aStateThatNoSnapshotCouldHoldFailsItsCommandOutsideATestToo() {
        Codec<Loose> states = Codec.json(Loose.class);
        var numbers = Codecs.of(Codec.LONG, Codec.LONG);
        var machine = ValueMachine.of(
                numbers, new Loose(0), states, (state, number) -> new Transition<>(new Loose(number), number));
        var entry = new Entry(Position.FIRST, 0, SessionId.NONE, Codec.LONG.encode(5L));

        assertNamesAmount(IllegalArgumentException.class, () -> machine.apply(entry));
        assertEquals(new Loose(0), machine.state());
        assertNamesAmount(
                IllegalArgumentException.class,
                () -> ValueMachine.of(
                        numbers, new Loose(5L), states, (state, number) -> new Transition<>(state, number)));
    }

    @Test
    void aRefusedResultRefusesTheTrialOfATransaction() {
        var codecs = Codecs.of(Codec.LONG, Codec.json(Loose.class));
        var machine = ValueMachine.of(
                        codecs, 0L, Codec.LONG, (state, number) -> new Transition<>(number, new Loose(number)))
                .withTransactions(result -> false);

        for (Optional<String> refusal : List.of(
                machine.checkTogether(List.of(5L)),
                machine.perKey(command -> "key", query -> "key").checkTogether(List.of(5L)))) {
            assertTrue(refusal.orElseThrow().startsWith("the field amount is a java.lang.Long"), refusal.toString());
        }
    }

    @Test
    void onlyResultsAndAnswersMayHaveUnknownFields() {
        var codecs = Codecs.of(Codec.json(Loose.class), Codec.json(Loose.class));
        byte[] newer = json("{'amount':1,'added':2}");

        assertEquals(new Loose(1), codecs.results().decode(newer));
        assertEquals(new Loose(1), codecs.answers().decode(newer));
        assertThrows(IllegalArgumentException.class, () -> codecs.commands().decode(newer));
        assertThrows(IllegalArgumentException.class, () -> codecs.queries().decode(newer));
    }

    record Room(String guest, Month month, Set<String> wishes) {}

    private static StateMachine roomsOn(Jackson jackson) {
        var json = new JsonCodec<>(Room.class, List.of(jackson));
        Codec<Room> rooms = Codec.of(json::encode, json::decodeWhole);
        return ValueMachine.of(Codecs.of(Codec.STRING, rooms), new Room(null, null, null), rooms, (room, guest) -> {
                    var booked = new Room(guest, Month.MARCH, Set.of("quiet", "view", "late"));
                    return new Transition<>(booked, booked);
                })
                .perKey(guest -> guest, guest -> guest);
    }

    @Test
    void aNodeMovesToTheOtherJacksonAndKeepsItsDigest() {
        try (var cluster = TestCluster.of(3, () -> roomsOn(JACKSON_2))) {
            cluster.leader().submitAndWait(Codec.STRING.encode("Ann \uD83C\uDF89"), TIMEOUT);
            var moved = cluster.restart(cluster.followers().get(0), () -> roomsOn(JACKSON_3));
            moved.submitAndWait(Codec.STRING.encode("Bob \uD83C\uDF89"), TIMEOUT);
            cluster.awaitEqualState();

            assertEquals(
                    cluster.machine(cluster.leader()).digest(),
                    cluster.machine(moved).digest());
        }
    }
}
