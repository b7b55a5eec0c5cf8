// SPDX-License-Identifier: Apache-2.0
package io.paxos.rocksdb;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.internal.base.EmittedEvents;
import io.paxos.internal.base.EventOverflow;
import io.paxos.internal.store.RunningCommand;
import io.paxos.model.HashSlots;
import io.paxos.typed.Codec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map in the store of a {@link RocksStateMachine}. Reads see all earlier writes. Only a command may write.
 *
 * <p>Keys are ordered by their unsigned bytes. So {@link Codec#STRING} sorts by code point, and {@link Codec#LONG} puts
 * negative numbers last. Equal keys and equal values must have equal bytes on every node.
 *
 * <p>Each method throws an {@link java.io.UncheckedIOException} for an error of the storage. It throws an
 * {@link IllegalArgumentException} if a codec refuses a key or a value, so check those before they enter the log. Only
 * {@link Codec#STRING} needs no check: its refusal undoes the command.
 *
 * @param <K> keys
 * @param <V> values
 */
public final class RocksTable<K, V> {
    private final DigestedRows rows;
    private final RunningCommand<?> command;
    private final byte[] prefix;
    private final Codec<K> keys;
    private final Codec<V> values;

    RocksTable(DigestedRows rows, RunningCommand<?> command, byte[] name, Codec<K> keys, Codec<V> values) {
        this.rows = rows;
        this.command = command;
        this.prefix = ByteBuffer.allocate(2 + name.length)
                .put(DigestedRows.TABLE_LETTER)
                .put((byte) name.length)
                .put(name)
                .array();
        this.keys = Objects.requireNonNull(keys, "keys");
        this.values = Objects.requireNonNull(values, "values");
    }

    /** Returns the value of the key, or empty if the key is missing. */
    public Optional<V> get(K key) {
        byte[] row = rowOf(key);
        return access(() -> Optional.ofNullable(rows.get(row))).map(values::decode);
    }

    /**
     * Adds the key, or replaces its value.
     *
     * @throws IllegalStateException outside a command
     */
    public void put(K key, V value) {
        write(rowOf(key), values.encode(value));
    }

    /**
     * Deletes the key, and returns whether it existed.
     *
     * @throws IllegalStateException outside a command
     */
    public boolean delete(K key) {
        return write(rowOf(key), null);
    }

    /**
     * Returns the entries of a range, in ascending order. The caller may change the table while it uses the list.
     *
     * @param from the lowest key; null to begin with the first
     * @param to the first key after the range; null to end with the last
     * @param entriesMax 0 or more; the list is on the heap
     */
    public List<Map.Entry<K, V>> scan(@Nullable K from, @Nullable K to, int entriesMax) {
        return entries(from == null ? prefix : rowOf(from), to == null ? endOf(prefix) : rowOf(to), entriesMax);
    }

    /** Like {@link #scan}, for the keys whose bytes begin with those of {@code start}. */
    public List<Map.Entry<K, V>> scanPrefix(K start, int entriesMax) {
        byte[] first = rowOf(start);
        return entries(first, endOf(first), entriesMax);
    }

    private List<Map.Entry<K, V>> entries(byte[] first, byte[] end, int entriesMax) {
        if (entriesMax < 0) {
            throw new IllegalArgumentException("entriesMax: " + entriesMax + " is negative");
        }
        if (entriesMax == 0 || Arrays.compareUnsigned(first, end) >= 0) {
            return List.of();
        }
        return access(() -> visit(first, end, entriesMax)).stream()
                .map(each -> Map.entry(keys.decode(each.getKey()), values.decode(each.getValue())))
                .toList();
    }

    private List<Map.Entry<byte[], byte[]>> visit(byte[] first, byte[] end, int entriesMax) {
        List<Map.Entry<byte[], byte[]>> found = new ArrayList<>();
        rows.visitWhile(first, end, (row, value) -> {
            found.add(Map.entry(Arrays.copyOfRange(row, prefix.length, row.length), value));
            return found.size() < entriesMax;
        });
        return found;
    }

    private boolean write(byte[] row, byte @Nullable [] value) {
        checkState(
                command.isOnThisThread(),
                "only a command may change a table; write within transact, or call execute within restore");
        if (!access(() -> rows.admits(row) || (value == null && rows.get(row) == null))) {
            int hashSlot = HashSlots.of(Arrays.copyOfRange(row, prefix.length, row.length));
            throw new EmittedEvents.LimitException(
                    "a row of the table '" + new String(prefix, 2, prefix.length - 2, StandardCharsets.UTF_8)
                            + "' has the hash slot " + hashSlot + ", which no key of the command has; return its key"
                            + " from keysOf, and give related keys a common tag, as in {ann}:cart",
                    EventOverflow.MISPLACED_ROW);
        }
        return access(() -> rows.write(row, value));
    }

    /** A command that catches an error of the storage would continue differently than on other nodes. */
    private <T> T access(Supplier<T> operation) {
        try {
            return operation.get();
        } catch (RuntimeException | Error failed) {
            if (command.isOnThisThread()) {
                rows.fail(failed);
            }
            throw failed;
        }
    }

    private byte[] rowOf(K key) {
        byte[] encoded = keys.encode(key);
        return ByteBuffer.allocate(prefix.length + encoded.length)
                .put(prefix)
                .put(encoded)
                .array();
    }

    /** Returns the lowest row above all that begin with these bytes. The table's letter ends the loop. */
    private static byte[] endOf(byte[] start) {
        int last = start.length - 1;
        while (start[last] == (byte) 0xff) {
            last--;
        }
        byte[] end = Arrays.copyOf(start, last + 1);
        end[last]++;
        return end;
    }
}
