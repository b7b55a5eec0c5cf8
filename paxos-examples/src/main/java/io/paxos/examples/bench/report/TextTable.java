// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.report;

import java.util.ArrayList;
import java.util.List;

/** Aligns text in columns: names to the left, numbers to the right. */
final class TextTable {

    private final int nameColumns;
    private final List<List<String>> rows = new ArrayList<>();

    /** @param nameColumns the number of leading columns that hold names */
    TextTable(int nameColumns) {
        this.nameColumns = nameColumns;
    }

    /** Adds a row. All rows must have the same length. */
    void add(List<String> row) {
        if (!rows.isEmpty() && rows.get(0).size() != row.size()) {
            throw new IllegalArgumentException(
                    row + " has " + row.size() + " columns, not " + rows.get(0).size());
        }
        rows.add(List.copyOf(row));
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        int columns = rows.isEmpty() ? 0 : rows.get(0).size();
        int[] widths = new int[columns];
        for (List<String> row : rows) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < columns; i++) {
                String space = " ".repeat(widths[i] - row.get(i).length());
                line.append(i == 0 ? "" : "  ");
                line.append(i < nameColumns ? row.get(i) + space : space + row.get(i));
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }
}
