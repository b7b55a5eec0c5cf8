// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.base.Checks.checkState;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.json.TableJson;
import io.paxos.internal.tables.batch.CallFailures;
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
import org.jspecify.annotations.Nullable;

/**
 * Names a table, and gives the types of its keys and values. It holds no rows, and is immutable, so keep it in a
 * constant. The table exists as soon as an update writes to it.
 *
 * <p>A key is a {@code String}, {@code Long}, {@code Integer}, {@code UUID} or {@code Instant}, or a record of those.
 * Keys have their natural order. A UUID is ordered like its text, and a record by its components. The table stores the
 * types and the names of those components, and refuses code that declares others.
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
    private final KeyShape keys;
    private final Codec<V> values;

    /** Null if the values have a codec of the application. */
    private final @Nullable TableJson<V> json;

    /** The fields that an update may lose. */
    private final Set<String> dropped;

    final byte[] prefix;

    /** The name and the shape of the keys, as the table stores them. */
    final String declaration;

    private Table(String name, KeyShape keys, Codec<V> values, Set<String> dropped) {
        AllowedRange.require("length of a table's name", name.length(), 1, NAME_CHARS_MAX);
        checkArgument(UTF_8.newEncoder().canEncode(name), "the name of a table must be valid Unicode");
        this.name = name;
        this.keySubject = "a key of " + name;
        this.valueSubject = "a value of " + name;
        this.keys = keys;
        this.values = Objects.requireNonNull(values, "values");
        this.json = JsonCodecs.formatOf(values);
        this.dropped = dropped;
        this.prefix = RowKeys.prefixOf(name);
        this.declaration = name + " with the key " + keys.name();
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
        return new Table<>(name, KeyShape.of(keys), values, Set.of());
    }

    /**
     * Returns the same table for code that has removed or renamed fields. An update may then lose these fields.
     *
     * @param fields names, which count at any depth, or paths such as {@code address.zip}
     * @throws IllegalStateException if the table has a codec of the application
     */
    public Table<K, V> dropping(String... fields) {
        checkState(isJson(), "only a table of JSON knows its fields");
        Set<String> all = new TreeSet<>(dropped);
        all.addAll(List.of(fields));
        return new Table<>(name, keys, values, all);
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

    byte[] encodeKey(K key) {
        return withPrefix(keys.encode(key));
    }

    byte[] encodePrefix(List<?> parts) {
        return withPrefix(keys.encodePrefix(parts));
    }

    private byte[] withPrefix(byte[] key) {
        return RowKeys.concat(prefix, CallFailures.requireSize(keySubject, key, TableLimits.KEY_BYTES_MAX));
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
        return CallFailures.requireSize(valueSubject, bytes, TableLimits.VALUE_BYTES_MAX);
    }

    /** @param keepsAllFields whether a row with a field that this code would lose is refused */
    V decodeValue(StoredRow row, boolean keepsAllFields) {
        V value;
        Set<String> lost = new TreeSet<>();
        try {
            value = keepsAllFields && json != null
                    ? json.decodeWhole(row.value(), dropped, lost)
                    : values.decode(row.value());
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
