// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.NodeTimings;
import io.paxos.internal.facade.RunningServers;
import io.paxos.micrometer.PaxosMetrics;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.management.Attribute;
import javax.management.AttributeNotFoundException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class NodeMetricsTest {

    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();

    private static TestCluster<HookedMachine> startSingleNode() {
        return TestCluster.builder(HookedMachine::new)
                .voters(1)
                .configure(HookedMachine::useShortTimeouts)
                .start();
    }

    private double gauge(String name) {
        return registry.get(name).tags("cluster", "test", "node", "n1").gauge().value();
    }

    @Test
    void aRestartedNodeReplacesTheMetersOfItsPredecessor() {
        try (var cluster = startSingleNode()) {
            PaxosMetrics first = new PaxosMetrics(cluster.node(1));
            first.bindTo(registry);
            cluster.stop(cluster.node(1));
            assertEquals(List.of(0.0, 0.0), List.of(gauge("paxos.live"), gauge("paxos.leader")));

            cluster.start(1).awaitReady(TIMEOUT);
            PaxosMetrics second = new PaxosMetrics(cluster.node(1));
            second.bindTo(registry);
            first.close();
            cluster.node(1).submitAndWait(new byte[1], TIMEOUT);
            assertEquals(1, gauge("paxos.live"));
            eventually(
                    "a commit is timed",
                    () -> registry.get("paxos.commit").timer().count() > 0);

            second.close();
            assertEquals(List.of(), registry.getMeters());
        }
    }

    @Test
    void theListIsBuiltAgainOnlyAfterAChange() {
        try (var cluster = startSingleNode()) {
            ServerMetrics metrics = cluster.leader().metrics();
            List<Metric> before = metrics.all();
            assertSame(before, metrics.all());
            new PaxosMetrics(cluster.leader()).bindTo(registry);
            cluster.leader().reader().hold("audit", Position.FIRST).join();
            eventually(
                    "the hold has a meter",
                    () -> registry.find("paxos.log.hold.lag").gauge() != null);
            assertEquals(before.size() + 3, metrics.all().size());
        }
    }

    @Test
    void countersSurviveGarbageCollectionOfTheBinder() {
        try (var cluster = startSingleNode()) {
            new PaxosMetrics(cluster.node(1)).bindTo(registry);
            System.gc();
            cluster.node(1).submitAndWait(new byte[1], TIMEOUT);

            eventually(
                    "the command is counted",
                    () -> registry.get("paxos.commands")
                                    .tag("outcome", "done")
                                    .functionCounter()
                                    .count()
                            == 1);
        }
    }

    @Test
    void theMBeanIsReadOnlyAndEndsWithItsNode() throws Exception {
        ObjectName name = new ObjectName("io.paxos:type=Node,cluster=test,node=n1");
        try (var cluster = startSingleNode()) {
            Runnable unregisterFirst = cluster.node(1).registerMBean();
            assertThrows(IllegalStateException.class, cluster.node(1)::registerMBean);
            assertThrows(
                    AttributeNotFoundException.class,
                    () -> server.setAttribute(name, new Attribute("paxos.live", 0.0)));
            cluster.stop(cluster.node(1));
            assertFalse(server.isRegistered(name));

            cluster.start(1).awaitReady(TIMEOUT);
            cluster.node(1).registerMBean();
            unregisterFirst.run();
            assertEquals(1.0, server.getAttribute(name, "paxos.live"));
        }
    }

    @Test
    void aLeaderWhoseCoreHangsIsNotReportedAsLeader() {
        try (var cluster = startSingleNode()) {
            new PaxosMetrics(cluster.node(1)).bindTo(registry);
            eventually("the node leads", () -> gauge("paxos.leader") == 1);
            CompletableFuture<Boolean> resumed = new CompletableFuture<>();
            var _ = RunningServers.of(cluster.node(1)).observe(new NodeTimings() {
                @Override
                public void sampled(NodeCounts counts) {
                    resumed.join();
                }
            });
            try {
                eventually("the gauge falls", () -> gauge("paxos.leader") == 0);
                assertEquals(NodeStatus.Role.FOLLOWER, cluster.node(1).status().role());
                assertEquals(Optional.empty(), cluster.node(1).leader());
            } finally {
                resumed.complete(true);
            }
            eventually("the node leads again", () -> gauge("paxos.leader") == 1);
        }
    }

    @Test
    void aNodeWithWrongResultsShowsThemInItsMetricsAndHealth() {
        try (var cluster = TestCluster.<StateMachine>of(3, RecordingMachine::new)) {
            cluster.node(2).submitAndWait(new byte[1], TIMEOUT);
            PaxosNode wrong = cluster.restart(cluster.node(1), () -> entry -> new byte[] {9});
            new PaxosMetrics(wrong).bindTo(registry);
            eventually(
                    "the majority differs",
                    () -> registry.get("paxos.divergences").functionCounter().count() == 1);
            assertEquals(1, gauge("paxos.diverged"));
            assertTrue(wrong.health().toString().contains("Answers may be wrong"), wrong.health()::toString);
        }
    }

    @Test
    void figuresWorkWithoutTheOtherTimers() {
        try (var cluster = startSingleNode()) {
            PaxosNode node = cluster.node(1);
            Metric latency = node.metrics().figures().get(0);
            node.submitAndWait(new byte[1], TIMEOUT);
            eventually("the command is timed", () -> latency.value() > 0);
        }
    }
}
