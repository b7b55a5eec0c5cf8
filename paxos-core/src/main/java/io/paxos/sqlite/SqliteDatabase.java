// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import io.paxos.internal.base.ThrowingSupplier;
import io.paxos.internal.base.UserFailures;
import io.paxos.internal.storage.PortableFiles;
import io.paxos.internal.storage.StorageFailureException;
import io.paxos.internal.store.UnusableMark;
import io.paxos.model.HashSlotRange;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One open database. The <em>writer</em> holds the transaction of a batch, and belongs to the thread that applies. The
 * <em>reader</em> serves queries on any thread, so that their errors cannot end that transaction.
 *
 * <p>SQLite may end the transaction by itself after an error of the storage. Each later statement would then commit
 * alone. So the first such error of the writer fails all later calls.
 */
final class SqliteDatabase {
    private static final int WAL_RETAINED_BYTES = 4 << 20;

    /** An operator creates this file to accept the rows once. The members still compare their new digests. */
    private static final String REHASH_FILE = "rehash";

    private static final String WRONG_ROWS = UnusableMark.WRONG_ROWS
            + " (if all members report this, version 0.4.0 has stored a wrong digest: keep the stores, and rename the"
            + " file unusable to rehash in each)";

    /** A split needs the copy, a write-ahead log as large as the database for each group, and space for indexes. */
    private static final int SPLIT_SPACE_FACTOR = 4;

    private static final int SQLITE_BUSY = 5;

    private final Path directory;
    private final SqlConnection writer;
    private final SqlConnection reader;
    private final SchemaState state;
    private final FileChannel wal;

    /** Changes when another connection commits. */
    private final long dataVersion;

    private volatile @Nullable Throwable failure;

    static SqliteDatabase open(Path directory, Schema schema, KeyColumns keys, boolean verifiesRows)
            throws SQLException, IOException {
        UnusableMark.requireNone(directory);
        SqlConnection writer = new SqlConnection(directory);
        SqlConnection reader = null;
        try {
            TemporaryFiles.add(directory);
            writer.requireDeterminism();
            writer.run("PRAGMA auto_vacuum = FULL"); // Deleted rows free their space. Only a new database changes.
            writer.run("PRAGMA journal_mode = WAL");
            writer.run("PRAGMA journal_size_limit = " + WAL_RETAINED_BYTES);
            writer.run("PRAGMA synchronous = NORMAL"); // Commits skip fsync. OFF could corrupt the database.
            writer.run("PRAGMA foreign_keys = ON"); // Pragmas have no effect inside a transaction.
            writer.run("PRAGMA recursive_triggers = ON"); // Otherwise the digest misses the rows that REPLACE deletes.
            reader = new SqlConnection(directory);
            reader.run("PRAGMA query_only = ON");
            return new SqliteDatabase(directory, writer, reader, schema, keys, verifiesRows);
        } catch (SQLException | IOException | RuntimeException | Error failed) {
            if (reader != null) {
                SqlConnection.closeAfter(failed, reader);
            }
            SqlConnection.closeAfter(failed, writer);
            SqlConnection.closeAfter(failed, () -> TemporaryFiles.remove(directory));
            throw failed;
        }
    }

    private SqliteDatabase(
            Path directory,
            SqlConnection writer,
            SqlConnection reader,
            Schema schema,
            KeyColumns keys,
            boolean verifiesRows)
            throws SQLException, IOException {
        this.directory = directory;
        this.writer = writer;
        this.reader = reader;
        writer.begin();
        dataVersion = dataVersionOf(writer);
        writer.run("CREATE TABLE IF NOT EXISTS paxos(key INTEGER PRIMARY KEY, value BLOB NOT NULL)");
        state = new SchemaState(writer, schema, keys);
        boolean rehashes = Files.exists(directory.resolve(REHASH_FILE));
        if (rehashes) {
            state.rehash();
        } else if (verifiesRows && !SchemaState.isIntact(writer)) {
            throw UnusableMark.write(directory, WRONG_ROWS);
        }
        commitAndLock();
        // Opened now, so that flush also reports the write errors that SQLite has met since.
        wal = PortableFiles.open(directory.resolve(SqlConnection.FILE + "-wal"), Set.of(StandardOpenOption.WRITE));
        if (rehashes) {
            endRehash();
        }
    }

    private void endRehash() throws IOException {
        try {
            wal.force(true);
            PortableFiles.deleteIfExists(directory.resolve(REHASH_FILE));
        } catch (IOException failed) {
            SqlConnection.closeAfter(failed, wal);
            throw failed;
        }
    }

    /** Runs a statement of a command. See {@link SqlConnection#visit}. */
    long write(String statement, Consumer<SqliteRow> visitor, @Nullable Object... arguments) {
        return forApplication(() -> writer.visit(statement, visitor, arguments));
    }

    /** Runs a statement of this package, for which every error is one of the storage. */
    void control(String statement) {
        forLibrary(() -> writer.visit(statement, ignored -> {}));
    }

    /** Runs a query on the last commit. No error of it affects the writer. */
    long select(String statement, Consumer<SqliteRow> visitor, @Nullable Object... arguments) {
        synchronized (reader) {
            requireUsable();
            try {
                return reader.visit(statement, visitor, arguments);
            } catch (SQLException failed) {
                throw SqlErrors.isAlwaysOfData(failed)
                        ? new SqliteDataException(failed)
                        : new IllegalStateException(failed);
            }
        }
    }

    int version() {
        return state.version();
    }

    /** Raises the version of the schema. An error of the data undoes all scripts of this call. */
    void migrate(int target) {
        forLibrary(() -> {
            state.save();
            return target;
        });
        control("SAVEPOINT paxos_migration");
        try {
            forApplication(() -> {
                state.migrate(target);
                return target;
            });
        } catch (SqliteDataException failed) {
            control("ROLLBACK TO paxos_migration");
            control("RELEASE paxos_migration");
            throw failed;
        }
        control("RELEASE paxos_migration");
    }

    /** See {@link WrittenKeys#clear}. */
    void clearWrittenKeys() {
        forLibrary(() -> {
            state.writtenKeys().clear();
            return state;
        });
    }

    /** See {@link WrittenKeys#findMisplacedRow}. */
    @Nullable
    String findMisplacedRow(Set<Integer> writable) {
        return forLibrary(() -> state.writtenKeys().findMisplacedRow(writable)).orElse(null);
    }

    long digest() {
        return forLibrary(state::digest);
    }

    private <T> T forApplication(ThrowingSupplier<T, SQLException> action) {
        requireUsable();
        try {
            return action.get();
        } catch (SQLException failed) {
            if (SqlErrors.isOfData(failed, writer)) {
                throw new SqliteDataException(failed);
            }
            fail(failed);
            throw new IllegalStateException(failed);
        } catch (RuntimeException | Error failed) {
            if (!(failed instanceof SqliteDataException && writer.isInTransaction())) {
                fail(failed);
            }
            throw failed;
        }
    }

    private <T> T forLibrary(ThrowingSupplier<T, SQLException> action) {
        requireUsable();
        try {
            return action.get();
        } catch (SQLException | RuntimeException | Error failed) {
            fail(failed);
            throw new IllegalStateException(failed);
        }
    }

    /** Fails every later call. */
    void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
    }

    boolean hasFailed() {
        return failure != null;
    }

    private void requireUsable() {
        Throwable cause = failure;
        if (cause != null) {
            throw new IllegalStateException("the database has failed: " + cause.getMessage(), cause);
        }
    }

    synchronized void commit(Map<Long, byte[]> metadata) throws SQLException, IOException {
        requireUsable();
        try {
            for (Map.Entry<Long, byte[]> each : metadata.entrySet()) {
                if (each.getValue().length == 0) {
                    writer.run("DELETE FROM paxos WHERE key = ?", each.getKey());
                } else {
                    writer.run("REPLACE INTO paxos VALUES(?, ?)", each.getKey(), each.getValue());
                }
            }
            state.save();
            commitAndLock();
        } catch (SQLException | IOException | RuntimeException | Error failed) {
            fail(failed);
            throw failed;
        }
    }

    /** Commits, and begins the next transaction. Another process can take the write lock in between. */
    private void commitAndLock() throws SQLException, IOException {
        try {
            writer.commit();
        } catch (SQLException failed) {
            if (failed.getErrorCode() == SQLITE_BUSY) {
                throw UnusableMark.write(directory, "another process writes to it");
            }
            throw failed;
        }
        if (dataVersionOf(writer) != dataVersion) {
            throw UnusableMark.write(directory, "another process has written to it");
        }
    }

    private static long dataVersionOf(SqlConnection writer) throws SQLException {
        return (Long) Objects.requireNonNull(writer.run("PRAGMA data_version"));
    }

    byte @Nullable [] metadata(long key) {
        return forLibrary(() -> writer.rows("SELECT value FROM paxos WHERE key = ?", key)).stream()
                .map(row -> row.bytes("value"))
                .findFirst()
                .orElse(null);
    }

    /**
     * Forces the write-ahead log. That covers all commits, because SQLite forces the database before it reuses the log.
     * Never open the database file itself: closing it would release SQLite's POSIX locks. The log has no locks.
     */
    void flush() throws IOException {
        requireUsable();
        wal.force(true);
    }

    /** Another connection sees one commit, and does not block later ones. Wrong rows in the copy stop the node. */
    void checkpoint(Path emptyDirectory) throws SQLException, IOException {
        requireUsable();
        try (SqlConnection source = new SqlConnection(directory)) {
            copy(source, emptyDirectory);
        }
        try (SqlConnection copy = new SqlConnection(emptyDirectory)) {
            if (!SqlErrors.isIntact(copy) || !SchemaState.isIntact(copy)) {
                IOException verdict = UnusableMark.write(directory, WRONG_ROWS);
                fail(verdict);
                throw verdict;
            }
        }
        synchronized (this) { // A commit in progress may find a foreign write that the copy includes.
            requireUsable();
        }
    }

    /** Copies the last commit, if {@link #retain} can divide it. No error of this affects the writer. */
    void fork(KeyColumns keys, Path emptyDirectory) throws SQLException, IOException {
        requireUsable();
        try (SqlConnection source = new SqlConnection(directory)) {
            keys.requireDivisible(source);
            requireSpaceToSplit(source, emptyDirectory);
            copy(source, emptyDirectory);
        }
        rehearseRetain(keys, emptyDirectory);
    }

    private static void requireSpaceToSplit(SqlConnection source, Path volume) throws SQLException, IOException {
        Object size = source.run("SELECT page_count * page_size FROM pragma_page_count, pragma_page_size");
        long neededBytes = SPLIT_SPACE_FACTOR * (Long) Objects.requireNonNull(size);
        long freeBytes = Files.getFileStore(volume).getUsableSpace();
        if (freeBytes < neededBytes) {
            throw StorageFailureException.noSpace("the volume of " + volume + " has " + freeBytes
                    + " free bytes, and a split of the database needs " + neededBytes);
        }
    }

    /** Deletes the rows of both groups in the copy, and rolls that back. */
    private static void rehearseRetain(KeyColumns keys, Path copyDirectory) throws SQLException {
        try (SqlConnection copy = new SqlConnection(copyDirectory)) {
            copy.requireDeterminism();
            copy.run("PRAGMA foreign_keys = ON");
            copy.begin();
            List<String> obstacles = RowDivision.run(copy, keys, HashSlotRange.EMPTY);
            if (!obstacles.isEmpty()) {
                String obstacle = obstacles.getFirst(); // A message of SQLite can follow a colon, and quote a row.
                throw UserFailures.withAdvice(new SQLException(obstacle), obstacle.split(": ", 2)[0]);
            }
        }
    }

    private static void copy(SqlConnection source, Path emptyDirectory) throws SQLException {
        Path file = emptyDirectory.resolve(SqlConnection.FILE).toAbsolutePath();
        source.run("VACUUM INTO ?", file.toString());
    }

    /** Returns the obstacles. See {@link RowDivision}. */
    List<String> retain(HashSlotRange range) {
        return forLibrary(() -> state.retain(range));
    }

    void close() throws SQLException, IOException {
        try (wal;
                writer) {
            synchronized (reader) {
                reader.close();
            }
        } finally {
            TemporaryFiles.remove(directory);
        }
    }
}
