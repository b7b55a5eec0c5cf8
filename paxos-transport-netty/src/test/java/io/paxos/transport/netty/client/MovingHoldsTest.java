// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.transport.netty.client.SocketHosts.TIMEOUT;
import static io.paxos.transport.netty.client.SocketHosts.answer;
import static io.paxos.transport.netty.client.SocketHosts.increment;
import static io.paxos.transport.netty.client.SocketHosts.nodes;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.GroupHolds;
import io.paxos.LogReader;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.report.LayoutReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A group with one voter moves from n1 to n2, and waits for the hold of a reader that is not connected. */
@Tag("slow")
@Timeout(120)
class MovingHoldsTest {
    private SocketHosts hosts;

    @BeforeEach
    void beginMove(@TempDir Path root) throws IOException, InterruptedException {
        hosts = new SocketHosts(root, 2, 1, 1).start();
        hosts.cluster.move(1, 1);
        try (PaxosClient client = hosts.connect(1)) {
            increment(client.log(1));
            client.log(1).reader().hold("audit", Position.FIRST).join();
        }
        until("the hold is reported", () -> !holds().reported().isEmpty());
        hosts.host(2).moveGroup(1, nodes(2), TIMEOUT).join();
        until(
                "n2 has caught up",
                () -> hosts.host(2)
                        .group(1)
                        .filter(group -> group.node().status().isReady())
                        .isPresent());
        assertEquals(auditOn(1), holds().blocking());
    }

    @AfterEach
    void stop() {
        hosts.close();
    }

    private GroupHolds holds() {
        return LayoutReport.of(hosts.host(2)).group(1).orElseThrow().holds();
    }

    private static Map<NodeId, List<String>> auditOn(int host) {
        return Map.of(new NodeId(host), List.of("audit"));
    }

    @Test
    void theReturningReaderTakesItsHoldToTheNewReplica() throws InterruptedException {
        PaxosClient group = hosts.connect(1).log(1);
        LogReader reader = group.reader();

        assertEquals(List.of(), reader.hold("audit", Position.FIRST).join().missed());

        hosts.cluster.awaitSettled();
        assertEquals(new GroupHolds(auditOn(2), Map.of(), Map.of()), holds());
        assertEquals(1, reader.readAndWait(Position.FIRST, TIMEOUT).entries().size());
        assertEquals(answer(1, 2), increment(group));
    }

    @Test
    void aReleaseReachesTheNewReplicaAndEndsTheWait() throws InterruptedException {
        assertEquals(
                List.of(),
                hosts.connect(1).log(1).reader().release("audit").join().missed());

        hosts.cluster.awaitSettled();
        assertEquals(new GroupHolds(Map.of(), Map.of(), Map.of()), holds());
    }
}
