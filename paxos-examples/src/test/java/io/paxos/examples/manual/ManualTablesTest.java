// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the rows of tables. Markdown shows a wrapped row as two rows, and drops the surplus cells of a row. */
class ManualTablesTest {
    @Test
    void everyRowIsOneLineWithTheCellsOfItsHeader() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path file : MarkdownPage.filesBelow(MarkdownPage.REPOSITORY, ".md")) {
            brokenRows(MarkdownPage.read(file)).forEach(row -> broken.add(file + ": " + row));
        }
        assertEquals(List.of(), broken);
    }

    @Test
    void wrappedRowsAndSurplusCellsAreFound() {
        var page = new MarkdownPage(Path.of("a.md"), """
                1. A step:

                   | A | B |
                   |---|---|
                   | `x \\| y` | escaped |
                   | `x | y` | not escaped |
                   | one | wrapped
                   row |

                ```text
                | in | code
                ```
                """);
        assertEquals(List.of("| `x | y` | not escaped |", "| one | wrapped", "row |"), brokenRows(page));
    }

    private static List<String> brokenRows(MarkdownPage page) {
        List<String> broken = new ArrayList<>();
        for (String paragraph : page.prose().split("\n\n+", -1)) {
            List<String> rows = paragraph.strip().lines().map(String::strip).toList();
            if (!rows.isEmpty() && rows.get(0).startsWith("|")) {
                rows.stream().filter(row -> bars(row) != bars(rows.get(0))).forEach(broken::add);
            }
        }
        return broken;
    }

    private static long bars(String row) {
        return row.replace("\\|", "").chars().filter(c -> c == '|').count();
    }
}
