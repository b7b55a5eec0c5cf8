// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.sqlite;

import io.paxos.DiskStateMachine;
import io.paxos.typed.Codecs;
import io.paxos.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a state machine's tables and the node's metadata in one SQLite database, and commits them together.
 *
 * <p><b>Errors of the data</b> are equal on all nodes: a violated constraint, malformed JSON, an overflow, a wrong
 * type, an oversized value or an invalid statement. {@link #sql} throws them as {@link SQLDataException}. Return a
 * result for them, because an exception from {@code execute} would stop every node.
 *
 * <p><b>Errors of the storage</b> are all others, such as a full disk or a lack of memory. {@link #sql} throws them as
 * {@link IllegalStateException}. SQLite may have ended the transaction, so every later statement and commit fails, even
 * if the caller catches the exception. Queries have their own connection, and fail alone.
 *
 * <p><b>Other processes</b> may read the database. The open transaction holds the write lock, except for a moment at
 * each commit. A write in that moment stops the node, and marks the store as unusable.
 */
abstract class SqliteStateMachine<C, R, Q, A> extends TypedStateMachine<C, R, Q, A> implements DiskStateMachine {
    private static final String FILE = "state.db";
    private static final String UNUSABLE_MARK = "unusable";
    private static final int WAL_RETAINED_BYTES = 4 << 20;

    private static final int SQLITE_ERROR = 1;
    private static final int SQLITE_BUSY = 5;

    /** SQLite's codes ERROR, TOOBIG, CONSTRAINT, MISMATCH and RANGE. */
    private static final Set<Integer> DATA_ERRORS = Set.of(SQLITE_ERROR, 18, 19, 20, 25);

    private static final Pattern QUOTE_OR_COMMENT =
            Pattern.compile("(?s)'[^']*'|\"[^\"]*\"|`[^`]*`|\\[[^]]*]|--[^\n]*|/\\*.*?(\\*/|\\z)");

    /** Finds SQL that ends the transaction, fails its commit, or uses another file. */
    private static final Pattern TRANSACTION_CONTROL =
            Pattern.compile("(?is)^[\\s;\ufeff]*(BEGIN|COMMIT|END|ATTACH|VACUUM|ROLLBACK(?!.*\\bTO\\b))\\b"
                    + "|\\b(OR|CONFLICT|RAISE\\s*\\()\\s*\\bROLLBACK\\b"
                    + "|\\bINITIALLY\\s+DEFERRED\\b|\\bdefer_foreign_keys\\b");

    private static final Pattern PRAGMA = Pattern.compile("(?i)^[\\s;]*PRAGMA\\b");
    private static final Pattern QUERY = Pattern.compile("(?i)^\\s*(SELECT|WITH|VALUES)\\b");

    /** Statements that take effect together or not at all. */
    protected interface Statements<T> {
        T run() throws SQLDataException;
    }

    /** @param version changes when another connection commits */
    private record Database(Path directory, Connection writer, Connection reader, FileChannel wal, long version) {}

    private final List<String> schema;
    private volatile @Nullable Database database;
    private volatile @Nullable Throwable failure;
    private boolean isReadOnly;

    /**
     * @param schema statements that run at each start, and must have an effect only at the first. Give each table a
     *     primary key, because {@link #checkpoint} may renumber implicit row ids
     */
    SqliteStateMachine(Codecs<C, R, Q, A> codecs, List<String> schema) {
        super(codecs);
        for (String statement : schema) {
            if (contains(statement, TRANSACTION_CONTROL) || contains(statement, PRAGMA)) {
                throw new IllegalArgumentException("the schema must not contain a pragma, or a constraint that rolls"
                        + " back or is deferred, because a transaction holds many commands: " + statement);
            }
        }
        this.schema = List.copyOf(schema);
    }

    /**
     * Runs one statement in the open transaction. Returns the first value of its first row, or null without a row.
     *
     * @throws SQLDataException for an error of the data. Its message can differ between versions of SQLite
     * @throws IllegalStateException for an error of the storage
     */
    protected final @Nullable Object sql(String statement, @Nullable Object... arguments) throws SQLDataException {
        Database open = usableDatabase();
        if (isReadOnly) {
            return select(open.reader, statement, arguments);
        }
        if (contains(statement, TRANSACTION_CONTROL)) {
            throw new SQLDataException("a statement must not end the transaction, defer a constraint or use another"
                    + " file, because a transaction holds many commands: " + statement);
        }
        try {
            return run(open.writer, statement, arguments);
        } catch (SQLException failed) {
            if (DATA_ERRORS.contains(failed.getErrorCode()) && isInTransaction(open.writer)) {
                throw dataError(failed);
            }
            throw fail(failed);
        } catch (RuntimeException | Error failed) {
            failure = failed;
            throw failed;
        }
    }

    /** Runs the statements of one command. If they throw, undoes all of them, and keeps the earlier commands. */
    protected final <T> T atomically(Statements<T> statements) throws SQLDataException {
        write("SAVEPOINT paxos_command");
        boolean isComplete = false;
        try {
            T result = statements.run();
            isComplete = true;
            return result;
        } finally {
            if (failure == null) {
                if (!isComplete) {
                    write("ROLLBACK TO paxos_command");
                }
                write("RELEASE paxos_command");
            }
        }
    }

    /**
     * Runs a reader between two batches, as {@code PaxosNode.read} does. Meanwhile, {@link #sql} can only select, and
     * no error of it stops the node.
     */
    protected final <T> T readOnly(Supplier<T> reader) {
        boolean wasReadOnly = isReadOnly;
        isReadOnly = true;
        try {
            return reader.get();
        } finally {
            isReadOnly = wasReadOnly;
        }
    }

    /**
     * Returns whether the rows agree with each other, for example with a stored digest. SQLite has no checksums, so
     * only this check finds a row that changed while the node was stopped. It runs at each start, and on the snapshot
     * thread for each copy. Use only the given connection. The default accepts every database.
     */
    protected boolean isIntact(Connection connection) throws SQLException {
        return true;
    }

    @Override
    public final byte[] query(byte[] query) {
        return readOnly(() -> super.query(query));
    }

    @Override
    public void open(Path directory) throws SQLException, IOException {
        Path mark = directory.resolve(UNUSABLE_MARK);
        if (Files.exists(mark)) {
            throw new SQLException(unusable(directory, Files.readString(mark)));
        }
        Connection writer = connect(directory);
        Connection reader = null;
        try {
            run(writer, "PRAGMA auto_vacuum = FULL"); // Deleted rows free their space. Only a new database changes.
            run(writer, "PRAGMA journal_mode = WAL");
            run(writer, "PRAGMA journal_size_limit = " + WAL_RETAINED_BYTES);
            run(writer, "PRAGMA synchronous = NORMAL"); // Commits skip fsync. OFF could corrupt the database.
            run(writer, "PRAGMA foreign_keys = ON"); // Pragmas have no effect inside a transaction.
            writer.setAutoCommit(false);
            long version = versionOf(writer);
            run(writer, "CREATE TABLE IF NOT EXISTS paxos(key INTEGER PRIMARY KEY, value BLOB NOT NULL)");
            for (String statement : schema) {
                run(writer, statement);
            }
            if (!isIntact(writer)) {
                throw new SQLException(unusable(directory, "its rows were changed or are damaged"));
            }
            commitAndLock(directory, writer, version);
            reader = connect(directory);
            run(reader, "PRAGMA query_only = ON");
            // Opened now, so that flush also reports the write errors that SQLite has met since.
            FileChannel wal = FileChannel.open(directory.resolve(FILE + "-wal"), StandardOpenOption.WRITE);
            failure = null;
            database = new Database(directory, writer, reader, wal, version);
        } catch (SQLException | IOException | RuntimeException failed) {
            try (writer) {
                if (reader != null) {
                    reader.close();
                }
            }
            throw failed;
        }
    }

    @Override
    public synchronized void commit(Map<Long, byte[]> metadata) throws SQLException {
        for (Map.Entry<Long, byte[]> each : metadata.entrySet()) {
            if (each.getValue().length == 0) {
                write("DELETE FROM paxos WHERE key = ?", each.getKey());
            } else {
                write("REPLACE INTO paxos VALUES(?, ?)", each.getKey(), each.getValue());
            }
        }
        Database open = usableDatabase();
        try {
            commitAndLock(open.directory, open.writer, open.version);
        } catch (SQLException failed) {
            failure = failed;
            throw failed;
        }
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
        usableDatabase().wal.force(true);
    }

    /** Another connection sees one commit, and does not block later ones. Wrong rows in the copy stop the node. */
    @Override
    public void checkpoint(Path emptyDirectory) throws SQLException {
        Path directory = usableDatabase().directory;
        try (Connection source = connect(directory)) {
            run(
                    source,
                    "VACUUM INTO ?",
                    emptyDirectory.resolve(FILE).toAbsolutePath().toString());
        }
        try (Connection copy = connect(emptyDirectory)) {
            if (!"ok".equals(run(copy, "PRAGMA integrity_check(1)")) || !isIntact(copy)) {
                throw markUnusable(directory, "its rows were changed or are damaged");
            }
        }
        synchronized (this) { // A commit in progress may find a foreign write that the copy includes.
            usableDatabase();
        }
    }

    /** SQLite rolls back the open transaction. */
    @Override
    public void close() throws SQLException, IOException {
        Database closing = Objects.requireNonNull(database, "the database is closed");
        database = null;
        try (closing.wal;
                closing.writer) {
            closing.reader.close();
        }
    }

    private Database usableDatabase() {
        Throwable cause = failure;
        if (cause != null) {
            throw new IllegalStateException("the database has failed: " + cause.getMessage(), cause);
        }
        return Objects.requireNonNull(database, "the database is closed");
    }

    private IllegalStateException fail(SQLException cause) {
        failure = cause;
        return new IllegalStateException(cause);
    }

    /** Runs a statement of this class, for which every error is one of the storage. */
    private void write(String statement, Object... arguments) {
        try {
            run(usableDatabase().writer, statement, arguments);
        } catch (SQLException failed) {
            throw fail(failed);
        }
    }

    /** Commits, and begins the next transaction. Another process can take the write lock in between. */
    private void commitAndLock(Path directory, Connection writer, long version) throws SQLException {
        try {
            writer.commit();
        } catch (SQLException failed) {
            throw failed.getErrorCode() == SQLITE_BUSY
                    ? markUnusable(directory, "another process writes to it")
                    : failed;
        }
        if (versionOf(writer) != version) {
            throw markUnusable(directory, "another process has written to it");
        }
    }

    /** The mark keeps a restart from serving the changed rows. */
    private SQLException markUnusable(Path directory, String reason) {
        SQLException verdict = new SQLException(unusable(directory, reason));
        failure = verdict;
        try {
            Files.writeString(
                    directory.resolve(UNUSABLE_MARK), reason, StandardOpenOption.CREATE, StandardOpenOption.SYNC);
        } catch (IOException failed) {
            verdict.addSuppressed(failed);
        }
        return verdict;
    }

    private static String unusable(Path directory, String reason) {
        return "the database in " + directory + " is unusable, because " + reason
                + "; move the store away, and the node fetches the state from another member";
    }

    private static @Nullable Object select(Connection reader, String statement, @Nullable Object... arguments)
            throws SQLDataException {
        if (!contains(statement, QUERY)) {
            throw new SQLDataException("a query must begin with SELECT, WITH or VALUES: " + statement);
        }
        try {
            return run(reader, statement, arguments);
        } catch (SQLException failed) {
            if (DATA_ERRORS.contains(failed.getErrorCode())) {
                throw dataError(failed);
            }
            throw new IllegalStateException(failed);
        }
    }

    private static SQLDataException dataError(SQLException cause) {
        return new SQLDataException(cause.getMessage(), cause.getSQLState(), cause.getErrorCode(), cause);
    }

    /** SQLite refuses to begin a transaction within another. */
    private static boolean isInTransaction(Connection writer) {
        try {
            run(writer, "BEGIN");
            return false;
        } catch (SQLException refused) {
            return refused.getErrorCode() == SQLITE_ERROR;
        }
    }

    private static boolean contains(String statement, Pattern keywords) {
        return keywords.matcher(QUOTE_OR_COMMENT.matcher(statement).replaceAll(" "))
                .find();
    }

    private static long versionOf(Connection writer) throws SQLException {
        return ((Number) Objects.requireNonNull(run(writer, "PRAGMA data_version"))).longValue();
    }

    private static Connection connect(Path directory) throws SQLException {
        Properties settings = new Properties();
        settings.setProperty("transaction_mode", "IMMEDIATE"); // A transaction takes the write lock at once.
        settings.setProperty("jdbc.get_generated_keys", "false");
        return DriverManager.getConnection(
                "jdbc:sqlite:" + directory.resolve(FILE).toUri(), settings);
    }

    private static @Nullable Object run(Connection connection, String statement, @Nullable Object... arguments)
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
