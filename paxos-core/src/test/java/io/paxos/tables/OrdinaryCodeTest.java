// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The mistakes that stop or split a deterministic state machine are harmless in tables. */
class OrdinaryCodeTest {
    record Flag(boolean on, Instant changed, UUID id, Set<String> tags) {}

    record Old(boolean on) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Tolerant(boolean on) {}

    record New(boolean on, Integer percent, int weight) {}

    record Optionals(boolean on, String note) {}

    static class Wallet {
        private long cents;
    }

    static final class Purse extends Wallet {
        long coins = 1;
    }

    private static TestCluster<TableMachine> cluster;

    private final String name = UUID.randomUUID().toString();

    @BeforeAll
    static void start() {
        cluster = TestCluster.builder(TableMachine::new)
                .configure(builder -> builder.submitTimeout(Duration.ofSeconds(60)))
                .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Tables on(int node) {
        return cluster.machine(cluster.node(node)).tables();
    }

    private <V> Table<String, V> tableOf(Class<V> type) {
        return Table.of(name, String.class, type);
    }

    private <V> void assertEverywhere(V expected, Table<String, V> table, String key) {
        for (int node = 1; node <= 3; node++) {
            assertEquals(Optional.of(expected), on(node).read(rows -> rows.get(table, key)));
        }
        cluster.awaitEqualState();
    }

    @Test
    void theClockARandomIdAndAHashOrderGiveOneStateAlsoAfterAReplay() {
        Table<String, Flag> flags = tableOf(Flag.class);

        Flag flag = on(1).update(rows ->
                rows.put(flags, "a", new Flag(true, Instant.now(), UUID.randomUUID(), Set.of("x", "y", "z"))));

        cluster.restart(cluster.node(2));
        assertEverywhere(flag, flags, "a");
    }

    @Test
    void aThousandExceptionsCostOnlyTheirOwnCalls() {
        Table<String, Long> limits = tableOf(Long.class);
        on(1).update(rows -> rows.put(limits, "a", 0L));

        List<CompletableFuture<Throwable>> failures = IntStream.range(0, 1_000)
                .mapToObj(i -> on(2).updateAsync(rows ->
                                rows.put(limits, "a", 1 / rows.get(limits, "a").orElseThrow()))
                        .handle((result, thrown) -> thrown))
                .toList();

        failures.forEach(failure -> assertInstanceOf(ArithmeticException.class, failure.join()));
        assertEverywhere(0L, limits, "a");
    }

    @Test
    void halfAnEmojiSurvivesAsKeyValueAndRequestId() {
        Table<String, String> texts = tableOf(String.class);
        String half = "tea \uD83C";

        on(1).updateOnce(half, half, String.class, rows -> rows.put(texts, half, half + "x"));

        cluster.node(3).snapshot().join();
        cluster.restart(cluster.node(3));
        assertEverywhere(half + "x", texts, half);
        assertEquals(List.of(half), on(3).read(rows -> rows.scan(texts).keys()));
    }

    @Test
    void aNewFieldNeedsNoDeclaration() {
        on(1).update(rows -> rows.put(tableOf(Old.class), "a", new Old(true)));

        assertEverywhere(new New(true, null, 0), tableOf(New.class), "a");
    }

    @Test
    void aRollbackReadsANewerRowButCannotLoseItsField() {
        Table<String, Old> old = tableOf(Old.class);
        New row = on(1).update(rows -> rows.put(tableOf(New.class), "a", new New(true, 5, 1)));

        List<Function<Rows, Object>> updates = List.of(
                rows -> rows.get(old, "a"),
                rows -> rows.scan(old).values(),
                rows -> rows.put(old, "a", new Old(false)),
                rows -> rows.put(old.dropping("weight"), "a", new Old(false)),
                rows -> rows.put(tableOf(Tolerant.class), "a", new Tolerant(false)));

        for (Function<Rows, Object> update : updates) {
            var refused = assertThrows(TableException.class, () -> on(2).update(update));
            assertTrue(refused.getMessage().contains("the row a of " + name + " has the fields [percent"));
        }
        assertEquals(Optional.of(new Old(true)), on(2).read(rows -> rows.get(old, "a")));
        assertEverywhere(row, tableOf(New.class), "a");
    }

    @Test
    void aNullFieldADroppedFieldAndADeletedRowAreNoLoss() {
        Table<String, Old> old = tableOf(Old.class);
        on(1).update(rows -> List.of(
                rows.put(tableOf(Optionals.class), "null", new Optionals(true, null)),
                rows.put(tableOf(Optionals.class), "dropped", new Optionals(true, "note")),
                rows.put(tableOf(Optionals.class), "deleted", new Optionals(true, "note"))));

        on(2).update(rows -> List.of(
                rows.put(old, "null", new Old(false)),
                rows.put(old.dropping("note"), "dropped", new Old(false)),
                rows.delete(old, "deleted"),
                rows.put(old, "deleted", new Old(false))));

        assertEquals(
                Collections.nCopies(3, new Optionals(false, null)),
                on(3).read(rows -> rows.scan(tableOf(Optionals.class)).values()));
    }

    @Test
    void aValueThatCannotBeReadAgainIsNotStored() {
        Table<String, Runnable> tasks = tableOf(Runnable.class);

        assertThrows(IllegalArgumentException.class, () -> on(1).update(rows -> rows.put(tasks, "a", () -> {})));
        assertThrows(
                IllegalArgumentException.class,
                () -> on(1).update(rows -> rows.put(tableOf(List.class), "a", List.of(new Old(true)))));
    }

    @Test
    void aPrivateFieldIsKeptAndAFieldOfASubclassIsRefused() {
        Table<String, Wallet> wallets = tableOf(Wallet.class);
        var wallet = new Wallet();
        wallet.cents = 100;

        on(1).update(rows -> rows.put(wallets, "a", wallet));
        var refused = assertThrows(
                IllegalArgumentException.class, () -> on(1).update(rows -> rows.put(wallets, "a", new Purse())));

        assertEquals(100, on(2).read(rows -> rows.get(wallets, "a")).orElseThrow().cents);
        assertTrue(refused.getMessage().endsWith("it would lose [coins]"), refused.getMessage());
    }

    @Test
    void changingAValueChangesNoRow() {
        Table<String, byte[]> raw = Table.of(name, String.class, Codec.of(byte[]::clone, bytes -> bytes));
        on(1).update(rows -> rows.put(raw, "a", new byte[1]));

        on(1).update(rows -> rows.get(raw, "a").orElseThrow()[0]++);

        assertArrayEquals(new byte[1], on(1).read(rows -> rows.get(raw, "a").orElseThrow()));
    }
}
