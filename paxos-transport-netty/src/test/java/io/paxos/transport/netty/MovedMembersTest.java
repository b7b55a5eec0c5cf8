// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.MemberStatus;
import io.paxos.PaxosNode;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes that move before any membership change. Only a node's own entry in its peer list is updated. */
@Timeout(120)
class MovedMembersTest {
    private static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final List<NodeId> VOTERS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

    private final Map<NodeId, Integer> firstPorts = new TreeMap<>();
    private final Map<NodeId, String> addresses = new TreeMap<>();
    private final Map<NodeId, PaxosNode> nodes = new TreeMap<>();

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        nodes.values().forEach(PaxosNode::close);
    }

    @Test
    void allVotersMoveOneByOneAndStayConnected() {
        VOTERS.forEach(id -> firstPorts.put(id, Ports.free()));
        firstPorts.forEach(this::start);
        nodes.values().forEach(node -> node.awaitReady(TIMEOUT));
        for (NodeId id : VOTERS) {
            until(id + " has stored the addresses", () -> hasStoredOthers(id));
            nodes.get(id).close();
            start(id, Ports.free());
            until(
                    "all nodes reach and list the current addresses",
                    () -> nodes.values().stream().allMatch(node -> addresses.equals(reachedBy(node))));
        }
        nodes.get(VOTERS.get(0)).close();
        PaxosNode last = nodes.get(VOTERS.get(2));
        assertArrayEquals(new byte[] {7}, last.submitAndWait(new byte[] {7}, TIMEOUT));
        assertEquals(1, last.status().membership().version());
    }

    private static Map<NodeId, String> reachedBy(PaxosNode node) {
        Map<NodeId, String> reached = new TreeMap<>();
        node.status().membership().members().stream()
                .filter(MemberStatus::reachable)
                .forEach(member -> reached.put(member.node(), member.address().orElse("")));
        return reached;
    }

    private boolean hasStoredOthers(NodeId id) {
        Path file = directory.resolve(id.toString()).resolve("addresses");
        try {
            String content = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
            return VOTERS.stream().allMatch(other -> other.equals(id) || content.contains(addresses.get(other)));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void start(NodeId id, int port) {
        NettyTransportBuilder transport = NettyTransport.builder();
        firstPorts.forEach((peer, first) -> transport.peer(peer, HOST, peer.equals(id) ? port : first));
        addresses.put(id, HOST + ":" + port);
        nodes.put(
                id,
                PaxosNode.builder()
                        .cluster("moving")
                        .node(id)
                        .voters(VOTERS)
                        .directory(directory.resolve(id.toString()))
                        .formatIfEmpty(true)
                        .transport(transport.build())
                        .stateMachine(Entry::command)
                        .start());
    }
}
