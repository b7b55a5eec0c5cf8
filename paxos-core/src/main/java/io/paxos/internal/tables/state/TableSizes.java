// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import java.util.TreeMap;

/** The size of each table that has rows or index entries. It is derived from the rows, and not replicated. */
final class TableSizes {
    private static final class Sums {
        private long rows;
        private long bytes;
    }

    private final TreeMap<Long, Sums> sumsByTable = new TreeMap<>();

    /** Adds a key of any kind with its size, or subtracts it. */
    void count(byte[] key, long bytes, int sign) {
        boolean isRow = RowKeys.isRow(key);
        if (!isRow && !CatalogKeys.isEntry(key)) {
            return;
        }
        long table = RowKeys.tableOf(key);
        Sums sums = sumsByTable.computeIfAbsent(table, _ -> new Sums());
        sums.rows += isRow ? sign : 0;
        sums.bytes += sign * bytes;
        if (sums.bytes == 0) {
            sumsByTable.remove(table);
        }
    }

    TableSize of(byte[] prefix) {
        Sums sums = sumsByTable.get(RowKeys.tableOf(prefix));
        return sums == null ? new TableSize(0, 0) : new TableSize(sums.rows, sums.bytes);
    }

    /** Returns the number of tables that have an entry here. */
    int tableCount() {
        return sumsByTable.size();
    }
}
