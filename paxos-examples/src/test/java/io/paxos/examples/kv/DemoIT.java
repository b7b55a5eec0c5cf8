// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code demo} as a process, kills a node, and restarts that node with the command that the demo prints. */
class DemoIT {

    @TempDir
    Path home;

    @Test
    void killedNodeComesBackWithThePrintedCommandAndNothingIsLeftBehind() throws Exception {
        int port = basePort();
        Path data = home.resolve("the data");
        Path out = home.resolve("demo.out");
        List<String> command = new ArrayList<>(
                KvCluster.java(List.of("demo", "--tls", "--base-port", "" + port, "--dir", data.toString())));
        // This locale has digits that a shell cannot read.
        command.addAll(1, List.of("-Duser.language=ar", "-Duser.country=EG"));
        ProcessBuilder builder = new ProcessBuilder(command);
        // The nodes inherit these options, and need less processor time to start.
        builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        Process demo =
                builder.redirectErrorStream(true).redirectOutput(out.toFile()).start();
        List<ProcessHandle> nodes = new ArrayList<>();
        try {
            KvCluster.await("welcome", () -> text(out).contains("Ctrl-C") || !demo.isAlive());
            String welcome = text(out);
            assertTrue(welcome.contains("3 nodes are running") && welcome.contains(data.toString()), welcome);
            Matcher pids = Pattern.compile("n\\d  pid (\\d+)").matcher(welcome);
            while (pids.find()) {
                nodes.add(ProcessHandle.of(Long.parseLong(pids.group(1))).orElseThrow());
            }
            assertEquals(3, nodes.size(), welcome);
            assertEquals("+OK\r\n", RespProbe.ask(port, "SET greeting hello"));
            assertTrue(welcome.contains("Starting 3 nodes") && welcome.contains("redis-cli -p " + port), welcome);
            KvCluster.await("TLS", () -> RespProbe.ask(port, "INFO").contains("tls_n2:yes"));
            assertEquals("required", RespProbe.field(RespProbe.ask(port, "INFO"), "member_tls"));

            nodes.get(2).destroyForcibly();
            KvCluster.await("the exit of n3", () -> text(out).contains("Start it again with:"));
            assertEquals("$5\r\nhello\r\n", RespProbe.ask(port + 1, "GET greeting"));
            nodes.add(restart(text(out)));
            KvCluster.await("n3", () -> RespProbe.ask(port + 2, "GET greeting").equals("$5\r\nhello\r\n"));
            nodes.get(3).destroyForcibly();
            nodes.forEach(ProcessHandle::destroy); // like Ctrl-C, which signals the nodes too
        } finally {
            demo.destroy();
        }
        demo.onExit().join();
        assertEquals(1, text(out).lines().filter("Start it again with:"::equals).count(), text(out));
        assertTrue(text(out).strip().endsWith("Stopped the demo. Its data and logs stay in " + data), text(out));
        for (ProcessHandle node : nodes) {
            KvCluster.await("end of " + node.pid(), () -> !node.isAlive());
        }
    }

    private ProcessHandle restart(String printed) throws IOException {
        String command = printed.lines()
                .dropWhile(line -> !line.equals("Start it again with:"))
                .skip(1)
                .findFirst()
                .orElseThrow()
                .strip();
        return new ProcessBuilder("sh", "-c", "exec " + command)
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("again.out").toFile())
                .start()
                .toHandle();
    }

    private static int basePort() {
        // The demo also needs the next two ports, and three ports that are 100 higher. It reports any that is in use.
        return KvCluster.freePorts(1)[0];
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
