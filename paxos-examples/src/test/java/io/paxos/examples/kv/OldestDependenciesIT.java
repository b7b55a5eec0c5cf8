// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The oldest supported version of each dependency works, and an older one is refused at the start. */
@Tag("slow")
class OldestDependenciesIT {
    private static final Pattern DEPENDENCY =
            Pattern.compile("(org/slf4j|io/netty|org/rocksdb|org/sqlite|io/micrometer|io/opentelemetry"
                    + "|tools/jackson|com/fasterxml)/.*");

    private static final List<Path> LIBRARY =
            List.of(Path.of("../paxos-core/target/classes"), Path.of("../paxos-transport-netty/target/classes"));

    private static final String SERVICE = """
            import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
            import io.opentelemetry.api.OpenTelemetry;
            import io.paxos.*;
            import io.paxos.micrometer.PaxosMetrics;
            import io.paxos.model.*;
            import io.paxos.opentelemetry.PaxosTracing;
            import io.paxos.rocksdb.*;
            import io.paxos.sqlite.*;
            import io.paxos.transport.netty.NettyTransport;
            import io.paxos.typed.*;
            import java.nio.file.Path;
            import java.time.Duration;
            import java.util.function.Supplier;

            public class Service {
                static final Codecs<String, String, String, String> TEXTS = Codecs.of(Codec.STRING, Codec.STRING);
                static final Duration TIMEOUT = Duration.ofMinutes(1);

                static class InRocks extends RocksStateMachine<String, String, String, String> {
                    final RocksTable<String, String> texts = table("texts", Codec.STRING, Codec.STRING);
                    InRocks() { super(TEXTS); }
                    protected String transact(String text, Entry entry) {
                        texts.put(text, "RocksDB");
                        return texts.get(text).orElseThrow();
                    }
                }

                static class InSqlite extends SqliteStateMachine<String, String, String, String> {
                    InSqlite() { super(TEXTS, "CREATE TABLE texts(text TEXT PRIMARY KEY) STRICT"); }
                    protected String transact(String text, Entry entry) {
                        update("INSERT INTO texts VALUES(?)", text);
                        return "SQLite " + number("SELECT count(*) FROM texts");
                    }
                    protected String onDataError(String text, SqliteDataException error) { return "refused"; }
                }

                static PaxosNode start(String id, Path home, String peers, StateMachine machine) {
                    return PaxosNode.builder().cluster("old").node(id).voters("n1", "n2", "n3")
                            .directory(home.resolve(id)).formatIfEmpty(true).stateMachine(machine)
                            .transport(NettyTransport.builder().peers(peers).build()).start();
                }

                static void serve(Path home, String peers, Supplier<StateMachine> machines) {
                    try (PaxosNode n1 = start("n1", home, peers, machines.get());
                            PaxosNode n2 = start("n2", home, peers, machines.get());
                            PaxosNode n3 = start("n3", home, peers, machines.get())) {
                        var registry = new SimpleMeterRegistry();
                        new PaxosMetrics(n1).bindTo(registry);
                        ReplicatedLog log = PaxosTracing.traceLog(n1, OpenTelemetry.noop());
                        log.awaitReady(TIMEOUT);
                        String result = Codec.STRING.decode(log.submitAndWait(Codec.STRING.encode("a"), TIMEOUT));
                        n1.snapshot().join();

                        // Only a transfer that fails logs its warning.
                        PaxosNode leader = n1.isLeader() ? n1 : n2.isLeader() ? n2 : n3;
                        PaxosNode lost = leader == n3 ? n2 : n3;
                        lost.close();
                        leader.transferLeadership(lost.node()).exceptionally(failure -> null).join();
                        System.out.println(result + ", live " + leader.health().isLive() + ", metric "
                                + registry.get("paxos.live").gauge().value());
                    }
                }

                public static void main(String[] arguments) {
                    serve(Path.of(arguments[0], "rocks"), arguments[1], InRocks::new);
                    serve(Path.of(arguments[0], "sqlite"), arguments[1], InSqlite::new);
                }
            }
            """;

    private static final String TABLES = """
            import io.paxos.tables.*;
            import io.paxos.testing.TestCluster;
            import io.paxos.typed.Codec;

            public class Records {
                record Note(String text) {}

                public static void main(String[] arguments) {
                    try (var cluster = TestCluster.of(1, TableMachine::new)) {
                        Tables tables = cluster.machine(cluster.node(1)).tables();
                        var numbers = Table.of("numbers", String.class, Codec.LONG);
                        System.out.print("binary " + tables.update(rows -> rows.put(numbers, "a", 7L)) + "\\n");
                        var notes = Table.of("notes", String.class, Note.class);
                        Note note = tables.update(rows -> rows.put(notes, "a", new Note((char) 0xd83c + "x")));
                        System.out.println("JSON " + tables.read(rows -> rows.get(notes, "a").get().equals(note)));
                    }
                }
            }
            """;

    @TempDir
    Path home;

    private static List<Path> jars(String directory, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(Path.of("target", directory))) {
            return files.filter(jar -> jar.getFileName().toString().startsWith(prefix))
                    .sorted()
                    .toList();
        }
    }

    private static String classPathOf(List<Path> first) throws IOException {
        return Stream.of(first, jars("oldest", ""), LIBRARY)
                .flatMap(List::stream)
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Runs the service with the oldest versions. The given jars come before them. */
    private Tools.Run runService(List<Path> first) throws IOException {
        Path source = Files.writeString(home.resolve("Service.java"), SERVICE);
        Tools.runJdkTool("javac", "-proc:none", "-cp", classPathOf(List.of()), source.toString());
        int[] ports = KvCluster.freePorts(3);
        return Tools.run(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", // The oldest Netty uses it.
                "-cp",
                classPathOf(first) + File.pathSeparator + home,
                "Service",
                home.toString(),
                "n1=127.0.0.1:%s,n2=127.0.0.1:%s,n3=127.0.0.1:%s".formatted(ports[0], ports[1], ports[2]));
    }

    @Test
    void aServiceWritesAndSurvivesAFailedTransfer() throws IOException {
        Tools.Run run = runService(List.of());

        assertTrue(run.isFine(), run.output());
        assertEquals(
                List.of("RocksDB, live true, metric 1.0", "SQLite 1, live true, metric 1.0"),
                run.output().lines().filter(line -> !line.startsWith("SLF4J")).toList());
    }

    private Tools.Run runTables(String... jacksonJars) throws IOException {
        Path source = Files.writeString(home.resolve("Records.java"), TABLES);
        Tools.runJdkTool("javac", "-proc:none", "-cp", classPathOf(List.of()), source.toString());
        List<Path> classPath = new ArrayList<>(List.of(home, LIBRARY.get(0)));
        classPath.addAll(jars("oldest", "slf4j"));
        Stream.of(jacksonJars).forEach(jar -> classPath.add(Path.of("target", "oldest", "jackson-" + jar + ".jar")));
        return Tools.run(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)),
                "Records");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.15.0", "3.0.0"})
    void tablesWorkWithEitherJackson(String version) throws IOException {
        Tools.Run run = runTables("databind-" + version, "core-" + version, "annotations-2.20");
        assertTrue(run.isFine() && run.output().contains("binary 7\nJSON true"), run.output());
    }

    @Test
    void withoutJacksonOnlyJsonIsRefused() throws IOException {
        Tools.Run run = runTables();
        assertTrue(run.output().contains("binary 7") && run.output().contains("JSON needs Jackson"), run.output());
    }

    /** A run covers only the common paths. */
    @Test
    void everyCallOfTheLibraryExistsInTheOldestVersions() throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : jars("oldest", "")) {
            urls.add(jar.toUri().toURL());
        }
        List<MemberReference> references = new ArrayList<>();
        for (Path classes : LIBRARY) {
            references.addAll(MemberReference.allBelow(classes));
        }
        references.removeIf(reference -> !DEPENDENCY.matcher(reference.owner()).matches());

        assertFalse(references.isEmpty());
        try (var oldest = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertEquals(
                    List.of(),
                    references.stream()
                            .distinct()
                            .filter(reference -> !reference.existsIn(oldest))
                            .toList());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            slf4j      | needs org.slf4j:slf4j-api 1.7.0 or later
            netty      | needs a recent Netty 4.2
            rocksdb    | needs org.rocksdb:rocksdbjni 9.7.3 or later, but found 8.11.4
            sqlite     | needs org.xerial:sqlite-jdbc 3.45.3 or later, but found 3.36.0
            micrometer | needs io.micrometer:micrometer-core 1.5.0 or later
            """)
    void anOlderVersionIsRefusedAtTheStart(String jar, String refusal) throws IOException {
        Tools.Run run = runService(jars("too-old", jar));

        assertFalse(run.isFine(), run.output());
        assertTrue(run.output().contains(refusal), run.output());
    }
}
