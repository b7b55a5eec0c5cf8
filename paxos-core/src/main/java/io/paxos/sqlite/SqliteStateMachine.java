// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static io.paxos.internal.base.Checks.checkPresent;
import static io.paxos.internal.base.Checks.checkState;

import io.paxos.DiskStateMachine;
import io.paxos.internal.base.EmittedEvents;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.store.RunningCommand;
import io.paxos.model.Entry;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A state machine whose state consists of tables in SQLite. Pass the schema, and implement {@link #transact} and
 * {@link #onDataError}. Keep no other state. This class commits, copies and hashes the tables. The application supplies
 * {@code org.xerial:sqlite-jdbc}.
 *
 * <p><b>Statements</b> within a command see all earlier writes. Elsewhere, as in {@link #answer} or
 * {@code PaxosNode.read}, they can only select, and see the last commit. An argument is a {@code String}, {@code Long},
 * {@code Integer}, {@code Double}, {@code Boolean}, enum, {@code byte[]} or null. Foreign keys are enforced, and
 * triggers are recursive.
 *
 * <p><b>Errors of the data</b> are equal on all nodes. A statement throws them as {@link SqliteDataException}. Unless
 * the command catches it, the command is undone, and {@link #onDataError} supplies its result. Events beyond
 * {@link Entry#EVENT_BYTES_MAX} end a command in the same way. So does a value that would make a date function read
 * the node's clock or time zone, such as {@code now} or {@code localtime}.
 *
 * <p><b>Errors of the storage</b> are all others, such as a full disk or a lack of memory. A statement throws them as
 * {@link IllegalStateException}. They stop this node, even if the command catches them. A query fails alone.
 *
 * <p><b>Migrations.</b> Each {@link #release} has one script, and a new database runs only the first. A later script
 * runs on every node just before the first command whose {@link #releaseFor} needs it. That command cannot enter the
 * log while a member has an older release. The migration stays if the command is refused. If a script meets an error of
 * the data, the migration is undone, and the command gets that error. Foreign keys stay enabled, so a script cannot
 * drop a table to which another table refers with an {@code ON DELETE} action.
 *
 * <p><b>Transactions.</b> To take part, declare {@link io.paxos.typed.TransactionalTypedStateMachine}.
 *
 * <p><b>Other processes</b> may read the database. The open transaction holds the write lock, except for a moment at
 * each commit. A write in that moment stops the node, and marks the store as unusable. So does a row that differs from
 * the digest at a start or in a copy.
 *
 * <p><b>The database</b> is in {@code store/current} within the node's directory. The node's own process may read it
 * through JDBC, but must never open the file directly, for example with {@code Files.copy}. On Linux, closing the file
 * would remove SQLite's locks. All SQLite databases of the process put their temporary files on the disk that holds
 * {@code store}. A modular application needs {@code requires java.sql}.
 *
 * <p><b>Determinism.</b> If SQLite generates the ids of a table, do not let clients choose ids too. A client could
 * choose the largest possible id, after which SQLite generates ids at random. In a command, the date modifiers
 * {@code subsec}, {@code localtime} and {@code utc} cause an error of the data. Only a query may read the clock. An
 * outdated full-text index is an error of the data too.
 *
 * @param <C> commands
 * @param <R> results of commands
 * @param <Q> queries
 * @param <A> answers to queries
 */
public abstract class SqliteStateMachine<C, R, Q, A> extends TypedStateMachine<C, R, Q, A> implements DiskStateMachine {

    private static final Logger LOG = Loggers.of(SqliteStateMachine.class);
    private static final int LOGGED_CHARS_MAX = 300;
    private static final long RESULT_BYTES_MAX = 64 << 20;
    private static final int CHECKED_MAX = 256;

    /** Treats a command of a later release as undecodable: it is refused at its submission, and fails in the log. */
    private static final class ReleaseGate<C> {
        private final Schema schema;
        private ToIntFunction<C> releaseFor = command -> 0;

        ReleaseGate(Schema schema) {
            this.schema = schema;
        }

        <R, Q, A> Codecs<C, R, Q, A> around(Codecs<C, R, Q, A> codecs) {
            Codec<C> commands = Codec.of(codecs.commands()::encode, bytes -> decode(codecs.commands(), bytes));
            return new Codecs<>(commands, codecs.results(), codecs.queries(), codecs.answers(), codecs.releases());
        }

        private C decode(Codec<C> commands, byte[] bytes) throws Exception {
            C command;
            try {
                command = commands.decode(bytes);
            } catch (IllegalArgumentException refused) {
                throw refused.getCause() instanceof Exception cause
                        ? cause
                        : refused; // The outer codec wraps it again.
            }
            int needed = releaseFor.applyAsInt(command);
            if (needed > schema.lastVersion()) {
                throw new IllegalArgumentException("the command needs release " + needed
                        + ", but the schema ends with script " + schema.lastVersion());
            }
            return command;
        }
    }

    private final Schema schema;
    private final RunningCommand<R> running = new RunningCommand<>();
    private final Map<String, SqlText> checkedForCommands = new ConcurrentHashMap<>();
    private volatile @Nullable SqliteDatabase database;
    private long suspectErrors;

    /**
     * Creates a closed machine.
     *
     * @param scripts one script for each release, with statements that are separated by semicolons. A script may be
     *     empty. Never change one that a database has run. Give each table a primary key, and do not use implicit row
     *     ids, because a copy may renumber them
     * @throws IllegalArgumentException if a script controls the transaction, or uses random numbers or the time
     */
    protected SqliteStateMachine(Codecs<C, R, Q, A> codecs, String... scripts) {
        this(new ReleaseGate<>(new Schema(scripts)), codecs);
    }

    @SuppressWarnings("this-escape") // The gate is first used after the construction.
    private SqliteStateMachine(ReleaseGate<C> gate, Codecs<C, R, Q, A> codecs) {
        super(gate.around(Objects.requireNonNull(codecs, "codecs")));
        this.schema = gate.schema;
        gate.releaseFor = this::releaseFor;
    }

    /**
     * Applies one command to the tables. Must be deterministic, so sort rows with {@code ORDER BY}. Return a business
     * failure through {@link #refuse}, or leave it to a constraint.
     *
     * @param entry the command's position, agreed time and session
     * @return never null
     */
    protected abstract R transact(C command, Entry entry);

    /** Returns the result of a command that an error of the data has ended. All its effects are undone. */
    protected abstract R onDataError(C command, SqliteDataException error);

    /**
     * Ends the running command with this result, and undoes all its writes, events and messages. Never returns, so
     * write {@code return refuse(result)}.
     */
    @SuppressWarnings("DoNotCallSuggester") // A caller cannot forget to throw.
    protected final R refuse(R result) {
        throw running.refuse(result);
    }

    /** Runs one statement of a command. Returns the number of rows that it has changed, without cascades. */
    protected final long update(String statement, @Nullable Object... arguments) {
        checkState(
                running.isOnThisThread(),
                "only a command may change a table; call update within transact, or execute within restore");
        SqlText checked = checkedForCommand(statement);
        long count = database().write(checked.text(), ignored -> {}, arguments);
        return checked.changesRows() ? count : 0;
    }

    /**
     * Runs one statement, and returns its rows.
     *
     * @throws SqliteDataException also if the rows would take more than 64 MiB
     */
    protected final List<SqliteRow> rows(String statement, @Nullable Object... arguments) {
        List<SqliteRow> rows = new ArrayList<>();
        long[] bytes = {0};
        Consumer<SqliteRow> collect = row -> {
            bytes[0] += row.heapBytes();
            if (bytes[0] > RESULT_BYTES_MAX) {
                throw new SqliteDataException("the rows exceed 64 MiB; read them in pages with LIMIT: " + statement);
            }
            rows.add(row);
        };
        if (running.isOnThisThread()) {
            database().write(checkedForCommand(statement).text(), collect, arguments);
        } else {
            database().select(SqlText.single(statement).requireQuery().text(), collect, arguments);
        }
        return rows;
    }

    /** Runs one statement, and returns the first value of its first row. Returns 0 for no row, and for {@code NULL}. */
    protected final long number(String statement, @Nullable Object... arguments) {
        List<SqliteRow> rows = rows(statement, arguments);
        return rows.isEmpty() || rows.get(0).value(0) == null ? 0 : rows.get(0).typed(0, Long.class);
    }

    /** Returns the number of scripts that this database has run. A query needs it until the migration is done. */
    protected final int schemaVersion() {
        return database().version();
    }

    /**
     * Returns whether {@link #open} reads all rows, and compares them with the digest. The default is true. With false,
     * a large store starts faster, but only a copy reveals a row that changed while the node was stopped.
     */
    protected boolean verifiesAtStart() {
        return true;
    }

    private SqlText checkedForCommand(String statement) {
        if (checkedForCommands.size() >= CHECKED_MAX) {
            checkedForCommands.clear();
        }
        return checkedForCommands.computeIfAbsent(
                statement, text -> SqlText.single(text).requireCommand());
    }

    /**
     * Checks the commands of a transaction, or a message. The default {@linkplain #tryInOrder tries them} with
     * {@link #transact}, and rolls them back. It accepts unless one calls {@link #refuse} or ends with an error of the
     * data. A migration that they need runs first, and stays. Only a subclass that declares
     * {@link io.paxos.typed.TransactionalTypedStateMachine} gets this call.
     */
    public Optional<String> checkTogether(List<C> commands) {
        for (C command : commands) {
            if (migrateFor(command) != null) {
                return Optional.of("the migration to release " + releaseFor(command) + " meets an error of the data");
            }
        }
        database().control("SAVEPOINT paxos_trial");
        Optional<String> refusal = tryInOrder(
                commands,
                (command, entry) -> Optional.of(requireLosslessResult(execute(command, entry)))
                        .filter(result -> running.isRefused()),
                () -> database().control("ROLLBACK TO paxos_trial"));
        database().control("RELEASE paxos_trial");
        return refusal;
    }

    @Override
    protected final R execute(C command, Entry entry) {
        SqliteDatabase open = database();
        int versionBefore = schemaVersion();
        boolean hasSavepoint = false;
        try {
            long earlierErrors = suspectErrors;
            SqliteDataException migrationError = migrateFor(command);
            open.control("SAVEPOINT paxos_command");
            hasSavepoint = true;
            Runnable checkRows = beginCommand(command);
            R result = running.run(
                    entry,
                    () -> migrationError == null
                            ? transactOrRefuse(command, entry)
                            : refuseFor(command, migrationError));
            if (running.isRefused()) {
                open.control("ROLLBACK TO paxos_command");
            } else {
                checkRows.run();
            }
            open.control("RELEASE paxos_command");
            if (migrationError != null || suspectErrors > earlierErrors) {
                EmittedEvents.markSqlError(entry.events());
            }
            return result;
        } catch (RuntimeException | Error failed) {
            // A migration stays. A replay repeats it for a command that ends at a limit, but not for a skipped one.
            boolean mayUndo = EmittedEvents.LimitException.causing(failed) != null || schemaVersion() == versionBefore;
            if (!hasSavepoint || open.hasFailed() || failed instanceof VirtualMachineError || !mayUndo) {
                open.fail(failed);
            } else {
                open.control("ROLLBACK TO paxos_command");
                open.control("RELEASE paxos_command");
                EmittedEvents.markUndone(entry.events(), this, failed);
            }
            throw failed;
        }
    }

    /** Returns the action that throws if the command has written a row that it must not write. */
    Runnable beginCommand(C command) {
        return () -> {};
    }

    KeyColumns keyColumns() {
        return KeyColumns.NONE;
    }

    private R transactOrRefuse(C command, Entry entry) {
        try {
            return transact(command, entry);
        } catch (SqliteDataException error) {
            return refuseAfterUndo(command, error);
        } catch (RuntimeException thrown) {
            EmittedEvents.LimitException oversized = EmittedEvents.LimitException.causing(thrown);
            if (oversized == null) {
                throw thrown;
            }
            return refuseAfterUndo(command, new SqliteDataException(String.valueOf(oversized.getMessage())));
        }
    }

    /** Undoes the writes first, because {@link #onDataError} may read the tables for its result. */
    private R refuseAfterUndo(C command, SqliteDataException error) {
        database().control("ROLLBACK TO paxos_command");
        return refuseFor(command, error);
    }

    /** Warns of errors that can be mistakes in a statement. Clients can cause them, so the warnings become rarer. */
    private R refuseFor(C command, SqliteDataException error) {
        if (!error.isConstraintViolation() && Long.bitCount(++suspectErrors) == 1) {
            String text = PlainText.oneLine(String.valueOf(error.getMessage()));
            LOG.warn(
                    "a command is undone by an error that is no violated constraint ({} so far): {}",
                    suspectErrors,
                    text.substring(0, Math.min(text.length(), LOGGED_CHARS_MAX)));
        }
        return refuse(onDataError(command, error));
    }

    private @Nullable SqliteDataException migrateFor(C command) {
        int needed = releaseFor(command);
        try {
            if (needed > schemaVersion()) {
                database().migrate(needed);
            }
            return null;
        } catch (SqliteDataException failed) {
            return failed;
        }
    }

    /** Returns the number of scripts. To raise it without a change of the tables, add an empty script. */
    @Override
    public final int release() {
        return schema.lastVersion();
    }

    /** Returns a hash of the scripts that have run, and of all rows except those of virtual tables. Scans nothing. */
    @Override
    public final OptionalLong digest() {
        return OptionalLong.of(database().digest());
    }

    @Override
    public final void open(Path directory) throws IOException {
        checkState(database == null, "the database is already open; create one state machine for each replica");
        SqlErrors.asIo(() -> database = SqliteDatabase.open(directory, schema, keyColumns(), verifiesAtStart()));
    }

    @Override
    public final void commit(Map<Long, byte[]> metadata) throws IOException {
        SqlErrors.asIo(() -> database().commit(metadata));
    }

    @Override
    public final byte @Nullable [] metadata(long key) {
        return database().metadata(key);
    }

    @Override
    public final void flush() throws IOException {
        database().flush();
    }

    @Override
    public final void checkpoint(Path emptyDirectory) throws IOException {
        SqlErrors.asIo(() -> database().checkpoint(emptyDirectory));
    }

    @Override
    public final void close() throws IOException {
        SqliteDatabase closing = database;
        database = null;
        if (closing != null) {
            SqlErrors.asIo(closing::close);
        }
    }

    final Schema schema() {
        return schema;
    }

    SqliteDatabase database() {
        return checkPresent(database, "the database is closed; its node opens it at the start");
    }
}
