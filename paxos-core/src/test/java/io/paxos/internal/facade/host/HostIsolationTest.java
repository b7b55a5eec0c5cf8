// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.GroupCounters.exhaustCommand;
import static io.paxos.GroupCounters.hangCommand;
import static io.paxos.GroupCounters.increment;
import static io.paxos.GroupCounters.incrementCommand;
import static io.paxos.GroupCounters.replicaDirectory;
import static io.paxos.GroupCounters.throwCommand;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Backup;
import io.paxos.BackupListener;
import io.paxos.GroupCounters;
import io.paxos.GroupCounters.Counter;
import io.paxos.Internals;
import io.paxos.NoLeaderException;
import io.paxos.NodeListener;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.node.CheckedConfiguration;
import io.paxos.internal.facade.node.DetailedStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The application's mistakes affect only their own group, and the health shows whether the host can serve. */
@Tag("slow")
@Timeout(120)
class HostIsolationTest {
    private static final String NO_GROUP = "no group can serve commands on this host";

    @TempDir
    Path root;

    private final GroupCounters counters = new GroupCounters();

    private static String awaitFailure(PaxosHost<?> host, int group, String text) {
        eventually(text, () -> host.failedGroups().getOrDefault(group, "").contains(text));
        return host.failedGroups().get(group);
    }

    @Test
    void usedStateMachineIsRefusedInAnotherGroupAndAfterARestart() {
        try (var hosts = counters.on(root, 1, 1).build()) {
            Counter bean = counters.new Counter();
            String refusal = "must create a new state machine at each call, but returned the instance of"
                    + " io.paxos.GroupCounters$Counter that group 1 in " + hosts.directory(1) + " has used";
            PaxosHost<?> host = hosts.start(1, group -> bean, builder -> {});
            assertEquals(1, increment(hosts, 1));
            host.createGroupIfAbsent(7, TIMEOUT).join();
            awaitFailure(host, 7, refusal);
            hosts.stop(hosts.host(1));

            awaitFailure(hosts.start(1, group -> bean, builder -> {}), 1, refusal);
            assertEquals(1, bean.value);
        }
    }

    @Test
    void allAdjustmentsAndListenersOfAReplicaRun() {
        List<String> events = new CopyOnWriteArrayList<>();
        try (var hosts = counters.on(root, 1, 1).build()) {
            hosts.start(1, builder -> {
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
                builder.eachReplica((replica, group) -> replica.submitTimeout(Duration.ofSeconds(77)));
            });
            CheckedConfiguration settings =
                    RunningServers.of(hosts.replica(1).node()).configuration();
            assertEquals(Duration.ofSeconds(77), settings.submitTimeout());
            eventually("both listeners", () -> events.equals(List.of("first", "second")));
        }
    }

    @Test
    void lackOfMemoryInApplyOrAtTheStartStopsOnlyThatReplica() {
        try (var hosts = counters.on(root, 1, 3).build()) {
            PaxosHost<?> host = hosts.start(
                    1,
                    group -> {
                        if (group == 3) {
                            throw new OutOfMemoryError("planted");
                        }
                        return counters.new Counter();
                    },
                    builder -> {});
            var _ = hosts.replica(1).node().execute(exhaustCommand());
            awaitFailure(host, 3, "the factory of the state machine threw java.lang.OutOfMemoryError");
            awaitFailure(host, 3, "Only if the group has a working majority on other hosts, you may instead move");
            String reason = awaitFailure(host, 1, "Fix the cause and restart n1");
            assertTrue(reason.contains("OutOfMemoryError"), reason);
            assertEquals(1, increment(hosts, 2));
            assertTrue(host.health().isReady());
        }
    }

    @Test
    void groupThatWasApplyingWhenTheHostRanOutOfMemoryStaysStoppedOnce() throws Exception {
        try (var hosts = counters.on(root, 1, 2).build();
                counters) {
            try (PaxosHost<?> host = hosts.start(1)) {
                host.awaitReady(TIMEOUT);
                PaxosNode node = host.group(1).orElseThrow().node();
                var _ = node.execute(hangCommand());
                eventually(
                        "apply is busy", () -> DetailedStatus.of(node.status()).applyStalledMillis() > 100);
                Internals.runtimeOf(host).core.onFailure(new OutOfMemoryError("planted"));
                counters.release.complete(null);
                assertEquals(
                        "the host stopped permanently: java.lang.OutOfMemoryError: planted. Groups [1] were changing"
                                + " their state, so the next start leaves them stopped",
                        host.awaitEnd().reason());
            }
            assertEquals("1\n", Files.readString(hosts.directory(1).resolve("out-of-memory")));

            PaxosHost<?> next = hosts.start(1);
            awaitFailure(next, 1, "when the host last ran out of memory. Fix the cause and restart n1");
            assertEquals(1, increment(hosts, 2));
            hosts.stop(hosts.host(1));
            hosts.start(1);
            assertEquals(2, increment(hosts, 1));
        }
    }

    @Test
    void groupThatStoppedItsHostRunsAgainAfterARestore() throws Exception {
        try (var hosts = counters.on(root, 1, 1).build()) {
            hosts.start(1);
            assertEquals(1, increment(hosts, 1));
            hosts.replica(1).node().snapshot().join();
            Path backup = root.resolve("backup");
            Backup.copy(replicaDirectory(hosts, 1, 1), backup);
            hosts.stop(hosts.host(1));
            Files.writeString(hosts.directory(1).resolve("out-of-memory"), "1\n");
            PaxosHost<?> host = hosts.start(1);
            awaitFailure(host, 1, "when the host last ran out of memory");

            host.restoreGroup(1, backup, new BackupListener() {}, TIMEOUT);

            assertEquals(2, increment(hosts, 1));
        }
    }

    @Test
    void replicaThatStoppedItsHostCanBeReplaced() throws Exception {
        try (var hosts = counters.on(root, 3, 1).start()) {
            Path replica = replicaDirectory(hosts, 3, 1);
            hosts.stop(hosts.host(3));
            Files.writeString(hosts.directory(3).resolve("out-of-memory"), "1\n");
            PaxosHost<?> third = hosts.start(3);
            assertTrue(awaitFailure(third, 1, "ran out of memory").endsWith("Fix the cause and restart n3"));

            Files.move(replica, root.resolve("moved"));
            hosts.host(1).replaceHost(third.node(), TIMEOUT).join();

            eventually("the new replica serves", () -> third.health().isReady());
            assertEquals(Map.of(), third.failedGroups());
        }
    }

    @Test
    void lateInterruptsReachNoJournal() {
        try (var hosts = counters.on(root, 1, 2).build()) {
            PaxosHost<?> host = hosts.start(1);
            Set<Thread> seenByApplication = ConcurrentHashMap.newKeySet();
            for (int i = 0; i < 40; i++) {
                hosts.replica(1)
                        .node()
                        .read(ReadLevel.LINEARIZABLE, () -> seenByApplication.add(Thread.currentThread()))
                        .join();
            }
            PaxosNode other = hosts.replica(2).node();
            for (int i = 0; i < 30; i++) {
                CompletableFuture<?> write = other.submit(incrementCommand());
                while (!write.isDone()) {
                    seenByApplication.forEach(Thread::interrupt);
                }
                write.join();
            }
            assertSame(other, hosts.replica(2).node());
            assertEquals(Map.of(), host.failedGroups());
        }
    }

    @Test
    void startThatIsStillPendingNeverCountsAsStalled() {
        try (var hosts = counters.on(root, 1, 1).build();
                counters) {
            IntFunction<Counter> hanging = group -> {
                counters.release.join();
                return counters.new Counter();
            };
            try (PaxosHost<?> host = hosts.start(1, hanging, builder -> {})) {
                eventually(
                        "the founding",
                        () -> host.layout().groups().stream()
                                .anyMatch(group -> !group.voters().isEmpty()));
                HostReadiness readiness = new HostReadiness(Internals.runtimeOf(host));
                readiness.observe(true, 0);
                readiness.observe(true, 60_000);
                boolean hasLoadedWhilePending = readiness.hasLoaded();
                readiness.observe(false, 120_000);
                counters.release.complete(null);

                assertFalse(hasLoadedWhilePending);
                assertTrue(readiness.hasLoaded());
            }
        }
    }

    @Test
    void hostWhoseReplicasHaveAllFailedIsNotReady() {
        try (var hosts = counters.on(root, 1, 1).build()) {
            PaxosHost<?> host = hosts.start(1);
            host.awaitReady(TIMEOUT);
            var _ = hosts.replica(1).node().execute(throwCommand());
            String reason = awaitFailure(host, 1, "All voters have failed there");
            assertEquals(
                    "live, not ready: " + NO_GROUP + "; " + reason,
                    host.health().toString());
            assertThrows(NoLeaderException.class, () -> host.awaitReady(Duration.ofMillis(20)));
        }
    }

    @Test
    void hostIsReadyWhileOneOfItsGroupsHasAMajority() throws Exception {
        try (var hosts = counters.on(root, 3, 2).start()) {
            for (int number : List.of(2, 3)) {
                Path replica = replicaDirectory(hosts, number, 1);
                hosts.stop(hosts.host(number));
                Files.move(replica, root.resolve("lost" + number));
            }
            PaxosHost<?> first = hosts.host(1);
            eventually("n1 cannot serve", () -> first.health().reasons().contains(NO_GROUP));
            assertFalse(first.health().isReady());
            assertEquals(0, readyMetricOf(first));

            hosts.start(2);
            hosts.start(3);
            eventually(
                    "all are ready",
                    () -> hosts.hosts().stream().allMatch(host -> host.health().isReady()));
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
