// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.Prerequisites;
import io.paxos.examples.cli.ParsedOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.ClassFileFormatVersion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the server with the JDK for Windows, under the Wine that {@code .ci/install-wine} has prepared. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, architectures = "amd64", disabledReason = "Wine runs the JDK on Linux for x86-64")
class WindowsIT {
    private static final Path WINE = Path.of("target", "wine").toAbsolutePath();

    /** The version of the JDK that {@code .ci/install-wine} installs. */
    private static final int JAVA_VERSION = 24;

    private static final String LARGE_VALUE = "x".repeat(500_000);

    /** These values fill a segment of 64 MiB, and cause two more snapshots. */
    private static final int LARGE_WRITES = 170;

    /** Keeps a file open in the usual way, which forbids its deletion, until the input ends. */
    private static final String READER = """
            public class Reader {
                public static void main(String[] arguments) throws Exception {
                    try (var file = new java.io.FileInputStream(arguments[0])) {
                        System.out.println("reading on " + System.getProperty("os.name"));
                        System.in.read();
                    }
                }
            }
            """;

    private final List<Process> processes = new ArrayList<>();
    private final int[] ports = KvCluster.freePorts(2);
    private final KvClient client = new KvClient();

    @TempDir
    Path home;

    @BeforeEach
    void prepare() throws IOException {
        if (!Files.isExecutable(WINE.resolve("java"))) {
            Prerequisites.missing("the JDK for Windows is missing; run .ci/install-wine");
        }
        lowerClassVersions(Files.copy(Path.of("target", "paxos-kv.jar"), home.resolve("kv.jar")));
        Path source = Files.writeString(home.resolve("Reader.java"), READER);
        Tools.runJdkTool(
                "javac", "-proc:none", "--release", "" + JAVA_VERSION, "-d", home.toString(), source.toString());
    }

    /** Lets the older JDK load the classes. A call of a method that it lacks still fails. */
    private static void lowerClassVersions(Path jar) throws IOException {
        int major = ClassFileFormatVersion.valueOf("RELEASE_" + JAVA_VERSION).major();
        try (FileSystem entries = FileSystems.newFileSystem(jar);
                Stream<Path> files = Files.walk(entries.getPath("io", "paxos"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".class")).toList()) {
                byte[] content = Files.readAllBytes(file);
                ByteBuffer.wrap(content).putShort(6, (short) major);
                Files.write(file, content);
            }
        }
    }

    /** Wine's server belongs to the installation of this build, so its end affects no other program. */
    @AfterEach
    void stopWine() {
        client.close();
        processes.forEach(KvCluster::kill);
        if (!processes.isEmpty()) {
            Tools.run(WINE.resolve("wineserver").toString(), "--kill");
            Tools.must(WINE.resolve("wineserver").toString(), "--wait");
        }
    }

    @Test
    void aNodeWritesTrimsIsKilledRestartsAndIsBackedUp() throws Exception {
        Process server = serve("first");
        assertEquals(":1", call("INCR visits"));
        String firstSegment = "n1/segment-0000000000000001.log";
        Process reader = start("reader", "-cp . Reader " + firstSegment);
        KvCluster.await("the reader", () -> output("reader").contains("reading on Windows"));
        for (int i = 0; i < LARGE_WRITES; i++) {
            assertEquals("+OK", client.set(ports[0], "large", LARGE_VALUE).reply());
        }
        KvCluster.await("the trim", () -> output("first").contains("0001.log is in use, and is deleted later"));
        assertEquals(":2", call("INCR visits"));
        assertTrue(Files.exists(home.resolve(firstSegment)));
        reader.getOutputStream().close();
        KvCluster.await("the deletion", () -> Files.notExists(home.resolve(firstSegment)));
        assertEquals(":3", call("INCR visits"));

        KvCluster.kill(server);
        server = serve("second");
        assertEquals(":4", call("INCR visits"));
        run("backup", "-jar kv.jar backup --data n1 --server 127.0.0.1:" + ports[0] + " --to n1.backup");
        assertEquals(":5", call("INCR visits"));
        KvCluster.kill(server);

        assertBackupServesAndItsLogIsCopied();
    }

    /** The restored node runs in this JVM, because each start under Wine takes seconds. */
    private void assertBackupServesAndItsLogIsCopied() throws Exception {
        Path restored = home.resolve("restored");
        String name = "--cluster-name=restored";
        CommandRun.of("restore", "--from=" + home.resolve("n1.backup"), "--to=" + restored, "--id=n1", name)
                .assertSucceeded();
        int[] free = KvCluster.freePorts(3);
        ServerCommand command = ParsedOptions.of(
                new ServerCommand(),
                "--id=n1",
                name,
                "--data=" + restored,
                "--cluster=n1=127.0.0.1:" + free[0],
                "--port=" + free[1],
                "--client-port=" + free[2],
                "--log-reads");
        try (KvServer server = command.start()) {
            int port = server.address().getPort();
            assertEquals(":" + LARGE_VALUE.length(), client.callUntilAnswered(port, "STRLEN large"));
            assertEquals(":5", client.call(port, "INCR visits").reply());

            run("copy", "-jar kv.jar log copy --servers 127.0.0.1:" + free[2] + " --hold audit copy.txt");
        }
        assertEquals(
                1,
                output("copy.txt")
                        .lines()
                        .filter(line -> line.contains("visits"))
                        .count());
    }

    private String call(String command) {
        return client.call(ports[0], command).reply();
    }

    private Process serve(String log) throws IOException {
        Process server = start(
                log,
                "-jar kv.jar server --id n1 --cluster n1=127.0.0.1:" + ports[1] + " --port " + ports[0]
                        + " --snapshot-every 4000000 --snapshot-write-percent 100 --data n1");
        KvCluster.await("the start", () -> {
            assertTrue(server.isAlive(), () -> output(log));
            return output(log).contains("clients connect to");
        });
        client.callUntilAnswered(ports[0], "DBSIZE");
        return server;
    }

    private void run(String log, String arguments) throws IOException, InterruptedException {
        Process process = start(log, arguments);
        assertTrue(process.waitFor(2, TimeUnit.MINUTES), () -> output(log));
        assertEquals(0, process.exitValue(), () -> output(log));
    }

    private Process start(String log, String arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(WINE.resolve("java").toString()));
        command.addAll(List.of("-Xmx384m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Djava.io.tmpdir=."));
        command.addAll(List.of(arguments.split(" ")));
        Process process = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve(log).toFile())
                .start();
        processes.add(process);
        return process;
    }

    private String output(String file) {
        try {
            return Files.readString(home.resolve(file), StandardCharsets.ISO_8859_1);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
