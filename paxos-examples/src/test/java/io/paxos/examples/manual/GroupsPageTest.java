// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupsPageTest {
    private final MarkdownPage page = MarkdownPage.read("docs/groups.md");

    @Test
    void theSnippetsCompile(@TempDir Path project) throws IOException {
        SnippetCompiler.compile(List.of("""
                import io.paxos.*;
                import io.paxos.model.*;
                import io.paxos.testing.*;
                import io.paxos.transport.netty.*;
                import io.paxos.transport.netty.client.*;
                import java.nio.file.Path;
                import java.time.Duration;

                final class Orders implements StateMachine {
                    public byte[] apply(Entry entry) { return entry.command(); }
                    long total() { return 0; }
                    static AutoCloseable startExpiry(PaxosHost<Orders> host, int group) { return () -> {}; }

                    static void run(byte[] command) throws Exception {
                        %s
                    }
                }
                """.formatted(String.join("", page.codeBlocks("java")))), project);
    }
}
