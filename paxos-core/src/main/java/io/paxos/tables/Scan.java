// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.StoredRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A range of one table, in the order of its keys. It reads rows only as they are consumed. The methods that narrow it
 * return a new scan. Like its {@link Rows}, it works only until the function returns.
 *
 * <pre>{@code
 * List<Order> newest = rows.scan(ORDERS).prefix(customer).descending().limit(10).values();
 * }</pre>
 *
 * <p>An update may write while it scans. It runs again if another update changes the part that it has passed.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class Scan<K, V> implements Iterable<Map.Entry<K, V>> {
    private final Rows rows;
    private final Table<K, V> table;
    private final KeySpan span;
    private final boolean isDescending;
    private final long rowsMax;

    Scan(Rows rows, Table<K, V> table, KeySpan span, boolean isDescending, long rowsMax) {
        this.rows = rows;
        this.table = table;
        this.span = span;
        this.isDescending = isDescending;
        this.rowsMax = rowsMax;
    }

    /** Keeps this key and the higher ones, in either direction. */
    public Scan<K, V> from(K key) {
        return within(span.atLeast(table.encodeKey(key)));
    }

    /** Keeps the keys above this one, in either direction. For the next ascending page, pass the last key. */
    public Scan<K, V> after(K key) {
        return within(span.after(table.encodeKey(key)));
    }

    /** Keeps the keys below this one, in either direction. For the next descending page, pass the last key. */
    public Scan<K, V> before(K key) {
        return within(span.before(table.encodeKey(key)));
    }

    /**
     * Keeps the texts with this beginning, or the records whose first components equal these values.
     *
     * @throws IllegalArgumentException if the values do not match the type of the keys
     */
    public Scan<K, V> prefix(Object... values) {
        KeySpan matching = KeySpan.startingWith(table.encodePrefix(Arrays.asList(values)));
        return within(span.atLeast(matching.from()).before(matching.to()));
    }

    private Scan<K, V> within(KeySpan narrower) {
        return new Scan<>(rows, table, narrower, isDescending, rowsMax);
    }

    /** Begins with the highest key. */
    public Scan<K, V> descending() {
        return new Scan<>(rows, table, span, true, rowsMax);
    }

    /** Ends after at most this number of rows, which must not be negative. */
    public Scan<K, V> limit(int count) {
        AllowedRange.require("limit", count, 0, Integer.MAX_VALUE);
        return new Scan<>(rows, table, span, isDescending, Math.min(rowsMax, count));
    }

    /** Returns the keys, without decoding a value. */
    public List<K> keys() {
        return listOf(row -> table.decodeKey(row.key()));
    }

    /** Returns the values. */
    public List<V> values() {
        return listOf(row -> rows.decode(table, row));
    }

    /** Returns the rows. Finish the stream inside the function. */
    public Stream<Map.Entry<K, V>> stream() {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED), false);
    }

    @Override
    public Iterator<Map.Entry<K, V>> iterator() {
        return new RowIterator<>(row -> Map.entry(table.decodeKey(row.key()), rows.decode(table, row)));
    }

    private <T> List<T> listOf(Function<StoredRow, T> decoder) {
        List<T> all = new ArrayList<>();
        new RowIterator<>(decoder).forEachRemaining(all::add);
        return all;
    }

    private final class RowIterator<T> implements Iterator<T> {
        private final Function<StoredRow, T> decoder;
        private final RowSource.Cursor cursor = rows.open(span, isDescending);
        private long rowsLeft = rowsMax;
        private @Nullable StoredRow next;

        RowIterator(Function<StoredRow, T> decoder) {
            this.decoder = decoder;
        }

        @Override
        public boolean hasNext() {
            rows.requireOpen();
            if (next == null && rowsLeft > 0) {
                next = cursor.next();
                rowsLeft = next == null ? 0 : rowsLeft - 1;
            }
            return next != null;
        }

        @Override
        public T next() {
            if (!hasNext()) {
                throw new NoSuchElementException("the scan has ended");
            }
            StoredRow row = Objects.requireNonNull(next);
            next = null;
            return decoder.apply(row);
        }
    }
}
