// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static io.paxos.sqlite.SqlText.quote;

import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.core.Codes;

/** Divides the rows of the application's tables by the hash slot of one column each. */
final class KeyColumns {
    static final KeyColumns NONE = new KeyColumns(Map.of());

    private static final String HASH_SLOT = "paxos_hash_slot";
    private static final String REFERRING_TABLES = """
            SELECT child.name AS name FROM main.sqlite_schema AS child, pragma_foreign_key_list(child.name) AS link
            WHERE child.type = 'table' AND link."table" = ? COLLATE NOCASE ORDER BY 1""";

    /** Ignores the case of a table's name, as SQLite does. */
    private final Map<String, String> declared = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    KeyColumns(Map<String, String> columns) {
        declared.putAll(Map.copyOf(columns));
    }

    /** Returns the quoted key column, or null if the table has none. A wrong declaration only cancels a split. */
    @Nullable
    String columnOf(String table, SqlConnection connection) throws SQLException {
        String column = declared.getOrDefault(table, "");
        return !column.isEmpty() && exists(table, column, connection) ? quote(column) : null;
    }

    private static boolean exists(String table, String column, SqlConnection connection) throws SQLException {
        String query = "SELECT 1 FROM pragma_table_xinfo(?) WHERE name = ? COLLATE NOCASE";
        return connection.run(query, table, column) != null;
    }

    /** Throws if a split would separate rows that a foreign key connects, or if a declaration is wrong. */
    void requireDivisible(SqlConnection connection) throws SQLException {
        Map<String, String> columns = columnsIn(connection);
        for (String table : columns.keySet()) {
            Map<Long, List<SqliteRow>> foreignKeys = new TreeMap<>();
            for (SqliteRow part : connection.rows("SELECT * FROM pragma_foreign_key_list(?) ORDER BY seq", table)) {
                foreignKeys
                        .computeIfAbsent(part.number("id"), id -> new ArrayList<>())
                        .add(part);
            }
            for (List<SqliteRow> parts : foreignKeys.values()) {
                requireSameHashSlot(connection, table, parts);
            }
        }
    }

    private void requireSameHashSlot(SqlConnection connection, String table, List<SqliteRow> foreignKey)
            throws SQLException {
        String parent = foreignKey.get(0).text("table");
        String parentKey = declared.getOrDefault(parent, "");
        List<SqliteRow> primaryKey =
                connection.rows("SELECT name FROM pragma_table_info(?) WHERE pk > 0 ORDER BY pk", parent);
        if (parentKey.isEmpty()) {
            return;
        }
        List<String> conditions = new ArrayList<>();
        for (int i = 0; i < foreignKey.size(); i++) {
            SqliteRow part = foreignKey.get(i);
            String target = part.value(4) == null ? primaryKey.get(i).text("name") : part.text("to");
            conditions.add("parent." + quote(target) + " = child." + quote(part.text("from")));
        }
        String ownKey = declared.getOrDefault(table, "");
        String parentSlot = hashSlotOf("parent." + quote(parentKey));
        String query = "SELECT 1 FROM main." + quote(table) + " AS child JOIN main." + quote(parent) + " AS parent ON "
                + String.join(" AND ", conditions) + " WHERE " + parentSlot + " IS NOT NULL AND " + parentSlot
                + " IS NOT " + (ownKey.isEmpty() ? "NULL" : hashSlotOf("child." + quote(ownKey))) + " LIMIT 1";
        if (connection.run(query) != null) {
            throw new SQLException("a row of the table " + table + " refers to a row of " + parent
                    + " in another hash slot, so a split could separate them");
        }
    }

    /** Deletes the rows outside the range, in the connection's transaction. */
    void deleteOutside(HashSlotRange range, SqlConnection connection) throws SQLException {
        Map<String, String> columns = columnsIn(connection);
        connection.run("PRAGMA defer_foreign_keys = ON"); // A row may be deleted before those that refer to it.
        for (String table : List.copyOf(columns.keySet())) {
            deleteFrom(table, columns, range, connection);
        }
        connection.run("PRAGMA defer_foreign_keys = OFF"); // Later commands of the batch must not inherit it.
    }

    /** Begins with the tables that refer to this one, because {@code ON DELETE SET NULL} would erase their keys. */
    private static void deleteFrom(
            String table, Map<String, String> remaining, HashSlotRange range, SqlConnection connection)
            throws SQLException {
        String column = remaining.remove(table);
        if (column == null || column.isEmpty()) {
            return;
        }
        for (SqliteRow referring : connection.rows(REFERRING_TABLES, table)) {
            deleteFrom(referring.text("name"), remaining, range, connection);
        }
        connection.run(
                "DELETE FROM main." + quote(table) + " WHERE " + hashSlotOf(quote(column)) + " NOT BETWEEN ? AND ?",
                range.first(),
                range.end() - 1);
    }

    private static String hashSlotOf(String column) {
        return HASH_SLOT + "(CAST(" + column + " AS BLOB))";
    }

    /** Returns the key column of each existing table. Also prepares the connection for {@link #hashSlotOf}. */
    private Map<String, String> columnsIn(SqlConnection connection) throws SQLException {
        connection.defineOnce(HASH_SLOT, new HashSlotFunction());
        Map<String, String> columns = new LinkedHashMap<>();
        for (StoredTable stored : StoredTable.allIn(connection)) {
            String table = stored.name();
            String column = declared.get(table);
            if (column == null) {
                throw new SQLException("the table " + table + " has no key column; declare one, or an empty name");
            }
            if (!column.isEmpty() && !exists(table, column, connection)) {
                throw new SQLException("the table " + table + " lacks its key column " + column);
            }
            columns.put(table, column);
        }
        return columns;
    }

    private static final class HashSlotFunction extends Function {
        @Override
        protected void xFunc() throws SQLException {
            if (value_type(0) == Codes.SQLITE_NULL) {
                result();
            } else {
                byte @Nullable [] key = value_blob(0);
                result(HashSlots.of(key == null ? new byte[0] : key));
            }
        }
    }
}
