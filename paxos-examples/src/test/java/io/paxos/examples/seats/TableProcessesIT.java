// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.transport.netty.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes change tables under load, while they are killed, upgraded to a new field, and rolled back. */
@Tag("slow")
class TableProcessesIT {
    private static final Duration DEADLINE = Duration.ofSeconds(90);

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
    void everyAuditBalancesAndEachSeatExpiresOnce() throws Exception {
        List<Path> first = List.of(restart(1, 1), restart(2, 1), restart(3, 1));
        for (Path output : first) {
            await(output, "audit balances", 20);
        }
        for (int node = 1; node <= 3; node++) {
            await(restart(node, 2), "audit balances with visits", 20);
        }
        await(restart(2, 1), "refused INCOMPATIBLE", 20);
        Path last = restart(2, 2);
        await(last, "audit balances with visits", 20);

        for (Process process : processes.values()) {
            sendLine(process);
        }
        sendLine(processes.get(2));
        assertTrue(processes.get(2).waitFor(DEADLINE.toSeconds(), TimeUnit.SECONDS), "the report has not ended");

        assertEquals(
                Set.of("booking [HELD, PAID]", "booking [HELD, EXPIRED]"),
                Files.readAllLines(last).stream()
                        .filter(line -> line.startsWith("booking"))
                        .collect(Collectors.toSet()));
        for (Path output : outputs) {
            String text = Files.readString(output);
            assertFalse(text.contains("FAILS") || text.contains("Exception in thread"), text);
        }
    }

    private static void sendLine(Process process) throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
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
                AuditedService.class.getName(),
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

    private static void await(Path output, String line, int count) throws Exception {
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (Files.readAllLines(output).stream().filter(line::equals).count() < count) {
            assertTrue(System.nanoTime() < deadline, "no '" + line + "' in: " + Files.readString(output));
            Thread.sleep(50);
        }
    }
}
