// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.PackageElement;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A user can copy each small example alone. Of this repository, it uses only its own files and the API. */
class CopyableExamplesTest {
    /** Omits the exports to single modules. */
    private static final Pattern EXPORT = Pattern.compile("exports ([\\w.]+);");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "src/main/java/io/paxos/examples/counter",
                "src/main/java/io/paxos/examples/lock",
                "src/main/java/io/paxos/examples/sqlite",
                "src/test/java/io/paxos/examples/wallet",
                "src/test/java/io/paxos/examples/manual/BusTransport.java"
            })
    void aSmallExampleUsesOnlyTheApi(String example) throws IOException {
        assertEquals(Set.of(), usesOutsideTheApi(Path.of(example)));
    }

    @Test
    void theCheckFindsEveryKindOfUseOutsideTheApi(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("Example.java"), """
                import io.paxos.internal.base.Checks;

                class Example {
                    io.paxos.PaxosNode exported;
                    io.paxos.internal.model.Decline marked;
                    int inlined = io.paxos.examples.cli.HelpOption.ORDER;
                }
                """);

        assertEquals(Set.of("Checks", "Decline", "HelpOption", "HelpOption.ORDER"), usesOutsideTheApi(directory));
    }

    /** Lets the compiler resolve each name in the sources of an example. Its tests do not count. */
    private static Set<String> usesOutsideTheApi(Path example) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        var problems = new DiagnosticCollector<JavaFileObject>();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8);
                Stream<Path> all = Files.walk(example)) {
            List<Path> sources = all.filter(file -> file.toString().matches(".*(?<!Test|IT)\\.java"))
                    .toList();
            assertFalse(sources.isEmpty(), example + " has no sources");
            var options = List.of("-proc:none", "-Xlint:none", "-cp", System.getProperty("java.class.path"));
            var task = (JavacTask)
                    compiler.getTask(null, files, problems, options, null, files.getJavaFileObjectsFromPaths(sources));
            Iterable<? extends CompilationUnitTree> units = task.parse();
            task.analyze();
            assertEquals(List.of(), problems.getDiagnostics());

            var scanner = new UseScanner(task, exportedPackages());
            units.forEach(unit -> scanner.scan(new TreePath(unit), null));
            return scanner.outsideTheApi;
        }
    }

    private static Set<String> exportedPackages() throws IOException {
        Set<String> exported = new HashSet<>();
        for (String module : List.of("paxos-core", "paxos-core/simulation", "paxos-transport-netty")) {
            String text = Files.readString(Path.of("..", module, "src/main/java/module-info.java"));
            EXPORT.matcher(text).results().forEach(found -> exported.add(found.group(1)));
        }
        return exported;
    }

    private static final class UseScanner extends TreePathScanner<Void, Void> {
        private final Set<String> outsideTheApi = new TreeSet<>();
        private final Trees trees;
        private final Set<String> exported;

        UseScanner(JavacTask task, Set<String> exported) {
            this.trees = Trees.instance(task);
            this.exported = exported;
        }

        @Override
        public Void scan(Tree tree, Void unused) {
            Element used = tree == null ? null : trees.getElement(new TreePath(getCurrentPath(), tree));
            if (used != null) {
                check(used);
            }
            return super.scan(tree, null);
        }

        private void check(Element used) {
            String name = "";
            Element outer = used;
            for (; outer != null && !(outer instanceof PackageElement); outer = outer.getEnclosingElement()) {
                if (trees.getTree(outer) != null) {
                    return; // The example declares it.
                }
                name = outer.getSimpleName() + (name.isEmpty() ? "" : "." + name);
            }
            String home = String.valueOf(outer);
            if (!name.isEmpty() && home.startsWith("io.paxos") && !exported.contains(home)) {
                outsideTheApi.add(name);
            }
        }
    }
}
