// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.base.Checks.checkPresent;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.json.TableJson;
import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.catalog.Catalog;
import io.paxos.internal.tables.catalog.CatalogRow;
import io.paxos.internal.tables.catalog.DeclaredChanges;
import io.paxos.internal.tables.codec.KeyShape;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StoredRow;
import io.paxos.internal.tables.state.TableLimits;
import io.paxos.typed.Codec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Names a table, and gives the types of its keys and values. It holds no rows, and is thread-safe, so keep it in a
 * constant. The table exists as soon as an update writes to it.
 *
 * <p>A key is a {@code String}, {@code Long}, {@code Integer}, {@code Boolean}, {@code UUID}, {@code Instant},
 * {@code LocalDate} or enum, or a record of those. Keys have their natural order. A UUID is ordered like its text, an
 * enum by its name, and a record by its components. The table stores the types and the names of those components, and
 * refuses code that declares others.
 *
 * <p>The cluster also knows the fields of the values. It refuses code that has another type in a field, or that lacks
 * one field and has a new one. Declare such a change with {@link #converting}, {@link #renamed} or {@link #dropping}.
 *
 * @param <K> the type of the keys. An encoded key may have 1,024 bytes
 * @param <V> the type of the values. An encoded value may have 256 KiB
 */
public final class Table<K, V> {
    private static final int NAME_CHARS_MAX = 200;
    private static final int SHOWN_CHARS_MAX = 100;

    private final String name;
    private final String keySubject;
    private final String valueSubject;
    private final Codec<V> values;

    /** Null if the values have a codec of the application. */
    private final @Nullable TableJson<V> json;

    final KeyShape keys;
    final DeclaredChanges changes;

    /** The tables that are derived from this one share the list. */
    final List<Index<?, ?>> indexes;

    /** That of the name. After a rename, the rows have another one. */
    final byte[] prefix;

    /** A catalog rarely changes, so the last comparison is kept. */
    private volatile @Nullable TableFit lastFit;

    private Table(String name, KeyShape keys, Codec<V> values, DeclaredChanges changes, List<Index<?, ?>> indexes) {
        requireName(name);
        this.name = name;
        this.keySubject = "a key of " + name;
        this.valueSubject = "a value of " + name;
        this.keys = keys;
        this.values = Objects.requireNonNull(values, "values");
        this.json = JsonCodecs.formatOf(values);
        this.changes = changes;
        this.indexes = indexes;
        this.prefix = RowKeys.prefixOf(name);
    }

    static void requireName(String name) {
        AllowedRange.require("length of a table's name", name.length(), 1, NAME_CHARS_MAX);
        checkArgument(UTF_8.newEncoder().canEncode(name), "the name of a table must be valid Unicode");
    }

    /**
     * Declares a table whose values are stored as JSON. Use records. Each value is read back equal, or refused.
     * A new field needs no declaration: older rows have null, 0 or false there. An update that would lose a field of a
     * newer row fails instead. So does any read of a value that the field's present type cannot hold exactly.
     *
     * @param name 1 to 200 characters
     * @throws IllegalArgumentException if keys cannot have that type
     * @throws IllegalStateException if the application has neither Jackson 3 nor Jackson 2
     */
    public static <K, V> Table<K, V> of(String name, Class<K> keys, Class<V> values) {
        return of(name, keys, Tables.json(values));
    }

    /** Declares a table with your own format for its values. Nothing then protects the fields of newer rows. */
    public static <K, V> Table<K, V> of(String name, Class<K> keys, Codec<V> values) {
        return new Table<>(name, KeyShape.of(keys), values, DeclaredChanges.NONE, new CopyOnWriteArrayList<>());
    }

    /**
     * Returns the same table for code that has removed fields. An update may then lose these fields.
     *
     * @param fields names, which count at any depth, or paths such as {@code address.zip}
     * @throws IllegalStateException if the table has a codec of the application
     */
    public Table<K, V> dropping(String... fields) {
        return with(changes.dropping(List.of(fields)));
    }

    /**
     * Returns the same table for code that has renamed a field. No row changes, so old and new code work side by side.
     * The cluster keeps the new name from this code's first write on. Later builds need no declaration.
     *
     * @param field the former name, or a path such as {@code address.zip}
     * @throws IllegalStateException if the table has a codec of the application
     */
    public Table<K, V> renamed(String field, String newName) {
        return with(changes.renaming(field, newName));
    }

    /**
     * Returns the same table for code that has changed the type of a field. It converts the former values as it reads
     * them, and writes the new type. Old code refuses such a row. Keep the declaration until
     * {@link Tables#migrate(String, Table)} has converted all rows.
     *
     * <p>If an index has the field, its conversion takes the whole table from old code. So this code cannot write the
     * table, or scan a new index, until that migration has begun.
     *
     * @param field the present name, or a path such as {@code address.zip}
     * @param formerType must differ from the present type. For several changes of one field, begin with the oldest
     * @param conversion gets no null. It can run many times for one value
     * @throws IllegalStateException if the table has a codec of the application
     */
    public <F> Table<K, V> converting(String field, Class<F> formerType, Function<? super F, ?> conversion) {
        Objects.requireNonNull(conversion, "conversion");
        TableJson<V> row = json();
        TableJson<F> former = Objects.requireNonNull(JsonCodecs.formatOf(Tables.json(formerType)));
        return with(changes.converting(field, new DeclaredChanges.Conversion(former.outline(), stored -> {
            Set<String> lost = new TreeSet<>();
            F value = former.decodeWhole(stored, changes.dropped(), lost);
            checkArgument(lost.isEmpty(), formerType.getSimpleName() + " lacks the fields " + shortened(lost));
            return row.writePart(conversion.apply(value));
        })));
    }

    private Table<K, V> with(DeclaredChanges more) {
        var _ = json();
        return new Table<>(name, keys, values, more, indexes);
    }

    /**
     * Declares an index. The next use of this table begins to build it in the background.
     *
     * @param fields 1 to 8 names in the JSON, or paths such as {@code address.zip}. Each is a text, enum, number,
     *     boolean, UUID, instant or date. Rows with equal values have the order of their keys
     * @throws IllegalArgumentException if the values have no such field
     * @throws IllegalStateException if the table has a codec of the application
     */
    public Index<K, V> index(String... fields) {
        return declare(new Index<>(this, false, List.of(fields)));
    }

    /**
     * Like {@link #index}, and refuses a row whose values another row has, with
     * {@link TableException.Reason#DUPLICATE}. A row with null in one of the fields is never a duplicate.
     */
    public Index<K, V> unique(String... fields) {
        return declare(new Index<>(this, true, List.of(fields)));
    }

    @SuppressWarnings("unchecked") // All tables that share the list have the same types.
    private Index<K, V> declare(Index<K, V> index) {
        synchronized (indexes) {
            for (Index<?, ?> known : indexes) {
                if (known.table.equals(this)
                        && known.isUnique() == index.isUnique()
                        && known.fields.equals(index.fields)) {
                    return (Index<K, V>) known;
                }
            }
            AllowedRange.require("indexes of " + name, indexes.size() + 1L, 1, Catalog.INDEXES_MAX);
            indexes.add(index);
            return index;
        }
    }

    /** Returns the table's name. */
    public String name() {
        return name;
    }

    @Override
    public String toString() {
        return name;
    }

    boolean isJson() {
        return json != null;
    }

    TableJson<V> json() {
        return checkPresent(json, "only a table of JSON knows its fields");
    }

    /** @throws IllegalArgumentException if the values do not fit the catalog */
    TableFit fitOf(CatalogRow catalog) {
        TableFit fit = lastFit;
        if (fit == null || !fit.isFor(catalog, indexes.size())) {
            fit = new TableFit(this, catalog);
            lastFit = fit;
        }
        return fit;
    }

    /** Returns the prefix that the rows had at the last use. It serves only to fetch them early. */
    byte[] lastPrefix() {
        TableFit fit = lastFit;
        return fit == null ? prefix : fit.prefix;
    }

    /** Returns the bytes that follow the prefix. */
    byte[] encodeKey(@Nullable Object key) {
        return CallFailures.requireSize(keySubject, keys.encode(key), TableLimits.KEY_BYTES_MAX);
    }

    byte[] encodePrefix(List<? extends @Nullable Object> parts) {
        return CallFailures.requireSize(keySubject, keys.encodePrefix(parts), TableLimits.KEY_BYTES_MAX);
    }

    @SuppressWarnings("unchecked") // The shape was created from the class of K.
    K decodeKey(byte[] key) {
        try {
            return (K) keys.decode(ByteBuffer.wrap(key).position(RowKeys.PREFIX_BYTES));
        } catch (IllegalArgumentException refused) {
            throw new TableException(TableException.Reason.INCOMPATIBLE, name + ": " + refused.getMessage(), refused);
        }
    }

    /** Refuses a value that could not be read again. The JSON codec checks that itself, and compares too. */
    byte[] encodeValue(V value) {
        byte[] bytes;
        try {
            bytes = values.encode(value);
            if (json == null) {
                var _ = values.decode(bytes.clone());
            }
        } catch (IllegalArgumentException refused) {
            throw new IllegalArgumentException(
                    name + " could not read this value again: " + refused.getMessage(), refused);
        }
        return requireValueSize(bytes);
    }

    byte[] requireValueSize(byte[] bytes) {
        return CallFailures.requireSize(valueSubject, bytes, TableLimits.VALUE_BYTES_MAX);
    }

    /** @param keepsAllFields whether a row with a field that this code would lose is refused */
    V decodeValue(StoredRow row, UnaryOperator<byte[]> translation, boolean keepsAllFields) {
        V value;
        Set<String> lost = new TreeSet<>();
        try {
            byte[] bytes = translation.apply(row.value());
            value = keepsAllFields && json != null
                    ? json.decodeWhole(bytes, changes.dropped(), lost)
                    : values.decode(bytes);
        } catch (IllegalArgumentException | StackOverflowError refused) {
            String message = describe(row.key()) + ": " + refused.getMessage();
            throw new TableException(TableException.Reason.INCOMPATIBLE, message, refused);
        }
        if (!lost.isEmpty()) {
            throw new TableException(
                    TableException.Reason.INCOMPATIBLE,
                    describe(row.key()) + " has the fields " + shortened(lost) + ", which this code would lose. Run"
                            + " the code that has written them. If you have removed them, call Table.dropping");
        }
        return value;
    }

    boolean contains(byte[] key) {
        return RowKeys.isRow(key) && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    /** Names a row for a message. The bound of a range may be no whole key, and {@code toString} may throw. */
    String describe(byte[] key) {
        try {
            return "the row " + shortened(decodeKey(key)) + " of " + name;
        } catch (RuntimeException | StackOverflowError unprintable) {
            return "some rows of " + name;
        }
    }

    /** Keys come from users, so they must not break a line of the log. */
    private static String shortened(Object value) {
        String text = PlainText.oneLine(value.toString());
        return text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "...";
    }
}
