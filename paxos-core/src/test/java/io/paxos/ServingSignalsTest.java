// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.GroupCounters.incrementCommand;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.health.ProblemCode;
import io.paxos.internal.facade.HealthReport;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.node.callback.HeapBudget;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests readiness, the probes and the codes with real nodes and hosts that cannot serve. */
@Tag("slow")
@Timeout(120)
class ServingSignalsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path root;

    /** Has a large snapshot, and throws at each command once it is broken. */
    private static final class Machine implements StateMachine {
        private static final int SNAPSHOT_BYTES = 4 << 20;

        volatile boolean isBroken;
        final CompletableFuture<byte[]> answer = new CompletableFuture<>();

        @Override
        public byte[] query(byte[] query) {
            return answer.join();
        }

        @Override
        public byte[] apply(Entry entry) {
            if (isBroken) {
                throw new IllegalStateException("planted");
            }
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.write(new byte[SNAPSHOT_BYTES]);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            in.readFully(new byte[SNAPSHOT_BYTES]);
        }
    }

    private static Set<ProblemCode> codesOf(PaxosServer server) {
        return HealthReport.of(server.health()).problems().stream()
                .map(Problem::code)
                .collect(Collectors.toSet());
    }

    private static boolean isMetered(PaxosServer server, ProblemCode code) {
        return server.metrics().all().stream()
                .anyMatch(metric -> metric.key().equals("paxos.health.problems." + code.label()) && metric.value() > 0);
    }

    private static List<String> restartObstacles(PaxosServer server) {
        return RunningServers.of(server).probes().restartObstacles().join();
    }

    private static boolean isAdmitted(PaxosServer server) {
        return server.isReady()
                && RunningServers.of(server).probes().admissionObstacles().isEmpty();
    }

    private static String cannotTakeOver(int voter) {
        return "the voter n" + voter + " is connected, but could not take over: see its health";
    }

    /** Node 3 is a voter, and node 4 is a learner. */
    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void aNodeThatReturnsFromAPartitionIsNotReadyWhileItFetchesTheState(int number) {
        try (var cluster = TestCluster.builder(Machine::new)
                .learners(1)
                .directory(root)
                .configure(node -> node.snapshotFetchBytesPerSecond(50_000))
                .start()) {
            PaxosNode absent = cluster.node(number);
            cluster.isolate(absent);
            cluster.await("it has no leader", () -> codesOf(absent).contains(ProblemCode.NO_LEADER));
            for (int round = 0; round < 3; round++) {
                cluster.leader().submitAndWait(incrementCommand(), TIMEOUT);
                cluster.nodes().stream().filter(node -> !node.equals(absent)).forEach(node -> {
                    node.submitAndWait(incrementCommand(), TIMEOUT);
                    node.snapshot().join();
                });
            }

            cluster.heal();
            cluster.await("it fetches the state", () -> {
                assertFalse(absent.isReady());
                return absent.leader().isPresent()
                        && DetailedStatus.of(absent.status()).snapshotProgress().isPresent();
            });

            assertTrue(absent.health().isLive());
            assertTrue(absent.health().reasons().toString().contains("bytes of a snapshot came from"));
            cluster.await("the metric has the code", () -> isMetered(absent, ProblemCode.CATCHING_UP));
            List<String> expected = number == 3 ? List.of(cannotTakeOver(3)) : List.of();
            cluster.await(
                    "n1 reports " + expected,
                    () -> restartObstacles(cluster.node(1)).equals(expected));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLastNodeThatAppliesCommandsIsNotRestartable(boolean hasWitness) {
        try (var cluster = TestCluster.builder(Machine::new)
                .directory(root)
                .configure(node -> node.onFailedCommand(FailedCommand.Policy.WAIT))
                .build()) {
            PaxosNode last = cluster.start(1);
            cluster.start(2);
            cluster.start(3, node -> node.witness(hasWitness));
            cluster.nodes().forEach(node -> node.awaitReady(TIMEOUT));
            cluster.await("n1 is restartable", () -> restartObstacles(last).isEmpty());

            List<PaxosNode> waiting = hasWitness ? List.of(cluster.node(2)) : List.of(cluster.node(2), cluster.node(3));
            waiting.forEach(node -> cluster.machine(node).isBroken = true);
            var _ = last.execute(incrementCommand(), TIMEOUT);
            CounterCalls.awaitFailure(cluster, waiting);
            cluster.await("n1 is ready", last::isReady);

            assertEquals(
                    hasWitness ? List.of(cannotTakeOver(2)) : List.of(cannotTakeOver(2), cannotTakeOver(3)),
                    restartObstacles(last));
            for (PaxosNode node : waiting) {
                assertFalse(node.isLeader() || isAdmitted(node));
                assertTrue(node.health().isLive());
                assertTrue(codesOf(node).contains(ProblemCode.COMMAND_FAILED));
            }
        }
    }

    @Test
    void aVoterThatHangsInAQueryCannotTakeOver() {
        try (var cluster = TestCluster.builder(Machine::new).directory(root).start()) {
            PaxosNode leader = cluster.leader();
            PaxosNode hanging = cluster.followers().get(0);
            leader.submitAndWait(incrementCommand(), TIMEOUT);
            cluster.await("it is restartable", () -> restartObstacles(leader).isEmpty());
            try {
                var _ = CompletableFuture.runAsync(
                        () -> hanging.query(ReadLevel.LINEARIZABLE, new byte[1]).join());
                cluster.await("it hangs", () -> codesOf(hanging).contains(ProblemCode.STALLED));

                assertEquals(List.of(cannotTakeOver(hanging.status().node().number())), restartObstacles(leader));
            } finally {
                cluster.machine(hanging).answer.complete(new byte[0]);
            }
        }
    }

    @Test
    void aNodeIsNotReadyWhileBlockedCallbacksHoldItsShareOfTheHeap() {
        try (var cluster = TestCluster.builder(Machine::new).directory(root).start()) {
            PaxosNode node = cluster.leader();
            cluster.await("it is ready", node::isReady);
            HeapBudget.Account results = Internals.runtimeOf(node).commands().results();

            results.add(2 * HeapBudget.BYTES_MAX);
            cluster.await("it is not ready", () -> !node.isReady()); // The status is reused for a moment.
            assertTrue(codesOf(node).contains(ProblemCode.STALLED));

            results.release(2 * HeapBudget.BYTES_MAX);
            cluster.await("it is ready again", node::isReady);
        }
    }

    private TestHostCluster<Machine> startHosts() {
        return TestHostCluster.builder(group -> new Machine())
                .hosts(3)
                .groups(3)
                .directory(root)
                .configure(host -> host.eachReplica(replica -> replica.onFailedCommand(FailedCommand.Policy.WAIT)))
                .start();
    }

    /** Lets the group fail on these hosts, and waits until all hosts know that. */
    private static void fail(TestHostCluster<Machine> hosts, int group, int... numbers) {
        for (int number : numbers) {
            hosts.await(
                    "the replica runs", () -> hosts.host(number).group(group).isPresent());
            hosts.host(number).group(group).orElseThrow().stateMachine().isBroken = true;
        }
        var _ = hosts.replica(group).node().execute(incrementCommand(), TIMEOUT);
        for (int number : numbers) {
            hosts.await(
                    "all hosts know the failure",
                    () -> hosts.hosts().stream()
                            .allMatch(host -> host.layout()
                                    .failedGroupsOn(new NodeId(number))
                                    .contains(group)));
        }
    }

    private static void awaitAdmitted(TestHostCluster<Machine> hosts, Boolean... expected) {
        hosts.await(
                "all hosts are ready, and admitted: " + List.of(expected),
                () -> hosts.hosts().stream().allMatch(PaxosHost::isReady)
                        && hosts.hosts().stream()
                                .map(ServingSignalsTest::isAdmitted)
                                .toList()
                                .equals(List.of(expected)));
    }

    @Test
    void hostsAreNotAdmittedWhileAnotherOneHasTheLastWorkingReplica() {
        try (var hosts = startHosts()) {
            fail(hosts, 1, 1, 2, 3);
            awaitAdmitted(hosts, true, true, true);

            fail(hosts, 2, 2, 3);
            awaitAdmitted(hosts, true, false, false);
            hosts.await("the metric has the code", () -> isMetered(hosts.host(2), ProblemCode.COMMAND_FAILED));
            assertEquals(
                    "groups 1, 2: the replica on n2 does not serve",
                    restartObstacles(hosts.host(2)).get(0));
        }
    }

    @Test
    void failuresInDifferentGroupsNeverWithdrawAllHosts() {
        try (var hosts = startHosts()) {
            fail(hosts, 1, 1, 2);
            awaitAdmitted(hosts, false, false, true);

            fail(hosts, 2, 2, 3);
            awaitAdmitted(hosts, true, true, true);
        }
    }
}
