// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;

/** The version and the digest of the application's tables, in the writer's transaction. Not thread-safe. */
final class SchemaState {
    private static final String SELECT = "SELECT version, scripts, digest FROM paxos_state";

    private final SqlConnection writer;
    private final Schema schema;
    private TableHashes tables;
    private volatile int version;
    private long scriptsHash;
    private long rowsHash;
    private boolean isSaved;

    /** Loads the state. A database without one gets the first script, and keeps any tables that it has. */
    SchemaState(SqlConnection writer, Schema schema) throws SQLException, IOException {
        this.writer = writer;
        this.schema = schema;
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
        tables.createTriggers();
        save();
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
            writer.visit(statement.text(), ignored -> {});
        }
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

    /** Call {@link #save} first. A failure leaves this object unchanged, and the caller must undo the statements. */
    void migrate(int target) throws SQLException {
        List<SqlText> statements = schema.statements(version, target);
        if (!statements.isEmpty()) {
            tables.dropTriggers(); // They would prevent the removal of a column.
            run(writer, statements);
            TableHashes migrated = new TableHashes(writer);
            migrated.createTriggers();
            rowsHash = migrated.scan();
            tables = migrated;
        }
        version = target;
        scriptsHash = schema.hash(target);
        isSaved = false;
    }
}
