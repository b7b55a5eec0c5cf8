// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the Java code of {@code docs/one-log/embedding.md}, and the samples of other pages that continue it. */
@Tag("slow")
class EmbeddingPageTest {

    private static String codeOf(String page, String section) {
        return MarkdownPage.read("docs/one-log/" + page + ".md")
                .section(section)
                .codeBlocks("java")
                .getFirst();
    }

    @Test
    void snippetsCompile(@TempDir Path project) throws IOException {
        MarkdownPage page = MarkdownPage.read("docs/one-log/embedding.md");
        String machine = page.section("Snapshots").codeBlocks("java").get(0);
        String kinds =
                page.section("Several kinds of commands").codeBlocks("java").get(0);
        String statements =
                String.join("", page.codeBlocks("java")).replace(machine, "").replace(kinds, "")
                        + codeOf("monitoring", "The admin server")
                        + codeOf("simulation", "A test cluster");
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
                    void publish(long token) {}
                    void run(PaxosNode node, ScheduledExecutorService scheduler, Supplier<StateMachine> machines)
                            throws Exception {
                        %s
                    }
                }
                """.formatted(statements)), ShopProject.CLASS_PATH, project);
    }

    @Test
    void theMachineWithSeveralKindsOfCommandsPassesTheCheck(@TempDir Path project) throws Exception {
        String rooms = MarkdownPage.read("docs/one-log/embedding.md")
                .section("Several kinds of commands")
                .codeBlocks("java")
                .get(0);
        SnippetCompiler.compile(List.of(rooms, """
                import io.paxos.simulation.StateMachineCheck;
                import io.paxos.testing.TestCluster;
                import java.util.List;
                import java.util.stream.Stream;

                public final class Play {
                    public static List<Boolean> run() {
                        StateMachineCheck.of(Rooms::machine, Rooms.CODECS.commands(), random -> random.nextBoolean()
                                        ? new Rooms.Book("r" + random.nextInt(3), "ann")
                                        : new Rooms.Cancel("r" + random.nextInt(3)))
                                .withSeeds(1, 2).withoutOtherJvms().assertGood();
                        try (var cluster = TestCluster.of(1, Rooms::machine)) {
                            var log = Rooms.CODECS.on(cluster.leader());
                            return Stream.<Rooms.Command>of(new Rooms.Book("a", "ann"), new Rooms.Book("a", "bob"),
                                            new Rooms.Cancel("a"), new Rooms.Cancel("a"))
                                    .map(command -> log.submit(command).join().done())
                                    .toList();
                        }
                    }
                }
                """), ShopProject.CLASS_PATH, project);

        try (var loader = SnippetCompiler.loaderOf(project)) {
            assertEquals(
                    List.of(true, false, true, false),
                    loader.loadClass("Play").getMethod("run").invoke(null));
        }
    }
}
