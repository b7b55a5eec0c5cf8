// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.paxos.FailedCommand;
import io.paxos.Outcome;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Failed commands in an upgrade, through a {@code kill -9}, and after a rollback. */
@Tag("slow")
@Tag("upgrade")
@Timeout(300)
class UndoneCommandUpgradeIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final String CURRENT = System.getProperty("java.class.path");
    private static final String TWO_STEPS = "two-steps";

    /** More than fit into the file {@code failed-commands}, so that it gets archives. */
    private static final int MANY_SKIPS = 300;

    private final int[] memberPorts = {Ports.free(), Ports.free(), Ports.free()};
    private final int[] clientPorts = {Ports.free(), Ports.free(), Ports.free()};
    private final Process[] processes = new Process[3];
    private long total;

    @TempDir
    Path root;

    @AfterEach
    void killAll() {
        Stream.of(processes)
                .filter(Objects::nonNull)
                .forEach(process -> process.destroyForcibly().onExit().join());
    }

    /** n3 never gets this build, so that the rollback stays possible. */
    @Test
    void eachExceptionCostsOneRequestAndStaysWithoutEffect() throws Exception {
        String released = ReleasedServer.classPathOf(SharesService.class);
        start(0, CURRENT, "");
        start(1, CURRENT, "");
        start(2, released, "");
        sendPairs(0, 3);
        sendPairs(2, MANY_SKIPS);

        if (OS.LINUX.isCurrentOs()) { // Elsewhere, a member that was killed needs a forced skip.
            processes[1].destroyForcibly().onExit().join();
            try (PaxosClient client = connect(0)) {
                var failing = client.execute(Codec.LONG.encode(0L), TIMEOUT);
                KvCluster.await("n1 fails", () -> hasFailedCommand(0));
                start(1, CURRENT, "");
                assertInstanceOf(Outcome.Refused.class, failing.join());
            }
        }
        for (int i = 0; i < 3; i++) {
            sendGood(i);
        }

        for (int i = 0; i < 3; i++) {
            stop(i);
            start(i, released, "corrected");
            sendGood(i);
        }
    }

    @Test
    void halfOfACommandStaysUntilTheLastMemberIsUpgraded() throws Exception {
        String released = ReleasedServer.classPathOf(SharesService.class);
        for (int i = 0; i < 3; i++) {
            start(i, released, TWO_STEPS);
        }
        sendHalfEmoji(0, Outcome.Unknown.class, 102);

        restart(0, CURRENT, TWO_STEPS, "snapshot");
        restart(1, CURRENT, TWO_STEPS);
        sendHalfEmoji(0, Outcome.Unknown.class, 204);
        restart(0, released, TWO_STEPS);
        sendHalfEmoji(0, Outcome.Unknown.class, 306);
        restart(0, CURRENT, TWO_STEPS, "snapshot");
        sendHalfEmoji(2, Outcome.Unknown.class, 408);

        restart(2, CURRENT, TWO_STEPS);
        KvCluster.await("the switch", () -> IntStream.range(0, 3).allMatch(this::hasSwitched));
        for (int i = 0; i < 3; i++) {
            sendHalfEmoji(i, Outcome.Refused.class, 509 + 101 * i);
        }

        assertRefusesRollback(0, released, "level 21 is unknown to this version");
        sendHalfEmoji(0, Outcome.Refused.class, 812);
        assertRefusesRollback(1, released, "at feature level 2 is unknown to this version");
        sendHalfEmoji(1, Outcome.Refused.class, 913);
    }

    private void assertRefusesRollback(int index, String released, String message) throws Exception {
        stop(index);
        start(index, released, TWO_STEPS);
        KvCluster.await(message, () -> logOf(index).contains(message));
        processes[index].getOutputStream().close();
        processes[index].waitFor();
        start(index, CURRENT, TWO_STEPS);
    }

    private boolean hasSwitched(int index) {
        return logOf(index).contains("the log uses the formats of version 0.7");
    }

    private String logOf(int index) {
        try {
            return Files.readString(root.resolve("n" + (index + 1) + ".log"), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Also sends a good command, whose result is the total. */
    private void sendHalfEmoji(int index, Class<? extends Outcome> outcome, long expectedTotal) {
        try (PaxosClient client = connect(index)) {
            assertInstanceOf(
                    outcome, client.execute(Codec.LONG.encode(0L), TIMEOUT).join());
            assertEquals(expectedTotal, Codec.LONG.decode(client.submitAndWait(Codec.LONG.encode(1L), TIMEOUT)));
        }
    }

    private void restart(int index, String classPath, String... options) throws IOException, InterruptedException {
        stop(index);
        start(index, classPath, options);
        connect(index).close();
    }

    private boolean hasFailedCommand(int index) {
        try {
            return FailedCommand.readFrom(root.resolve("n" + (index + 1))).isPresent();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private PaxosClient connect(int index) {
        return PaxosClient.builder()
                .addresses("127.0.0.1:" + clientPorts[index])
                .connectTimeout(TIMEOUT)
                .connect();
    }

    private void sendPairs(int index, int pairs) {
        try (PaxosClient client = connect(index)) {
            for (int i = 0; i < pairs; i++) {
                var failing = client.execute(Codec.LONG.encode(0L), TIMEOUT);
                assertEquals(++total, Codec.LONG.decode(client.submitAndWait(Codec.LONG.encode(1L), TIMEOUT)));
                assertInstanceOf(Outcome.Refused.class, failing.join());
            }
        }
    }

    private void sendGood(int index) {
        try (PaxosClient client = connect(index)) {
            assertEquals(++total, Codec.LONG.decode(client.submitAndWait(Codec.LONG.encode(1L), TIMEOUT)));
        }
    }

    private void stop(int index) throws IOException, InterruptedException {
        processes[index].getOutputStream().close();
        assertEquals(0, processes[index].waitFor());
    }

    private void start(int index, String classPath, String... options) throws IOException {
        String name = "n" + (index + 1);
        String peers = IntStream.range(0, 3)
                .mapToObj(i -> "n" + (i + 1) + "=127.0.0.1:" + memberPorts[i])
                .collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-Dlogback.configurationFile=logback.xml", // The server's, which logs the switch.
                "-cp",
                classPath,
                SharesService.class.getName(),
                name,
                root.resolve(name).toString(),
                peers,
                Integer.toString(clientPorts[index])));
        command.addAll(List.of(options));
        processes[index] = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        root.resolve(name + ".log").toFile()))
                .start();
    }
}
