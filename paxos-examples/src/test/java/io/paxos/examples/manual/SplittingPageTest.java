// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the wallets of {@code docs/groups/splitting.md}, with the tutorial's command. */
@Tag("slow")
class SplittingPageTest {
    /** Takes the snippet that splits. */
    @SuppressWarnings("InlineFormatString") // The template is too long for its call.
    private static final String PROGRAM = """
            import io.paxos.*;
            import io.paxos.simulation.StateMachineCheck;
            import io.paxos.testing.TestHostCluster;
            import io.paxos.typed.*;
            import java.time.Duration;
            import java.util.List;

            public final class Splits {
                static StateMachine wallet(boolean isOnDisk) {
                    return isOnDisk ? new KeyedWallets() : Balances.machine();
                }

                public static List<Object> run(boolean isOnDisk) throws Exception {
                    try (var cluster = TestHostCluster.of(3, 1, group -> wallet(isOnDisk))) {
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
        assertEquals(2, snippets.size());
        MarkdownPage tutorial = MarkdownPage.read("docs/one-log/tutorial.md");
        List<String> sources =
                new ArrayList<>(tutorial.section("Step 1: the state machine").codeBlocks("java"));
        sources.add(snippets.get(0));
        sources.add(PROGRAM.formatted(snippets.get(1)));
        SnippetCompiler.compile(sources, project);

        try (var loader = SnippetCompiler.loaderOf(project)) {
            var run = loader.loadClass("Splits").getMethod("run", boolean.class);

            assertEquals(List.of(2, 500L, false, true, 1, 2), run.invoke(null, false));
            assertEquals(List.of(2, 500L, false, true, 1, 2), run.invoke(null, true));
        }
    }
}
