// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.testing.TestCluster;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An update changes the range over which it iterates. The rows 1, 2 and 3 begin with the prices 5, 50 and 95. */
class WritesDuringScansTest {
    record Article(int price) {}

    private static TestCluster<TableMachine> cluster;
    private static Tables tables;

    private final Table<Integer, Article> articles =
            Table.of(UUID.randomUUID().toString(), Integer.class, Article.class);
    private final Index<Integer, Article> byPrice = articles.index("price");

    @BeforeAll
    static void start() {
        cluster = SwitchedCluster.start(1, TableMachine::new);
        tables = cluster.machine(cluster.node(1)).tables();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void fill() {
        tables.update(rows -> List.of(put(rows, 1, 5), put(rows, 2, 50), put(rows, 3, 95)));
    }

    private Article put(Rows rows, int key, int price) {
        return rows.put(articles, key, new Article(price));
    }

    private Scan<Integer, Article> cheap(Rows rows) {
        return rows.scan(byPrice).before(100);
    }

    /** Returns the prices that the update has met. */
    private List<Integer> iterate(
            Function<Rows, Scan<Integer, Article>> scan, BiConsumer<Rows, Map.Entry<Integer, Article>> body) {
        return tables.update(rows -> {
            List<Integer> met = new ArrayList<>();
            for (Map.Entry<Integer, Article> row : scan.apply(rows)) {
                met.add(row.getValue().price());
                body.accept(rows, row);
            }
            return met;
        });
    }

    private List<Integer> prices() {
        return tables.read(rows ->
                rows.scan(articles).values().stream().map(Article::price).toList());
    }

    @Test
    void aRowThatMovesAheadInAnIndexIsMetOnce() {
        iterate(
                this::cheap,
                (rows, row) -> put(rows, row.getKey(), row.getValue().price() + 10));
        assertEquals(List.of(15, 60, 105), prices());

        tables.update(rows -> {
            rows.scan(byPrice).descending().from(0).stream()
                    .forEach(row -> put(rows, row.getKey(), row.getValue().price() - 10));
            return null;
        });
        assertEquals(List.of(5, 50, 95), prices());
    }

    @Test
    void aRowThatGetsAHigherKeyIsMetOnce() {
        iterate(rows -> rows.scan(articles).before(100), (rows, row) -> {
            rows.delete(articles, row.getKey());
            rows.put(articles, row.getKey() + 10, row.getValue());
        });

        assertEquals(
                List.of(11, 12, 13), tables.read(rows -> rows.scan(articles).keys()));
    }

    @Test
    void aNewRowIsNotMet() {
        assertEquals(List.of(5, 50, 95), iterate(this::cheap, (rows, row) -> put(rows, row.getKey() + 10, 99)));
    }

    @Test
    void aLaterRowIsMetWithItsPresentValueWhereverItHasMovedInTheRange() {
        assertEquals(List.of(5, 1, 99), iterate(this::cheap, (rows, row) -> {
            put(rows, 2, 1);
            put(rows, 3, 99);
        }));
        assertEquals(List.of(5, 1, 7), iterate(rows -> rows.scan(articles), (rows, row) -> put(rows, 3, 7)));
    }

    @Test
    void aRowThatHasLeftTheRangeIsOmittedAndDoesNotCountForTheLimit() {
        assertEquals(List.of(5, 95), iterate(rows -> cheap(rows).limit(2), (rows, row) -> put(rows, 2, 100)));
        assertEquals(List.of(5), iterate(this::cheap, (rows, row) -> rows.delete(articles, 3)));
        assertEquals(List.of(5), iterate(rows -> rows.scan(articles), (rows, row) -> rows.delete(articles, 2)));
    }

    @Test
    void theWritesBeforeTheIterationCount() {
        List<Integer> met = iterate(
                rows -> {
                    put(rows, 1, 70);
                    put(rows, 4, 20);
                    rows.delete(articles, 2);
                    return cheap(rows);
                },
                (rows, row) -> put(rows, row.getKey(), row.getValue().price() + 1));

        assertEquals(List.of(20, 70, 95), met);
    }

    @Test
    void aRowThatChangesAfterHasNextHasItsPresentValue() {
        int price = tables.update(rows -> {
            Iterator<Map.Entry<Integer, Article>> each = rows.scan(articles).iterator();
            assertTrue(each.hasNext());
            put(rows, 1, 6);
            return each.next().getValue().price();
        });

        assertEquals(6, price);
    }

    @Test
    void anEmptyRangeHasNoRows() {
        assertEquals(List.of(), iterate(rows -> cheap(rows).from(200), (rows, row) -> put(rows, 1, 1)));
    }
}
