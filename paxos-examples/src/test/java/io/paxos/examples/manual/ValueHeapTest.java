// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Checks the heap that {@code docs/one-log/capacity.md} asks for, with a JSON state of 64 MiB in another JVM. */
@Tag("slow")
class ValueHeapTest {
    private static final int STATE_MIB = 64;

    @TempDir
    Path home;

    /** Fills a state, and then takes a snapshot and a backup, and restores over the state. Prints each step. */
    static final class Service {
        private static final int DOCUMENT_BYTES = 16 << 10;
        private static final JsonMapper JSON = new JsonMapper();
        private static final Codecs<Long, Long, Long, Long> CODECS = Codecs.of(Codec.LONG, Codec.LONG);

        record Documents(SortedMap<String, String> byName) {}

        private static Transition<Documents, Long> addMebibytes(Documents state, long count) {
            var copy = new TreeMap<>(state.byName());
            for (long i = 0; i < (count << 20) / DOCUMENT_BYTES; i++) {
                copy.put("d" + copy.size(), "x".repeat(DOCUMENT_BYTES - 128));
            }
            return new Transition<>(new Documents(copy), count);
        }

        private static StateMachine machine(String kind) {
            Codec<Documents> codec = kind.equals("streams")
                    ? Codec.ofStreams(JSON::writeValue, in -> JSON.readValue(in, Documents.class))
                    : Codec.of(JSON::writeValueAsBytes, in -> JSON.readValue(in, Documents.class));
            return ValueMachine.of(CODECS, new Documents(new TreeMap<>()), codec, Service::addMebibytes)
                    .withHistory(Duration.ofMinutes(1));
        }

        public static void main(String[] args) throws IOException, InterruptedException {
            Path home = Path.of(args[0]);
            try (var cluster = TestCluster.builder(() -> machine(args[1]))
                    .voters(1)
                    .directory(home.resolve("data"))
                    .configure(node -> node.snapshotEveryBytes(0))
                    .start()) {
                PaxosNode node = cluster.leader();
                CODECS.on(node).submit((long) STATE_MIB).join();
                System.out.println("step: warns " + node.health().toString().contains("may not fit into the heap"));
                node.snapshot().join();
                CODECS.on(node).submit(0L).join();
                node.backup(home.resolve("backup"));
                System.out.println("step: saved");

                StateMachine machine = cluster.machine(node);
                try (var out =
                        new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(home.resolve("state"))))) {
                    machine.snapshot().writeTo(out);
                }
                try (var in =
                        new DataInputStream(new BufferedInputStream(Files.newInputStream(home.resolve("state"))))) {
                    machine.restore(in);
                }
                System.out.println("step: restored");
            }
        }
    }

    private List<String> run(String kind, double heapPerState) throws IOException, InterruptedException {
        Path output = home.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + (int) (heapPerState * STATE_MIB) + "m",
                        "-XX:+UseG1GC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Service.class.getName(),
                        home.toString(),
                        kind)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(120, TimeUnit.SECONDS), "the service hangs");
        } finally {
            process.destroyForcibly().waitFor();
        }
        return Files.readAllLines(output).stream()
                .filter(line -> line.startsWith("step: "))
                .toList();
    }

    @Test
    void fourTimesTheStateAreEnough() throws Exception {
        assertEquals(List.of("step: warns false", "step: saved", "step: restored"), run("arrays", 4));
    }

    @Test
    void threeTimesTheStateAreEnoughForACodecThatStreams() throws Exception {
        assertEquals(List.of("step: warns false", "step: saved", "step: restored"), run("streams", 3));
    }

    @Test
    void theHealthWarnsWhileASnapshotStillFits() throws Exception {
        assertEquals(List.of("step: warns true", "step: saved", "step: restored"), run("streams", 2.6));
    }
}
