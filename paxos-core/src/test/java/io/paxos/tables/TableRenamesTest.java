// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.testing.TestCluster;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Renames of tables that have had no write, and renames that a later start repeats. */
@Timeout(300)
class TableRenamesTest {
    private static TestCluster<TableMachine> cluster;

    private final String stock = UUID.randomUUID().toString();
    private final String inventory = stock + " new";
    private final Tables tables = cluster.machine(cluster.node(1)).tables();

    @BeforeAll
    static void start() {
        cluster = SwitchedCluster.start(1, TableMachine::new);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private void put(String table, int key) {
        tables.update(rows -> rows.put(Table.of(table, Integer.class, Long.class), key, 0L));
    }

    private List<Integer> keysOf(String table) {
        return tables.read(
                rows -> rows.scan(Table.of(table, Integer.class, Long.class)).keys());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oldAndNewCodeShareATableThatOldCodeHadNotWritten(boolean newNameExists) {
        if (newNameExists) {
            put(inventory, 1);
        }

        assertFalse(tables.rename(stock, inventory));
        put(stock, 2);
        put(inventory, 3);

        assertFalse(tables.rename(stock, inventory));
        assertEquals(newNameExists ? List.of(1, 2, 3) : List.of(2, 3), keysOf(stock));
        assertEquals(keysOf(stock), keysOf(inventory));
        assertTrue(tables.drop("last", inventory));
    }

    @Test
    void aNewClusterFollowsSeveralRenamesAtEachStart() {
        for (int start = 0; start < 2; start++) {
            tables.rename(stock, inventory);
            tables.rename(inventory, stock + " newest");
            put(stock, start);
        }

        assertEquals(List.of(0, 1), keysOf(inventory));
        assertEquals(List.of(0, 1), keysOf(stock + " newest"));
        assertThrows(IllegalArgumentException.class, () -> tables.rename(stock + " other", inventory));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRenameThatIsRepeatedAfterADropLeavesTheNamesFree(boolean hadRows) {
        if (hadRows) {
            put(stock, 0);
        }
        assertEquals(hadRows, tables.rename(stock, inventory));
        assertEquals(hadRows, tables.drop("last", inventory));

        assertFalse(tables.rename(stock, inventory));
        put(stock, 1);
        assertFalse(tables.rename(stock, inventory));
        put(inventory, 2);
        assertFalse(tables.rename(stock, inventory));

        assertEquals(List.of(1), keysOf(stock));
        assertEquals(List.of(2), keysOf(inventory));
    }

    @Test
    void aMisspelledNameReturnsFalseAndCanBeCorrected() {
        put(stock, 1);

        assertFalse(tables.rename(stock + "k", inventory));
        assertTrue(tables.rename(stock, inventory));

        assertEquals(List.of(1), keysOf(inventory));
    }

    @Test
    void anEmptiedTableTakesAnotherKeyAfterTheDropThatItsRefusalNames() {
        Table<String, Long> byText = Table.of(stock, String.class, Long.class);
        tables.update(rows -> rows.put(byText, "a", 1L) > 0 && rows.delete(byText, "a"));

        SwitchedCluster.assertRefused(TableException.Reason.INCOMPATIBLE, "Tables.drop", () -> put(stock, 1));
        assertTrue(tables.drop("new key", stock));
        put(stock, 1);

        assertEquals(List.of(1), keysOf(stock));
    }
}
