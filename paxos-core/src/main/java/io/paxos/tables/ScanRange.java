// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.tables.catalog.IndexKind;
import io.paxos.internal.tables.state.CatalogKeys;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a table or an index that a {@link Scan} covers. A <em>position</em> is a key without its prefix, which
 * depends on the catalog. Immutable.
 *
 * @param index null for the order of the keys
 * @param fixed the values of the last prefix. The values of a bound follow them
 * @param span the positions, each after a byte 0
 */
record ScanRange<K, V>(Table<K, V> table, @Nullable Index<K, V> index, List<@Nullable Object> fixed, KeySpan span) {
    private static final byte[] ORIGIN = {0};

    static <K, V> ScanRange<K, V> whole(Table<K, V> table, @Nullable Index<K, V> index) {
        return new ScanRange<>(table, index, List.of(), KeySpan.startingWith(ORIGIN));
    }

    ScanRange<K, V> prefix(List<@Nullable Object> values) {
        KeySpan matching = startingWith(encode(values));
        return new ScanRange<>(
                table, index, values, span.atLeast(matching.from()).before(matching.to()));
    }

    ScanRange<K, V> from(List<@Nullable Object> values) {
        return within(span.atLeast(equalTo(values).from()));
    }

    ScanRange<K, V> after(List<@Nullable Object> values) {
        return within(span.atLeast(equalTo(values).to()));
    }

    /** Null comes first in an index, but a row without a deadline is not overdue. */
    ScanRange<K, V> before(List<@Nullable Object> values) {
        KeySpan below = span.before(equalTo(values).from());
        if (index == null) {
            return within(below);
        }
        byte[] firstValue = RowKeys.concat(index.encodePrefix(fixed), new byte[] {IndexKind.PRESENT});
        return within(below.atLeast(RowKeys.concat(ORIGIN, firstValue)));
    }

    /** Returns the part that remains when a scan has passed the position. */
    ScanRange<K, V> beyond(byte[] position, boolean isDescending) {
        return within(span.beyond(RowKeys.concat(ORIGIN, position), isDescending));
    }

    private ScanRange<K, V> within(KeySpan narrower) {
        return new ScanRange<>(table, index, fixed, narrower);
    }

    private KeySpan equalTo(List<@Nullable Object> values) {
        checkArgument(!values.isEmpty(), "the bound of a scan needs a value");
        if (index == null && values.size() == 1 && table.keys.isWholeKey(values.getFirst())) {
            return startingWith(table.encodeKey(values.getFirst()));
        }
        List<@Nullable Object> all = new ArrayList<>(fixed);
        all.addAll(values);
        return startingWith(encode(all));
    }

    private byte[] encode(List<@Nullable Object> values) {
        return index == null ? table.encodePrefix(values) : index.encodePrefix(values);
    }

    private static KeySpan startingWith(byte[] position) {
        return KeySpan.startingWith(RowKeys.concat(ORIGIN, position));
    }

    /** Returns the keys of the tree. */
    KeySpan below(byte[] prefix) {
        return new KeySpan(keyOf(span.from(), prefix), keyOf(span.to(), prefix));
    }

    private static byte[] keyOf(byte[] bound, byte[] prefix) {
        return bound[0] == ORIGIN[0]
                ? RowKeys.concat(prefix, Arrays.copyOfRange(bound, 1, bound.length))
                : KeySpan.startingWith(prefix).to();
    }

    byte[] positionOf(byte[] key) {
        return Arrays.copyOfRange(
                key, index == null ? RowKeys.PREFIX_BYTES : CatalogKeys.INDEX_PREFIX_BYTES, key.length);
    }

    /** Names the order and the prefix for the checksum of a cursor. A bound may follow the clock, so it is omitted. */
    String order() {
        String name = index == null ? table.name() : index.toString();
        return fixed.isEmpty() ? name : name + " at " + HexFormat.of().formatHex(encode(fixed));
    }
}
