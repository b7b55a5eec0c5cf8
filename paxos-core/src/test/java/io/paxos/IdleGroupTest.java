// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static io.paxos.GroupCounters.increment;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.GroupCounters.Counter;
import io.paxos.model.Position;
import io.paxos.testing.TestHostCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks groups whose replicas sleep. */
@Tag("slow")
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
                    .filter(node -> Internals.runtimeOf(node).isIdle())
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
            hosts.isolate(hosts.host(leader.node().number()));
            eventually(
                    "another leader",
                    () -> !leader.isLeader() && replicas(hosts).stream().anyMatch(PaxosNode::isLeader));

            hosts.heal();
            awaitIdle(hosts);
            assertEquals(2, increment(hosts, 1));
        }
    }

    @Test
    void anOnlyVoterSleepsWithALeaderTaskAndAWaitingReader() throws InterruptedException {
        try (var hosts = counters.on(root, 1, 1).start()) {
            PaxosNode node = replicas(hosts).get(0);
            var leadership = new CompletableFuture<Leadership>();
            var _ = node.whileLeading(period -> {
                leadership.complete(period);
                return () -> {};
            });
            assertEquals(1, increment(hosts, 1));
            Position end = node.reader().end().join();
            assertEquals(
                    List.of(),
                    node.reader().readAndWait(end, Duration.ofMillis(300)).entries());
            CompletableFuture<LogPage> next = node.reader().read(end, Duration.ofSeconds(60));
            eventually("the sleep", Internals.runtimeOf(node)::isIdle);
            assertTrue(leadership.join().isActive());
            assertEquals(List.of(), node.health().reasons());

            assertEquals(2, increment(hosts, 1));
            assertEquals(1, next.join().entries().size());
        }
    }
}
