// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import io.paxos.internal.base.PlainText;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.remote.ChangesAnswer;
import io.paxos.internal.tables.state.RowKeys;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Prints a line for each write to a selected row: its time, its slot, its table, its key and its new value. */
final class ChangeLines {
    /** A change of a catalog shows after this time. */
    private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final @Nullable String tableName;
    private final @Nullable String key;
    private final RowOutput out = new RowOutput(System.out);
    private final Map<Long, Optional<KnownTable>> tables = new HashMap<>();
    private long cachedNanos = System.nanoTime();
    private final long linesMax;
    private long lines;

    ChangeLines(@Nullable String tableName, @Nullable String key, long linesMax) {
        this.tableName = tableName;
        this.key = key;
        this.linesMax = linesMax;
    }

    boolean isDone() {
        return lines == linesMax;
    }

    boolean hasPrinted() {
        return lines > 0;
    }

    /** Makes the next changes read their catalogs again. */
    void forgetTables() {
        tables.clear();
        cachedNanos = System.nanoTime();
    }

    /** @param state is not older than the changes */
    void print(List<ChangesAnswer.RowChange> changes, RowSource state, LongFunction<String> times) throws IOException {
        if (System.nanoTime() - cachedNanos > CACHE_NANOS) {
            forgetTables();
        }
        for (ChangesAnswer.RowChange change : changes) {
            byte[] rowKey = change.write().key();
            KnownTable table = tables.computeIfAbsent(
                            RowKeys.tableOf(rowKey), _ -> KnownTable.at(state, RowKeys.prefixIn(rowKey)))
                    .orElse(null);
            if (table != null && !isDone() && isSelected(table, rowKey)) {
                byte[] value = change.write().value();
                out.println(String.join(
                                " ",
                                times.apply(change.slot()),
                                Long.toString(change.slot()),
                                value == null ? "DELETE" : "PUT",
                                PlainText.oneLine(table.name()),
                                table.keys().format(rowKey))
                        + (value == null ? "" : " " + new RowLines(table).formatValue(value)));
                lines++;
            }
        }
    }

    private boolean isSelected(KnownTable table, byte[] rowKey) {
        return tableName == null
                || (table.catalog().names().contains(tableName)
                        && (key == null
                                || Arrays.equals(table.keyWith(table.keys().parse(key, List.of())), rowKey)));
    }

    void flush() throws IOException {
        out.flush();
    }
}
