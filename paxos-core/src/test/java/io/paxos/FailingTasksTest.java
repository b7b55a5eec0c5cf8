// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.HookedMachine.throwing;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.NodeTimings;
import io.paxos.internal.facade.RunningServers;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import java.io.UTFDataFormatException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A failure that the node survives appears in its health and its metrics, until the task succeeds. */
@Tag("slow")
@Timeout(120)
class FailingTasksTest {
    private static <M extends StateMachine> TestCluster<M> start(Supplier<M> machines) {
        return TestCluster.<M>builder(machines)
                .voters(1)
                .configure(HookedMachine::useShortTimeouts)
                .start();
    }

    private static Map<String, Double> failing(PaxosServer server) {
        return server.metrics().all().stream()
                .filter(metric -> metric.name().equals("paxos.tasks.failing") && metric.value() > 0)
                .collect(Collectors.toMap(metric -> metric.tags().get("task"), Metric::value));
    }

    private static void assertReasons(PaxosServer server, String... reasons) {
        eventually(
                "the reasons are " + List.of(reasons),
                () -> server.health().isReady() && server.health().reasons().equals(List.of(reasons)));
        assertTrue(server.metrics().all().stream()
                .anyMatch(metric -> metric.name().equals("paxos.health.reasons") && metric.value() == reasons.length));
    }

    private static CompletableFuture<Long> snapshotAfterCommand(PaxosNode node) {
        node.submitAndWait(new byte[1], TIMEOUT);
        return node.snapshot();
    }

    @Test
    void failedSnapshotIsReportedUntilOneSucceeds() {
        HookedMachine machine = new HookedMachine();
        try (var cluster = start(() -> machine)) {
            PaxosNode node = cluster.leader();
            machine.onWrite = throwing(new UTFDataFormatException("a client's text"));
            assertThrows(CompletionException.class, snapshotAfterCommand(node)::join);
            assertReasons(
                    node, "a snapshot has failed (java.io.UTFDataFormatException): the log grows until one succeeds");
            assertEquals(Map.of("snapshot", 1.0), failing(node));

            machine.onWrite = () -> {};
            snapshotAfterCommand(node).join();
            assertReasons(node);
            assertEquals(Map.of(), failing(node));
        }
    }

    @Test
    void machineWithoutSnapshotsIsReportedOnceOneIsDue() {
        try (var cluster = start(() -> (StateMachine) Entry::command)) {
            assertReasons(cluster.leader());
            assertThrows(CompletionException.class, snapshotAfterCommand(cluster.leader())::join);
            assertEquals(Map.of("snapshot", 1.0), failing(cluster.leader()));
        }
    }

    @Test
    void failedCheckpointIsReportedUntilOneSucceeds() {
        SumStore store = new SumStore();
        try (var cluster = start(() -> store)) {
            store.failing.add("checkpoint");
            assertThrows(CompletionException.class, snapshotAfterCommand(cluster.leader())::join);
            assertEquals(Map.of("checkpoint", 1.0), failing(cluster.leader()));

            store.failing.clear();
            snapshotAfterCommand(cluster.leader()).join();
            assertEquals(Map.of(), failing(cluster.leader()));
        }
    }

    @Test
    void failuresOfDigestReleaseListenerAndObserverAreReported() {
        HookedMachine machine = new HookedMachine();
        machine.onDigest = throwing(new IllegalStateException());
        machine.onRelease = machine.onDigest;
        NodeListener listener = new NodeListener() {
            @Override
            public void ready() {
                throw new IllegalStateException();
            }
        };
        try (var cluster = TestCluster.builder(() -> machine)
                .voters(1)
                .configure(HookedMachine::useShortTimeouts)
                .configure(node -> node.listener(listener).batchCommandsMax(1))
                .start()) {
            PaxosNode node = cluster.leader();
            var _ = RunningServers.of(node).observe(new NodeTimings() {
                @Override
                public void applied(long nanos, int commands) {
                    throw new IllegalStateException();
                }
            });
            snapshotAfterCommand(node).join();
            eventually("all are reported", () -> {
                node.submitAndWait(new byte[1], TIMEOUT);
                return failing(node).keySet().equals(Set.of("digest", "capture_release", "listener", "observer"));
            });

            machine.onDigest = () -> {};
            eventually("the digest has recovered", () -> {
                node.submitAndWait(new byte[1], TIMEOUT);
                return !failing(node).containsKey("digest");
            });
        }
    }

    @Test
    void hostNamesTheGroupsAndCountsThem() {
        try (var cluster = TestHostCluster.builder(group -> new HookedMachine())
                .hosts(1)
                .groups(3)
                .start()) {
            PaxosHost<HookedMachine> host = cluster.host(1);
            List<HostedGroup<HookedMachine>> broken =
                    List.of(host.group(1).orElseThrow(), host.group(3).orElseThrow());
            for (HostedGroup<HookedMachine> group : broken) {
                group.stateMachine().onSnapshot = throwing(new IllegalStateException());
                assertThrows(CompletionException.class, snapshotAfterCommand(group.node())::join);
            }
            assertReasons(
                    host,
                    "groups 1, 3: a snapshot has failed (java.lang.IllegalStateException): the log grows until one"
                            + " succeeds");
            assertEquals(Map.of("snapshot", 2.0), failing(host));
        }
    }
}
