// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import io.paxos.model.HashSlots;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Shows which hash slots a command has written, for one version of the schema. Temporary triggers copy the key of each
 * old and new row into a temporary table. SQLite has no triggers on virtual tables, so their rows are missing.
 */
final class WrittenKeys {
    private final SqlConnection connection;

    /** The quoted key column by the qualified name of each table that has one. */
    private final Map<String, String> columns = new LinkedHashMap<>();

    /** Adds a temporary table and triggers, which {@link SqlConnection#dropTemporaryObjects} removes. */
    WrittenKeys(SqlConnection connection, List<StoredTable> tables, KeyColumns keys) throws SQLException {
        this.connection = connection;
        connection.run("CREATE TEMP TABLE paxos_key(row_key, sign)");
        for (StoredTable table : tables) {
            String column = keys.columnOf(table.name(), connection);
            if (column != null) {
                columns.put(table.qualifiedName(), column);
                createTrigger(table, "INSERT", copy("NEW." + column, 1));
                createTrigger(table, "DELETE", copy("OLD." + column, -1));
                createTrigger(table, "UPDATE", copy("OLD." + column, -1) + copy("NEW." + column, 1));
            }
        }
    }

    private void createTrigger(StoredTable table, String event, String body) throws SQLException {
        connection.run("CREATE TEMP TRIGGER paxos_key_" + event + columns.size() + " AFTER " + event + " ON "
                + table.qualifiedName() + " BEGIN " + body + " END");
    }

    private static String copy(String key, int sign) {
        return "INSERT INTO paxos_key VALUES(CAST(" + key + " AS BLOB), " + sign + ");";
    }

    /** Forgets the keys of earlier commands. */
    void clear() throws SQLException {
        connection.run("DELETE FROM temp.paxos_key");
    }

    /**
     * Describes a row that was written after {@link #clear}, outside the writable hash slots.
     *
     * @param writable if empty, the hash slots that held rows, because only those certainly belong to the group
     */
    Optional<String> findMisplacedRow(Set<Integer> writable) throws SQLException {
        TreeMap<Integer, Long> addedRows = new TreeMap<>();
        connection.visit(
                "SELECT row_key, sign FROM temp.paxos_key WHERE row_key IS NOT NULL",
                row -> addedRows.merge(hashSlotIn(row), row.typed(1, Long.class), Long::sum));
        addedRows.keySet().removeAll(writable);
        if (writable.isEmpty()) {
            removeOccupied(addedRows);
        }
        return addedRows.keySet().stream().findFirst().map(hashSlot -> "a row has the hash slot " + hashSlot);
    }

    /** Keeps only the hash slots whose rows were all added. */
    private void removeOccupied(Map<Integer, Long> addedRows) throws SQLException {
        addedRows.values().removeIf(count -> count <= 0);
        for (Map.Entry<String, String> table : columns.entrySet()) {
            if (!addedRows.isEmpty()) {
                connection.visit(
                        "SELECT CAST(" + table.getValue() + " AS BLOB) FROM " + table.getKey() + " WHERE "
                                + table.getValue() + " IS NOT NULL",
                        row -> addedRows.computeIfPresent(
                                hashSlotIn(row), (hashSlot, count) -> count == 0 ? null : count - 1));
            }
        }
    }

    private static int hashSlotIn(SqliteRow row) {
        return HashSlots.of(row.value(0) instanceof byte[] key ? key : new byte[0]);
    }
}
