// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.protocol.ReplicaStatus.Role;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Three nodes whose transports report that a round trip may take two seconds. */
class CongestionTest {
    private static final Duration DELAY = Duration.ofSeconds(2);

    private final TurnedCluster cluster = new TurnedCluster(3);
    private final TurnedNode leader = cluster.settle();
    private final List<TurnedNode> followers = cluster.followers();
    private final List<Message> lost = new ArrayList<>();

    CongestionTest() {
        Map<NodeId, Duration> delays = Map.of(new NodeId(1), DELAY, new NodeId(2), DELAY, new NodeId(3), DELAY);
        leader.congested = delays;
        followers.forEach(follower -> follower.congested = delays);
        cluster.run(100);
    }

    @Test
    void silenceIsExcusedOnlyForTheReportedDelay() {
        cluster.lost = sent -> lost.add(sent.frame().message());
        cluster.run(1_900);
        assertEquals(Role.LEADING, leader.driver.status().replica().role());
        assertEquals(0, count(Message.Canvass.class));
        cluster.run(600);
        assertNotEquals(Role.LEADING, leader.driver.status().replica().role());
        assertTrue(count(Message.Canvass.class) > 0);
    }

    @Test
    void congestionToAnotherMemberDoesNotExcuseTheLeader() {
        followers.get(0).congested = Map.of(followers.get(1).self.node(), DELAY);
        cluster.lost = sent -> lost.add(sent.frame().message());
        cluster.run(500);
        assertTrue(count(Message.Canvass.class) > 0);
    }

    @Test
    void aCanvassWaitsForItsAnswersAndIsThenRepeated() {
        cluster.lost = sent -> lost.add(sent.frame().message());
        cluster.run(3_900);
        assertEquals(6, count(Message.Canvass.class));
        cluster.run(1_100);
        assertEquals(12, count(Message.Canvass.class));
    }

    @Test
    void aLargeCommandIsForwardedAgainOnlyAfterTheDelay() {
        cluster.lost = sent -> sent.frame().message() instanceof Message.Forward forward && lost.add(forward);
        followers.get(0).submit("x".repeat(2_000), 60_000);
        cluster.run(1_900);
        assertEquals(1, lost.size());
        cluster.run(2_000);
        assertEquals(2, lost.size());
    }

    private long count(Class<? extends Message> kind) {
        return lost.stream().filter(kind::isInstance).count();
    }
}
