// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the wallets of {@code docs/groups/splitting.md}, with the tutorial's command. */
@Tag("slow")
class SplittingPageTest {
    /** Takes the snippet that creates the wallet in memory, and the one that splits. */
    private static final String PROGRAM = """
            import io.paxos.*;
            import io.paxos.simulation.StateMachineCheck;
            import io.paxos.testing.TestHostCluster;
            import io.paxos.typed.*;
            import java.time.Duration;
            import java.util.List;

            public final class Splits {
                static StateMachine inMemory() {
                    %s
                    return machine;
                }

                public static List<Object> run(boolean isOnDisk) throws Exception {
                    try (var cluster = TestHostCluster.of(3, 1, group -> isOnDisk ? new KeyedWallets() : inMemory())) {
                        PaxosHost<StateMachine> host = cluster.host(1);
                        Movement.CODECS.on(host, Movement::account).submit(new Movement("bob", 70)).join();
                        %s
                        return List.of(
                                child,
                                cents,
                                wallets.submit(new Movement("bob", -71)).join(),
                                wallets.submit(new Movement("bob", -70)).join(),
                                host.groupOf("alice"),
                                host.groupOf("bob"));
                    }
                }
            }
            """;

    @Test
    void bothWalletsKeepTheirBalancesInASplit(@TempDir Path project) throws Exception {
        List<String> snippets = MarkdownPage.read("docs/groups/splitting.md").codeBlocks("java");
        assertEquals(3, snippets.size());
        String movement = MarkdownPage.read("docs/one-log/tutorial.md").codeBlocks("java").stream()
                .filter(source -> source.contains("record Movement("))
                .findFirst()
                .orElseThrow();
        SnippetCompiler.compile(
                List.of(movement, snippets.get(0), PROGRAM.formatted(snippets.get(2), snippets.get(1))), project);

        try (var loader = new URLClassLoader(
                new URL[] {project.toUri().toURL()}, getClass().getClassLoader())) {
            var run = loader.loadClass("Splits").getMethod("run", boolean.class);

            assertEquals(List.of(2, 500L, false, true, 1, 2), run.invoke(null, false));
            assertEquals(List.of(2, 500L, false, true, 1, 2), run.invoke(null, true));
        }
    }
}
