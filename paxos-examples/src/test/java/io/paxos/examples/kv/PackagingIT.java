// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.resp.RespProbe;
import io.paxos.examples.kv.store.RocksLibrary;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the jars as a user receives them. */
class PackagingIT {

    private static final List<String> LIBRARY_MODULES = List.of("paxos-core", "paxos-transport-netty");
    private static final Pattern OWN_CLASS = Pattern.compile("io/paxos/[a-z/]*[A-Z][\\w$]*");

    private static final String APPLICATION = """
            package shop;

            import io.paxos.PaxosNode;
            import io.paxos.transport.netty.NettyTransport;

            public class Shop {
                public static void main(String[] arguments) throws Exception {
                    var timeout = java.time.Duration.ofMinutes(1);
                    var transport = NettyTransport.builder().bind("127.0.0.1", Integer.parseInt(arguments[1]));
                    try (PaxosNode node = PaxosNode.builder().cluster("shop").node("n1").voters("n1")
                            .directory(java.nio.file.Path.of(arguments[0])).formatIfEmpty(true)
                            .transport(transport.build()).stateMachine(entry -> entry.command()).start()) {
                        node.awaitReady(timeout);
                        System.out.println("result " + node.submitAndWait(new byte[] {42}, timeout)[0]);
                    }
                    var directory = java.nio.file.Path.of(arguments[0]);
                    System.out.println(io.paxos.journal.JournalInspection.of(directory).verdict());
                    System.out.println(io.paxos.snapshot.SnapshotInspection.of(directory));
                }
            }
            """;

    @TempDir
    Path home;

    @Test
    void aModularApplicationCompilesAndRunsWithTheRuntimeDependenciesAlone() throws IOException {
        String modulePath = String.join(
                File.pathSeparator,
                jar("paxos-core", ""),
                jar("paxos-transport-netty", ""),
                Tools.libraries(
                        "slf4j-api",
                        "netty-(common|buffer|resolver|transport|handler|codec-base|codec-http)(?=-\\d)",
                        "netty-transport-native-unix-common"));
        Path descriptor = Files.writeString(
                home.resolve("module-info.java"), "module shop { requires io.paxos.transport.netty; }");
        Path source = Files.writeString(home.resolve("Shop.java"), APPLICATION);
        String classes = home.resolve("classes").toString();
        Tools.runJdkTool(
                "javac", "-proc:none", "-p", modulePath, "-d", classes, descriptor.toString(), source.toString());

        Tools.Run run = Tools.run(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-p",
                classes + File.pathSeparator + modulePath,
                "-m",
                "shop/shop.Shop",
                home.resolve("data").toString(),
                Integer.toString(KvCluster.freePorts(1)[0]));
        assertTrue(run.isFine() && run.output().contains("result 42" + System.lineSeparator() + "SOUND"), run.output());
    }

    @Test
    void theTestJarsHoldTheContractsAndAllThatTheyNeed() throws IOException {
        Set<String> present = new TreeSet<>();
        Set<String> needed = new TreeSet<>(
                Set.of("io/paxos/internal/journal/JournalContract", "io/paxos/transport/TransportContract"));
        for (String module : LIBRARY_MODULES) {
            try (ZipFile main = new ZipFile(jar(module, ""));
                    ZipFile tests = new ZipFile(jar(module, "-tests"))) {
                present.addAll(Archives.fileNames(main));
                for (String name : Archives.fileNames(tests)) {
                    present.add(name);
                    OWN_CLASS
                            .matcher(new String(Archives.read(tests, name), ISO_8859_1))
                            .results()
                            .forEach(reference -> needed.add(reference.group()));
                }
            }
        }
        needed.removeIf(name -> present.contains(name + ".class"));
        assertEquals(Set.of(), needed, "add these classes to testJar.includes in the POM of their module");
    }

    @Test
    void theJarsOfAnApplicationHoldNoSimulatorAndStartNoProcess() throws IOException {
        for (String module : LIBRARY_MODULES) {
            try (ZipFile jar = new ZipFile(jar(module, ""))) {
                for (String name : Archives.fileNames(jar)) {
                    String content = new String(Archives.read(jar, name), ISO_8859_1);
                    assertFalse(name.contains("/simulation/"), name);
                    assertFalse(content.contains("java/lang/instrument/"), name);
                    assertFalse(content.contains("java/lang/ProcessBuilder"), name);
                }
            }
        }
    }

    @Test
    void everyLibraryJarContainsTheLicence() throws IOException {
        try (ZipFile jar = new ZipFile(jar("paxos-simulation", ""))) {
            assertNotNull(jar.getEntry("META-INF/LICENSE"));
        }
        for (String module : LIBRARY_MODULES) {
            for (String classifier : List.of("", "-tests")) {
                try (ZipFile jar = new ZipFile(jar(module, classifier))) {
                    assertArrayEquals(
                            Files.readAllBytes(Path.of("..", "LICENSE")), Archives.read(jar, "META-INF/LICENSE"));
                }
            }
        }
    }

    @Test
    void theServerJarNamesEveryBundledLibraryAndContainsItsLicence() throws IOException {
        try (ZipFile jar = new ZipFile("target/paxos-kv.jar")) {
            String notice = new String(Archives.read(jar, "META-INF/NOTICE"), UTF_8);
            Pattern.compile("META-INF/\\S+")
                    .matcher(notice)
                    .results()
                    .forEach(file -> assertNotNull(jar.getEntry(file.group()), file.group()));
            List<String> packages = Pattern.compile("\\((\\S+/)\\)")
                    .matcher(notice)
                    .results()
                    .map(match -> match.group(1))
                    .toList();
            for (String name : Archives.fileNames(jar)) {
                if (name.endsWith(".class") && !name.startsWith("io/paxos/")) {
                    assertTrue(packages.stream().anyMatch(name::contains), "META-INF/NOTICE does not cover " + name);
                }
            }
        }
    }

    /** The other tests start their JVMs without verification. A class archive would bypass it too. */
    @Test
    void theServerJarServesWithBytecodeVerification() {
        List<String> verifying = List.of("-XX:+BytecodeVerificationRemote", "-jar", "target/paxos-kv.jar");
        try (KvCluster cluster = new KvCluster(home);
                KvClient client = new KvClient()) {
            cluster.start(0, verifying, cluster.remoteOption(0));
            cluster.embed(1, List.of());
            cluster.embed(2, List.of());
            cluster.awaitReady(0);
            client.callUntilAnswered(cluster.port(0), "SET greeting hello");
            assertEquals("$5\r\nhello\r\n", RespProbe.ask(cluster.port(0), "GET greeting"));
            cluster.stop(0);
        }
    }

    @Test
    void theServerJarHasNoPartOfSpringOrOpenTelemetry() throws IOException {
        try (ZipFile jar = new ZipFile("target/paxos-kv.jar")) {
            assertEquals(
                    List.of(),
                    Archives.fileNames(jar).stream()
                            .filter(name -> name.matches(".*(spring|opentelemetry/).*"))
                            .toList());
        }
    }

    @Test
    void theServerJarAloneRunsInMemoryAndNamesTheDownloadForAStoreOnDisk() throws IOException {
        String alone = Files.copy(Path.of("target/paxos-kv.jar"), home.resolve("paxos-kv.jar"))
                .toString();
        String library = "rocksdbjni-" + RocksLibrary.VERSION;
        try (KvCluster cluster = new KvCluster(home)) {
            cluster.start(0, List.of("-jar", alone), List.of());
            cluster.start(1, List.of("-jar", alone), List.of("--store=disk"));
            KvCluster.await("refusal", () -> !cluster.isAlive(1));
            assertTrue(cluster.logText(1).contains("download " + library + ".jar"), cluster.logText(1));
            KvCluster.await("start", () -> cluster.logText(0).contains("clients connect to"));
        }
        try (JarFile jar = new JarFile(alone)) {
            String classPath = jar.getManifest().getMainAttributes().getValue("Class-Path");
            assertEquals(library + "-linux64.jar " + library + ".jar", classPath);
        }
    }

    private static String jar(String module, String classifier) {
        String version = System.getProperty("paxos.version");
        assertNotNull(version, "this test needs the jars: run it with mvn verify");
        String directory = module.equals("paxos-simulation") ? "paxos-core/simulation" : module;
        return Path.of("..", directory, "target", module + "-" + version + classifier + ".jar")
                .toString();
    }
}
