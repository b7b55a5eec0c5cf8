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
        String kinds =
                page.section("Several kinds of commands").codeBlocks("java").get(0);
        String statements =
                String.join("", page.codeBlocks("java")).replace(machine, "").replace(kinds, "");
        String command =
                MarkdownPage.read("docs/one-log/tutorial.md").codeBlocks("java").get(0);

        SnippetCompiler.compile(
                List.of(command, machine, """
                import com.fasterxml.jackson.annotation.*;
                import io.paxos.*;
                import io.paxos.testing.TestCluster;
                import io.paxos.transport.netty.admin.AdminServer;
                import io.paxos.typed.*;
                import java.util.concurrent.*;
                import java.util.function.Supplier;
                import tools.jackson.databind.DeserializationFeature;
                import tools.jackson.databind.json.JsonMapper;

                final class Embedding {
                    record Order(String item, int count) {}
                    %s
                    void publish(long token) {}
                    void run(PaxosNode node, ScheduledExecutorService scheduler, Supplier<StateMachine> machines)
                            throws Exception {
                        %s
                    }
                }
                """.formatted(kinds, statements)), ShopProject.CLASS_PATH, project);
    }
}
