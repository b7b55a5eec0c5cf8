// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the Java code of {@code docs/one-log/embedding.md}. */
@Tag("slow")
class EmbeddingPageTest {

    @Test
    void snippetsCompile(@TempDir Path project) throws IOException {
        MarkdownPage page = MarkdownPage.read("docs/one-log/embedding.md");
        String machine = page.section("Snapshots").codeBlocks("java").get(0);
        String statements = String.join("", page.codeBlocks("java")).replace(machine, "");
        String command =
                MarkdownPage.read("docs/one-log/tutorial.md").codeBlocks("java").get(0);

        SnippetCompiler.compile(List.of(command, machine, """
                import io.paxos.*;
                import io.paxos.testing.TestCluster;
                import io.paxos.transport.netty.admin.AdminServer;
                import io.paxos.typed.*;
                import java.util.concurrent.*;
                import java.util.function.Supplier;

                final class Embedding {
                    record Order(String item, int count) {}
                    interface Json {
                        byte[] writeValueAsBytes(Object value) throws Exception;
                        <T> T readValue(byte[] bytes, Class<T> type) throws Exception;
                    }
                    void publish(long token) {}
                    void run(PaxosNode node, Json json, ScheduledExecutorService scheduler, Supplier<StateMachine> \
                machines)
                            throws Exception {
                        %s
                    }
                }
                """.formatted(statements)), project);
    }
}
