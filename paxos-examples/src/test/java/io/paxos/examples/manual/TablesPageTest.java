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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the code of {@code docs/one-log/tables.md} as a reader's project would. */
@Tag("slow")
class TablesPageTest {
    @SuppressWarnings("InlineFormatString") // The template is too long for its call.
    private static final String SNIPPETS = """
            import io.paxos.*;
            import io.paxos.tables.*;
            import io.paxos.testing.*;
            import io.paxos.typed.*;
            import java.time.*;
            import java.util.*;

            final class Snippets {
                record Quota(long left, Instant changed) {}
                static final Table<String, Quota> QUOTAS = null;
                static volatile List<Quota> cached;
                Tables tables;
                String idempotencyKey, tenant;
                %s
            }
            """;

    @Test
    void theServiceAndEachSnippetCompile(@TempDir Path project) throws IOException {
        List<String> blocks = MarkdownPage.read("docs/one-log/tables.md").codeBlocks("java");
        String methods = IntStream.range(1, blocks.size())
                .mapToObj(i -> "void snippet" + i + "() {\n" + blocks.get(i) + "}\n")
                .collect(Collectors.joining());

        SnippetCompiler.compile(List.of(blocks.get(0), SNIPPETS.formatted(methods)), project);

        assertTrue(Files.exists(project.resolve("Quotas.class")));
    }
}
