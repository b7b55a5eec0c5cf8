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
            String indented = snippets.get(i).indent(4).replace("\n    \n", "\n\n");
            assertTrue(source.contains(indented), indented);
        }
    }

    @Test
    void theSnippetForRocksDbIsATestedClass() {
        String source = MarkdownPage.contentOf(Path.of("../paxos-core/src/test/java/io/paxos/rocksdb/Visits.java"));
        assertEquals(
                List.of(source.substring(source.indexOf("final class"))),
                MarkdownPage.read("docs/state-on-disk.md").codeBlocks("java"));
    }
}
