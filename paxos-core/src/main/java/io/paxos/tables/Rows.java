// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.base.Checks.checkPresent;
import static io.paxos.internal.base.Checks.checkState;

import io.paxos.CommandTooLargeException;
import io.paxos.ReadLevel;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.queue.ItemPlace;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StoredRow;
import io.paxos.internal.tables.state.TableLimits;
import io.paxos.typed.Codec;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of all tables, as one function sees them. They are consistent, and include the function's own writes. Only
 * that function's thread may use them, and only until it returns.
 *
 * <p>Each read decodes a new value, so changing that value changes no row. Null is neither a key nor a value.
 *
 * <p>An update may read and write 10,000 rows and entries of indexes. Its keys, values and events must fit into one
 * command, which is 1 MiB by default.
 * Beyond a limit, a method throws a {@link CommandTooLargeException}.
 */
public final class Rows {
    private final TableDeclarations declarations;
    private final RowSource source;

    /** Null in a read. */
    private final @Nullable UpdateAttempt update;

    /** The rows that an update may overwrite without losing a field. */
    private final Set<byte[]> replaceable = new TreeSet<>(KeySpan.ORDER);

    private final IdentityHashMap<Table<?, ?>, OpenTable<?, ?>> opened = new IdentityHashMap<>(2);
    private final Consumer<Table<?, ?>> onUse;
    private @Nullable Thread owner = Thread.currentThread();
    private @Nullable LongSupplier slot;

    /** @param onUse receives each table that the function uses */
    Rows(TableDeclarations declarations, RowSource source, Consumer<Table<?, ?>> onUse) {
        this.declarations = declarations;
        this.source = source;
        this.update = source instanceof UpdateAttempt attempt ? attempt : null;
        this.onUse = onUse;
    }

    /**
     * Returns the value of a key. A key that is too long for any row has none.
     *
     * @throws TableException if the row cannot be decoded. In an update, also if this code would lose a field of it
     */
    public <K, V> Optional<V> get(Table<K, V> table, K key) {
        expect(table, key);
        OpenTable<K, V> open = use(table);
        byte[] encoded = open.findKeyOf(key);
        return encoded == null ? Optional.empty() : find(open, encoded);
    }

    /**
     * Like {@link #get(Table, Object)} for each key, but a remote client fetches the rows together.
     *
     * @return the rows that exist, in the order of the given keys
     */
    public <K, V> Map<K, V> getAll(Table<K, V> table, Collection<? extends K> keys) {
        keys.forEach(key -> expect(table, key));
        Map<K, V> found = new LinkedHashMap<>();
        for (K key : keys) {
            get(table, key).ifPresent(value -> found.put(key, value));
        }
        return found;
    }

    /** Lets a remote client fetch a row together with its catalog. */
    private <K> void expect(Table<K, ?> table, K key) {
        if (source.isRemote()) {
            requireOpen();
            byte[] encoded = table.keys.encode(key);
            if (encoded.length <= TableLimits.KEY_BYTES_MAX) {
                source.expect(KeySpan.of(RowKeys.concat(table.lastPrefix(), encoded)));
            }
        }
    }

    private <V> Optional<V> find(OpenTable<?, V> table, byte[] key) {
        byte[] value = source.get(key);
        return value == null ? Optional.empty() : Optional.of(decode(table, new StoredRow(key, value)));
    }

    /**
     * Returns the row with these values in a unique index.
     *
     * @throws IllegalArgumentException unless the index is unique, and each of its fields gets a value other than null
     */
    public <V> Optional<V> get(Index<?, V> index, Object... values) {
        checkArgument(
                index.isUnique()
                        && values.length == index.fields.size()
                        && !Arrays.asList(values).contains(null),
                "get needs a unique index, and a value for each of its fields; otherwise use scan");
        Scan<?, V> equal = scan(index);
        try {
            equal = equal.prefix(values);
        } catch (CommandTooLargeException noRowHasThem) {
            return Optional.empty();
        }
        return equal.limit(1).values().stream().findFirst();
    }

    /**
     * Inserts or replaces a row, and returns the given value.
     *
     * @throws TableException if the present row has a field that this code would lose. To replace it anyway, delete it
     *     first. Also if another row has its values in a unique index. While a declared one is being built, a put of
     *     new values waits as {@linkplain #scan(Index) a scan} does
     * @throws IllegalArgumentException if the codec could not decode the value, or its JSON would change a field
     * @throws IllegalStateException in a read
     */
    public <K, V> V put(Table<K, V> table, K key, V value) {
        UpdateAttempt attempt = requireUpdate();
        expect(table, key);
        byte[] encodedKey = use(table).keyOf(key);
        byte[] encodedValue = table.encodeValue(value);
        OpenTable<K, V> open = useForWrite(table);
        if (table.isJson() && !replaceable.contains(encodedKey)) {
            var _ = find(open, encodedKey);
        }
        byte[] stored = open.toStored(encodedValue);
        for (Index<?, ?> index : table.indexes) {
            if (index.isUnique() && !open.fit.isReady(index)) {
                UnfinishedUnique.requireDecidable(open, index, attempt, new StoredRow(encodedKey, stored));
            }
        }
        NormalizedTexts.require(open, attempt, encodedKey, stored);
        open.writer(attempt).write(encodedKey, stored);
        return value;
    }

    /**
     * Deletes a row, and returns whether it has existed. This works also for a row that cannot be decoded.
     *
     * @throws IllegalStateException in a read
     */
    public <K> boolean delete(Table<K, ?> table, K key) {
        UpdateAttempt attempt = requireUpdate();
        expect(table, key);
        OpenTable<K, ?> open = use(table);
        byte[] encoded = open.findKeyOf(key);
        if (encoded == null || attempt.get(encoded) == null) {
            return false;
        }
        open.writer(attempt).write(encoded, null);
        return true;
    }

    /** Returns a scan of the whole table in the order of its keys. Its methods narrow it. */
    public <K, V> Scan<K, V> scan(Table<K, V> table) {
        var _ = use(table);
        return new Scan<>(this, ScanRange.whole(table, null));
    }

    /**
     * Returns a scan of all rows in the order of an index. It never returns a part of them. While the index is being
     * built, its first use ends the function. A blocking call then waits within its timeout, and runs the function
     * again. Any other call fails with {@link TableException.Reason#NOT_READY}.
     */
    public <K, V> Scan<K, V> scan(Index<K, V> index) {
        var _ = use(index.table);
        return new Scan<>(this, ScanRange.whole(index.table, index));
    }

    /**
     * Adds an item that is due at once, and returns its new id. Workers get it only if the update commits.
     *
     * @throws IllegalArgumentException if the codec could not decode the value, or its JSON would change a field
     * @throws IllegalStateException in a read
     */
    public <T> String enqueue(WorkQueue<T> queue, T value) {
        declarations.queueTypes.require(queue);
        return queue.enqueue(requireUpdate(), null, value, null);
    }

    /** Like {@link #enqueue(WorkQueue, Object)}, for an item that is due when a worker's clock reaches this time. */
    public <T> String enqueue(WorkQueue<T> queue, T value, Instant due) {
        declarations.queueTypes.require(queue);
        return queue.enqueue(requireUpdate(), null, value, Objects.requireNonNull(due, "due"));
    }

    /**
     * Like {@link #enqueue(WorkQueue, Object, Instant)}, and replaces any item with this id. A handler that has
     * already begun with the old item continues, but its end does not affect the new one.
     *
     * @param id 1 to 256 bytes
     */
    public <T> String enqueue(WorkQueue<T> queue, String id, T value, Instant due) {
        declarations.queueTypes.require(queue);
        return queue.enqueue(
                requireUpdate(), Objects.requireNonNull(id, "id"), value, Objects.requireNonNull(due, "due"));
    }

    /** Removes an item, also a failed one, and returns whether it has existed. A worker that has it continues. */
    public boolean cancel(WorkQueue<?> queue, String id) {
        return queue.cancel(requireUpdate(), id);
    }

    /**
     * Removes the item of a handler as a part of this update. Write only if this returns true, and those writes take
     * effect exactly once.
     *
     * @return false if the item has been finished, cancelled or replaced
     */
    public boolean finish(QueueItem<?> item) {
        return item.queue.finish(requireUpdate(), item.stored);
    }

    /**
     * Makes a failed item due again, with all its attempts. In a repeating queue, the next run is planned after it.
     *
     * @return false if no failed item has this id, or if another run of a repeating queue has not ended
     */
    public boolean retry(WorkQueue<?> queue, String id) {
        return queue.retry(requireUpdate(), id);
    }

    /** Returns at most this number of the items that wait or run, earliest first. */
    public <T> List<QueueItem<T>> pending(WorkQueue<T> queue, int limit) {
        requireOpen();
        AllowedRange.require("limit", limit, 0, Integer.MAX_VALUE);
        return queue.itemsOf(queue.rows.pending(source, limit));
    }

    /** Returns at most this number of the items that were set aside after their last attempt, oldest first. */
    public <T> List<QueueItem<T>> failed(WorkQueue<T> queue, int limit) {
        requireOpen();
        AllowedRange.require("limit", limit, 0, Integer.MAX_VALUE);
        return queue.itemsOf(queue.rows.list(source, ItemPlace.Section.FAILED, limit));
    }

    /**
     * Adds an event, which a {@code LogConsumer} gets in the order of the log if the update commits. For a side effect,
     * prefer {@link #enqueue}. {@link Tables#json} creates a codec.
     *
     * @throws IllegalArgumentException if the codec could not decode the event, or its JSON would change a value
     * @throws IllegalStateException in a read
     */
    public <E> void emit(Codec<E> codec, E event) {
        requireUpdate().emit(JsonCodecs.encodeReadable(codec, event));
    }

    /**
     * Returns the last slot of the log that these rows include. Use it for {@link ReadLevel#atLeast(long)} on another
     * node, or to start a {@code LogConsumer} after these rows.
     *
     * @throws IllegalStateException in an update or a watch
     */
    public long slot() {
        return checkPresent(slot, "only the rows of Tables.read have a slot").getAsLong();
    }

    Rows atSlot(LongSupplier lastSlot) {
        slot = lastSlot;
        return this;
    }

    @SuppressWarnings("unchecked") // Each value was created for its key.
    <K, V> OpenTable<K, V> use(Table<K, V> table) {
        requireOpen();
        var open = (OpenTable<K, V>) opened.get(table);
        if (open == null || !open.fit.hasIndexes(table.indexes.size())) {
            onUse.accept(table);
            open = declarations.open(table, source);
            opened.put(table, open);
        }
        return open;
    }

    /** Like {@link #use}, but first creates the table, and adds this build's declarations to its catalog. */
    <K, V> OpenTable<K, V> useForWrite(Table<K, V> table) {
        if (use(table).record(requireUpdate())) {
            opened.clear(); // Another declaration can stand for the same table.
        }
        return use(table);
    }

    <V> V decode(OpenTable<?, V> open, StoredRow row) {
        V value = open.decode(row, update != null);
        if (update != null && open.table.isJson()) {
            replaceable.add(row.key());
        }
        return value;
    }

    RowSource source() {
        requireOpen();
        return source;
    }

    UpdateAttempt requireUpdate() {
        requireOpen();
        return checkPresent(update, "a read cannot change rows; use Tables.update");
    }

    void requireOpen() {
        checkState(
                Thread.currentThread().equals(owner),
                "rows and scans work only on the thread of their function, until it returns; return a list instead");
    }

    void close() {
        owner = null;
    }
}
