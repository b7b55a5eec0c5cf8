// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * Starts the program of this build: {@code paxos-kv.jar} in Maven's integration tests, and the class path elsewhere.
 *
 * <p>The tests start hundreds of JVMs. An AOT cache spares each of them the loading and linking of the same classes.
 */
public final class CurrentServer {

    /** Options for a short-lived JVM: little work for the JIT, the garbage collector and the class loader. */
    public static final List<String> SHORT_RUN = List.of(
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:CompileThresholdScaling=4",
            "-XX:-UsePerfData",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:ArchiveRelocationMode=0",
            "-XX:-BytecodeVerificationRemote");

    private static final String JAR = System.getProperty("kv.jar", "");

    private CurrentServer() {}

    /** Returns the JVM arguments that precede the program's own. */
    public static List<String> program() {
        if (JAR.isEmpty()) {
            // The test class path can hold a logback-test.xml, which would take precedence.
            return List.of(
                    "-Dlogback.configurationFile=logback.xml",
                    "-cp",
                    System.getProperty("java.class.path"),
                    Main.class.getName());
        }
        return withCache("-jar", JAR);
    }

    /** Like {@link #program()}, for a main class of the tests. The cache requires that the jar comes first. */
    public static List<String> program(Class<?> main) {
        String classPath = System.getProperty("java.class.path");
        return JAR.isEmpty()
                ? List.of("-cp", classPath, main.getName())
                : withCache("-cp", JAR + File.pathSeparator + classPath, main.getName());
    }

    private static synchronized List<String> withCache(String... program) {
        try {
            return Stream.concat(Stream.of("-XX:AOTCache=" + cache(), "-Xlog:aot*=off,cds*=off"), Stream.of(program))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The first test JVM creates the cache. A JVM ignores one that is missing or incompatible. */
    private static Path cache() throws IOException {
        Path jar = Path.of(JAR);
        Path directory = Files.createDirectories(jar.resolveSibling("aot-cache"));
        Path cache = directory.resolve("server.aot");
        Path run = directory.resolve("run-" + Files.getLastModifiedTime(jar).toMillis());
        try (FileChannel lock =
                FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (!Files.exists(run)) {
                recordClasses(Files.createDirectory(run), cache);
            }
        }
        return cache;
    }

    private static void recordClasses(Path home, Path cache) {
        String recording = "-XX:AOTConfiguration=" + home.resolve("recording");
        try (KvCluster cluster = new KvCluster(home);
                KvClient client = new KvClient()) {
            cluster.start(0, List.of("-XX:AOTMode=record", recording, "-jar", JAR), cluster.remoteOption(0));
            cluster.embed(1, List.of());
            cluster.embed(2, List.of());
            cluster.awaitReady(0);
            client.callUntilAnswered(cluster.port(0), "SET a 1");
            cluster.stop(0);
        }
        List<String> creation = List.of("-XX:AOTMode=create", recording, "-XX:AOTCache=" + cache, "-cp", JAR);
        Tools.must(KvCluster.java(SHORT_RUN, creation, List.of()).toArray(String[]::new));
    }
}
