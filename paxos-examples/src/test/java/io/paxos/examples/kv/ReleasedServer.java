// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Compiles the server of the last release from the git history, against the third-party libraries of this build. */
final class ReleasedServer {

    private static final String COMMIT = "9140e4e";
    private static final Path HOME = Path.of("target", "release-" + COMMIT).toAbsolutePath();
    private static final List<String> MODULES = List.of("paxos-core", "paxos-transport-netty", "paxos-examples");

    private ReleasedServer() {}

    /** Returns the JVM arguments that start the released program. Skips the calling test if the history is missing. */
    static List<String> program() throws IOException {
        Path jar = HOME.resolve("server.jar");
        String libraries = Tools.libraries("netty", "slf4j-api", "logback", "picocli", "HdrHistogram", "jspecify");
        if (!Files.exists(jar)) {
            build(jar, libraries);
        }
        return List.of("-cp", jar + File.pathSeparator + libraries, "io.paxos.examples.kv.Main");
    }

    private static void build(Path jar, String libraries) throws IOException {
        Path sources = Files.createDirectories(HOME).resolve("sources.zip");
        Tools.Run export = Tools.run("git", "-C", "..", "archive", "--output=" + sources, COMMIT, "*/src/main/*");
        if (!export.isFine()) {
            Tools.skip("MixedClusterIT", "git cannot provide the released commit " + COMMIT + ": " + export.output());
        }
        Archives.extract(sources, HOME);
        List<String> sourcePath = new ArrayList<>();
        for (String module : MODULES) {
            Path root = HOME.resolve(module + "/src/main/java");
            Files.deleteIfExists(root.resolve("module-info.java"));
            sourcePath.add(root.toString());
        }
        String classes = HOME.resolve("classes").toString();
        String examples = HOME + "/paxos-examples/src/main/";
        Tools.runJdkTool(
                "javac",
                "-proc:none",
                "-encoding",
                "UTF-8",
                "-d",
                classes,
                "-cp",
                libraries,
                "-sourcepath",
                String.join(File.pathSeparator, sourcePath),
                examples + "java/io/paxos/examples/kv/Main.java");
        Tools.runJdkTool("jar", "c0f", jar.toString(), "-C", classes, ".", "-C", examples + "resources", ".");
    }
}
