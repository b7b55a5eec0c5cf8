// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.paxos.model.HashSlots;
import io.paxos.store.RowHash;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sums the hashes of the rows in the application's tables, for one version of the schema.
 *
 * <p>Temporary triggers copy each old and new row into a temporary table. So the sum follows cascades and the
 * application's triggers, and a rollback also discards the copies. The triggers exist only in one connection, and miss
 * the writes of other processes. A {@link #scan} therefore reveals those.
 *
 * <p>Each copy also holds the bytes of its key column, so the copies show which hash slots a command has written.
 */
final class TableHashes {

    /** Omits virtual tables, whose content is usually derived, and the tables of SQLite and of this library. */
    static final String TABLES = "SELECT name FROM pragma_table_list WHERE schema = 'main' AND type = 'table'"
            + " AND name NOT GLOB 'sqlite_*' AND name NOT IN ('paxos', 'paxos_state') ORDER BY name";

    /**
     * @param columns quoted names, without the generated columns
     * @param keyColumn a quoted name; null if the rows belong to no hash slot
     */
    private record HashedTable(
            String name, List<String> columns, @Nullable String keyColumn) {
        String keyIn(String source) {
            return keyColumn == null ? "NULL" : "CAST(" + source + keyColumn + " AS BLOB)";
        }
    }

    private final SqlConnection connection;
    private final List<HashedTable> tables = new ArrayList<>();

    TableHashes(SqlConnection connection, KeyColumns keys) throws SQLException {
        this.connection = connection;
        for (SqliteRow table : connection.rows(TABLES)) {
            String name = table.text("name");
            List<String> columns = connection.rows("SELECT name FROM pragma_table_info(?) ORDER BY cid", name).stream()
                    .map(column -> quote(column.text("name")))
                    .toList();
            tables.add(new HashedTable(name, columns, keys.columnOf(name, connection)));
        }
    }

    /** Reads all rows, and returns their sum. */
    long scan() throws SQLException {
        long[] sum = {0};
        for (HashedTable table : tables) {
            String query = "SELECT " + String.join(", ", table.columns) + " FROM main." + quote(table.name);
            connection.visit(query, row -> sum[0] += hash(table, row, 0));
        }
        return sum[0];
    }

    void createTriggers() throws SQLException {
        int width =
                tables.stream().mapToInt(table -> table.columns.size()).max().orElse(0);
        connection.run("CREATE TEMP TABLE paxos_change(" + changeColumns(width) + ")");
        for (int i = 0; i < tables.size(); i++) {
            createTrigger(i, "INSERT", copy(i, 1, "NEW."));
            createTrigger(i, "DELETE", copy(i, -1, "OLD."));
            createTrigger(i, "UPDATE", copy(i, -1, "OLD.") + copy(i, 1, "NEW."));
        }
    }

    private void createTrigger(int table, String event, String body) throws SQLException {
        connection.run("CREATE TEMP TRIGGER paxos_" + event + table + " AFTER " + event + " ON main."
                + quote(tables.get(table).name) + " BEGIN " + body + " END");
    }

    private String copy(int table, int sign, String source) {
        List<String> columns = tables.get(table).columns;
        return "INSERT INTO paxos_change(" + changeColumns(columns.size()) + ") VALUES(" + sign + ", " + table + ", "
                + tables.get(table).keyIn(source) + ", "
                + columns.stream().map(column -> source + column).collect(joining(", ")) + ");";
    }

    private static String changeColumns(int width) {
        return "sign, origin, row_key"
                + IntStream.range(0, width).mapToObj(i -> ", c" + i).collect(joining());
    }

    /** Call {@link #takeChange} first. */
    void dropTriggers() throws SQLException {
        for (int i = 0; i < tables.size(); i++) {
            for (String event : List.of("INSERT", "DELETE", "UPDATE")) {
                connection.run("DROP TRIGGER temp.paxos_" + event + i);
            }
        }
        connection.run("DROP TABLE temp.paxos_change");
    }

    /** Returns the change of the sum since the last call. Call it only between commands. */
    long takeChange() throws SQLException {
        long[] change = {0};
        long rows = connection.visit("SELECT * FROM temp.paxos_change", row -> {
            HashedTable table = tables.get(Math.toIntExact(row.typed(1, Long.class)));
            change[0] += row.typed(0, Long.class) * hash(table, row, 3);
        });
        if (rows > 0) {
            connection.run("DELETE FROM temp.paxos_change");
        }
        return change[0];
    }

    /** Returns the number of the latest copy. It is valid until the next {@link #takeChange}. */
    long lastChange() throws SQLException {
        return (Long) Objects.requireNonNull(connection.run("SELECT ifnull(max(rowid), 0) FROM temp.paxos_change"));
    }

    /**
     * Describes a row that was written after the {@link #lastChange}, outside the writable hash slots.
     *
     * @param writable if empty, the hash slots that held rows, because only those certainly belong to the group
     */
    Optional<String> findMisplacedRow(long lastChange, Set<Integer> writable) throws SQLException {
        TreeMap<Integer, Long> addedRows = new TreeMap<>();
        connection.visit(
                "SELECT row_key, sign FROM temp.paxos_change WHERE rowid > ? AND row_key IS NOT NULL",
                row -> addedRows.merge(hashSlotIn(row), row.typed(1, Long.class), Long::sum),
                lastChange);
        addedRows.keySet().removeAll(writable);
        if (writable.isEmpty()) {
            removeOccupied(addedRows);
        }
        return addedRows.keySet().stream().findFirst().map(hashSlot -> "a row has the hash slot " + hashSlot);
    }

    /** Keeps only the hash slots whose rows were all added. */
    private void removeOccupied(Map<Integer, Long> addedRows) throws SQLException {
        addedRows.values().removeIf(count -> count <= 0);
        for (HashedTable table : tables) {
            if (table.keyColumn != null && !addedRows.isEmpty()) {
                connection.visit(
                        "SELECT " + table.keyIn("") + " FROM main." + quote(table.name) + " WHERE " + table.keyColumn
                                + " IS NOT NULL",
                        row -> addedRows.computeIfPresent(
                                hashSlotIn(row), (hashSlot, count) -> count == 0 ? null : count - 1));
            }
        }
    }

    private static int hashSlotIn(SqliteRow row) {
        return HashSlots.of(row.value(0) instanceof byte[] key ? key : new byte[0]);
    }

    /** Hashes a whole {@code REAL} like an {@code INTEGER}, because SQLite converts between them when it stores one. */
    private static long hash(HashedTable table, SqliteRow row, int firstColumn) {
        RowHash hash = new RowHash().add(table.name.getBytes(UTF_8));
        for (int i = 0; i < table.columns.size(); i++) {
            Object value = row.value(firstColumn + i);
            if (value instanceof Double real && real != (double) real.longValue()) {
                hash.add(2).add(Double.doubleToLongBits(real));
            } else if (value instanceof Number whole) {
                hash.add(1).add(whole.longValue());
            } else if (value instanceof String text) {
                hash.add(3).add(text.getBytes(UTF_8));
            } else if (value instanceof byte[] blob) {
                hash.add(4).add(blob);
            } else {
                hash.add(5);
            }
        }
        return hash.value();
    }

    static String quote(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }
}
