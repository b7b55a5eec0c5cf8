// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.DiskStatus;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.driver.command.SubmittedCommand;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three nodes in one process transfer leadership without loss when a disk hangs or fills, or the leader closes. */
@Timeout(120)
class HandOverTest {

    private final HangingDisks cluster;

    HandOverTest() throws IOException {
        cluster = new HangingDisks(3);
    }

    private final BlockingQueue<CommandOutcome> outcomes = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    private void applied(NodeRuntime node, String command) throws InterruptedException {
        assertNull(node.commands()
                .submit(new SubmittedCommand(command.getBytes(StandardCharsets.UTF_8), 60_000, 0, outcomes::add)));
        assertInstanceOf(CommandOutcome.Applied.class, outcomes.poll(30, TimeUnit.SECONDS));
    }

    private static DiskStatus disk(HangingDisks.Node node) {
        return node.runtime().status().disk();
    }

    @Test
    void leaderWithAHangingDiskResignsAndLaterRecovers() throws Exception {
        cluster.start();
        HangingDisks.Node sick = cluster.leader();
        HangingDisks.Node other = cluster.anyBut(sick);
        applied(other.runtime(), "before");

        sick.hang();
        applied(other.runtime(), "while the leader's own vote waits");
        eventually("another leads", () -> cluster.leadsAnother(sick));
        applied(sick.runtime(), "from the sick node");
        assertFalse(disk(sick).fitToLead());
        assertTrue(disk(sick).reasons().get(0).startsWith("disk slow: oldest write "), disk(sick)::toString);
        eventually("its listener is notified", () -> sick.disks().size() == 1);

        sick.goOn();
        eventually("its disk is healthy again", () -> disk(sick).equals(DiskStatus.HEALTHY));
        eventually("its listener is notified", () -> sick.disks().size() == 2);
        assertEquals(DiskStatus.HEALTHY, sick.disks().get(1));
        applied(sick.runtime(), "after");
        eventually(
                "everyone applied all",
                () -> cluster.nodes().stream()
                        .allMatch(node -> node.commands().equals(other.commands())
                                && other.commands().size() == 4));
    }

    /** A member that may not vote writes nothing, so it must poll for free space. */
    @Test
    void leadershipLeavesANodeWhoseDiskIsFullAndItVotesAgainOnceThereIsSpace() throws Exception {
        cluster.start();
        HangingDisks.Node full = cluster.leader();
        HangingDisks.Node other = cluster.anyBut(full);
        full.fill();
        applied(other.runtime(), "meets the full disk");
        eventually("another leads", () -> cluster.leadsAnother(full));
        assertFalse(disk(full).mayVote());
        assertTrue(disk(full).reasons().get(0).startsWith("disk full: no next segment"), disk(full)::toString);

        full.free();
        eventually("its disk is healthy again", () -> disk(full).equals(DiskStatus.HEALTHY));
        applied(full.runtime(), "after");
        eventually(
                "everyone applied all",
                () -> cluster.nodes().stream()
                        .allMatch(node -> node.commands().equals(List.of("meets the full disk", "after"))));
    }

    @Test
    void closingLeaderTransfersLeadership() throws Exception {
        cluster.start();
        HangingDisks.Node closing = cluster.leader();
        eventually(
                "the followers have reported healthy disks",
                () -> closing.runtime().status().replica().knownChosen() > 3);
        Ballot before = closing.runtime().status().replica().leader();
        closing.runtime().close();
        DriverStatus last = closing.runtime().status();
        assertFalse(last.replica().leader().isNone(), "it closed when it had a successor");
        assertTrue(last.replica().leader().isAbove(before));
        // Without a transfer, the followers would have no leader until an election timeout expires.
        applied(cluster.anyBut(closing).runtime(), "after");
        closing.runtime().close();
    }

    @Test
    void closeIsBoundedWithoutASuccessor() throws Exception {
        cluster.start();
        HangingDisks.Node closing = cluster.leader();
        List<HangingDisks.Node> others = new ArrayList<>(cluster.nodes());
        others.remove(closing);
        others.forEach(HangingDisks.Node::hang);
        long began = System.nanoTime();
        closing.runtime().close();
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
        assertTrue(millis < 10_000, "it took " + millis + " ms");
        assertEquals(NodeOutcomes.CLOSED, closing.runtime().stopOutcome());
        others.forEach(HangingDisks.Node::goOn);
    }

    @Test
    void allNodesCanCloseOneAfterAnother() throws Exception {
        cluster.start();
        for (HangingDisks.Node node : cluster.nodes()) {
            node.runtime().close();
            assertEquals(NodeOutcomes.CLOSED, node.runtime().stopOutcome());
        }
        assertEquals(
                new NodeId(1), cluster.nodes().get(0).runtime().status().self().node());
    }
}
