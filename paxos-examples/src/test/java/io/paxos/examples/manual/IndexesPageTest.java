// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compiles the code of {@code docs/one-log/indexes.md} and {@code docs/one-log/schema.md}. */
@Tag("slow")
class IndexesPageTest {
    @SuppressWarnings("InlineFormatString") // The template is too long for its call.
    private static final String SNIPPETS = """
            import io.paxos.*;
            import io.paxos.tables.*;
            import io.paxos.testing.*;
            import java.math.*;
            import java.nio.file.*;
            import java.time.*;
            import java.util.*;

            final class Snippets {
                %s
                Tables tables;
                String cursor;
                Instant deadline;
                %s
            }
            """;

    /** The first block of each page has the declarations. */
    @ParameterizedTest
    @ValueSource(strings = {"indexes.md", "schema.md"})
    void eachSnippetCompiles(String page, @TempDir Path project) throws IOException {
        List<String> blocks = MarkdownPage.read("docs/one-log/" + page).codeBlocks("java");
        String methods = IntStream.range(1, blocks.size())
                .mapToObj(i -> "void snippet" + i + "() throws Exception {\n" + blocks.get(i) + "}\n")
                .collect(Collectors.joining());

        SnippetCompiler.compile(List.of(SNIPPETS.formatted(blocks.get(0), methods)), project);

        assertTrue(Files.exists(project.resolve("Snippets.class")));
    }
}
