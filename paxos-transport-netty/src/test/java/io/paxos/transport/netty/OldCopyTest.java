// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Internals;
import io.paxos.NodeStartException;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.StateMachine;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.transport.AgeLedger;
import io.paxos.internal.transport.DirectoryAge;
import io.paxos.model.Entry;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** n2 returns on an old copy of its directory, and meets only n3, which has restarted since it last saw n2. */
@Tag("slow")
class OldCopyTest {
    private static final Duration TIMEOUT = SocketNodes.TIMEOUT;

    /** The role of n2. */
    enum Role {
        FOLLOWER,
        LEADER,
        WITNESS,
        HOST
    }

    private final Map<Integer, PaxosServer> running = new TreeMap<>();
    private SocketNodes nodes;

    @TempDir
    private Path home;

    @BeforeEach
    void reservePorts() {
        nodes = new SocketNodes(home);
    }

    @AfterEach
    void stopAll() {
        running.values().forEach(PaxosServer::close);
    }

    @ParameterizedTest
    @EnumSource
    void anOldCopyStopsAndTheMovedOriginalServes(Role role) throws IOException {
        SocketNodes.ALL.forEach(number -> start(number, role, nodes.directory(number)));
        running.values().forEach(server -> server.awaitReady(TIMEOUT));
        running.get(2).close();
        copy(nodes.directory(2), home.resolve("snapshot"));
        start(2, role, nodes.directory(2)).awaitReady(TIMEOUT);
        if (role == Role.LEADER) {
            until("n2 leads", () -> ((PaxosNode) running.get(2)).isLeader());
        }
        for (int round = 0; round < 2; round++) { // n3 has stored the first round's age when the second one is stored.
            writeUntilTheFileChanges(ageFile(2, role));
            writeUntilTheFileChanges(ageFile(3, role));
        }
        stopAll();

        start(3, role, nodes.directory(3));
        PaxosServer copy = start(2, role, home.resolve("snapshot"));

        until("the copy has stopped", () -> !copy.health().isLive());
        String reasons = copy.health().reasons().toString();
        assertTrue(
                reasons.contains("older copy of its directory. n3 refuses this one: it has seen this node vote"),
                reasons);
        assertFalse(running.get(3).health().isReady());
        copy.close();
        var restart = assertThrows(NodeStartException.class, () -> start(2, role, home.resolve("snapshot")));
        assertTrue(restart.getMessage().contains("stopped-as-copy"), restart::getMessage);

        start(2, role, Files.move(nodes.directory(2), home.resolve("moved")));
        start(1, role, nodes.directory(1));
        running.values().forEach(server -> server.awaitReady(TIMEOUT));
        assertEquals(1, write().length);
    }

    /** The copy is from the last process, so its start gets the boot number that the original needs next. */
    @Test
    void aRefusedCopyLeavesTheOriginalItsBootNumber() throws IOException {
        Role role = Role.FOLLOWER;
        SocketNodes.ALL.forEach(number -> start(number, role, nodes.directory(number)));
        running.values().forEach(server -> server.awaitReady(TIMEOUT));
        for (int round = 0; round < 2; round++) {
            writeUntilTheFileChanges(ageFile(2, role));
            writeUntilTheFileChanges(ageFile(3, role));
        }
        running.remove(1).close();
        running.get(2).close();
        copy(nodes.directory(2), home.resolve("snapshot"));
        Files.delete(home.resolve("snapshot").resolve("age")); // as before the first vote

        PaxosServer copy = start(2, role, home.resolve("snapshot"));
        until("the copy has stopped", () -> !copy.health().isLive());
        copy.close();

        start(2, role, nodes.directory(2)).awaitReady(TIMEOUT);
        assertEquals(1, write().length);
    }

    @Test
    void aHostRefusesOldReplicasBesideItsLatestPlacement() throws IOException {
        Role role = Role.HOST;
        Path groups = nodes.directory(2).resolve("groups");
        SocketNodes.ALL.forEach(number -> start(number, role, nodes.directory(number)));
        running.values().forEach(server -> server.awaitReady(TIMEOUT));
        writeUntilTheFileChanges(groups.resolve(".age"));
        running.get(2).close();
        copy(groups, home.resolve("snapshot"));
        start(2, role, nodes.directory(2)).awaitReady(TIMEOUT);
        writeUntilTheFileChanges(groups.resolve(".age"));
        running.get(2).close();
        Files.move(groups, home.resolve("latest"));
        Files.move(home.resolve("snapshot"), groups);

        var refusal = assertThrows(NodeStartException.class, () -> start(2, role, nodes.directory(2)));
        assertTrue(refusal.getMessage().contains(groups + " is an older copy"), refusal::getMessage);

        Files.move(groups, home.resolve("snapshot"));
        copy(home.resolve("latest"), groups);
        Files.delete(groups.resolve(".age")); // A move with `cp groups/*` omits the hidden files.
        Files.delete(groups.resolve(".mounted"));
        start(2, role, nodes.directory(2)).awaitReady(TIMEOUT);
        assertEquals(1, write().length);
    }

    /** Otherwise a copy of the replicas from before the last votes would be accepted after a shutdown. */
    @Test
    void aClosedHostHasRecordedTheLastAgeOfItsReplicas() throws IOException {
        SocketNodes.ALL.forEach(number -> start(number, Role.HOST, nodes.directory(number)));
        running.values().forEach(server -> server.awaitReady(TIMEOUT));
        Path ofReplicas = nodes.directory(2).resolve("groups").resolve(".age");
        writeUntilTheFileChanges(ofReplicas);
        MemberId self = Internals.runtimeOf((PaxosHost<?>) running.get(2))
                .placementNode()
                .runtime()
                .status()
                .self();
        assertEquals(1, write().length);

        running.get(2).close();

        DirectoryAge last = ledgerOf(ofReplicas, self).age();
        assertNotNull(last);
        assertEquals(last, ledgerOf(ageFile(2, Role.HOST), self).lastSeenOf(self));
    }

    private AgeLedger ledgerOf(Path file, MemberId self) throws IOException {
        Path directory = Files.createTempDirectory(home, "ledger");
        Files.copy(file, directory.resolve("age"));
        return new AgeLedger(new FileStorage(directory), self, 1, 1, Assertions::fail);
    }

    private PaxosServer start(int number, Role role, Path directory) {
        NettyTransport transport = nodes.transportBuilder().build();
        PaxosServer server;
        if (role == Role.HOST) {
            server = PaxosHost.<StateMachine>builder(_ -> Entry::command)
                    .cluster("shop")
                    .node(new NodeId(number))
                    .hosts("n1", "n2", "n3")
                    .groups(1)
                    .directory(directory)
                    .formatIfEmpty(true)
                    .transport(transport)
                    .start();
        } else {
            var node = PaxosNode.builder()
                    .cluster("shop")
                    .node(new NodeId(number))
                    .voters("n1", "n2", "n3")
                    .directory(directory)
                    .formatIfEmpty(true)
                    .preferredLeaders(role == Role.LEADER ? "n2" : "n1")
                    .preferredLeaderWait(Duration.ofMillis(100))
                    .transport(transport);
            server = (role == Role.WITNESS && number == 2 ? node.witness(true) : node.stateMachine(Entry::command))
                    .start();
        }
        running.put(number, server);
        return server;
    }

    private byte[] write() {
        PaxosServer server = running.get(3);
        return (server instanceof PaxosHost<?> host ? host.log(1) : (PaxosNode) server)
                .submitAndWait(new byte[1], TIMEOUT);
    }

    private Path ageFile(int number, Role role) {
        return nodes.directory(number).resolve(role == Role.HOST ? "placement/age" : "age");
    }

    private void writeUntilTheFileChanges(Path file) {
        byte[] before = read(file);
        until(file + " changes", () -> write().length == 1 && !Arrays.equals(before, read(file)));
    }

    private static byte[] read(Path file) {
        try {
            return Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
