// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.paxos.internal.store.RowHash;
import java.sql.SQLException;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Sums the hashes of the rows in the application's ordinary tables, for one version of the schema.
 *
 * <p>Before a row changes, a temporary trigger copies it into a temporary table, or notes that its identity is unused.
 * The first entry for an identity is the old row, and the table itself holds the new one. A rollback also discards the
 * entries. The triggers exist only in one connection, and miss the writes of other processes. A {@link #scan} therefore
 * reveals those.
 *
 * <p>Only the identity comes from {@code OLD} and {@code NEW}. Their other values are out of date if a trigger or a
 * foreign key has changed the row meanwhile. An {@code AFTER} trigger is even skipped if a cascade ends with
 * {@code FAIL}. Only an insertion can rely on one, because SQLite runs temporary triggers first.
 */
final class TableHashes {
    private final SqlConnection connection;
    final List<StoredTable> tables;
    private final List<String> changeQueries;

    /** The sum of the tables without an identity, at the last {@link #takeChange}. */
    private long unwatchedSum;

    TableHashes(SqlConnection connection) throws SQLException {
        this.connection = connection;
        this.tables = StoredTable.allIn(connection);
        this.changeQueries =
                IntStream.range(0, tables.size()).mapToObj(this::changeQuery).toList();
    }

    /** Reads all rows, and returns their sum. */
    long scan() throws SQLException {
        long sum = 0;
        for (StoredTable table : tables) {
            sum += scan(table);
        }
        return sum;
    }

    private long scan(StoredTable table) throws SQLException {
        return sum(table, "SELECT 1, " + String.join(", ", table.columns()) + " FROM " + table.qualifiedName());
    }

    private long scanUnwatched() throws SQLException {
        long sum = 0;
        for (StoredTable table : tables) {
            sum += table.identity().isEmpty() ? scan(table) : 0;
        }
        return sum;
    }

    /** Adds a temporary table and triggers, which {@link SqlConnection#dropTemporaryObjects} removes. */
    void createTriggers() throws SQLException {
        int width = tables.stream().mapToInt(table -> table.columns().size()).reduce(1, Math::max);
        connection.run("CREATE TEMP TABLE paxos_change(origin, is_row, id, " + copyColumns(width) + ")");
        for (int i = 0; i < tables.size(); i++) {
            StoredTable table = tables.get(i);
            if (table.identity().isEmpty()) {
                // SQLite checks some foreign keys differently without a trigger, and older members have these.
                for (String event : List.of("INSERT", "DELETE", "UPDATE")) {
                    createTrigger(i, "AFTER", event, "SELECT 1;");
                }
            } else {
                String moves = "NOT ifnull(" + matches(table, "OLD.", column -> "NEW." + column) + ", 0)";
                String update = copy(i, "OLD.", "1") + copy(i, "NEW.", moves) + noteUnused(i, moves);
                createTrigger(i, "BEFORE", "DELETE", copy(i, "OLD.", "1"));
                createTrigger(i, "BEFORE", "UPDATE", update);
                createTrigger(i, "AFTER", "INSERT", noteUnused(i, "1"));
                // ON CONFLICT REPLACE can set a key to its default after the BEFORE triggers.
                createTrigger(i, "AFTER", "UPDATE", noteUnused(i, moves));
            }
        }
        unwatchedSum = scanUnwatched();
    }

    private void createTrigger(int table, String time, String event, String body) throws SQLException {
        connection.run("CREATE TEMP TRIGGER paxos_" + time + event + table + " " + time + " " + event + " ON "
                + tables.get(table).qualifiedName() + " BEGIN " + body + " END");
    }

    /** Copies the current row that has the identity of {@code OLD} or {@code NEW}, if there is one. */
    private String copy(int origin, String source, String condition) {
        StoredTable table = tables.get(origin);
        return "INSERT INTO paxos_change(origin, is_row, id, "
                + copyColumns(table.columns().size()) + ") SELECT " + origin + ", 1, paxos_row."
                + table.identity().get(0).name() + ", " + currentColumns(table) + " FROM " + table.qualifiedName()
                + " AS paxos_row WHERE " + condition + " AND " + matches(table, "paxos_row.", column -> source + column)
                + ";";
    }

    private String noteUnused(int origin, String condition) {
        StoredTable table = tables.get(origin);
        return "INSERT INTO paxos_change(origin, is_row, "
                + table.identity().stream()
                        .map(part -> copyOf(table, part.name()))
                        .collect(joining(", "))
                + ") SELECT " + origin + ", 0, "
                + table.identity().stream().map(part -> "NEW." + part.name()).collect(joining(", ")) + " WHERE "
                + condition + ";";
    }

    /** Selects the old rows with the sign -1, and the new rows with the sign 1. */
    private String changeQuery(int origin) {
        StoredTable table = tables.get(origin);
        String identity = table.identity().stream()
                .map(part -> copyOf(table, part.name()) + part.collate())
                .collect(joining(", "));
        String entries = " FROM paxos_first CROSS JOIN temp.paxos_change AS entry ON entry.rowid = paxos_first.number";
        return "WITH paxos_first(number) AS (SELECT min(rowid) FROM temp.paxos_change WHERE origin = " + origin
                + " GROUP BY " + identity + ") SELECT -1, "
                + copyColumns(table.columns().size()) + entries
                + " WHERE is_row UNION ALL SELECT 1, " + currentColumns(table)
                + entries + " CROSS JOIN " + table.qualifiedName()
                + " AS paxos_row ON " + matches(table, "paxos_row.", column -> "entry." + copyOf(table, column));
    }

    private static String matches(StoredTable table, String row, UnaryOperator<String> valueOfColumn) {
        return table.identity().stream()
                .map(part -> row + part.name() + " = " + valueOfColumn.apply(part.name()) + part.collate())
                .collect(joining(" AND "));
    }

    /** Returns the column of the temporary table that holds a part of the identity. */
    private static String copyOf(StoredTable table, String column) {
        int index = table.columns().indexOf(column);
        return index < 0 ? "id" : "c" + index;
    }

    private static String copyColumns(int width) {
        return IntStream.range(0, width).mapToObj(i -> "c" + i).collect(joining(", "));
    }

    private static String currentColumns(StoredTable table) {
        return table.columns().stream().map(column -> "paxos_row." + column).collect(joining(", "));
    }

    /** Returns the change of the sum since the last call. Call it only between commands. */
    long takeChange() throws SQLException {
        long unwatched = scanUnwatched();
        long change = unwatched - unwatchedSum;
        unwatchedSum = unwatched;
        List<SqliteRow> origins = connection.rows("SELECT DISTINCT origin FROM temp.paxos_change");
        for (SqliteRow row : origins) {
            int origin = Math.toIntExact(row.number("origin"));
            change += sum(tables.get(origin), changeQueries.get(origin));
        }
        if (!origins.isEmpty()) {
            connection.run("DELETE FROM temp.paxos_change");
        }
        return change;
    }

    /** The query selects a sign, and then the columns. */
    private long sum(StoredTable table, String query) throws SQLException {
        long[] sum = {0};
        connection.visit(query, row -> sum[0] += row.typed(0, Long.class) * hash(table, row));
        return sum[0];
    }

    /** Hashes a whole {@code REAL} like an {@code INTEGER}, because SQLite converts between them when it stores one. */
    private static long hash(StoredTable table, SqliteRow row) {
        RowHash hash = new RowHash().add(table.name().getBytes(UTF_8));
        for (int i = 1; i <= table.columns().size(); i++) {
            Object value = row.value(i);
            switch (value) {
                case Double real
                when real != (double) real.longValue() -> hash.add(2).add(Double.doubleToLongBits(real));
                case Number whole -> hash.add(1).add(whole.longValue());
                case String text -> hash.add(3).add(text.getBytes(UTF_8));
                case byte[] blob -> hash.add(4).add(blob);
                case null, default -> hash.add(5);
            }
        }
        return hash.value();
    }
}
