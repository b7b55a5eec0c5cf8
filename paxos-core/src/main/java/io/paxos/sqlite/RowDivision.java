// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static io.paxos.sqlite.SqlText.quote;
import static java.util.stream.Collectors.joining;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.model.HashSlotRange;
import io.paxos.sqlite.StoredTable.IdentityColumn;
import io.paxos.sqlite.VirtualTable.Content;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Deletes the rows outside a range of hash slots, in the connection's transaction, and changes no other row.
 *
 * <table>
 * <caption>How each kind of table is divided</caption>
 * <tr><td>A table with a key column, also a virtual one</td><td>By that column</td></tr>
 * <tr><td>A full-text index with external content</td><td>It is rebuilt from the remaining rows</td></tr>
 * <tr><td>Another virtual table</td><td>By the statements of triggers that remove its entries</td></tr>
 * </table>
 *
 * <p>No error of the data ends the division. A rehearsal cancels the split if there is an obstacle. But a migration or
 * a command can add one after that, and a failure would then stop the group permanently. So the affected rows stay.
 */
final class RowDivision {
    /** Bounds the journal that SQLite keeps to undo one statement. */
    private static final int ROWS_PER_STATEMENT = 1_000;

    private static final List<IdentityColumn> ROW_ID = List.of(new IdentityColumn("rowid", ""));

    private static final String REFERRING_TABLES = """
            SELECT child.name AS name FROM main.sqlite_schema AS child, pragma_foreign_key_list(child.name) AS link
            WHERE child.type = 'table' AND link."table" = ? COLLATE NOCASE ORDER BY 1""";

    private final SqlConnection connection;
    private final KeyColumns keys;
    private final HashSlotRange range;
    private final Set<String> obstacles = new LinkedHashSet<>();

    private RowDivision(SqlConnection connection, KeyColumns keys, HashSlotRange range) {
        this.connection = connection;
        this.keys = keys;
        this.range = range;
    }

    /** Returns the obstacles. The connection must have no temporary objects. */
    static List<String> run(SqlConnection connection, KeyColumns keys, HashSlotRange range) throws SQLException {
        RowDivision division = new RowDivision(connection, keys, range);
        division.run();
        return List.copyOf(division.obstacles);
    }

    private void run() throws SQLException {
        KeyColumns.defineHashSlot(connection);
        List<VirtualTable> virtualTables = VirtualTable.allIn(connection);
        List<StoredTable> tables = referringTablesFirst();
        List<String> indexes = new ArrayList<>();
        for (VirtualTable table : virtualTables) {
            if (table.content() == Content.OWN && keys.columnOf(table.name(), connection) != null) {
                tables.add(new StoredTable(table.name(), List.of(), ROW_ID));
            } else if (table.content() != Content.EXTERNAL) {
                indexes.add(table.name());
            }
        }
        SuspendedRules rules = new SuspendedRules(connection, indexes);
        for (String index : indexes) {
            if (!rules.maintains(index) && !keys.isKeptWhole(index)) {
                obstacles.add("the virtual table " + index + " stores no key column; declare one, or an empty name,"
                        + " or delete its rows in a trigger");
            }
        }
        if (!deleteFromAll(tables, rules)) {
            deleteFromAll(tables, new SuspendedRules(connection, List.of()));
        }
        for (VirtualTable table : virtualTables) {
            if (table.content() == Content.EXTERNAL) {
                attempt(table.name(), () -> rebuild(table.name()));
            }
        }
    }

    /** A trigger that maintains an index may read the row to which the deleted one refers. */
    private List<StoredTable> referringTablesFirst() throws SQLException {
        Map<String, StoredTable> remaining = new TreeMap<>();
        StoredTable.allIn(connection).forEach(table -> remaining.put(table.name(), table));
        List<StoredTable> ordered = new ArrayList<>();
        for (String name : List.copyOf(remaining.keySet())) {
            addInOrder(name, remaining, ordered);
        }
        return ordered;
    }

    private void addInOrder(String name, Map<String, StoredTable> remaining, List<StoredTable> ordered)
            throws SQLException {
        StoredTable table = remaining.remove(name);
        if (table == null || keys.isKeptWhole(name)) {
            return;
        }
        if (keys.columnOf(name, connection) == null) {
            obstacles.add(keys.describeMissingColumn(name));
            return;
        }
        for (SqliteRow referring : connection.rows(REFERRING_TABLES, name)) {
            addInOrder(referring.text("name"), remaining, ordered);
        }
        ordered.add(table);
    }

    private boolean deleteFromAll(List<StoredTable> tables, SuspendedRules rules) throws SQLException {
        boolean isComplete = true;
        rules.suspend();
        for (StoredTable table : tables) {
            isComplete &= attempt(table.name(), () -> deleteFrom(table));
        }
        rules.restore();
        return isComplete;
    }

    private boolean attempt(String table, ThrowingRunnable<SQLException> step) throws SQLException {
        try {
            step.run();
        } catch (SQLException failed) {
            if (!SqlErrors.isOfData(failed, connection)) {
                throw failed;
            }
            obstacles.add("the table " + table + " cannot be divided: " + failed.getMessage());
            connection.dropTemporaryObjects();
            return false;
        }
        connection.dropTemporaryObjects();
        return true;
    }

    private void deleteFrom(StoredTable table) throws SQLException {
        String key = Objects.requireNonNull(keys.columnOf(table.name(), connection));
        String outside = " FROM " + table.qualifiedName() + " WHERE " + KeyColumns.hashSlotOf(key) + " NOT BETWEEN "
                + range.first() + " AND " + (range.end() - 1);
        List<IdentityColumn> identity = table.identity();
        if (identity.isEmpty()) {
            connection.run("DELETE" + outside);
            return;
        }
        String columns = identity.stream().map(IdentityColumn::name).collect(joining(", "));
        String copies = IntStream.range(0, identity.size())
                .mapToObj(i -> "c" + i + identity.get(i).collate())
                .collect(joining(", "));
        connection.run("CREATE TEMP TABLE paxos_moved(" + copies + ")");
        long count = connection.visit("INSERT INTO paxos_moved SELECT " + columns + outside, ignored -> {});
        String delete = "DELETE FROM " + table.qualifiedName() + " WHERE (" + columns + ") IN (SELECT " + copies
                + " FROM temp.paxos_moved WHERE rowid > ? AND rowid <= ?)";
        for (long done = 0; done < count; done += ROWS_PER_STATEMENT) {
            connection.run(delete, done, done + ROWS_PER_STATEMENT);
        }
    }

    /** A rebuild indexes all rows. Those that the application had left out must not become searchable. */
    private void rebuild(String index) throws SQLException {
        String sizes = index + "_docsize";
        boolean listsRows = connection.run("SELECT 1 FROM main.sqlite_schema WHERE name = ?", sizes) != null;
        String indexed = "SELECT rowid FROM main." + quote(sizes);
        if (listsRows) {
            connection.run("CREATE TEMP TABLE paxos_indexed AS " + indexed);
        }
        connection.run("INSERT INTO main." + quote(index) + "(" + quote(index) + ") VALUES('rebuild')");
        if (listsRows) {
            connection.run("DELETE FROM main." + quote(index) + " WHERE rowid IN (" + indexed
                    + " EXCEPT SELECT * FROM temp.paxos_indexed)");
        }
    }
}
