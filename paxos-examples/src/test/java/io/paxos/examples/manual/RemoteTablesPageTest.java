// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The samples of the page on tables through a client. */
class RemoteTablesPageTest {
    private static final String SNIPPETS = """
            import io.paxos.*;
            import io.paxos.tables.*;
            import io.paxos.transport.*;
            import io.paxos.transport.netty.*;
            import io.paxos.transport.netty.client.*;
            import java.nio.file.*;
            import java.time.*;
            import java.util.*;

            final class Snippets {
                record Quota(long left, Instant changed) {}
                interface Accounts { Optional<ClientRight> rightOf(String user, String password); }
                static final Table<String, Quota> QUOTAS = null;

                void run(PaxosNode node, Accounts accounts, String password) throws Exception {
                    %s
                }
            }
            """;

    @Test
    void theSnippetsCompileTogether(@TempDir Path project) throws IOException {
        List<String> blocks = MarkdownPage.read("docs/one-log/remote-tables.md").codeBlocks("java");

        SnippetCompiler.compile(List.of(SNIPPETS.replace("%s", String.join("\n", blocks))), project);

        assertEquals(3, blocks.size());
        assertTrue(Files.exists(project.resolve("Snippets.class")));
    }
}
