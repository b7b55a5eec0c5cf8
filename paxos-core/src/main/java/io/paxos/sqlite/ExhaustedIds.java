// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import java.sql.SQLException;
import java.util.regex.Pattern;
import org.sqlite.Function;

/**
 * Notices a statement that inserts into an {@code AUTOINCREMENT} table whose largest id is used. SQLite reports that
 * like a full disk. Temporary triggers call this function. A statement that can call a function also keeps a journal,
 * so SQLite undoes only that statement, and not the whole transaction.
 */
final class ExhaustedIds extends Function {
    private static final String NAME = "paxos_exhausted_ids";
    private static final Pattern AUTOINCREMENT = Pattern.compile("(?i)\\bAUTOINCREMENT\\b");

    private boolean wasMet;

    /** Adds the triggers. {@link SqlConnection#dropTemporaryObjects} removes them. */
    void watch(SqlConnection connection) throws SQLException {
        connection.defineOnce(NAME, this, 0);
        for (SqliteRow row : connection.rows("""
                SELECT object.rowid AS number, object.name, sql, quote(object.name) AS literal, id.name AS id
                FROM main.sqlite_schema AS object, pragma_table_info(object.name) AS id
                WHERE object.type = 'table' AND rootpage > 0 AND id.pk = 1""")) {
            if (AUTOINCREMENT.matcher(SqlText.mask(row.text("sql"))).find()) {
                String table = "main." + SqlText.quote(row.text("name"));
                String id = SqlText.quote(row.text("id"));
                // An id that SQLite has yet to choose is -1 here. The sequence changes only at the statement's end.
                connection.run("CREATE TEMP TRIGGER paxos_ids" + row.number("number") + " BEFORE INSERT ON " + table
                        + " WHEN NEW." + id + " = -1 AND " + Long.MAX_VALUE + " IN ((SELECT max(" + id + ") FROM "
                        + table + "), (SELECT seq FROM main.sqlite_sequence WHERE name = " + row.text("literal")
                        + ")) BEGIN SELECT " + NAME + "(1); END");
            }
        }
    }

    /** Call it before each statement. */
    void reset() {
        wasMet = false;
    }

    boolean wasMet() {
        return wasMet;
    }

    @Override
    protected void xFunc() throws SQLException {
        wasMet = true;
        result();
    }
}
