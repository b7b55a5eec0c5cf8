// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static io.paxos.GroupCounters.increment;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.GroupCounters.Counter;
import io.paxos.testing.TestHostCluster;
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

    private final GroupCounters counters = new GroupCounters();

    private static List<PaxosNode> replicas(TestHostCluster<Counter> hosts) {
        return hosts.hosts().stream()
                .flatMap(host -> host.group(1).stream())
                .map(HostedGroup::node)
                .toList();
    }

    /** Returns the leader. */
    private static PaxosNode awaitIdle(TestHostCluster<Counter> hosts) {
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
        try (var hosts = counters.on(root, 3, 1).start()) {
            awaitIdle(hosts);
            assertEquals(1, increment(hosts, 1));

            PaxosNode leader = awaitIdle(hosts);
            hosts.isolate(hosts.host(leader.configuration().node().number()));
            eventually(
                    "another leader",
                    () -> !leader.isLeader() && replicas(hosts).stream().anyMatch(PaxosNode::isLeader));

            hosts.heal();
            awaitIdle(hosts);
            assertEquals(2, increment(hosts, 1));
        }
    }
}
