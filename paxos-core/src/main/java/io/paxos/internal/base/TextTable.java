// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import java.util.List;
import java.util.StringJoiner;
import java.util.function.IntPredicate;

/** Aligns the columns of a table for a terminal. */
public final class TextTable {

    private TextTable() {}

    /**
     * Returns one line for each row. Two spaces separate the columns.
     *
     * @param rows at least one, all with the same number of cells
     * @param isRightAligned gets the index of a column
     */
    public static List<String> align(List<List<String>> rows, IntPredicate isRightAligned) {
        StringJoiner format = new StringJoiner("  ");
        for (int column = 0; column < rows.get(0).size(); column++) {
            int width = 1;
            for (List<String> row : rows) {
                width = Math.max(width, row.get(column).length());
            }
            format.add((isRightAligned.test(column) ? "%" : "%-") + width + "s");
        }
        return rows.stream()
                .map(row -> format.toString().formatted(row.toArray()).stripTrailing())
                .toList();
    }
}
