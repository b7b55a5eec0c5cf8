// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.build.Prerequisites;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * Compiles the server of the last release from the git history, against the third-party libraries of this build. A test
 * that uses it has the tag {@code upgrade}. If the history is missing, it ends with {@link Prerequisites#missing}.
 */
final class ReleasedServer {

    /** Version 0.6.0, the oldest that works as a peer. The data of earlier releases is tested with archives. */
    static final String COMMIT = "673c4123";

    private static final List<String> MODULES = List.of("paxos-core", "paxos-transport-netty", "paxos-examples");

    private static final String[] LIBRARIES = {
        "netty", "slf4j-api", "logback", "picocli", "HdrHistogram", "jspecify", "micrometer", "prometheus", "rocksdbjni"
    };

    /** The released servers share their classes, so the JIT compiles them once. */
    private static @Nullable ClassLoader sharedLoader;

    private ReleasedServer() {}

    /** Returns the JVM arguments that start the released program. */
    static List<String> program() throws IOException {
        return List.of("-cp", classPath(), "io.paxos.examples.kv.Main");
    }

    /** Returns the released classes that the server needs, and their libraries. */
    static String classPath() throws IOException {
        return jar() + File.pathSeparator + Tools.libraries(LIBRARIES);
    }

    /** Starts the released server in this JVM. Closing it does what SIGTERM does to a process. */
    static AutoCloseable embed(String... arguments) {
        try {
            ClassLoader loader = loader();
            Class<?> command = loader.loadClass("io.paxos.examples.kv.ServerCommand");
            Constructor<?> constructor = command.getDeclaredConstructor();
            Method start = command.getDeclaredMethod("start");
            constructor.setAccessible(true);
            start.setAccessible(true);
            CommandLine parser = new CommandLine(constructor.newInstance());
            loader.loadClass("io.paxos.examples.kv.CommandSetup")
                    .getMethod("applyTo", CommandLine.class)
                    .invoke(null, parser);
            parser.parseArgs(arguments);
            return (AutoCloseable) start.invoke(parser.getCommand());
        } catch (IOException | ReflectiveOperationException e) {
            throw new AssertionError("the server of " + COMMIT + " did not start", e);
        }
    }

    /** Returns a copy of a class of these tests that uses the release's library. */
    static Class<?> link(Class<?> program) throws IOException, ClassNotFoundException {
        return new ReleaseLoader(jar(), compile(program, classPath())).loadClass(program.getName());
    }

    /** Returns the class path on which a program of these tests runs with the release's library. */
    static String classPathOf(Class<?> program) throws IOException {
        return classPath() + File.pathSeparator + compile(program, classPath());
    }

    /**
     * Compiles a program of these tests again, and returns the directory of its classes. The classes of this build do
     * not link with the release, in which types such as {@code PaxosNode} are no interfaces.
     */
    static Path compile(Class<?> program, String classPath) throws IOException {
        Path sources = Path.of("src", "test", "java");
        Path classes = Files.createTempDirectory(jar().getParent(), program.getSimpleName());
        Tools.runJdkTool(
                "javac",
                "-proc:none",
                "-parameters",
                "-encoding",
                "UTF-8",
                "-d",
                classes.toString(),
                "-cp",
                classPath,
                "-sourcepath",
                sources.toString(),
                sources.resolve(program.getName().replace('.', '/') + ".java").toString());
        return classes;
    }

    private static synchronized ClassLoader loader() throws IOException {
        if (sharedLoader == null) {
            sharedLoader = new ReleaseLoader(jar());
        }
        return sharedLoader;
    }

    /** Takes the project's classes only from the given entries, and the libraries from this JVM. */
    private static final class ReleaseLoader extends URLClassLoader {

        ReleaseLoader(Path... entries) throws IOException {
            super(new URL[0], ReleasedServer.class.getClassLoader());
            for (Path entry : entries) {
                addURL(entry.toUri().toURL());
            }
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("io.paxos.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    private static Path jar() throws IOException {
        Path home = Path.of("target", "release-" + COMMIT).toAbsolutePath();
        Path jar = home.resolve("server.jar");
        Path lockFile = Files.createDirectories(home).resolve("lock");
        try (FileChannel lock = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock(); // Test JVMs run in parallel. The first one compiles, and later builds reuse its jar.
            if (!Files.exists(jar)) {
                build(home, jar, Tools.libraries(LIBRARIES));
            }
        }
        return jar;
    }

    private static void build(Path home, Path jar, String libraries) throws IOException {
        Path sources = home.resolve("sources.zip");
        Tools.Run export = Tools.run("git", "-C", "..", "archive", "--output=" + sources, COMMIT, "*/src/main/*");
        if (!export.isFine()) {
            Prerequisites.missing("git cannot provide the released commit " + COMMIT
                    + ". Use a clone with the whole history, or run git fetch --unshallow: " + export.output());
        }
        Archives.extract(sources, home);
        List<String> sourcePath = new ArrayList<>();
        for (String module : MODULES) {
            Path root = home.resolve(module + "/src/main/java");
            Files.deleteIfExists(root.resolve("module-info.java"));
            sourcePath.add(root.toString());
        }
        String classes = home.resolve("classes").toString();
        String examples = home + "/paxos-examples/src/main/";
        List<String> arguments = new ArrayList<>(List.of(
                "-proc:none",
                "-encoding",
                "UTF-8",
                "-d",
                classes,
                "-cp",
                libraries,
                "-sourcepath",
                String.join(File.pathSeparator, sourcePath),
                examples + "java/io/paxos/examples/kv/Main.java"));
        // The server does not use this class, but SharesService does.
        arguments.add(home + "/paxos-core/src/main/java/io/paxos/typed/ValueMachine.java");
        Tools.runJdkTool("javac", arguments.toArray(String[]::new));
        Path partial = home.resolve("partial.jar");
        Tools.runJdkTool("jar", "c0f", partial.toString(), "-C", classes, ".", "-C", examples + "resources", ".");
        Files.move(partial, jar);
    }
}
