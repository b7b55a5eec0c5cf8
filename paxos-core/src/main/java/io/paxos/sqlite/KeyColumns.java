// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static io.paxos.sqlite.SqlText.quote;

import io.paxos.model.HashSlots;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.core.Codes;

/** The column of each table whose hash slot decides to which group a row belongs. */
final class KeyColumns {
    static final KeyColumns NONE = new KeyColumns(Map.of());

    private static final String HASH_SLOT = "paxos_hash_slot";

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

    boolean isKeptWhole(String table) {
        return "".equals(declared.get(table));
    }

    String describeMissingColumn(String table) {
        return declared.containsKey(table)
                ? "the table " + table + " lacks its key column " + declared.get(table)
                : "the table " + table + " has no key column; declare one, or an empty name";
    }

    private static boolean exists(String table, String column, SqlConnection connection) throws SQLException {
        String query = "SELECT 1 FROM pragma_table_xinfo(?) WHERE name = ? COLLATE NOCASE";
        return connection.run(query, table, column) != null;
    }

    /** Throws if a split would separate rows that a foreign key connects, or if a declaration is wrong. */
    void requireDivisible(SqlConnection connection) throws SQLException {
        defineHashSlot(connection);
        List<String> tables =
                StoredTable.allIn(connection).stream().map(StoredTable::name).toList();
        for (String table : tables) {
            if (!isKeptWhole(table) && columnOf(table, connection) == null) {
                throw SqlErrors.ofSchema(describeMissingColumn(table));
            }
        }
        for (String table : tables) {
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
        if (columnOf(parent, connection) == null) {
            return;
        }
        List<String> conditions = new ArrayList<>();
        for (int i = 0; i < foreignKey.size(); i++) {
            SqliteRow part = foreignKey.get(i);
            if (part.value(4) == null && i >= primaryKey.size()) {
                throw SqlErrors.ofSchema(
                        "a foreign key of the table " + table + " does not match the primary key of " + parent);
            }
            String target = part.value(4) == null ? primaryKey.get(i).text("name") : part.text("to");
            conditions.add("parent." + quote(target) + " = child." + quote(part.text("from")));
        }
        String ownKey = declared.getOrDefault(table, "");
        String parentSlot = hashSlotOf("parent." + quote(parentKey));
        String query = "SELECT 1 FROM main." + quote(table) + " AS child JOIN main." + quote(parent) + " AS parent ON "
                + String.join(" AND ", conditions) + " WHERE " + parentSlot + " IS NOT NULL AND " + parentSlot
                + " IS NOT " + (ownKey.isEmpty() ? "NULL" : hashSlotOf("child." + quote(ownKey))) + " LIMIT 1";
        if (connection.run(query) != null) {
            throw SqlErrors.ofSchema("a row of the table " + table + " refers to a row of " + parent
                    + " in another hash slot, so a split could separate them");
        }
    }

    /** The connection needs {@link #defineHashSlot}. */
    static String hashSlotOf(String column) {
        return HASH_SLOT + "(CAST(" + column + " AS BLOB))";
    }

    static void defineHashSlot(SqlConnection connection) throws SQLException {
        connection.defineOnce(HASH_SLOT, new HashSlotFunction(), Function.FLAG_DETERMINISTIC);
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
