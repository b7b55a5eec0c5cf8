// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static io.paxos.sqlite.SqlText.quote;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * An ordinary table of the application.
 *
 * @param columns quoted names, without the generated columns
 * @param identity the row id, or the primary key of a table without one. Empty if columns hide all names of the row id
 */
record StoredTable(String name, List<String> columns, List<IdentityColumn> identity) {

    /** Omits virtual tables, and the tables of SQLite and of this library. */
    private static final String TABLES = "SELECT name, wr FROM pragma_table_list WHERE schema = 'main' AND type ="
            + " 'table' AND name NOT GLOB 'sqlite_*' AND name NOT IN ('paxos', 'paxos_state') ORDER BY name";

    private static final String PRIMARY_KEY = """
            SELECT part.name, part.coll FROM pragma_index_list(?) AS list, pragma_index_xinfo(list.name) AS part
            WHERE list.origin = 'pk' AND part.key ORDER BY part.seqno""";

    private static final String ROW_ID = """
            SELECT column1 AS name, 'BINARY' AS coll FROM (VALUES('rowid'), ('_rowid_'), ('oid'))
            WHERE column1 NOT IN (SELECT lower(name) FROM pragma_table_xinfo(?)) LIMIT 1""";

    /** Holds a quoted name, and the clause with the collation under which its values are unique. */
    record IdentityColumn(String name, String collate) {}

    static List<StoredTable> allIn(SqlConnection connection) throws SQLException {
        List<StoredTable> tables = new ArrayList<>();
        for (SqliteRow table : connection.rows(TABLES)) {
            String name = table.text("name");
            List<String> columns = connection.rows("SELECT name FROM pragma_table_info(?) ORDER BY cid", name).stream()
                    .map(column -> quote(column.text("name")))
                    .toList();
            List<IdentityColumn> identity =
                    connection.rows(table.number("wr") == 0 ? ROW_ID : PRIMARY_KEY, name).stream()
                            .map(part -> new IdentityColumn(
                                    quote(part.text("name")), " COLLATE " + quote(part.text("coll"))))
                            .toList();
            tables.add(new StoredTable(name, columns, identity));
        }
        return tables;
    }

    /** Returns the name for a statement. */
    String qualifiedName() {
        return "main." + quote(name);
    }
}
