// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import java.util.Collections;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The later names of the renamed tables, so that their watches see each change. It is derived from the catalogs. */
final class TableAliases {
    private final TreeMap<Long, Set<Long>> namesByTable = new TreeMap<>();

    /** Learns from a catalog that was written or restored. */
    void onCatalog(byte[] key, byte[] value) {
        long name = RowKeys.tableOf(key);
        long table = RowKeys.tableOf(CatalogKeys.rowsOf(key, value));
        namesByTable.values().forEach(names -> names.remove(name));
        if (table != name) {
            namesByTable.computeIfAbsent(table, _ -> new TreeSet<>()).add(name);
        }
    }

    Set<Long> namesOf(long table) {
        return namesByTable.getOrDefault(table, Collections.emptySortedSet());
    }
}
