// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Installs the server with a class data archive, as {@code docs/Dockerfile} does. */
public final class ClassArchive {

    public static final String DIRECTORY = "/opt/paxos-kv";
    public static final String FILE = DIRECTORY + "/classes.jsa";

    private ClassArchive() {}

    /** Returns the Dockerfile's shell command that creates the archive. */
    public static String creation() throws IOException {
        // A test runs in its module. The launcher of the benchmarks sets the property.
        return Files.readString(Path.of(System.getProperty("repository.root", ".."), "docs", "Dockerfile"))
                .replace("\\\n", "")
                .lines()
                .filter(line -> line.contains("ArchiveClassesAtExit"))
                .findFirst()
                .orElseThrow()
                .substring("RUN ".length());
    }

    /** Copies the jar, and the jars of RocksDB next to it. */
    public static void copyJars(Path jar, Path directory) throws IOException {
        Files.copy(jar, Files.createDirectories(directory).resolve("paxos-kv.jar"));
        try (DirectoryStream<Path> libraries = Files.newDirectoryStream(jar.getParent(), "rocksdbjni-*.jar")) {
            for (Path library : libraries) {
                Files.copy(library, directory.resolve(library.getFileName()));
            }
        }
    }

    /** Installs into the directory. Returns the JVM arguments that precede the server's. */
    static List<String> install(Path jar, Path directory) throws IOException {
        copyJars(jar.toAbsolutePath(), directory);
        String path = "PATH=" + System.getProperty("java.home") + "/bin:" + System.getenv("PATH");
        Tools.must("env", path, "sh", "-c", creation().replace(DIRECTORY, "\"$1\""), "sh", directory.toString());
        Path archive = Path.of(FILE.replace(DIRECTORY, directory.toString()));
        assertTrue(Files.exists(archive), "the trial run has created no class archive");
        return List.of("-XX:SharedArchiveFile=" + archive, "-jar", directory + "/paxos-kv.jar");
    }
}
