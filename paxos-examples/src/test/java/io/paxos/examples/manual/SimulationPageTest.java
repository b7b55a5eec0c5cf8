// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the code of {@code docs/one-log/simulation.md}, and runs its model against the tutorial's state machine. */
@Tag("slow")
class SimulationPageTest {
    @SuppressWarnings("InlineFormatString") // The template is too long for its call.
    private static final String PROGRAM = """
            import io.paxos.StateMachine;
            import io.paxos.model.Entry;
            import io.paxos.simulation.StateMachineCheck;
            import io.paxos.typed.Codec;
            import java.nio.file.Path;

            public final class Checks {
                record Order(String item, int count) {}
                static class Stock implements StateMachine {
                    public byte[] apply(Entry entry) { return entry.command(); }
                }

                static void withoutModel(Codec<Order> orders) {
                    %s
                }

                public static void withModel() {
                    StateMachineCheck.of(Balances::machine, new Bookings()).withSeeds(1, 3).assertGoodInClusters();
                }
            }
            """;

    @TempDir
    Path project;

    @Test
    void theModelAcceptsTheTutorialsStateMachine() {
        assertDoesNotThrow(() -> checkWithOverdraftRule("next < 0"));
    }

    @Test
    void theModelFindsAWrongResultThatAllReplicasShare() {
        Throwable failure = assertThrows(InvocationTargetException.class, () -> checkWithOverdraftRule("next < -50"))
                .getCause();

        assertInstanceOf(AssertionError.class, failure);
        assertTrue(failure.getMessage().contains("seed 1"), failure::getMessage);
    }

    private void checkWithOverdraftRule(String rule) throws Exception {
        List<String> snippets = MarkdownPage.read("docs/one-log/simulation.md").codeBlocks("java");
        List<String> sources = new ArrayList<>(MarkdownPage.read("docs/one-log/tutorial.md")
                .section("Step 1: the state machine")
                .codeBlocks("java"));
        sources.replaceAll(source -> source.replace("next < 0", rule));
        sources.add(snippets.get(2));
        sources.add(PROGRAM.formatted(snippets.get(1)));
        SnippetCompiler.compile(sources, project);
        try (var loader = SnippetCompiler.loaderOf(project)) {
            loader.loadClass("Checks").getMethod("withModel").invoke(null);
        }
    }
}
