// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import io.paxos.transport.Transport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** n2 returns on an old copy of its directory. It meets only n3, whose new transport knows no boot number. */
@Tag("slow")
@Timeout(120)
class InProcessOldCopyTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final InProcessNetwork network = new InProcessNetwork();
    private final Map<Integer, PaxosServer> running = new TreeMap<>();
    private boolean hasGroups;

    @TempDir
    private Path home;

    @AfterEach
    void stopAll() {
        running.values().forEach(PaxosServer::close);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOldCopyStopsAndTheOriginalServes(boolean onHosts) throws IOException {
        hasGroups = onHosts;
        List.of(1, 2, 3).forEach(number -> start(number, "n" + number));
        running.values().forEach(server -> server.awaitReady(TIMEOUT));
        running.get(2).close();
        copy(home.resolve("n2"), home.resolve("snapshot"));
        start(2, "n2").awaitReady(TIMEOUT);
        for (int round = 0; round < 2; round++) { // n3 has stored the first round's age when the second one is stored.
            writeUntilTheAgeFileChanges("n2");
            writeUntilTheAgeFileChanges("n3");
        }
        stopAll();

        start(3, "n3");
        PaxosServer copy = start(2, "snapshot");

        eventually("the copy has stopped", () -> !copy.health().isLive());
        String reasons = copy.health().reasons().toString();
        assertTrue(reasons.contains("n3 refuses this one: it has seen this node vote"), reasons);
        assertTrue(reasons.contains("With automatic joins, that is all. Otherwise add join(true)"), reasons);
        assertFalse(running.get(3).health().isReady());
        copy.close();
        String restart = assertThrows(NodeStartException.class, () -> start(2, "snapshot"))
                .getMessage();
        assertTrue(restart.contains("With automatic joins, that is all. Otherwise add join(true)"), restart);

        start(2, "n2").awaitReady(TIMEOUT);
        assertEquals(1, write().length);
    }

    private PaxosServer start(int number, String directory) {
        Transport transport = network.transport(new NodeId(number));
        PaxosServer server = hasGroups
                ? PaxosHost.<StateMachine>builder(_ -> Entry::command)
                        .cluster("shop")
                        .node(new NodeId(number))
                        .hosts("n1", "n2", "n3")
                        .groups(1)
                        .directory(home.resolve(directory))
                        .formatIfEmpty(true)
                        .transport(transport)
                        .start()
                : PaxosNode.builder()
                        .cluster("shop")
                        .node(new NodeId(number))
                        .voters("n1", "n2", "n3")
                        .directory(home.resolve(directory))
                        .formatIfEmpty(true)
                        .transport(transport)
                        .stateMachine(Entry::command)
                        .start();
        running.put(number, server);
        return server;
    }

    private byte[] write() {
        PaxosServer server = running.get(3);
        return (server instanceof PaxosHost<?> host ? host.log(1) : (PaxosNode) server)
                .submitAndWait(new byte[1], TIMEOUT);
    }

    private void writeUntilTheAgeFileChanges(String directory) throws IOException {
        Path file = home.resolve(directory).resolve(hasGroups ? "placement/age" : "age");
        byte[] before = read(file);
        while (Arrays.equals(before, read(file))) {
            assertEquals(1, write().length);
        }
    }

    private static byte[] read(Path file) throws IOException {
        return Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
