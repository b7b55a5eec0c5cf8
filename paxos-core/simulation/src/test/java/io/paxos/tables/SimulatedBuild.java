// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One build of the application in an {@link IndexRun}, with its functions.
 *
 * @param orders the declared indexes, each with the order that it must have
 */
record SimulatedBuild<V>(
        Table<Integer, V> table, List<Order<V>> orders, Function<InCents, V> fromCents, Function<V, InCents> toCents) {
    /**
     * The row of the older builds.
     *
     * @param proof always equals the amount in cents
     * @param visits counts the runs of the migration
     * @param late whether the migration had begun at the insertion
     */
    record InCents(int shelf, @Nullable String email, long cents, long proof, int visits, boolean late) {}

    record InEuros(int shelf, @Nullable String email, BigDecimal euros, long proof, int visits, boolean late) {}

    record Order<V>(Index<Integer, V> index, Comparator<InCents> comparator) {}

    private static final Comparator<InCents> BY_EMAIL =
            Comparator.comparing(InCents::email, Comparator.nullsFirst(Comparator.naturalOrder()));
    private static final Comparator<InCents> BY_AMOUNT =
            Comparator.comparingInt(InCents::shelf).thenComparingLong(InCents::cents);

    static SimulatedBuild<InCents> plain() {
        return new SimulatedBuild<>(
                Table.of(IndexRun.NAME, Integer.class, InCents.class), List.of(), row -> row, row -> row);
    }

    static SimulatedBuild<InCents> indexed() {
        Table<Integer, InCents> table = Table.of(IndexRun.NAME, Integer.class, InCents.class);
        return new SimulatedBuild<>(table, ordersOf(table, "cents"), row -> row, row -> row);
    }

    static SimulatedBuild<InEuros> converting(String name) {
        Table<Integer, InEuros> table = Table.of(name, Integer.class, InEuros.class)
                .renamed("cents", "euros")
                .converting("euros", Long.class, cents -> BigDecimal.valueOf(cents, 2));
        return new SimulatedBuild<>(
                table,
                ordersOf(table, "euros"),
                row -> new InEuros(
                        row.shelf, row.email, BigDecimal.valueOf(row.cents, 2), row.proof, row.visits, row.late),
                row -> new InCents(
                        row.shelf,
                        row.email,
                        row.euros.movePointRight(2).longValueExact(),
                        row.proof,
                        row.visits,
                        row.late));
    }

    private static <V> List<Order<V>> ordersOf(Table<Integer, V> table, String amount) {
        return List.of(
                new Order<>(table.unique("email"), BY_EMAIL), new Order<>(table.index("shelf", amount), BY_AMOUNT));
    }

    /** Changes a few rows. A function may continue after a duplicate. */
    void change(Rows rows, long seed, int keys) {
        var random = new SplittableRandom(seed);
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            int key = random.nextInt(keys);
            if (random.nextInt(5) == 0) {
                rows.delete(table, key);
                continue;
            }
            InCents old = rows.get(table, key)
                    .map(toCents)
                    .orElseGet(
                            () -> new InCents(0, null, 0, 0, 0, rows.source().get(IndexInvariants.MIGRATION) != null));
            String email = random.nextInt(6) == 0 ? null : "e" + random.nextInt(2 * keys);
            long more = 100L * random.nextInt(-2, 3);
            var row = new InCents(
                    random.nextInt(3),
                    random.nextBoolean() ? old.email : email,
                    old.cents + more,
                    old.proof + more,
                    old.visits,
                    old.late);
            try {
                rows.put(table, key, fromCents.apply(row));
            } catch (TableException refused) {
                if (refused.reason() != TableException.Reason.DUPLICATE || random.nextBoolean()) {
                    throw refused;
                }
            }
        }
    }

    /** Requires the right amounts, and that the pages of each index give the rows of the table in its order. */
    void compare(Rows rows) {
        List<V> all = rows.scan(table).values();
        all.stream().map(toCents).forEach(row -> assertEquals(row.proof, row.cents, "an amount was misread"));
        for (Order<V> order : orders) {
            List<V> paged = new ArrayList<>();
            String cursor = null;
            do {
                Page<V> page = rows.scan(order.index).page(cursor, 5);
                paged.addAll(page.items());
                cursor = page.next();
            } while (cursor != null);
            assertEquals(
                    all.stream()
                            .sorted(Comparator.comparing(toCents, order.comparator))
                            .toList(),
                    paged,
                    "a scan of " + order.index);
        }
    }

    void deleteDuplicates(Rows rows) {
        Set<String> emails = new TreeSet<>();
        for (Map.Entry<Integer, V> row : rows.scan(table)) {
            String email = toCents.apply(row.getValue()).email;
            if (email != null && !emails.add(email)) {
                rows.delete(table, row.getKey());
            }
        }
    }

    TableJob migration() {
        return TableJob.migrating(IndexRun.MIGRATION, table, (rows, row) -> {
            InCents old = toCents.apply(row.getValue());
            var visited = new InCents(old.shelf, old.email, old.cents, old.proof, old.visits + 1, old.late);
            rows.put(table, row.getKey(), fromCents.apply(visited));
        });
    }
}
