// SPDX-License-Identifier: Apache-2.0
package io.paxos.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.architecture.SourceSites.Site;
import io.paxos.internal.base.health.MonitoredTask;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A lasting failure must reach the health, and not only the log. So each warning, each background task and each method
 * of the application needs a {@link MonitoredTask}, or a reason in a table of {@code src/test/resources/health}.
 *
 * <p>A table has paragraphs. Each begins with its reason, in lines after {@code #}, and then lists names. A name
 * appears once for each of its occurrences in the code.
 */
class HealthCoverageTest {
    private static final Pattern WARNING = Pattern.compile("(\\.|::)(warn|atWarn|atError)\\b"
            + "|(?i:log|logger|logger\\(\\)|\\.class\\)|  )(\\.|::)error\\b|Level\\.(WARN|ERROR)");

    private static final Pattern BACKGROUND_TASK = Pattern.compile(String.join(
            "|",
            "new (\\w*(Thread|ThreadPoolExecutor|EventLoopGroup)|WorkerPool|Lanes|TakeoverPool)\\(",
            "Executors\\.new|EventLoops\\.newGroup\\(|\\.newThread\\(|BackgroundCall\\.\\w+\\(|new IdleWork\\(",
            "\\.schedule(AtFixedRate|WithFixedDelay)\\(|RetryTimer\\.schedule\\(|\\.(run|supply)Async\\(",
            "threads\\.add\\(|EventLoops\\.daemonPool\\("));

    private static final Path MAIN = Path.of("src", "main", "java");

    private static List<String> table(String name) throws IOException {
        List<String> names = new ArrayList<>();
        for (String paragraph :
                Files.readString(Path.of("src/test/resources/health", name)).split("\\R\\R", -1)) {
            assertTrue(paragraph.matches("(?s)# \\S+ \\S+ .*"), () -> name + " lacks a reason for: " + paragraph);
            Matcher task = Pattern.compile("MonitoredTask\\.(\\w+)").matcher(paragraph);
            while (task.find()) {
                MonitoredTask.valueOf(task.group(1));
            }
            paragraph
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .forEach(line -> names.addAll(List.of(line.split(" "))));
        }
        return names;
    }

    private static List<String> without(List<String> all, List<String> others) {
        List<String> rest = new ArrayList<>(all);
        others.forEach(rest::remove);
        return rest.stream().sorted().toList();
    }

    private static void assertListed(String name, List<String> found) throws IOException {
        List<String> listed = table(name);
        assertEquals(List.of(), without(found, listed), "report these to TaskHealth, or give a reason in " + name);
        assertEquals(List.of(), without(listed, found), "remove these from " + name);
    }

    private static List<String> unreported(List<Site> warnings) {
        return warnings.stream()
                .filter(site -> !site.precedingCode().contains(".onFailure(MonitoredTask."))
                .map(Site::method)
                .toList();
    }

    @Test
    void eachWarningFollowsAReportToTheHealthOrHasAReason() throws IOException {
        assertListed("warnings.txt", unreported(SourceSites.find(WARNING)));
    }

    @Test
    void eachBackgroundTaskIsMonitoredOrHasAReason() throws IOException {
        assertListed(
                "background-tasks.txt",
                SourceSites.find(BACKGROUND_TASK).stream().map(Site::method).toList());
    }

    /** An entry {@code Type.*} covers all methods, but only for an interface that no node calls by itself. */
    @Test
    void eachMethodOfAnInterfaceOfTheApiIsMonitoredOrHasAReason() throws IOException, ClassNotFoundException {
        List<String> listed = table("application-calls.txt");
        Set<String> found = new TreeSet<>();
        for (Class<?> type : interfacesOfApi()) {
            if (listed.contains(type.getSimpleName() + ".*")) {
                assertFalse(type.getSimpleName().endsWith("StateMachine"), type + " must list its methods");
                found.add(type.getSimpleName() + ".*");
                continue;
            }
            for (Method method : type.getDeclaredMethods()) {
                if (Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers())) {
                    found.add(type.getSimpleName() + "." + method.getName());
                }
            }
        }
        for (String method : methodsOfTransportModule()) {
            String all = method.substring(0, method.indexOf('.')) + ".*";
            found.add(listed.contains(all) ? all : method);
        }
        assertListed("application-calls.txt", List.copyOf(found));
    }

    /** That module is compiled later, so this method reads its sources. */
    private static List<String> methodsOfTransportModule() throws IOException {
        Pattern method = Pattern.compile("(?m)^    (?!static|private)\\w[^(=]* (\\w+)\\(");
        List<String> methods = new ArrayList<>();
        for (Path file : exportedSources(Path.of("../paxos-transport-netty").resolve(MAIN))) {
            String source = Files.readString(file);
            if (source.contains("\npublic interface ")) {
                String type = file.getFileName().toString().replace("java", "");
                method.matcher(source).results().forEach(each -> methods.add(type + each.group(1)));
            }
        }
        return methods;
    }

    /** The simulator and the test clusters serve no users. */
    private static List<Path> exportedSources(Path root) throws IOException {
        List<Path> sources = new ArrayList<>();
        Matcher export = Pattern.compile("exports (?!\\S*(?:simulation|testing))([\\w.]+);")
                .matcher(Files.readString(root.resolve("module-info.java")));
        while (export.find()) {
            try (Stream<Path> files = Files.list(root.resolve(export.group(1).replace('.', '/')))) {
                files.filter(Files::isRegularFile).forEach(sources::add);
            }
        }
        return sources;
    }

    private static List<Class<?>> interfacesOfApi() throws IOException, ClassNotFoundException {
        List<Class<?>> types = new ArrayList<>();
        for (Path file : exportedSources(MAIN)) {
            if (Files.readString(file).contains("interface ")) {
                String name =
                        MAIN.relativize(file).toString().replace(".java", "").replace(File.separatorChar, '.');
                types.addAll(List.of(Class.forName(name, false, HealthCoverageTest.class.getClassLoader())
                        .getNestMembers()));
            }
        }
        types.removeIf(type -> !type.isInterface()
                || type.isSealed()
                || !Modifier.isPublic(type.getModifiers())
                || !Modifier.isPublic(type.getNestHost().getModifiers()));
        return types;
    }

    @Test
    void eachMonitoredTaskIsReportedSomewhere() throws IOException {
        Pattern report = Pattern.compile("MonitoredTask\\.([A-Z_]+)\\b");
        Set<String> reported = new TreeSet<>();
        try (Stream<Path> files = Files.walk(MAIN)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                report.matcher(Files.readString(file)).results().forEach(found -> reported.add(found.group(1)));
            }
        }
        assertEquals(Stream.of(MonitoredTask.values()).map(Enum::name).sorted().toList(), List.copyOf(reported));
    }

    @Test
    void forgottenWarningsAndThreadsAreFound() {
        String source = """
                final class Cleaner {
                    private final Thread thread = new Thread(this::forgotten);

                    void reported() {
                        tasks.onFailure(MonitoredTask.SNAPSHOT, thrown);
                        LOG.warn("failed");
                    }

                    void forgotten() {
                        if (hasFailed()) {
                            platform.logger()
                                    .error("failed");
                        }
                    }
                }
                """;

        assertEquals(List.of("Cleaner.forgotten"), unreported(SourceSites.findIn("Cleaner", source, WARNING)));
        assertEquals(List.of("Cleaner.thread"), unreported(SourceSites.findIn("Cleaner", source, BACKGROUND_TASK)));
    }
}
