// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogPageTest {

    private final List<String> snippets = MarkdownPage.read("docs/log.md").codeBlocks("java");

    @Test
    void theConsumerIsTheLoopOfTheExample() throws IOException {
        String source = Files.readString(Path.of("src/main/java/io/paxos/examples/consumer/LogCopier.java"));

        assertTrue(source.contains(snippets.get(0).indent(8)), snippets.get(0));
    }

    @Test
    void theOtherSnippetsCompile(@TempDir Path project) throws IOException {
        SnippetCompiler.compile(List.of("""
                import io.paxos.*;
                import io.paxos.model.*;
                import io.paxos.typed.*;
                import java.time.Duration;
                import java.util.concurrent.Flow;

                final class Reading {
                    void run(PaxosNode node, NodeBuilder builder, Codecs<Long, Long, Long, Long> codecs,
                            Flow.Subscriber<Entry> subscriber) throws Exception {
                        %s
                    }
                }
                """.formatted(String.join("", snippets.subList(1, snippets.size())))), project);
    }
}
