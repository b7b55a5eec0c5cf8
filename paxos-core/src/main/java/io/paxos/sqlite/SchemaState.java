// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import io.paxos.model.HashSlotRange;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;

/** The version and the digest of the application's tables, in the writer's transaction. Not thread-safe. */
final class SchemaState {
    private static final String SELECT = "SELECT version, scripts, digest FROM paxos_state";

    /** Lists the tables whose rows follow the deletions in a table that does not exist. */
    private static final String ORPHANED_TABLES = """
            SELECT child.name || ' refers to ' || link."table" AS link
            FROM main.sqlite_schema AS child, pragma_foreign_key_list(child.name) AS link
            WHERE child.type = 'table' AND link.on_delete IN ('CASCADE', 'SET NULL', 'SET DEFAULT')
            AND lower(link."table") NOT IN (SELECT lower(name) FROM main.sqlite_schema WHERE type = 'table')
            ORDER BY 1""";

    private final SqlConnection writer;
    private final Schema schema;
    private final KeyColumns keys;
    private TableHashes tables;
    private WrittenKeys writtenKeys;
    private volatile int version;
    private long scriptsHash;
    private long rowsHash;
    private boolean isSaved;

    /** Loads the state. A database without one gets the first script, and keeps any tables that it has. */
    SchemaState(SqlConnection writer, Schema schema, KeyColumns keys) throws SQLException, IOException {
        this.writer = writer;
        this.schema = schema;
        this.keys = keys;
        writer.run("CREATE TABLE IF NOT EXISTS paxos_state(id INTEGER PRIMARY KEY, version INTEGER NOT NULL,"
                + " scripts INTEGER NOT NULL, digest INTEGER NOT NULL) STRICT");
        List<SqliteRow> stored = writer.rows(SELECT);
        isSaved = !stored.isEmpty();
        if (isSaved) {
            requireKnown(stored.get(0), schema);
        } else {
            run(writer, schema.statements(0, 1));
        }
        version = isSaved ? (int) stored.get(0).number("version") : 1;
        scriptsHash = schema.hash(version);
        tables = new TableHashes(writer);
        rowsHash = isSaved ? stored.get(0).number("digest") : tables.scan();
        writtenKeys = createTriggers(tables);
        save();
    }

    private WrittenKeys createTriggers(TableHashes hashes) throws SQLException {
        hashes.createTriggers();
        writer.exhaustedIds.watch(writer);
        return new WrittenKeys(writer, hashes.tables, keys);
    }

    private static void requireKnown(SqliteRow stored, Schema schema) throws IOException {
        long version = stored.number("version");
        if (version < 1 || version > schema.lastVersion()) {
            throw new IOException("the database has version " + version + " of the schema, but the state machine has"
                    + " only " + schema.lastVersion() + "; start a newer release");
        }
        if (stored.number("scripts") != schema.hash((int) version)) {
            throw new IOException("the database was built with other scripts, up to version " + version
                    + " of the schema; restore their text, and add a new script for the change");
        }
    }

    /** Returns whether the rows match the stored digest. */
    static boolean isIntact(SqlConnection connection) throws SQLException {
        List<SqliteRow> stored = connection.rows(SELECT);
        return stored.size() == 1 && stored.get(0).number("digest") == new TableHashes(connection).scan();
    }

    private static void run(SqlConnection writer, List<SqlText> statements) throws SQLException {
        for (SqlText statement : statements) {
            if (statement.isDrop()) {
                drop(writer, statement);
            } else if (statement.changesRows()) {
                writer.exhaustedIds.watch(writer);
                writer.visit(statement.text(), ignored -> {});
                writer.dropTemporaryObjects();
            } else {
                writer.visit(statement.text(), ignored -> {});
            }
        }
    }

    /** SQLite first deletes the rows of a dropped table. Foreign keys would silently pass that on to other tables. */
    private static void drop(SqlConnection writer, SqlText statement) throws SQLException {
        List<String> before = orphanedTables(writer);
        writer.run(statement.text());
        for (String link : orphanedTables(writer)) {
            if (!before.contains(link)) {
                throw new SqliteDataException("the table " + link + " with ON DELETE, and would lose data;"
                        + " replace or drop it first: " + statement.text());
            }
        }
    }

    private static List<String> orphanedTables(SqlConnection writer) throws SQLException {
        return writer.rows(ORPHANED_TABLES).stream()
                .map(row -> row.text("link"))
                .toList();
    }

    WrittenKeys writtenKeys() {
        return writtenKeys;
    }

    /** Replaces the stored digest with that of the rows. */
    void rehash() throws SQLException {
        rowsHash = tables.scan();
        isSaved = false;
        save();
    }

    int version() {
        return version;
    }

    long digest() throws SQLException {
        long change = tables.takeChange();
        rowsHash += change;
        isSaved &= change == 0;
        return scriptsHash + rowsHash;
    }

    /** Writes the state into the open transaction, if it has changed. */
    void save() throws SQLException {
        digest();
        if (!isSaved) {
            writer.run("REPLACE INTO paxos_state VALUES(0, ?, ?, ?)", version, scriptsHash, rowsHash);
            isSaved = true;
        }
    }

    /** Deletes the rows outside the range, and returns the obstacles. See {@link RowDivision}. */
    List<String> retain(HashSlotRange range) throws SQLException {
        digest();
        writer.dropTemporaryObjects();
        rowsHash -= tables.scan(); // A new sum would hide a row that another process has changed.
        List<String> obstacles = RowDivision.run(writer, keys, range);
        rowsHash += tables.scan();
        isSaved = false;
        writtenKeys = createTriggers(tables);
        return obstacles;
    }

    /** Call {@link #save} first. A failure leaves this object unchanged, and the caller must undo the statements. */
    void migrate(int target) throws SQLException {
        List<SqlText> statements = schema.statements(version, target);
        if (!statements.isEmpty()) {
            writer.dropTemporaryObjects(); // The triggers would prevent the removal of a column.
            run(writer, statements);
            TableHashes migrated = new TableHashes(writer);
            WrittenKeys migratedKeys = createTriggers(migrated);
            rowsHash = migrated.scan();
            writtenKeys = migratedKeys;
            tables = migrated;
        }
        version = target;
        scriptsHash = schema.hash(target);
        isSaved = false;
    }
}
