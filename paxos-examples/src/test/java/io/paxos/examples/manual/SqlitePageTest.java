// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class SqlitePageTest {

    private static final Path SOURCES = Path.of("src/main/java/io/paxos/examples/sqlite");

    @Test
    void theSnippetsAreTheCodeOfTheExample() {
        List<String> snippets = MarkdownPage.read("docs/sqlite.md").codeBlocks("java");
        List<String> files = List.of("Inventory.java");

        assertEquals(files.size(), snippets.size());
        for (int i = 0; i < files.size(); i++) {
            String source = MarkdownPage.contentOf(SOURCES.resolve(files.get(i)));
            assertTrue(source.contains(snippets.get(i).indent(4)), snippets.get(i));
        }
    }
}
