// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.transport.netty.Ports;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the Java code of the README and of {@code docs/getting-started.md}, and replays the console session. */
class GettingStartedTest {
    private static final Pattern JAVA_COMMAND = Pattern.compile("java (.+?)(?: 2>> \\S+)?( &)?");
    private static final String KILL_COMMAND = "kill -9 %";

    private final MarkdownPage readme = MarkdownPage.read("README.md");
    private final MarkdownPage guide = MarkdownPage.read("docs/getting-started.md");
    private final List<Process> jobs = new ArrayList<>();

    @TempDir
    Path project;

    @AfterEach
    void stopServers() throws InterruptedException {
        for (Process job : jobs) {
            job.destroyForcibly().waitFor();
        }
    }

    @Test
    void consoleSessionPrintsWhatTheGuideShows() throws Exception {
        MarkdownPage page = withFreePorts(guide);
        SnippetCompiler.compile(page.codeBlocks("java"), project);
        String session = page.codeBlocks("console").get(0);
        StringBuilder replay = new StringBuilder();
        for (String command : MarkdownPage.findAll("(?m)^\\$ (.*)$", session)) {
            replay.append("$ ").append(command).append('\n').append(run(command));
        }
        assertEquals(session, replay.toString(), this::logs);
    }

    @Test
    void readmeSnippetsCompile() throws IOException {
        SnippetCompiler.compile(List.of("""
                import io.paxos.*;
                import io.paxos.transport.netty.NettyTransport;
                import io.paxos.typed.*;
                import java.nio.file.Path;
                import java.time.Duration;

                final class Readme { void run() { %s } }
                """.formatted(String.join("", readme.codeBlocks("java")))), project);
    }

    @Test
    void theCounterOfTheReadmeHasAtMost15Lines() {
        assertTrue(String.join("", readme.codeBlocks("java")).lines().count() <= 15);
    }

    @Test
    void dependenciesHaveTheVersionsOfTheBuild() throws IOException {
        String pom = Files.readString(MarkdownPage.REPOSITORY.resolve("pom.xml"));
        String library = MarkdownPage.findAll("<version>(.*?)<", pom).get(0);
        String slf4j = MarkdownPage.findAll("<slf4j.version>(.*?)<", pom).get(0);
        String versions = "(?s)<dependency>.*?<version>(.*?)<";
        assertEquals(List.of(library), MarkdownPage.findAll(versions, readme.text()));
        assertEquals(List.of(library, slf4j), MarkdownPage.findAll(versions, guide.text()));
        MarkdownPage api = MarkdownPage.read("docs/api.md");
        assertEquals(List.of(library), MarkdownPage.findAll(versions, api.text()));
    }

    private static MarkdownPage withFreePorts(MarkdownPage page) {
        String text = page.text();
        for (String port : Set.copyOf(MarkdownPage.findAll("\\b([78]\\d0\\d)\\b", text))) {
            text = text.replaceAll("\\b" + port + "\\b", Integer.toString(Ports.free()));
        }
        return new MarkdownPage(page.file(), text);
    }

    /** Runs one line of the session as a shell would, and returns its standard output. */
    private String run(String command) throws IOException, InterruptedException {
        if (command.startsWith(KILL_COMMAND)) {
            Process job = jobs.get(Integer.parseInt(command.substring(KILL_COMMAND.length())) - 1);
            assertTrue(job.isAlive(), this::logs);
            job.destroyForcibly().waitFor();
            return "";
        }
        Matcher java = JAVA_COMMAND.matcher(command);
        assertTrue(java.matches(), "this test cannot run: " + command);
        Path output = Files.createTempFile(project, "output", ".txt");
        Process process = startJava(java.group(1), output);
        if (java.group(2) != null) {
            jobs.add(process);
            return "";
        }
        try {
            assertTrue(process.waitFor(2, TimeUnit.MINUTES), () -> command + " did not end\n" + logs());
            assertEquals(0, process.exitValue(), this::logs);
            return Files.readString(output);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private Process startJava(String arguments, Path output) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                project + File.pathSeparator + SnippetCompiler.CLASS_PATH));
        command.addAll(List.of(arguments.split(" ", -1)));
        return new ProcessBuilder(command)
                .directory(project.toFile())
                .redirectOutput(output.toFile())
                .redirectError(Redirect.appendTo(project.resolve("all.log").toFile()))
                .start();
    }

    private String logs() {
        return MarkdownPage.contentOf(project.resolve("all.log"));
    }
}
