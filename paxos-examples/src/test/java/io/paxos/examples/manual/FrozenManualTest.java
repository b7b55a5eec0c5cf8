// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.examples.kv.Tools;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compiles the samples of the last release's manual against this build, and runs them. They are copies, so a change of
 * today's pages does not reach them. See {@code resources/frozen-manual/README.md}.
 */
@Tag("slow")
@Timeout(300)
class FrozenManualTest {
    static final Path PROJECTS = Path.of("src", "test", "resources", "frozen-manual");

    private static final String CLASS_PATH = SnippetCompiler.SPRING_CLASS_PATH
            + File.pathSeparator
            + SnippetCompiler.classPath(".*/(sqlite-jdbc|rocksdbjni)[^/]*\\.jar");

    @TempDir
    Path classes;

    @TempDir
    Path home;

    /** A later directory replaces the files of an earlier one. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "bus",
                "changing",
                "lock",
                "payments",
                "rooms",
                "stores",
                "tables",
                "wallets",
                "wallets wallets-changed"
            })
    void theSamplesRun(String project) throws Exception {
        String[] directories = project.split(" ", -1);
        compile(directories);

        List<Path> plays = MarkdownPage.filesBelow(PROJECTS.resolve(directories[directories.length - 1]), "Play.java");
        assertFalse(plays.isEmpty());
        try (URLClassLoader loader = SnippetCompiler.loaderOf(classes)) {
            for (Path play : plays) {
                runTestsOf(loader.loadClass(play.getFileName().toString().replace(".java", "")));
            }
        }
    }

    /** {@link ReleasedSamplesIT} runs the counter. */
    @Test
    void theFragmentsAndTheCounterCompile() throws IOException {
        compile("fragments", "counter");
    }

    @Test
    void theSpringApplicationPassesItsTests() throws IOException {
        compile("shop");
        Files.copy(PROJECTS.resolve("shop/application.properties"), classes.resolve("application.properties"));

        Tools.must(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                classes + File.pathSeparator + SnippetCompiler.SPRING_CLASS_PATH,
                "shop.SpringTests");
    }

    private void compile(String... directories) throws IOException {
        Map<Path, Path> sources = new TreeMap<>();
        for (String directory : directories) {
            MarkdownPage.filesBelow(PROJECTS.resolve(directory), ".java")
                    .forEach(file -> sources.put(file.getFileName(), file));
        }
        SnippetCompiler.compileFiles(List.copyOf(sources.values()), CLASS_PATH, classes);
    }

    /** A test with a parameter gets an empty directory. */
    private void runTestsOf(Class<?> play) throws ReflectiveOperationException, IOException {
        List<Method> tests = Stream.of(play.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(Test.class))
                .sorted(Comparator.comparing(Method::getName))
                .toList();
        assertFalse(tests.isEmpty(), play + " has no test");
        Constructor<?> constructor = play.getDeclaredConstructor();
        constructor.setAccessible(true);
        for (Method test : tests) {
            test.setAccessible(true);
            if (test.getParameterCount() == 0) {
                test.invoke(constructor.newInstance());
            } else {
                test.invoke(constructor.newInstance(), Files.createDirectory(home.resolve(test.getName())));
            }
        }
    }
}
