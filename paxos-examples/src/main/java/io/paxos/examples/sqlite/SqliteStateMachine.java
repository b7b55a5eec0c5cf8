// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.sqlite;

import io.paxos.DiskStateMachine;
import io.paxos.typed.Codecs;
import io.paxos.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Keeps a state machine's tables and the node's metadata in one SQLite database, and commits them together. */
abstract class SqliteStateMachine<C, R, Q, A> extends TypedStateMachine<C, R, Q, A> implements DiskStateMachine {
    private static final String FILE = "state.db";
    private static final Pattern TRANSACTION_CONTROL = Pattern.compile("(?i)\\b(PRAGMA|ROLLBACK|DEFERRED)\\b");

    private record Database(String url, Connection connection, FileChannel wal) {}

    private final List<String> schema;
    private volatile @Nullable Database database;

    /**
     * @param schema statements that run at each start, and must have an effect only at the first. Give each table a
     *     primary key, because {@link #checkpoint} may renumber implicit row ids
     */
    SqliteStateMachine(Codecs<C, R, Q, A> codecs, List<String> schema) {
        super(codecs);
        for (String statement : schema) {
            if (TRANSACTION_CONTROL.matcher(statement).find()) {
                throw new IllegalArgumentException("the schema must not contain a pragma, or a constraint that rolls"
                        + " back or is deferred, because a transaction holds many commands: " + statement);
            }
        }
        this.schema = schema;
    }

    /** Runs a statement in the open transaction. Returns the first value of its first row, or null without a row. */
    final @Nullable Object sql(String statement, Object... arguments) throws SQLException {
        return run(database().connection, statement, arguments);
    }

    @Override
    public void open(Path directory) throws SQLException, IOException {
        String url = "jdbc:sqlite:" + directory.resolve(FILE).toUri();
        Connection connection = DriverManager.getConnection(url);
        try {
            run(connection, "PRAGMA journal_mode = WAL");
            run(connection, "PRAGMA synchronous = NORMAL"); // Commits skip fsync. OFF could corrupt the database.
            run(connection, "PRAGMA foreign_keys = ON"); // Pragmas have no effect inside a transaction.
            connection.setAutoCommit(false);
            run(connection, "CREATE TABLE IF NOT EXISTS paxos(key INTEGER PRIMARY KEY, value BLOB NOT NULL)");
            for (String statement : schema) {
                run(connection, statement);
            }
            connection.commit();
            // Opened now, so that flush also reports the write errors that SQLite has met since.
            FileChannel wal = FileChannel.open(directory.resolve(FILE + "-wal"), StandardOpenOption.WRITE);
            database = new Database(url, connection, wal);
        } catch (SQLException | IOException failed) {
            connection.close();
            throw failed;
        }
    }

    @Override
    public void commit(Map<Long, byte[]> metadata) throws SQLException {
        for (Map.Entry<Long, byte[]> each : metadata.entrySet()) {
            if (each.getValue().length == 0) {
                sql("DELETE FROM paxos WHERE key = ?", each.getKey());
            } else {
                sql("REPLACE INTO paxos VALUES(?, ?)", each.getKey(), each.getValue());
            }
        }
        database().connection.commit();
    }

    @Override
    public byte @Nullable [] metadata(long key) throws SQLException {
        return (byte[]) sql("SELECT value FROM paxos WHERE key = ?", key);
    }

    /**
     * Forces the write-ahead log. That covers all commits, because SQLite forces the database before it reuses the log.
     * Never open the database file itself: closing it would release SQLite's POSIX locks. The log has no locks.
     */
    @Override
    public void flush() throws IOException {
        database().wal.force(true);
    }

    /** A second connection sees one commit, and does not block later ones. */
    @Override
    public void checkpoint(Path emptyDirectory) throws SQLException {
        try (Connection reader = DriverManager.getConnection(database().url)) {
            run(
                    reader,
                    "VACUUM INTO ?",
                    emptyDirectory.resolve(FILE).toAbsolutePath().toString());
        }
    }

    /** SQLite rolls back the open transaction. */
    @Override
    public void close() throws SQLException, IOException {
        Database closing = database();
        database = null;
        try (closing.wal) {
            closing.connection.close();
        }
    }

    private Database database() {
        return Objects.requireNonNull(database, "the database is closed");
    }

    private static @Nullable Object run(Connection connection, String statement, Object... arguments)
            throws SQLException {
        try (PreparedStatement prepared = connection.prepareStatement(statement)) {
            for (int i = 0; i < arguments.length; i++) {
                prepared.setObject(i + 1, arguments[i]);
            }
            if (!prepared.execute()) {
                return null;
            }
            try (ResultSet rows = prepared.getResultSet()) {
                return rows.next() ? rows.getObject(1) : null;
            }
        }
    }
}
