// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.transport.netty.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes of {@link DeployedService} run under load. Each step of a deployment kills one. */
@Tag("slow")
class SchemaDeploymentsIT {
    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final String INDEXED = "the sum and the index are right";

    private final String peers =
            "n1=127.0.0.1:%s,n2=127.0.0.1:%s,n3=127.0.0.1:%s".formatted(Ports.free(), Ports.free(), Ports.free());
    private final Map<Integer, Process> processes = new TreeMap<>();
    private final List<Path> outputs = new ArrayList<>();

    @TempDir
    Path home;

    @AfterEach
    void killAll() {
        processes.values().forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void anIndexSurvivesItsRollbackAndOldCodeRefusesAConvertedRow() throws Exception {
        List<Path> first = List.of(restart(1, 1), restart(2, 1), restart(3, 1));
        for (Path output : first) {
            await(output, "transferred", 5);
        }

        await(restart(1, 2), INDEXED, 5);
        await(restart(1, 1), "transferred", 10);
        await(restart(2, 2), INDEXED, 5);

        Path converting = restart(1, 3);
        await(converting, INDEXED, 5);
        await(first.get(2), "newer code has converted the field cents", 5);
        processes.get(1).getOutputStream().write('\n');
        processes.get(1).getOutputStream().flush();
        Path last = restart(3, 3);
        await(converting, "all rows are converted", 1);
        await(last, INDEXED, count(last, INDEXED) + 2);

        for (Path output : outputs) {
            assertEquals(0, count(output, "FAILS") + count(output, "Exception in thread"), () -> endOf(output));
        }
    }

    /** Kills the node if it runs, and starts this version. Returns the file with its output. */
    private Path restart(int node, int version) throws IOException {
        Optional.ofNullable(processes.get(node))
                .ifPresent(process -> process.destroyForcibly().onExit().join());
        Path output = home.resolve("output-" + outputs.size());
        outputs.add(output);
        var builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                DeployedService.class.getName(),
                "n" + node,
                home.resolve("n" + node).toString(),
                peers,
                Integer.toString(version));
        processes.put(
                node,
                builder.redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start());
        return output;
    }

    private static void await(Path output, String text, long count) throws InterruptedException {
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (count(output, text) < count) {
            assertTrue(System.nanoTime() < deadline, () -> "no '" + text + "' in: " + endOf(output));
            Thread.sleep(50);
        }
    }

    private static long count(Path output, String text) {
        return linesOf(output).filter(line -> line.contains(text)).count();
    }

    private static String endOf(Path output) {
        return linesOf(output).distinct().limit(200).collect(Collectors.joining("\n"));
    }

    private static Stream<String> linesOf(Path output) {
        try {
            return new String(Files.readAllBytes(output), UTF_8).lines();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
