// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A virtual table that stores data, such as a full-text index or an R-tree. */
record VirtualTable(String name, Content content) {

    /** Where the values of the rows are. */
    enum Content {
        OWN,
        /** In another table or a view. The application must keep the index consistent with it. */
        EXTERNAL,
        /** Nowhere. The application must repeat the values to delete a row. */
        NONE
    }

    /** A table without these shadow tables only shows other data, as {@code fts5vocab} does. */
    private static final String TABLES = """
            SELECT name, sql FROM main.sqlite_schema AS object WHERE type = 'table' AND rootpage = 0 AND EXISTS (
                SELECT 1 FROM main.sqlite_schema
                WHERE name IN (object.name || '_data', object.name || '_segdir', object.name || '_node'))
            ORDER BY name""";

    /** A quoted value of two characters is empty. */
    private static final Pattern CONTENT_OPTION = Pattern.compile("(?i)[(,]\\s*content\\s*=\\s*((##)?\\s*[,)])?");

    static List<VirtualTable> allIn(SqlConnection connection) throws SQLException {
        return connection.rows(TABLES).stream()
                .map(row -> new VirtualTable(row.text("name"), contentOf(row.text("sql"))))
                .toList();
    }

    private static Content contentOf(String definition) {
        Matcher option = CONTENT_OPTION.matcher(SqlText.mask(definition));
        if (!option.find()) {
            return Content.OWN;
        }
        return option.group(1) == null ? Content.EXTERNAL : Content.NONE;
    }
}
