// SPDX-License-Identifier: Apache-2.0
package io.paxos.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.HostLayout;
import io.paxos.PaxosHost;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.typed.Codec;
import io.paxos.typed.Sums;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

@Tag("slow")
class TestHostClusterTest {

    private static void assertFails(String beginning, Executable call) {
        String message = assertThrows(AssertionError.class, call).getMessage();
        assertTrue(message.startsWith(beginning), message);
    }

    @Test
    void theStatesSurviveEveryKindOfChange() {
        Path directory;
        try (var cluster = TestHostCluster.of(3, 2, group -> Sums.machine())) {
            directory = cluster.directory(1);
            Sums.CODECS.on(cluster.replica(1).node()).submit(1L).join();
            PaxosHost<?> first = cluster.hostOf(cluster.leader(1));
            cluster.isolate(first);
            assertNotEquals(first, cluster.hostOf(cluster.leader(1)));
            Sums.CODECS.on(cluster.leader(1).node()).submit(2L).join();
            cluster.heal();

            cluster.restart(cluster.host(1));
            assertEquals(
                    1,
                    DetailedStatus.of(RunningServers.of(cluster.wipe(cluster.host(2)))
                                    .placementNode()
                                    .status())
                            .boot());
            PaxosHost<?> added = cluster.add();
            cluster.remove(cluster.host(1));
            cluster.kill(cluster.hostOf(cluster.leader(1)));

            assertEquals(
                    "[n2, n3, n4]",
                    added.layout().group(1).orElseThrow().voters().toString());
            cluster.awaitEqualState();
            assertEquals(
                    List.of(3L, 0L, 3L, 0L),
                    cluster.hosts().stream()
                            .flatMap(host -> host.groups().stream())
                            .map(replica -> replica.stateMachine().state())
                            .toList());
        }
        assertTrue(Files.notExists(directory.getParent()));
    }

    @Test
    void aRestartedReplicaIsComparedAndAFailedOneIsReported() {
        try (var cluster = TestHostCluster.of(3, 1, group -> Sums.machine())) {
            cluster.restart(
                    cluster.host(3),
                    group -> ValueMachine.of(
                            Sums.CODECS, 7L, Codec.LONG, (sum, amount) -> new Transition<>(sum, amount)));
            assertFails("group 1: the states differ", cluster::awaitEqualState);

            cluster.restart(cluster.host(3), group -> {
                throw new IllegalStateException("planted");
            });
            assertFails("n3 or one of its replicas has failed", cluster::awaitEqualState);
        }
    }

    @Test
    void startAllStartsAddedHostsAndOmitsRemovedOnes() {
        try (var cluster = TestHostCluster.of(1, 1, group -> Sums.machine())) {
            Sums.CODECS.on(cluster.replica(1).node()).submit(1L).join();
            cluster.add();
            cluster.remove(cluster.host(1));
            cluster.kill(cluster.host(2));

            cluster.startAll();

            assertEquals(List.of(cluster.host(2)), cluster.hosts());
            assertEquals(
                    3L, Sums.CODECS.on(cluster.replica(1).node()).submit(2L).join());
        }
    }

    @Test
    void aDrainedHostKeepsRunningAndAnAddedOneHasItsZone() {
        try (var cluster = TestHostCluster.of(1, 1, group -> Sums.machine())) {
            PaxosHost<?> added = cluster.add("b");
            cluster.drain(cluster.host(1));

            cluster.startAll();

            assertEquals(2, cluster.hosts().size());
            assertEquals(
                    List.of("b"),
                    added.layout().hosts().stream().map(HostLayout::zone).toList());
            assertEquals(added, cluster.hostOf(cluster.leader(1)));
        }
    }

    @Test
    void theStartFailsIfTheFactoryFailsForOneGroup() {
        var fromZero = List.of(Sums.machine(), Sums.machine());
        assertFails(
                "n1 or one of its replicas has failed",
                () -> TestHostCluster.of(1, 2, fromZero::get).close());
    }

    @Test
    void aClosedClusterStartsNoHost() {
        var cluster = TestHostCluster.builder(group -> Sums.machine()).build();
        cluster.close();
        cluster.close();
        assertThrows(IllegalStateException.class, () -> cluster.start(1).close());
        assertTrue(Files.notExists(cluster.directory(1).getParent()));
    }

    @Test
    void anAssertionInAViewReachesTheTestAndStopsNoReplica() {
        try (var cluster = TestHostCluster.of(1, 1, group -> Sums.machine())) {
            assertFails(
                    "planted",
                    () -> cluster.awaitEqualState(machine -> {
                        throw new AssertionError("planted");
                    }));
            cluster.awaitEqualState();
        }
    }

    @Test
    void mistakesAreNamed() {
        List<PaxosHost<?>> starts = new ArrayList<>();
        try (var cluster = TestHostCluster.builder(group -> Sums.machine())
                .timeout(Duration.ofMillis(50))
                .onStart(starts::add)
                .build()) {
            assertEquals(List.of(cluster.start(1)), starts);
            assertThrows(IllegalStateException.class, () -> cluster.start(1));
            assertThrows(IllegalArgumentException.class, () -> cluster.host(2));
            assertThrows(IllegalArgumentException.class, () -> cluster.replica(0));
            assertThrows(IllegalArgumentException.class, () -> cluster.leader(0));
            assertFails("not within 50 ms: group 1 has a leader\nn1: ", () -> cluster.leader(1));
        }
        try (var cluster = TestHostCluster.of(1, 1, group -> Sums.machine())) {
            assertFails("cannot move group 1: ", () -> cluster.move(1, 9));
        }
    }
}
