// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static io.paxos.TestHosts.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.simulation.check.Counter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The application's mistakes affect only their own group, and the health shows whether the host can serve. */
@Timeout(120)
class HostIsolationTest {
    private static final String NO_GROUP = "no group can serve commands on this host";

    @TempDir
    Path root;

    private static String awaitFailure(PaxosHost<?> host, int group, String text) {
        eventually(text, () -> host.failedGroups().getOrDefault(group, "").contains(text));
        return host.failedGroups().get(group);
    }

    @Test
    void usedStateMachineIsRefusedInAnotherGroupAndAfterARestart() {
        try (TestHosts hosts = new TestHosts(root, 1, 1)) {
            TestHosts.Counter bean = hosts.new Counter();
            String refusal = "must create a new state machine at each call, but returned the instance of"
                    + " io.paxos.TestHosts$Counter that group 1 in " + hosts.directory(1) + " has used";
            PaxosHost<?> host = hosts.start(hosts.builder(1, group -> bean).replicas(1));
            assertEquals(1, hosts.increment(1));
            host.createGroup(7, TIMEOUT).join();
            awaitFailure(host, 7, refusal);
            hosts.stop(1);

            awaitFailure(hosts.start(hosts.builder(1, group -> bean).replicas(1)), 1, refusal);
            assertEquals(1, bean.value);
        }
    }

    @Test
    void allAdjustmentsAndListenersOfAReplicaRun() {
        List<String> events = new CopyOnWriteArrayList<>();
        try (TestHosts hosts = new TestHosts(root, 1, 1)) {
            HostBuilder<TestHosts.Counter> builder = hosts.builder(1).replicas(1);
            for (String name : List.of("first", "second")) {
                NodeListener listener = new NodeListener() {
                    @Override
                    public void ready() {
                        events.add(name);
                        throw new IllegalStateException("planted");
                    }
                };
                builder.eachReplica(replica -> replica.listener(listener).listener(listener));
            }
            hosts.start(builder.eachReplica((replica, group) -> replica.submitTimeout(Duration.ofSeconds(77))));
            NodeConfiguration settings = hosts.replicaOf(1).node().configuration();
            assertEquals(Duration.ofSeconds(77), settings.submitTimeout());
            eventually("both listeners", () -> events.equals(List.of("first", "second")));
        }
    }

    @Test
    void lackOfMemoryInApplyOrAtTheStartStopsOnlyThatReplica() {
        try (TestHosts hosts = new TestHosts(root, 1, 3)) {
            PaxosHost<?> host = hosts.start(hosts.builder(1, group -> {
                        if (group == 3) {
                            throw new OutOfMemoryError("planted");
                        }
                        return hosts.new Counter();
                    })
                    .replicas(1));
            var unused = hosts.replicaOf(1).node().execute(TestHosts.EXHAUST);
            awaitFailure(host, 3, "OutOfMemoryError: planted");
            String reason = awaitFailure(host, 1, "Fix the cause and restart n1");
            assertTrue(reason.contains("OutOfMemoryError"), reason);
            assertEquals(1, hosts.increment(2));
            assertTrue(host.health().isReady());
        }
    }

    @Test
    void groupThatWasApplyingWhenTheHostRanOutOfMemoryStaysStoppedOnce() throws Exception {
        try (TestHosts hosts = new TestHosts(root, 1, 2)) {
            HostRuntime<TestHosts.Counter> runtime =
                    HostRuntime.start(new HostConfiguration<>(hosts.builder(1).replicas(1)));
            try (PaxosHost<?> host = new PaxosHost<>(runtime)) {
                host.awaitReady(TIMEOUT);
                PaxosNode node = host.group(1).orElseThrow().node();
                var unused = node.execute(TestHosts.HANG);
                eventually("apply is busy", () -> node.status().applyStalledMillis() > 100);
                runtime.core.onFailure(new OutOfMemoryError("planted"));
                hosts.release.complete(null);
                assertEquals(
                        "the host stopped permanently: java.lang.OutOfMemoryError: planted. Groups [1] were applying"
                                + " commands, so the next start leaves them stopped",
                        host.awaitEnd().reason());
            }
            assertEquals("1\n", Files.readString(hosts.directory(1).resolve("out-of-memory")));

            PaxosHost<?> next = hosts.start(hosts.builder(1).replicas(1));
            awaitFailure(next, 1, "when the host last ran out of memory. Fix the cause and restart n1");
            assertEquals(1, hosts.increment(2));
            hosts.stop(1);
            hosts.start(hosts.builder(1).replicas(1));
            assertEquals(2, hosts.increment(1));
        }
    }

    @Test
    void groupThatStoppedItsHostRunsAgainAfterARestore() throws Exception {
        try (TestHosts hosts = new TestHosts(root, 1, 1)) {
            hosts.start(hosts.builder(1).replicas(1));
            assertEquals(1, hosts.increment(1));
            hosts.replicaOf(1).node().snapshot().join();
            Path backup = root.resolve("backup");
            Backup.copy(hosts.replicaDirectory(1, 1), backup);
            hosts.stop(1);
            Files.writeString(hosts.directory(1).resolve("out-of-memory"), "1\n");
            PaxosHost<?> host = hosts.start(hosts.builder(1).replicas(1));
            awaitFailure(host, 1, "when the host last ran out of memory");

            host.restoreGroup(1, backup, new BackupListener() {}, TIMEOUT);

            assertEquals(2, hosts.increment(1));
        }
    }

    @Test
    void replicaThatStoppedItsHostCanBeReplaced() throws Exception {
        try (TestHosts hosts = new TestHosts(root, 3, 1).startAll()) {
            Path replica = hosts.replicaDirectory(3, 1);
            hosts.stop(3);
            Files.writeString(hosts.directory(3).resolve("out-of-memory"), "1\n");
            PaxosHost<?> third = hosts.start(hosts.builder(3));
            awaitFailure(third, 1, "away and run host replace n3");

            Files.move(replica, root.resolve("moved"));
            hosts.host(1).replaceHost(third.node(), TIMEOUT).join();

            eventually("the new replica serves", () -> third.health().isReady());
            assertEquals(Map.of(), third.failedGroups());
        }
    }

    @Test
    void lateInterruptsReachNoJournal() {
        try (TestHosts hosts = new TestHosts(root, 1, 2)) {
            PaxosHost<?> host = hosts.start(hosts.builder(1).replicas(1));
            Set<Thread> seenByApplication = ConcurrentHashMap.newKeySet();
            for (int i = 0; i < 40; i++) {
                hosts.replicaOf(1)
                        .node()
                        .read(ReadLevel.LINEARIZABLE, () -> seenByApplication.add(Thread.currentThread()))
                        .join();
            }
            PaxosNode other = hosts.replicaOf(2).node();
            for (int i = 0; i < 30; i++) {
                CompletableFuture<?> write = other.submit(TestHosts.INCREMENT);
                while (!write.isDone()) {
                    seenByApplication.forEach(Thread::interrupt);
                }
                write.join();
            }
            assertSame(other, hosts.replicaOf(2).node());
            assertEquals(Map.of(), host.failedGroups());
        }
    }

    @Test
    void startThatIsStillPendingNeverCountsAsStalled() {
        try (TestHosts hosts = new TestHosts(root, 1, 1)) {
            HostBuilder<TestHosts.Counter> builder = hosts.builder(1, group -> {
                hosts.release.join();
                return hosts.new Counter();
            });
            HostRuntime<TestHosts.Counter> runtime = HostRuntime.start(new HostConfiguration<>(builder.replicas(1)));
            try (PaxosHost<?> host = new PaxosHost<>(runtime)) {
                eventually("the founding", () -> host.layout().groups().stream()
                        .anyMatch(group -> !group.voters().isEmpty()));
                HostReadiness readiness = new HostReadiness(runtime);
                readiness.observe(true, 0);
                readiness.observe(true, 60_000);
                boolean hasLoadedWhilePending = readiness.hasLoaded();
                readiness.observe(false, 120_000);
                hosts.release.complete(null);

                assertFalse(hasLoadedWhilePending);
                assertTrue(readiness.hasLoaded());
            }
        }
    }

    @Test
    void hostWhoseReplicasHaveAllFailedIsNotReady() {
        try (TestHosts hosts = new TestHosts(root, 1, 1)) {
            PaxosHost<?> host = hosts.start(hosts.builder(1).replicas(1));
            host.awaitReady(TIMEOUT);
            var unused = hosts.replicaOf(1).node().execute(TestHosts.THROW);
            String reason = awaitFailure(host, 1, "planted");
            assertEquals(
                    "live, not ready: " + NO_GROUP + "; " + reason,
                    host.health().toString());
            assertThrows(NoLeaderException.class, () -> host.awaitReady(Duration.ofMillis(20)));
        }
    }

    @Test
    void hostIsReadyWhileOneOfItsGroupsHasAMajority() throws Exception {
        try (TestHosts hosts = new TestHosts(root, 3, 2).startAll()) {
            for (int number : List.of(2, 3)) {
                Path replica = hosts.replicaDirectory(number, 1);
                hosts.stop(number);
                Files.move(replica, root.resolve("lost" + number));
            }
            PaxosHost<?> first = hosts.host(1);
            eventually("n1 cannot serve", () -> first.health().reasons().contains(NO_GROUP));
            assertFalse(first.health().isReady());
            assertEquals(0, readyMetricOf(first));

            hosts.start(hosts.builder(2));
            hosts.start(hosts.builder(3));
            eventually("all are ready", () -> hosts.all().stream()
                    .allMatch(host -> host.health().isReady()));
            assertTrue(hosts.host(2)
                    .health()
                    .reasons()
                    .contains("group 1: n2 has lost its vote with its directory; run host replace n2"));
        }
    }

    private static double readyMetricOf(PaxosHost<?> host) {
        return host.metrics().all().stream()
                .filter(metric -> metric.name().equals("paxos.ready"))
                .findFirst()
                .orElseThrow()
                .value();
    }
}
