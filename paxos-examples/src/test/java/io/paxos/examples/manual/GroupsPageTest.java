// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compiles the Java code of the pages on building and operating a service. */
@Tag("slow")
class GroupsPageTest {
    /** The parameters and static members are the names that the pages introduce in their text. */
    @SuppressWarnings("InlineFormatString") // The template is too long for its call.
    private static final String PROGRAM = """
            import io.paxos.*;
            import io.paxos.model.*;
            import io.paxos.testing.*;
            import io.paxos.transaction.*;
            import io.paxos.transport.netty.*;
            import io.paxos.transport.netty.admin.*;
            import io.paxos.transport.netty.client.*;
            import java.nio.file.Path;
            import java.time.*;
            import java.util.*;
            import java.util.concurrent.*;
            import java.util.function.IntFunction;
            import org.springframework.context.annotation.*;

            final class Orders implements StateMachine {

                public byte[] apply(Entry entry) { return entry.command(); }

                static byte[] withdraw(String account, long cents) { return new byte[0]; }

                static byte[] deposit(String account, long cents) { return new byte[0]; }

                static byte[] balance(String account) { return new byte[0]; }

                interface Accounts { Optional<ClientRight> rightOf(String user, String password); }

                static byte[] sumOfBalances;
                static HostBuilder<Orders> builder;
                static ScheduledExecutorService scheduler;

                static void run(%s) throws Exception {
                    %s
                }
            }
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            groups/embedding     | PaxosHost<Orders> host, byte[] command, byte[] query, Accounts accounts
            groups/across-groups | PaxosHost<Orders> host, Entry entry
            groups/commit-time   | PaxosHost<?> host, ReplicatedLog log, Instant time, byte[] query
            groups/hosts         | PaxosHost<Orders> host
            groups/backup        | PaxosHost<Orders> host
            one-log/backup       | PaxosNode node, Path file
            one-log/deployment   | NodeBuilder builder
            one-log/membership   | PaxosNode node
            one-log/regions      | NodeBuilder builder
            one-log/security     | PaxosNode node, Accounts accounts, String password, String peers
            one-log/reads        | ReplicatedLog log, byte[] query
            """)
    void theSnippetsCompile(String page, String parameters, @TempDir Path project) throws IOException {
        List<String> snippets = MarkdownPage.read("docs/" + page + ".md").codeBlocks("java");
        assertFalse(snippets.isEmpty());
        List<String> statements = snippets.stream()
                .filter(snippet -> !snippet.startsWith("import "))
                .toList();
        String program = PROGRAM.formatted(parameters, String.join("", statements));
        Stream<String> classes = snippets.stream().filter(snippet -> !statements.contains(snippet));
        SnippetCompiler.compile(Stream.concat(Stream.of(program), classes).toList(), ShopProject.CLASS_PATH, project);
    }
}
