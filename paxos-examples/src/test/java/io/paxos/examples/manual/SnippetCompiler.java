// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/** Compiles Java code of the manual. */
final class SnippetCompiler {
    private static final String LIBRARY =
            "paxos-[^/]*(/simulation)?/target/classes|(paxos|netty|slf4j-api)-[^/]*(?<!tests)\\.jar";

    /** Only the library and its dependencies, as in the reader's project. */
    static final String CLASS_PATH = classPath(".*/(" + LIBRARY + ")");

    /** The library, Spring Boot with a web server, and the libraries for tests. */
    static final String SPRING_CLASS_PATH = String.join(
            File.pathSeparator,
            CLASS_PATH,
            classPath("(?!.*(redis|spring-data|spring-boot-(data|netty))).*/(spring|tomcat|jackson|jakarta|"
                    + "jspecify|commons-logging|micrometer-(observation|commons|core|jakarta)|"
                    + "HdrHistogram|logback|junit-jupiter-api|junit-platform-commons|apiguardian|opentest4j|"
                    + "hamcrest|mockito|byte-buddy|objenesis)[^/]*\\.jar"));

    private SnippetCompiler() {}

    /** Returns the entries of this JVM's class path that match. */
    static String classPath(String regex) {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> entry.replace(File.separatorChar, '/').matches(regex))
                .collect(Collectors.joining(File.pathSeparator));
    }

    static void compile(List<String> sources, Path directory) throws IOException {
        compile(sources, CLASS_PATH, directory);
    }

    /** Returns the name of the first public or final class, or of a record that is not indented. */
    static String nameOf(String source) {
        return MarkdownPage.findAll("(?m)(?:public class|final class|^record) (\\w+)", source)
                .get(0);
    }

    /** Compiles the sources into the directory. */
    static void compile(List<String> sources, String classPath, Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        for (String source : sources) {
            files.add(Files.writeString(directory.resolve(nameOf(source) + ".java"), source));
        }
        compileFiles(files, classPath, directory);
    }

    /** Compiles the files into the directory. */
    static void compileFiles(List<Path> files, String classPath, Path directory) {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", classPath, "-d", directory.toString()));
        files.forEach(file -> arguments.add(file.toString()));
        var errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertEquals(0, status, () -> errors.toString(StandardCharsets.UTF_8));
    }

    /** Returns a loader for the classes that were compiled into the directory. */
    static URLClassLoader loaderOf(Path directory) throws IOException {
        return new URLClassLoader(new URL[] {directory.toUri().toURL()}, SnippetCompiler.class.getClassLoader());
    }
}
