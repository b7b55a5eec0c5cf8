// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.NodeBuilder;
import io.paxos.OverloadedException;
import io.paxos.PaxosException;
import io.paxos.ReadLevel;
import io.paxos.ReplicatedLog;
import io.paxos.ResultGoneException;
import io.paxos.UnknownOutcomeException;
import io.paxos.Watch;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.facade.ClusterLink;
import io.paxos.internal.tables.batch.OpenState;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.runtime.TableAccess;
import io.paxos.typed.Codec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes the tables. {@link TableMachine#tables} returns the instance of a member, and {@link #on} that of a
 * remote client. Thread-safe.
 *
 * <pre>{@code
 * long left = tables.update(rows -> {
 *     Account ann = rows.get(ACCOUNTS, "ann").orElseThrow();
 *     if (ann.cents() < 500) throw new OverdraftException();
 *     return rows.put(ACCOUNTS, "ann", new Account(ann.cents() - 500, Instant.now())).cents();
 * });
 * }</pre>
 *
 * <p><b>The function of an update can run more than once, so it must change nothing but its rows.</b> It may read the
 * clock, draw random numbers, throw, and change with each deployment.
 *
 * <p>The failures of the library are {@link PaxosException}s. Only an {@link UnknownOutcomeException} leaves open
 * whether an update has committed. It has no token; use {@link #updateOnce} to make a retry safe.
 */
public final class Tables {
    private final Supplier<TableAccess> runtimes;
    private final CompletableFuture<? extends TableAccess> started;
    final TableUpkeep upkeep = new TableUpkeep(this);
    final TableDeclarations declarations;
    final boolean runsTwice;

    /** Null for the timeout of the node. */
    private final @Nullable Duration ownTimeout;

    /** @param runtimes returns the same runtime each time, and may first start its node */
    Tables(
            Supplier<TableAccess> runtimes,
            CompletableFuture<? extends TableAccess> started,
            TableDeclarations declarations,
            boolean runsTwice) {
        this(runtimes, started, declarations, runsTwice, null);
    }

    private Tables(
            Supplier<TableAccess> runtimes,
            CompletableFuture<? extends TableAccess> started,
            TableDeclarations declarations,
            boolean runsTwice,
            @Nullable Duration ownTimeout) {
        this.runtimes = runtimes;
        this.started = started;
        this.declarations = declarations;
        this.runsTwice = runsTwice;
        this.ownTimeout = ownTimeout;
    }

    /**
     * Returns the tables of the cluster to which a {@code PaxosClient} is connected. Never blocks. They have the rights
     * of its login and its timeout, and end with it. Each call for one client returns the same instance.
     *
     * <p>A function reads from one member, and each read of it can cost a round trip. {@link Rows#getAll} needs only
     * one. If that member fails, an update runs again, and a read fails with a transient exception.
     *
     * @throws IllegalArgumentException if the argument is no remote client
     */
    public static Tables on(ReplicatedLog client) {
        // Each wrapper of a client forwards this call.
        if (client.requiringRelease(0) instanceof ClusterLink link) {
            return RemoteTables.of(link);
        }
        throw new IllegalArgumentException("Tables.on needs a PaxosClient; on a member, call TableMachine.tables");
    }

    TableAccess runtime() {
        return runtimes.get();
    }

    Duration timeout() {
        return ownTimeout != null ? ownTimeout : runtime().defaultTimeout();
    }

    boolean usesNewFormats() {
        return runtime().usesNewFormats();
    }

    /**
     * Returns the JSON codec that tables use, for example for events. It is {@link Codec#json} with two differences. It
     * skips unknown fields, and it also reads and writes the format of library 0.6.0, as an upgrade requires.
     *
     * @throws IllegalStateException if the application has neither Jackson 3 nor Jackson 2
     */
    public static <T> Codec<T> json(Class<T> type) {
        return JsonCodecs.of(type);
    }

    /**
     * Returns the same tables with another timeout for each call.
     *
     * @param limit 1 ms to 1 day. The default is {@link NodeBuilder#submitTimeout}
     */
    public Tables withTimeout(Duration limit) {
        AllowedRange.require("timeout", limit, Duration.ofMillis(1), Duration.ofDays(1));
        return new Tables(runtimes, started, declarations, runsTwice, limit);
    }

    /**
     * Runs a function, and commits its writes and events once, atomically over all tables. Updates are strictly
     * serializable. After a conflict, the function runs again, until the timeout.
     *
     * <p>If the function throws, nothing is written, and the caller gets that exception. Results and exceptions always
     * come from a state that was current during the call.
     *
     * <p>A thread of the library runs the function, so thread locals do not reach it. A slow function delays the
     * others for about 200 ms, and then continues next to them.
     *
     * @return the result of the run that has committed; may be null
     * @throws PaxosException if the update has not completed. An interrupted caller keeps its interrupt status
     * @throws IllegalStateException if the caller is itself the function of an update or a read
     */
    public <R extends @Nullable Object> R update(Function<Rows, R> function) {
        return upkeep.whenReady(() -> updateOf(function, null, true).await());
    }

    /**
     * Like {@link #update}, but never blocks. Calls that overlap can commit in any order. Callbacks of the future may
     * block, and it cannot be cancelled. Beyond 16,384 updates in progress, it fails with an
     * {@link OverloadedException}.
     */
    public <R extends @Nullable Object> CompletableFuture<R> updateAsync(Function<Rows, R> function) {
        return updateOf(function, null, false).start();
    }

    /**
     * Like {@link #update}, and stores the result as JSON under an id. A repetition on any node returns that result,
     * and changes nothing. This holds at least for the {@link TableMachine#requestRetention}.
     *
     * <p>An exception is not stored, so a repetition runs the function again. Return a final refusal as a value. If
     * this code cannot decode the stored result, the call throws a {@link ResultGoneException}.
     *
     * @param requestId unique among all callers, such as an HTTP {@code Idempotency-Key}; 1 to 1,024 bytes
     * @param fingerprint the content of the request. The same id with another fingerprint fails with
     *     {@link TableException.Reason#REQUEST_ID_REUSED}
     */
    public <R> R updateOnce(String requestId, String fingerprint, Class<R> result, Function<Rows, R> function) {
        return updateOnce(requestId, fingerprint, json(result), function);
    }

    /** Like {@link #updateOnce(String, String, Class, Function)}, with your own format for the result. */
    public <R> R updateOnce(String requestId, String fingerprint, Codec<R> result, Function<Rows, R> function) {
        var request = new StoredRequest<>(requestId, fingerprint, result);
        return upkeep.whenReady(() -> updateOf(function, request, true).await());
    }

    /** Like {@link #updateOnce(String, String, Codec, Function)}, with the future of {@link #updateAsync}. */
    public <R> CompletableFuture<R> updateOnceAsync(
            String requestId, String fingerprint, Codec<R> result, Function<Rows, R> function) {
        return updateOf(function, new StoredRequest<>(requestId, fingerprint, result), false)
                .start();
    }

    private <R extends @Nullable Object> TableUpdate<R> updateOf(
            Function<Rows, R> function, @Nullable StoredRequest<R> request, boolean isBlocking) {
        FunctionScope.requireOutside();
        return new TableUpdate<>(this, function, request, isBlocking);
    }

    /** Calls {@link #read(ReadLevel, Function)} with {@link ReadLevel#LINEARIZABLE}, which is never stale. */
    public <R extends @Nullable Object> R read(Function<Rows, R> function) {
        return read(ReadLevel.LINEARIZABLE, function);
    }

    /**
     * Runs a function once, on the calling thread, with one consistent state. It writes nothing to the log, and delays
     * no update. It may read any number of rows, and ignores the fields that this code does not know. Only
     * {@linkplain Rows#scan(Index) an index that is being built} makes the function run again.
     *
     * @param level any level except {@link ReadLevel#at}
     * @throws PaxosException if the node cannot reach the level within the timeout
     * @throws IllegalStateException if the caller is itself the function of an update or a read
     */
    public <R extends @Nullable Object> R read(ReadLevel level, Function<Rows, R> function) {
        Objects.requireNonNull(function, "function");
        checkArgument(level.timeMicros() == 0, "tables keep no past states, so they cannot be read at a time");
        FunctionScope.requireOutside();
        return upkeep.whenReady(() -> readOnce(level, function));
    }

    private <R extends @Nullable Object> R readOnce(ReadLevel level, Function<Rows, R> function) {
        try (OpenState state = open(level)) {
            Rows rows = new Rows(declarations, state, table -> {}).atSlot(state::slot);
            return FunctionScope.run(function, rows, this::usesNewFormats);
        }
    }

    private OpenState open(ReadLevel level) {
        try {
            return runtime().open(level, timeout());
        } catch (TimeoutException late) {
            throw new TableException(TableException.Reason.TIMEOUT, "the node has not answered a read in time", late);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new TableException(TableException.Reason.TIMEOUT, "the caller of a read was interrupted");
        }
    }

    /**
     * Calls the listener with the current rows, and again after the table has changed. It skips the states that pass
     * while the listener is busy. Never blocks. The watch ends only with {@code close}, or with the node.
     *
     * @param listener runs on a thread of its own, one call at a time. It may block, and call {@link #update}. If it
     *     throws, the health reports that, and the listener runs again at the next change
     * @throws OverloadedException if the node already has 1,024 watches of tables
     */
    public Watch watch(Table<?, ?> table, Consumer<Rows> listener) {
        Objects.requireNonNull(listener, "listener");
        FunctionScope.requireOutside();
        return runtime().watch(table.prefix, PlainText.oneLine(table.name()), state -> show(state, listener));
    }

    /**
     * Waits without a time limit until an index covers all rows. Call it at the start, if no request should wait.
     *
     * @throws TableException if the index cannot be built. For duplicates, the message names two rows
     */
    public void awaitIndex(Index<?, ?> index) {
        upkeep.awaitIndex(index);
    }

    /**
     * Deletes each index on these fields that the given table does not declare, and returns whether there was one. A
     * build that still declares it builds it again.
     */
    public boolean dropIndex(Table<?, ?> table, String... fields) {
        return upkeep.dropIndex(table, List.of(fields));
    }

    /**
     * Calls the function for each row, once for the whole cluster, and waits for the end without a time limit. Each
     * page of rows is one update, which also stores the progress. So any node may make this call at each start. It
     * continues an unfinished migration, and skips a finished one.
     *
     * <p>The rules of {@link #update} apply to the function. Its exception ends the call, and discards only that page.
     * The service keeps running, so a row that is inserted at an earlier key meanwhile is not visited.
     *
     * @param name identifies the migration among those of the table
     */
    public <K, V> void migrate(String name, Table<K, V> table, BiConsumer<Rows, Map.Entry<K, V>> function) {
        upkeep.migrate(TableJob.migrating(name, table, Objects.requireNonNull(function, "function")));
    }

    /**
     * Like {@link #migrate(String, Table, BiConsumer)}. It writes each row again, which stores its conversions. Only
     * this call begins the {@linkplain Table#converting conversion} of an indexed field.
     */
    public <K, V> void migrate(String name, Table<K, V> table) {
        upkeep.convert(name, table);
    }

    /**
     * Gives a table a new name at once. The former name keeps working, for old code and for a rollback. Any node may
     * make this call at each start, before it uses the new name.
     *
     * <p>The names also stand for one table if that has had no write yet. After a {@link #drop}, the same call does
     * nothing, because other tables may have taken the names.
     *
     * @return false if the table has had no write, or is already renamed
     * @throws IllegalArgumentException if another table has the new name
     */
    public boolean rename(String table, String newName) {
        Table.requireName(table);
        Table.requireName(newName);
        boolean hasRenamed = upkeep.rename(table, newName);
        declarations.refusals.compareAgain(newName);
        return hasRenamed;
    }

    /**
     * Deletes a table with its rows, indexes and migrations, and waits for the end without a time limit. No function
     * sees a part of the rows. Afterwards, its names are free for a table with any key and any fields.
     *
     * <p>A drop happens once for each label. So any node may make this call at each start, also after another table
     * has taken the name.
     *
     * @param label identifies the drop among those of this name, such as {@code 2027-01}
     * @return false if the table does not exist, or an earlier call had this label
     * @throws IllegalArgumentException if this is only a former name of a table
     */
    public boolean drop(String label, String table) {
        checkArgument(!label.isBlank(), "the label of a drop is blank");
        Table.requireName(table);
        return upkeep.drop(label, table);
    }

    /** Returns whether a table with this name has had a write since its last drop. It need not fit this code. */
    public boolean exists(Table<?, ?> table) {
        return upkeep.exists(table);
    }

    /**
     * Checks that this code can read and update each row, and {@linkplain #awaitIndex awaits} the declared indexes.
     *
     * @return the number of rows
     * @throws TableException with the first field or row that does not fit
     */
    public long check(Table<?, ?> table) {
        return upkeep.check(table);
    }

    /**
     * Starts threads that handle the items of a queue. Call it on each node that should share the work. Never blocks,
     * and starts no node: in Spring, the workers begin with the node. They take no item while the cluster refuses a
     * {@linkplain TableMachine#declare declared} table. In a client, that holds for each table at which a handler has
     * failed.
     *
     * @param threads the number of handlers that may run at once on this node; 1 to 1,024
     */
    public <T> QueueWorkers work(WorkQueue<T> queue, int threads, QueueWorkers.ItemHandler<T> handler) {
        FunctionScope.requireOutside();
        declarations.queueTypes.require(queue);
        Objects.requireNonNull(handler, "handler");
        return QueueWorkers.startAfter(started, queue, threads, item -> {
            try {
                handler.handle(item);
            } catch (Exception failed) {
                declarations.onHandlerFailure(failed);
                throw failed;
            }
        });
    }

    private void show(RowSource state, Consumer<Rows> listener) {
        Rows rows = new Rows(declarations, state, used -> {});
        try {
            listener.accept(rows);
        } finally {
            rows.close();
        }
    }
}
