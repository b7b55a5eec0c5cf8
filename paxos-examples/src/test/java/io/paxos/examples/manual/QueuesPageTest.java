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

/** Compiles the code of {@code docs/one-log/queues.md} as a reader's project would. */
@Tag("slow")
class QueuesPageTest {
    @SuppressWarnings("InlineFormatString") // The template is too long for its call.
    private static final String SNIPPETS = """
            import io.paxos.tables.*;
            import java.time.*;
            import java.time.temporal.*;
            import java.util.*;
            import java.util.concurrent.*;

            final class Snippets {
                record Quota(long left, Instant changed) {}
                interface Mailer { void send(String to, String text, UUID key) throws java.io.IOException; }
                static final Table<String, Quota> QUOTAS = null;
                Tables tables;
                Mailer mailer;
                %s
            }
            """;

    @Test
    void eachSnippetCompiles(@TempDir Path project) throws IOException {
        List<String> blocks = MarkdownPage.read("docs/one-log/queues.md").codeBlocks("java");
        String methods = IntStream.range(0, blocks.size())
                .mapToObj(i -> "void snippet" + i + "() {\n" + blocks.get(i) + "}\n")
                .collect(Collectors.joining());

        SnippetCompiler.compile(List.of(SNIPPETS.formatted(methods)), project);

        assertTrue(Files.exists(project.resolve("Snippets$1Mail.class")));
    }
}
