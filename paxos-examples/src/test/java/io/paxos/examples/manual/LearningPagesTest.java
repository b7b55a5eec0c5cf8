// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.CheckContext;
import io.paxos.HostBuilder;
import io.paxos.NodeBuilder;
import io.paxos.TransactionalStateMachine;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the README, the tutorials and the Javadoc's entry points with the code. See also {@link TutorialIT}. */
class LearningPagesTest {
    private final MarkdownPage readme = MarkdownPage.read("README.md");
    private final MarkdownPage tutorial = MarkdownPage.read("docs/one-log/tutorial.md");
    private final MarkdownPage withSqlite = MarkdownPage.read("docs/one-log/tutorial-sqlite.md");

    private static String fileText(String pathInRepository) {
        return MarkdownPage.contentOf(MarkdownPage.REPOSITORY.resolve(pathInRepository));
    }

    @Test
    void readmeSnippetsCompile(@TempDir Path project) throws IOException {
        List<String> programs = readme.codeBlocks("java");
        assertEquals(2, programs.size(), "TutorialIT runs two programs of the README");
        Path first = Files.writeString(project.resolve("First.java"), programs.get(0));
        SnippetCompiler.compileFiles(List.of(first), SnippetCompiler.CLASS_PATH, project);
        SnippetCompiler.compile(List.of(programs.get(1)), project);
    }

    @Test
    void theSeatOfTheManualCanBeSoldUntilItsDeadline(@TempDir Path project) throws Exception {
        SnippetCompiler.compile(
                MarkdownPage.read("docs/groups/across-groups.md").codeBlocks("java").stream()
                        .filter(source -> source.contains("class Seat "))
                        .toList(),
                project);
        try (var loader = SnippetCompiler.loaderOf(project)) {
            var constructor = loader.loadClass("Seat").getDeclaredConstructor();
            constructor.setAccessible(true);
            var seat = (TransactionalStateMachine) constructor.newInstance();
            Supplier<Optional<String>> check = () -> seat.check(List.of(Codec.STRING.encode("sell")));
            seat.apply(entryAt(1, "hold"));

            assertEquals(Optional.of("the seat is not held"), CheckContext.runAt(entryAt(600_001, ""), check));
            assertEquals(Optional.empty(), CheckContext.runAt(entryAt(600_000, ""), check));
            assertEquals("sold", Codec.STRING.decode(seat.apply(entryAt(600_000, "sell"))));
        }
    }

    private static Entry entryAt(long millis, String command) {
        return new Entry(new Position(millis, 0), millis, SessionId.NONE, Codec.STRING.encode(command));
    }

    @Test
    void theCounterOfTheReadmeHasAtMost15Lines() {
        String program =
                String.join("", readme.section("Use it in your application").codeBlocks("java"));
        assertTrue(program.substring(program.indexOf("void main")).lines().count() <= 15);
    }

    @Test
    void dependenciesHaveTheVersionsOfTheBuild() {
        String pom = fileText("pom.xml");
        String library = MarkdownPage.findAll("<version>(.*?)<", pom).get(0);
        String slf4j = MarkdownPage.findAll("<slf4j.version>(.*?)<", pom).get(0);
        String sqlite = MarkdownPage.findAll("<sqlite.version>(.*?)<", pom).get(0);
        String versions = "(?s)<dependency>.*?<version>(.*?)<";
        assertEquals(List.of(library), MarkdownPage.findAll(versions, readme.text()));
        assertEquals(List.of(library, slf4j), MarkdownPage.findAll("(?:netty|simple):([\\w.-]+)", readme.text()));
        assertEquals(List.of(library, library, slf4j), MarkdownPage.findAll(versions, tutorial.text()));
        assertEquals(List.of(sqlite), MarkdownPage.findAll(versions, withSqlite.text()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Movement", "Wallets", "Statements"})
    void theTutorialShowsOnlyLinesOfTheWalletExample(String type) {
        List<String> example =
                codeLines(fileText("paxos-examples/src/test/java/io/paxos/examples/wallet/" + type + ".java"));
        String shown = Stream.of(tutorial, withSqlite)
                .flatMap(page -> page.codeBlocks("java").stream())
                .filter(source -> SnippetCompiler.nameOf(source).equals(type))
                .findFirst()
                .orElseThrow();
        for (String line : codeLines(withInterfaceForTransactions(shown))) {
            int index = example.indexOf(line);
            assertNotEquals(-1, index, () -> type + ".java lacks this line, or has it in another order: " + line);
            example = example.subList(index + 1, example.size());
        }
    }

    /** The example also has the interface that the tutorial on groups adds. */
    private static String withInterfaceForTransactions(String source) {
        String header = "extends SqliteStateMachine<Movement, Boolean, String, Long>";
        return source.replace(header + " {", header + "\nimplements TransactionalTypedStateMachine<Movement> {");
    }

    private static List<String> codeLines(String source) {
        return source.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("import "))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(classes = {NodeBuilder.class, HostBuilder.class})
    void theCommentOfABuilderNamesEverySetter(Class<?> builder) {
        String source = fileText("paxos-core/src/main/java/io/paxos/" + builder.getSimpleName() + ".java");
        String comment = source.substring(0, source.indexOf("public final class"));
        List<String> named = MarkdownPage.findAll("\\{@link #(\\w+)", comment);

        assertEquals(
                List.of(),
                Stream.of(builder.getMethods())
                        .filter(method -> method.getReturnType() == builder)
                        .map(Method::getName)
                        .filter(name -> !named.contains(name))
                        .toList());
    }

    @Test
    void theJavadocOverviewListsEveryExportedPackageAndOnlyExistingTypes() throws ClassNotFoundException {
        String overview = fileText("docs/javadoc-overview.html");
        String modules = fileText("paxos-core/src/main/java/module-info.java")
                + fileText("paxos-core/simulation/src/main/java/module-info.java")
                + fileText("paxos-transport-netty/src/main/java/module-info.java");
        Set<String> exported = new TreeSet<>(MarkdownPage.findAll("exports ([\\w.]+);", modules));

        assertEquals(exported, new TreeSet<>(MarkdownPage.findAll("\\{@link ([a-z.]+)}", overview)));
        for (String type : MarkdownPage.findAll("\\{@link ([a-z.]+[A-Z]\\w+)", overview)) {
            Class<?> found = Class.forName(type, false, getClass().getClassLoader());
            assertTrue(exported.contains(found.getPackageName()), type);
        }
    }
}
