// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogPageTest {

    private final List<String> snippets = MarkdownPage.read("docs/log.md").codeBlocks("java");

    @Test
    void theSnippetsCompile(@TempDir Path project) throws IOException {
        SnippetCompiler.compile(List.of("""
                import io.paxos.*;
                import io.paxos.consumer.*;
                import io.paxos.model.*;
                import io.paxos.transport.netty.client.PaxosClient;
                import io.paxos.typed.*;
                import java.time.Duration;
                import java.util.*;
                import java.util.concurrent.Flow;

                final class Reading {
                    record Paid(String account, long amount) {}

                    static Codec<Paid> EVENTS;
                    Entry entry;
                    String account;
                    long amount;

                    interface Rows {
                        void replacePosition(int group, Optional<String> expected, String next);
                        void insert(Entry entry);
                    }
                    interface Database {
                        Optional<String> position(int group);
                        void transaction(java.util.function.Consumer<Rows> body);
                    }
                    void run(PaxosNode node, NodeBuilder builder, Codecs<Long, Long, Long, Long> codecs,
                            Flow.Subscriber<Entry> subscriber, PaxosClient client, Database database) throws Exception {
                        %s
                    }
                }
                """.formatted(String.join("", snippets))), project);
    }
}
