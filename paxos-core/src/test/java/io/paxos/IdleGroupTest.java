// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.model.NodeId;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks groups whose replicas skip ticks. */
@Timeout(120)
class IdleGroupTest {
    @TempDir
    Path root;

    private static List<PaxosNode> replicas(TestHosts hosts) {
        return hosts.all().stream()
                .flatMap(host -> host.group(1).stream())
                .map(HostedGroup::node)
                .toList();
    }

    /** Returns the leader. */
    private static PaxosNode awaitIdle(TestHosts hosts) {
        PaxosNode[] leader = new PaxosNode[1];
        eventually("three idle replicas", () -> {
            List<PaxosNode> idle = replicas(hosts).stream()
                    .filter(node -> node.runtime().isIdle())
                    .toList();
            leader[0] = idle.stream().filter(PaxosNode::isLeader).findAny().orElse(null);
            return idle.size() == 3 && leader[0] != null;
        });
        return leader[0];
    }

    @Test
    void anIdleGroupTakesCommandsAndReplacesASilentLeader() {
        try (TestHosts hosts = new TestHosts(root, 3, 1).startAll()) {
            awaitIdle(hosts);
            assertEquals(1, hosts.increment(1));

            PaxosNode leader = awaitIdle(hosts);
            NodeId silent = leader.runtime().status().self().node();
            for (NodeId other : TestHosts.nodes(1, 2, 3)) {
                if (!other.equals(silent)) {
                    hosts.network.cut(silent, other);
                    hosts.network.cut(other, silent);
                }
            }
            eventually(
                    "another leader",
                    () -> !leader.isLeader() && replicas(hosts).stream().anyMatch(PaxosNode::isLeader));

            hosts.network.healAll();
            awaitIdle(hosts);
            assertEquals(2, hosts.increment(1));
        }
    }
}
