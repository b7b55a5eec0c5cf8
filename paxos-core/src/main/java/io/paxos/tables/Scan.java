// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.internal.base.Checks.checkPresent;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.catalog.IndexedRows;
import io.paxos.internal.tables.codec.PageCursor;
import io.paxos.internal.tables.state.StoredRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A range of one table, in the order of its keys or of an {@link Index}. It reads rows only as they are consumed. The
 * methods that narrow it return a new scan. Like its {@link Rows}, it works only until the function returns.
 *
 * <pre>{@code
 * List<Order> newest = rows.scan(BY_CUSTOMER).prefix(customer).descending().limit(10).values();
 * List<UUID> overdue = rows.scan(BY_STATUS).prefix(Status.NEW).before(deadline).keys();
 * }</pre>
 *
 * <p>A bound is a whole key, or the first <em>parts</em> after those of {@link #prefix}. The parts are the components
 * of a record key, or the fields of an index. So call {@code prefix} first.
 *
 * <p>An update may write while it iterates. It meets the rows that were in the range at the start, each once, in their
 * former order and with their present values. It omits a row that it has meanwhile deleted or moved out of the range.
 * If it deletes a row that {@code hasNext()} has announced, {@code next()} throws.
 *
 * <p>An update runs again if another update changes the part that it has passed.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class Scan<K, V> implements Iterable<Map.Entry<K, V>> {
    private final Rows rows;
    private final ScanRange<K, V> range;
    private final boolean isDescending;
    private final long rowsMax;

    Scan(Rows rows, ScanRange<K, V> range) {
        this(rows, range, false, Long.MAX_VALUE);
    }

    private Scan(Rows rows, ScanRange<K, V> range, boolean isDescending, long rowsMax) {
        this.rows = rows;
        this.range = range;
        this.isDescending = isDescending;
        this.rowsMax = rowsMax;
    }

    /** Keeps this key and the higher ones, in either direction. */
    public Scan<K, V> from(K key) {
        return from(new Object[] {key});
    }

    /** Keeps the rows with these parts and with higher ones, in either direction. */
    public Scan<K, V> from(Object... parts) {
        return within(range.from(listOf(parts)));
    }

    /** Keeps the keys above this one, in either direction. */
    public Scan<K, V> after(K key) {
        return after(new Object[] {key});
    }

    /** Keeps the rows with higher parts than these, in either direction. */
    public Scan<K, V> after(Object... parts) {
        return within(range.after(listOf(parts)));
    }

    /** Keeps the keys below this one, in either direction. */
    public Scan<K, V> before(K key) {
        return before(new Object[] {key});
    }

    /** Keeps the rows with lower parts than these, in either direction. It omits a null in the first of them. */
    public Scan<K, V> before(Object... parts) {
        return within(range.before(listOf(parts)));
    }

    /**
     * Keeps the rows whose first parts equal these values. If the key of a table is a text, it keeps the keys with this
     * beginning. In an index, a value may be null.
     *
     * @throws IllegalArgumentException if the values do not match the types of the parts
     */
    public Scan<K, V> prefix(@Nullable Object... values) {
        return within(range.prefix(listOf(values)));
    }

    /** Java passes a single literal null as a missing array. */
    private static List<@Nullable Object> listOf(@Nullable Object @Nullable [] values) {
        return Arrays.<@Nullable Object>asList(values == null ? new Object[1] : values.clone());
    }

    private Scan<K, V> within(ScanRange<K, V> narrower) {
        return new Scan<>(rows, narrower, isDescending, rowsMax);
    }

    /** Begins with the last row. */
    public Scan<K, V> descending() {
        return new Scan<>(rows, range, true, rowsMax);
    }

    /** Ends after at most this number of rows, which must not be negative. */
    public Scan<K, V> limit(int count) {
        AllowedRange.require("limit", count, 0, Integer.MAX_VALUE);
        return new Scan<>(rows, range, isDescending, Math.min(rowsMax, count));
    }

    /** Returns the keys, without decoding a value. */
    public List<K> keys() {
        return all(Found::key);
    }

    /** Returns the values. */
    public List<V> values() {
        return all(Found::value);
    }

    /** Returns the first row in the direction of this scan. */
    public Optional<Map.Entry<K, V>> first() {
        return limit(1).all(Found::entry).stream().findFirst();
    }

    /** Counts the rows, without decoding them. It passes each of them, so they count for the limits of an update. */
    public long count() {
        long count = 0;
        for (var each = new RowIterator<>(found -> found, false); each.hasNext(); each.next()) {
            count++;
        }
        return count;
    }

    /**
     * Returns the next values. A row that keeps its place appears on exactly one page, whatever happens to the others.
     *
     * @param cursor null or empty for the first page, and then {@link Page#next}. It may come from an untrusted client,
     *     because it can only narrow this scan
     * @param size the maximum number of rows, at least 1
     * @throws IllegalArgumentException if the cursor is damaged, or belongs to another order, direction or prefix
     */
    public Page<V> page(@Nullable String cursor, int size) {
        return page(cursor, size, Found::value);
    }

    /** Like {@link #page}, with the key of each row. */
    public Page<Map.Entry<K, V>> pageWithKeys(@Nullable String cursor, int size) {
        return page(cursor, size, Found::entry);
    }

    private <T> Page<T> page(@Nullable String cursor, int size, Function<Found, T> decoder) {
        AllowedRange.require("size of a page", size, 1, Integer.MAX_VALUE);
        String order = order();
        ScanRange<K, V> rest = cursor == null || cursor.isEmpty()
                ? range
                : range.beyond(PageCursor.decode(order, cursor), isDescending);
        long itemsMax = Math.min(rowsMax, size);
        List<Found> found = new Scan<>(rows, rest, isDescending, itemsMax + 1).all(each -> each);
        List<T> items = found.stream().limit(itemsMax).map(decoder).toList();
        if (items.isEmpty() || found.size() == items.size()) {
            return new Page<>(items, null);
        }
        return new Page<>(
                items,
                PageCursor.encode(
                        order,
                        range.positionOf(found.get(items.size() - 1).stored.key())));
    }

    /** Names the order for the checksum of a cursor. After a conversion, an index has other entries under its name. */
    String order() {
        byte[] prefix = prefixIn(rows.use(range.table()));
        String entries = prefix == null ? "" : " in " + HexFormat.of().formatHex(prefix);
        return range.order() + entries + (isDescending ? " downwards" : " upwards");
    }

    /** Returns the bytes with which the scanned keys begin, or null if the table has no row to index. */
    private byte @Nullable [] prefixIn(OpenTable<K, V> table) {
        Index<K, V> index = range.index();
        return index == null ? table.prefix : table.entriesOf(index);
    }

    /** Returns the rows. Finish the stream inside the function. */
    public Stream<Map.Entry<K, V>> stream() {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED), false);
    }

    @Override
    public Iterator<Map.Entry<K, V>> iterator() {
        return new RowIterator<>(Found::entry, true);
    }

    private <T> List<T> all(Function<Found, T> decoder) {
        List<T> all = new ArrayList<>();
        new RowIterator<>(decoder, false).forEachRemaining(all::add);
        return all;
    }

    /** A row, or its entry in the index. */
    private final class Found {
        private final OpenTable<K, V> table;
        private final StoredRow stored;

        Found(OpenTable<K, V> table, StoredRow stored) {
            this.table = table;
            this.stored = stored;
        }

        private byte[] rowKey() {
            return range.index() == null ? stored.key() : IndexedRows.rowKeyOf(stored, table.prefix);
        }

        K key() {
            return range.table().decodeKey(rowKey());
        }

        V value() {
            if (range.index() == null && !rows.source().hasWritten(stored.key())) {
                return rows.decode(table, stored);
            }
            byte[] key = rowKey();
            byte[] value = checkPresent(
                    rows.source().get(key), "the function has deleted the row that hasNext() has announced");
            return rows.decode(table, new StoredRow(key, value));
        }

        Map.Entry<K, V> entry() {
            return Map.entry(key(), value());
        }
    }

    private final class RowIterator<T> implements Iterator<T> {
        private final Function<Found, T> decoder;
        private final OpenTable<K, V> table = rows.use(range.table());
        private final RowSource.Cursor cursor;
        private long rowsLeft = rowsMax;
        private @Nullable StoredRow next;

        /** @param permitsWrites whether the function can write between two rows */
        RowIterator(Function<Found, T> decoder, boolean permitsWrites) {
            this.decoder = decoder;
            byte[] prefix = prefixIn(table);
            if (prefix == null) {
                this.cursor = () -> null;
            } else if (permitsWrites) {
                this.cursor = new StableCursor(rows.source(), table, range, prefix, isDescending);
            } else {
                this.cursor = rows.source().scan(range.below(prefix), isDescending);
            }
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
            return decoder.apply(new Found(table, row));
        }
    }
}
