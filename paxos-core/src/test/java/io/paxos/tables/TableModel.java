// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The tables as plain maps. It shares no code with the library. */
final class TableModel implements TableScript.Store {
    private final List<TreeMap<Long, Long>> tables = List.of(new TreeMap<>(), new TreeMap<>());

    /** The result of the last execution of each request. */
    final Map<String, String> requests = new TreeMap<>();

    TableModel copy() {
        TableModel copy = new TableModel();
        for (int i = 0; i < tables.size(); i++) {
            copy.tables.get(i).putAll(tables.get(i));
        }
        copy.requests.putAll(requests);
        return copy;
    }

    @Override
    public Optional<Long> get(int table, long key) {
        return Optional.ofNullable(tables.get(table).get(key));
    }

    @Override
    public void put(int table, long key, long value) {
        tables.get(table).put(key, value);
    }

    @Override
    public boolean delete(int table, long key) {
        return tables.get(table).remove(key) != null;
    }

    @Override
    public List<Map.Entry<Long, Long>> scan(TableScript.Range range) {
        var rows = tables.get(range.table()).subMap(range.from(), true, range.before(), false);
        return (range.isDescending() ? rows.descendingMap() : rows)
                .entrySet().stream()
                        .limit(range.limit())
                        .map(row -> Map.entry(row.getKey(), row.getValue()))
                        .toList();
    }
}
