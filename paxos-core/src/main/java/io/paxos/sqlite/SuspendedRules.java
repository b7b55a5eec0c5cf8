// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static io.paxos.sqlite.SqlText.quote;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Suspends the foreign keys and the triggers within a transaction, because a split moves rows and must set nothing off.
 * No pragma can do that within a transaction. So this class edits the texts in {@code sqlite_schema}, as SQLite's
 * manual describes for changes that leave the stored rows alone. It restores the same texts before the commit.
 */
final class SuspendedRules {
    private static final String OBJECTS = """
            SELECT rowid AS number, type, name, tbl_name, sql FROM main.sqlite_schema
            WHERE lower(tbl_name) IN (SELECT lower(name) FROM main.sqlite_schema WHERE type = 'table' AND rootpage > 0)
            AND type IN ('table', 'trigger')""";

    private static final String LETTER = "[\\w$[^\\x00-\\x7f]]";
    private static final String NAME = "(?:#++|" + LETTER + "++)";

    private static final Pattern FOREIGN_KEY = Pattern.compile("(?i)(?<!" + LETTER + ")"
            + "(FOREIGN\\s+KEY\\s*\\([^)]*\\)\\s*)?REFERENCES(?!" + LETTER + ")\\s*" + NAME + "(\\s*\\([^)]*\\))?"
            + "(\\s*ON\\s+(DELETE|UPDATE|INSERT)\\s+(SET\\s+|NO\\s+)?\\w+|\\s*MATCH\\s*" + NAME + ")*"
            + "(\\s*(NOT\\s+)?DEFERRABLE(\\s+INITIALLY\\s+\\w+)?)?");

    private static final Pattern DELETE_TRIGGER_HEAD = Pattern.compile(
            "(?is).*?\\bDELETE\\s+ON\\b.*?\\bBEGIN\\s+(?=SELECT|INSERT|REPLACE|UPDATE|DELETE|WITH|VALUES)");

    /** An insertion counts if it names the table as its first column, which is a command to a full-text index. */
    private static final Pattern REMOVAL = Pattern.compile(
            "(?i)DELETE\\s+FROM\\s*(" + NAME + ")|INSERT\\s+INTO\\s*(" + NAME + ")\\s*\\(\\s*(" + NAME + ")");

    private final SqlConnection connection;
    private final List<SqliteRow> objects;
    private final List<String> replacements = new ArrayList<>();
    private final Set<String> indexes = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    private final Set<String> maintainedIndexes = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

    /** @param indexes virtual tables from which the triggers may still remove the entries of a deleted row */
    SuspendedRules(SqlConnection connection, Collection<String> indexes) throws SQLException {
        this.connection = connection;
        this.indexes.addAll(indexes);
        this.objects = connection.rows(OBJECTS);
        for (SqliteRow object : objects) {
            boolean isTable = object.text("type").equals("table");
            replacements.add(isTable ? withoutForeignKeys(object.text("sql")) : withOnlyRemovals(object));
        }
    }

    /** Returns whether a trigger removes entries from this index. */
    boolean maintains(String index) {
        return maintainedIndexes.contains(index);
    }

    /** A check is valid wherever a foreign key is, also after {@code CONSTRAINT} and a name. */
    private static String withoutForeignKeys(String table) {
        StringBuilder edited = new StringBuilder();
        int copied = 0;
        for (Matcher key = FOREIGN_KEY.matcher(SqlText.mask(table)); key.find(); copied = key.end()) {
            edited.append(table, copied, key.start()).append(" CHECK(1) ");
        }
        return edited.append(table, copied, table.length()).toString();
    }

    private String withOnlyRemovals(SqliteRow trigger) {
        String text = trigger.text("sql");
        Matcher head = DELETE_TRIGGER_HEAD.matcher(SqlText.mask(text));
        StringBuilder body = new StringBuilder();
        if (head.lookingAt()) {
            for (SqlText statement : SqlText.split(text.substring(head.end()))) {
                String target = targetOfRemoval(statement);
                if (indexes.contains(target)) {
                    maintainedIndexes.add(target);
                    body.append(statement.text()).append(';');
                }
            }
        }
        return body.isEmpty()
                ? "CREATE TRIGGER " + quote(trigger.text("name")) + " AFTER INSERT ON "
                        + quote(trigger.text("tbl_name")) + " BEGIN SELECT 1; END"
                : text.substring(0, head.end()) + body + " END";
    }

    /** Returns an empty name for any other statement. */
    private static String targetOfRemoval(SqlText statement) {
        Matcher removal = REMOVAL.matcher(statement.keywords());
        if (!removal.lookingAt()) {
            return "";
        }
        if (removal.group(1) != null) {
            return statement.nameIn(removal, 1);
        }
        String table = statement.nameIn(removal, 2);
        return table.equalsIgnoreCase(statement.nameIn(removal, 3)) ? table : "";
    }

    void suspend() throws SQLException {
        write(replacements);
    }

    void restore() throws SQLException {
        write(objects.stream().map(object -> object.text("sql")).toList());
    }

    private void write(List<String> texts) throws SQLException {
        connection.run("SAVEPOINT paxos_rules"); // Virtual tables write what they buffer, before they are reloaded.
        connection.run("RELEASE paxos_rules");
        connection.run("PRAGMA writable_schema = ON");
        for (int i = 0; i < texts.size(); i++) {
            long number = objects.get(i).number("number");
            connection.run("UPDATE main.sqlite_schema SET sql = ? WHERE rowid = ?", texts.get(i), number);
        }
        connection.run("PRAGMA writable_schema = RESET");
    }
}
