// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One row of a statement's result. It stays valid, and any thread may read it.
 *
 * <p>The names of columns ignore case. Name an expression with {@code AS}. Each method throws a
 * {@link SqliteDataException} for an unknown column. A typed method also throws it for {@code NULL} or another type.
 */
public final class SqliteRow {
    private final List<String> columns;
    private final @Nullable Object[] values;

    SqliteRow(List<String> columns, @Nullable Object[] values) {
        this.columns = columns;
        this.values = values;
    }

    /** Returns an {@code INTEGER}. */
    public long number(String column) {
        return typed(indexOf(column), Long.class);
    }

    /** Returns a {@code REAL} or an {@code INTEGER}. */
    public double real(String column) {
        return typed(indexOf(column), Number.class).doubleValue();
    }

    /** Returns a {@code TEXT}. */
    public String text(String column) {
        return typed(indexOf(column), String.class);
    }

    /** Returns a {@code BLOB}, without copying it. */
    public byte[] bytes(String column) {
        return typed(indexOf(column), byte[].class);
    }

    /** Returns whether the value is {@code NULL}. */
    public boolean isNull(String column) {
        return values[indexOf(column)] == null;
    }

    /** Returns null, or a {@code Long}, {@code Double}, {@code String} or {@code byte[]}. */
    @Nullable
    Object value(int index) {
        return values[index];
    }

    <T> T typed(int index, Class<T> type) {
        Object value = values[index];
        if (value == null || !type.isInstance(value)) {
            throw new SqliteDataException("the column " + columns.get(index) + " holds "
                    + (value == null ? "NULL" : "a " + value.getClass().getSimpleName()) + ", and not a "
                    + type.getSimpleName());
        }
        return type.cast(value);
    }

    private int indexOf(String column) {
        for (int i = 0; i < values.length; i++) {
            if (columns.get(i).equalsIgnoreCase(column)) {
                return i;
            }
        }
        throw new SqliteDataException("the row has no column " + column + ", but " + columns);
    }

    /** Returns the memory of the row, estimated equally on all nodes. */
    long heapBytes() {
        long bytes = 48;
        for (Object value : values) {
            bytes += 32
                    + (value instanceof String text ? text.length() : value instanceof byte[] blob ? blob.length : 0);
        }
        return bytes;
    }
}
