// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.examples.kv.Archives;
import io.paxos.examples.kv.CurrentServer;
import io.paxos.transport.netty.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the README's counter and the first sample of tables on the directories that they have left with version 0.6.0.
 * Each had run twice on three nodes. If today's page has another program than that version's, both run.
 */
@Tag("slow")
class ReleasedSamplesIT {
    private static final Path ARCHIVE = Path.of("src", "test", "resources", "compatibility", "673c4123-samples.zip");
    private static final String CLASS_PATH = SnippetCompiler.CLASS_PATH
            + File.pathSeparator
            + SnippetCompiler.classPath(".*/(tools/jackson/.*|jackson-annotations[^/]*)\\.jar");

    @TempDir
    Path home;

    static Stream<Named<String>> counters() {
        return programs("counter/Counter.java", MarkdownPage.read("README.md").section("Use it in your application"));
    }

    static Stream<Named<String>> quotas() {
        return programs("tables/Quotas.java", MarkdownPage.read("docs/one-log/tables.md"));
    }

    private static Stream<Named<String>> programs(String frozenFile, MarkdownPage page) {
        String frozen = MarkdownPage.contentOf(FrozenManualTest.PROJECTS.resolve(frozenFile));
        String current = page.codeBlocks("java").get(0);
        return Stream.of(
                        Named.of(frozenFile, frozen),
                        Named.of(page.file().getFileName().toString(), current))
                .limit(frozen.equals(current) ? 1 : 2);
    }

    @ParameterizedTest
    @MethodSource("counters")
    void theCounterContinues(String program) throws IOException {
        assertEquals("7\n8\n9\n", runOnThreeNodes(program, "counter"));
    }

    @ParameterizedTest
    @MethodSource("quotas")
    void theQuotaContinues(String program) throws IOException {
        String onOldDirectory = program.replace("Path.of(\"quotas\"", "Path.of(\"data\"");

        assertEquals(
                List.of("730", "760", "790"),
                MarkdownPage.findAll("(?m)^Quota\\[left=(\\d+), changed=", runOnThreeNodes(onOldDirectory, "quotas")));
    }

    /** Returns the sorted lines of the three processes. */
    @SuppressWarnings("try") // The ports only have to stay reserved.
    private String runOnThreeNodes(String program, String directory) throws IOException {
        Archives.extract(ARCHIVE, home);
        Path classes = Files.createDirectory(home.resolve("classes"));
        SnippetCompiler.compile(List.of(program.replace(":720", ":212")), CLASS_PATH, classes);
        Map<String, String> variables = Map.of(
                "CLASSPATH",
                classes + File.pathSeparator + CLASS_PATH,
                "JDK_JAVA_OPTIONS",
                String.join(" ", CurrentServer.SHORT_RUN));
        try (Ports.Range ports = Ports.reserve(2121, 3);
                ShellSession shell = new ShellSession(home.resolve(directory), variables)) {
            shell.run("touch lines; for n in n1 n2 n3; do java %s $n >> lines 2>> $n.log & done"
                    .formatted(SnippetCompiler.nameOf(program)));
            return shell.run("until [ $(wc -l < lines) = 3 ]; do sleep 0.1; done; sort lines");
        }
    }
}
