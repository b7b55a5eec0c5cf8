// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import io.paxos.internal.base.UserFailures;
import io.paxos.internal.storage.StorageFailureException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Set;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Tells errors of the data, which every node meets, from errors of one node's storage.
 *
 * <table>
 * <caption>Codes of the storage that SQLite also uses for the content of tables</caption>
 * <tr><th>Code</th><th>Cause in the data</th><th>Counts as an error of the data if</th></tr>
 * <tr><td>{@code CORRUPT_VTAB}</td><td>A full-text index does not match the rows that it should index</td>
 * <td>the schema has such an index, and all other virtual tables are intact</td></tr>
 * <tr><td>{@code LOCKED_VTAB}</td><td>A statement writes to an R-tree while it reads it</td><td>always</td></tr>
 * <tr><td>{@code FULL}</td><td>{@code AUTOINCREMENT} has no id left</td>
 * <td>{@link ExhaustedIds} has seen that</td></tr>
 * </table>
 *
 * <p>SQLite cannot tell an inconsistent index from damage within its values. A node with such damage refuses a command
 * that the others apply. The comparison of the digests then stops it.
 */
final class SqlErrors {
    static final int SQLITE_ERROR = 1;

    /** SQLite's codes ERROR, TOOBIG, CONSTRAINT, MISMATCH and RANGE. */
    private static final Set<Integer> DATA_ERRORS = Set.of(SQLITE_ERROR, 18, 19, 20, 25);

    /** SQLite's codes BUSY, LOCKED, NOMEM, IOERR and FULL. */
    private static final Set<Integer> PASSING_ERRORS = Set.of(5, 6, 7, 10, 13);

    interface FileAction {
        void run() throws SQLException, IOException;
    }

    private SqlErrors() {}

    /** Returns an error whose text names only parts of the schema, so that any caller may read it. */
    static SQLException ofSchema(String text) {
        return UserFailures.withAdvice(new SQLException(text), text);
    }

    /** Runs the action, and reports an error of SQLite as a failure of the store. */
    static void asIo(FileAction action) throws IOException {
        try {
            action.run();
        } catch (SQLException failed) {
            throw new StorageFailureException(
                    failed.getMessage(), failed, PASSING_ERRORS.contains(failed.getErrorCode()));
        }
    }

    /** Returns whether the code alone shows an error of the data. */
    static boolean isAlwaysOfData(SQLException error) {
        return DATA_ERRORS.contains(error.getErrorCode()) || has(error, SQLiteErrorCode.SQLITE_LOCKED_VTAB);
    }

    /** Returns whether the connection's last statement has met an error of the data, and the transaction continues. */
    static boolean isOfData(SQLException error, SqlConnection connection) {
        boolean lackedId = connection.exhaustedIds.wasMet();
        return connection.isInTransaction()
                && (isAlwaysOfData(error)
                        || (has(error, SQLiteErrorCode.SQLITE_FULL) && lackedId)
                        || (has(error, SQLiteErrorCode.SQLITE_CORRUPT_VTAB) && isDueToAnIndex(error, connection)));
    }

    private static boolean has(SQLException error, SQLiteErrorCode code) {
        return error instanceof SQLiteException ofSqlite && ofSqlite.getResultCode() == code;
    }

    private static boolean isDueToAnIndex(SQLException error, SqlConnection connection) {
        try {
            return VirtualTable.allIn(connection).stream()
                            .anyMatch(table -> table.content() != VirtualTable.Content.OWN)
                    && areVirtualRowsIntact(connection);
        } catch (SQLException second) {
            error.addSuppressed(second);
            return false;
        }
    }

    /** Checks the structure of all tables. Omits the entries of indexes that the application can make inconsistent. */
    static boolean isIntact(SqlConnection connection) throws SQLException {
        for (SqliteRow table :
                connection.rows("SELECT name FROM main.sqlite_schema WHERE type = 'table' AND rootpage > 0")) {
            if (!isIntact(table.text("name"), connection)) {
                return false;
            }
        }
        return areVirtualRowsIntact(connection);
    }

    private static boolean areVirtualRowsIntact(SqlConnection connection) throws SQLException {
        for (VirtualTable table : VirtualTable.allIn(connection)) {
            if (table.content() == VirtualTable.Content.OWN && !isIntact(table.name(), connection)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isIntact(String table, SqlConnection connection) throws SQLException {
        return "ok".equals(connection.run("PRAGMA main.integrity_check(" + SqlText.quote(table) + ")"));
    }
}
