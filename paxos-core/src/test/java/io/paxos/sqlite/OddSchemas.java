// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Draws three tables whose triggers and foreign keys interfere with each other, and statements for them. Each table has
 * the columns id, link, code and n. Their few values make conflicts likely.
 */
final class OddSchemas {
    static final Map<String, String> KEY_COLUMNS = Map.of("t0", "id", "t1", "code", "t2", "");

    private final SplittableRandom random;

    OddSchemas(long seed) {
        random = new SplittableRandom(seed);
    }

    String schema() {
        List<String> statements = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String link = oneOf("link", "link REFERENCES " + table() + "(id)" + actions());
            String columns = link + ", code " + oneOf("UNIQUE", "TEXT COLLATE NOCASE", "REAL") + ", n "
                    + oneOf("DEFAULT 0", "NOT NULL ON CONFLICT REPLACE DEFAULT 1", "CHECK(n < 4)");
            statements.add("CREATE TABLE t" + i
                    + oneOf(
                                    "(id INTEGER PRIMARY KEY, %s)",
                                    "(id INTEGER PRIMARY KEY AUTOINCREMENT, %s, twice AS (2 * n))",
                                    "(id UNIQUE, %s, rowid DEFAULT 7)",
                                    "(id UNIQUE, %s, rowid DEFAULT 7, oid, _rowid_)",
                                    "(id TEXT COLLATE NOCASE PRIMARY KEY, %s) WITHOUT ROWID",
                                    "(id NOT NULL ON CONFLICT REPLACE DEFAULT 2 PRIMARY KEY, %s) WITHOUT ROWID",
                                    "(id INT UNIQUE, %s, PRIMARY KEY(n DESC, id COLLATE NOCASE)) WITHOUT ROWID")
                            .formatted(columns));
        }
        for (int i = random.nextInt(5); i > 0; i--) {
            String event = oneOf("INSERT", "UPDATE", "DELETE");
            String row = event.equals("INSERT") ? "NEW" : "OLD";
            String end = oneOf("", "", "", "SELECT RAISE(IGNORE);", "SELECT RAISE(FAIL, 'no');");
            // The condition ends the recursion.
            statements.add("CREATE TRIGGER r" + i + " " + oneOf("BEFORE", "AFTER") + " " + event + " ON " + table()
                    + " WHEN (SELECT n FROM fuel) > 0 BEGIN UPDATE fuel SET n = n - 1; "
                    + statement(oneOf(row + ".id", row + ".link", value())) + "; " + end + " END");
        }
        return "CREATE TABLE fuel(n); INSERT INTO fuel VALUES(0);" + String.join(";\n", statements);
    }

    String statement() {
        return statement(value());
    }

    private String statement(String id) {
        String conflict = oneOf("", " OR REPLACE", " OR REPLACE", " OR IGNORE", " OR FAIL");
        String where = oneOf(" WHERE id = " + id, " WHERE link = " + id, " WHERE id <> " + id);
        String insert = " INTO " + table() + "(id, link, code, n) VALUES(" + id + ", " + oneOf("NULL", id, value())
                + ", " + value() + ", " + random.nextInt(3) + ")";
        String change = oneOf("id = ", "link = ", "code = ", "n = n + 1, id = ", "n = n + 1, code = ") + value();
        return oneOf(
                "INSERT" + conflict + insert,
                "INSERT" + conflict + insert,
                "INSERT" + insert + " ON CONFLICT DO UPDATE SET " + change,
                "UPDATE" + conflict + " " + table() + " SET " + change + where,
                "UPDATE" + conflict + " " + table() + " SET " + change + where,
                "DELETE FROM " + table() + where);
    }

    private String actions() {
        String[] actions = {"CASCADE", "SET NULL", "SET DEFAULT", "RESTRICT", "NO ACTION"};
        return " ON DELETE " + oneOf(actions) + " ON UPDATE " + oneOf(actions);
    }

    private String table() {
        return "t" + random.nextInt(3);
    }

    private String value() {
        return oneOf("1", "2", "3", "4", "'2'", "3.0", "'a'", "'A'", "NULL", "CAST(x'ff' AS TEXT)");
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
