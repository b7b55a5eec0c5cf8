// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.CurrentServer;
import io.paxos.transport.netty.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the README's samples and all tutorials with real processes. Only Maven and the ports are replaced. */
@Tag("slow")
class TutorialIT {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w+)\\n(.*?)^```$");
    private static final Pattern COMMAND = Pattern.compile("(?ms)^\\$ (.*?)\\n(.*?)(?=^\\$ |\\z)");
    private static final String CLASS_PATH =
            SnippetCompiler.CLASS_PATH + File.pathSeparator + SnippetCompiler.classPath(".*/sqlite-jdbc[^/]*\\.jar");

    @TempDir
    Path project;

    private final List<String> sources = new ArrayList<>();
    private final MarkdownPage readme = MarkdownPage.read("README.md");
    private final String tutorial =
            MarkdownPage.read("docs/one-log/tutorial.md").text();
    private final String withSqlite =
            MarkdownPage.read("docs/one-log/tutorial-sqlite.md").text();
    private final String onGroups = MarkdownPage.read("docs/groups/tutorial.md").text();

    @Test
    void theFirstProgramOfTheReadmeRunsAsPrinted() throws IOException {
        MarkdownPage first = readme.section("A first program");
        Files.writeString(
                project.resolve("First.java"),
                withTestPorts(first.codeBlocks("java").getFirst()));
        Path examples = MarkdownPage.REPOSITORY.resolve("paxos-examples");

        follow(first.text().replace("paxos-examples/", examples + "/"));
    }

    @Test
    void theCounterOfTheReadmeRunsAsPrinted() throws IOException {
        String counter =
                readme.section("Use it in your application").codeBlocks("java").getFirst();
        follow("```java\n" + counter + """
                ```
                ```sh
                export CLASSPATH='target/classes:target/dependency/*'
                ```
                ```console
                $ mvn -q compile
                $ touch totals; for n in n1 n2 n3; do java Counter $n >> totals 2>> $n.log & done
                $ until [ $(wc -l < totals) = 3 ]; do sleep 0.1; done; sort totals
                1
                2
                3
                $ jobs -r | wc -l
                3
                ```
                """);
    }

    @Test
    void theStepsThatBuildTheServicePrintWhatThePageShows() throws IOException {
        follow(tutorial.substring(0, tutorial.indexOf("## Step 3"))
                + withSqlite.substring(0, withSqlite.indexOf("## Step 3"))
                + onGroups.substring(0, onGroups.indexOf("## Step 2")));
    }

    /** The steps for operators start too many processes for the gate. */
    @Test
    @Tag("thorough")
    void everyStepPrintsWhatThePageShows() throws IOException {
        follow(tutorial + withSqlite + onGroups);
    }

    private static String withTestPorts(String text) {
        return text.replaceAll("\\b720(\\d)\\b", "170$1")
                .replaceAll("\\b730(\\d)\\b", "171$1")
                .replaceAll("\\b800(\\d)\\b", "172$1");
    }

    @SuppressWarnings("try") // The ports only have to stay reserved.
    private void follow(String steps) throws IOException {
        String page = withTestPorts(steps);
        String options = String.join(" ", CurrentServer.SHORT_RUN) + " -Dorg.sqlite.tmpdir=" + project;
        try (Ports.Range ports = Ports.reserve(1700, 30);
                ShellSession shell = new ShellSession(project, Map.of("JDK_JAVA_OPTIONS", options))) {
            for (MatchResult block : BLOCK.matcher(page).results().toList()) {
                String text = block.group(2);
                switch (block.group(1)) {
                    case "sh" -> prepare(shell, text);
                    case "java" -> sources.add(text);
                    case "diff" -> edit(text);
                    case "console" -> replay(shell, text);
                    default -> assertEquals("xml", block.group(1));
                }
            }
        }
    }

    private void prepare(ShellSession shell, String script) throws IOException {
        shell.run(script.replace("mvn -q dependency:copy-dependencies", "true")
                .replace("target/dependency/*", CLASS_PATH)
                .replace("~/paxos/paxos-examples/target/paxos-kv.jar", "'" + System.getProperty("kv.jar") + "'"));
    }

    /** Replaces the first line by the others. It must occur in exactly one class. */
    private void edit(String diff) {
        List<String> lines = diff.lines().map(line -> line.substring(1)).toList();
        assertEquals(
                1,
                sources.stream().filter(source -> source.contains(lines.get(0))).count(),
                diff);
        sources.replaceAll(source -> source.replace(lines.get(0), String.join("\n", lines.subList(1, lines.size()))));
    }

    private void replay(ShellSession shell, String session) throws IOException {
        for (MatchResult command : COMMAND.matcher(session).results().toList()) {
            String line = command.group(1);
            if (line.equals("mvn -q compile")) {
                SnippetCompiler.compile(
                        sources, CLASS_PATH, Files.createDirectories(project.resolve("target/classes")));
            } else {
                String output = shell.run(line);
                assertTrue(output.matches(patternOf(command.group(2))), () -> line + "\n" + output + shell.logs());
            }
        }
    }

    /** Three dots stand for any text. On a line of their own, they also stand for no line. */
    private static String patternOf(String shown) {
        return Stream.of(shown.replaceAll("(?m)^\\.{3}\\n", "...").split("\\.{3}", -1))
                .map(Pattern::quote)
                .collect(Collectors.joining("(?s:.*)"));
    }
}
