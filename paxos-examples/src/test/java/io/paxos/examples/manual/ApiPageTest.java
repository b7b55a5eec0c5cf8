// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the names in {@code docs/reference/api.md}, its custom transport, and the Java code of
 * {@code docs/one-log/backup.md} and {@code docs/one-log/way-back.md}.
 */
@Tag("slow")
class ApiPageTest {
    /** Starts three nodes on the example transport, applies seven commands, and counts them in a restored backup. */
    @SuppressWarnings("InlineFormatString") // The template is too long for its call.
    private static final String PROGRAM = """
            import io.paxos.*;
            import io.paxos.message.*;
            import io.paxos.model.*;
            import io.paxos.transport.*;
            import java.io.*;
            import java.nio.ByteBuffer;
            import java.nio.file.Path;
            import java.time.Duration;
            import java.util.*;
            import java.util.concurrent.ConcurrentHashMap;
            import java.util.function.Consumer;

            public final class Examples implements StateMachine, BusTransport.Bus {
                static final Map<NodeId, Consumer<byte[]>> LISTENERS = new ConcurrentHashMap<>();
                static final Duration DEADLINE = Duration.ofMinutes(1);
                byte count;

                public byte[] apply(Entry entry) { return new byte[] {++count}; }
                public Snapshot snapshot() { byte captured = count; return out -> out.writeByte(captured); }
                public void restore(DataInput in) throws IOException { count = in.readByte(); }

                public void subscribe(NodeId self, Consumer<byte[]> listener) { LISTENERS.put(self, listener); }
                public void offer(NodeId to, byte[] bytes) { LISTENERS.getOrDefault(to, lost -> {}).accept(bytes); }
                public void close() {}

                static PaxosNode start(Path home, String cluster, String id, String... voters) {
                    return PaxosNode.builder().cluster(cluster).node(id).voters(voters)
                            .directory(home.resolve(cluster + id)).formatIfEmpty(true)
                            .transport(new BusTransport(new Examples())).stateMachine(new Examples()).start();
                }

                public static int countAfterRestore(Path home) throws Exception {
                    Path file = home.resolve("backup");
                    try (PaxosNode first = start(home, "old", "n1", "n1", "n2", "n3");
                            PaxosNode second = start(home, "old", "n2", "n1", "n2", "n3");
                            PaxosNode node = start(home, "old", "n3", "n1", "n2", "n3")) {
                        node.awaitReady(DEADLINE);
                        for (int i = 0; i < 7; i++) first.submitAndWait(new byte[0], DEADLINE);
                        %s
                    }
                    Backup.restore(file, home.resolve("newn1"), new ClusterId("new"), new NodeId(1));
                    try (PaxosNode restored = start(home, "new", "n1", "n1")) {
                        return restored.submitAndWait(new byte[0], DEADLINE)[0] - 1;
                    }
                }
            }
            %s
            """;

    private static final List<String> PACKAGES = List.of(
            "",
            "model.",
            "journal.",
            "snapshot.",
            "transport.",
            "micrometer.",
            "opentelemetry.",
            "transaction.",
            "typed.",
            "tables.",
            "consumer.",
            "sqlite.",
            "rocksdb.",
            "testing.",
            "transport.netty.admin.",
            "simulation.",
            "simulation.check.",
            "transport.netty.",
            "transport.netty.client.");

    private final MarkdownPage page = MarkdownPage.read("docs/reference/api.md");

    @TempDir
    Path project;

    @Test
    void mapNamesOnlyExistingTypesAndMethods() {
        String rows = String.join("", MarkdownPage.findAll("(?m)^(\\| \\[.*)$", page.text()));
        List<String> names = MarkdownPage.findAll("`([^`]+)`", rows);
        assertFalse(names.isEmpty());
        assertEquals(
                List.of(),
                names.stream()
                        .filter(name -> PACKAGES.stream().noneMatch(prefix -> exists("io.paxos." + prefix, name)))
                        .toList());
    }

    @Test
    void examplesCompile() throws IOException {
        compileExamples();
    }

    @Test
    void exampleOfAPastStateCompiles() throws IOException {
        String example =
                MarkdownPage.read("docs/one-log/way-back.md").codeBlocks("java").getFirst();
        String program = """
                import io.paxos.*;
                import io.paxos.model.*;
                import java.nio.file.Path;
                import java.time.Instant;

                public final class WayBack {
                    static void restore(Path backup, Path directory, Path newDirectory) throws Exception {
                        %s
                    }
                }
                """.formatted(example);
        SnippetCompiler.compile(List.of(program), project);
    }

    @Test
    @Tag("thorough")
    void backupOfAClusterOnTheExampleTransportHoldsEveryCommand() throws Exception {
        compileExamples();
        try (var loader = SnippetCompiler.loaderOf(project)) {
            assertEquals(
                    7,
                    loader.loadClass("Examples")
                            .getMethod("countAfterRestore", Path.class)
                            .invoke(null, project));
        }
    }

    private void compileExamples() throws IOException {
        String backup =
                MarkdownPage.read("docs/one-log/backup.md").codeBlocks("java").get(0);
        String source = Files.readString(Path.of("src/test/java/io/paxos/examples/manual/BusTransport.java"));
        String transport = source.substring(source.indexOf("final class BusTransport"));
        SnippetCompiler.compile(List.of(PROGRAM.formatted(backup, transport)), project);
    }

    /** Returns whether the package has the type of a name such as {@code Backup.copy}, and the type has the method. */
    private static boolean exists(String packagePrefix, String name) {
        String[] parts = name.split("\\.", 2);
        try {
            Class<?> type = Class.forName(packagePrefix + parts[0], false, ApiPageTest.class.getClassLoader());
            return parts.length == 1
                    || Arrays.stream(type.getMethods())
                            .anyMatch(method -> method.getName().equals(parts[1]));
        } catch (ClassNotFoundException absent) {
            return false;
        }
    }
}
