// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transport.Transport;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays "Change a setting" of {@code docs/one-log/restarts.md}, for each setting that must be equal. */
@Tag("slow")
final class RollingSettingsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int LARGE_BYTES = 1_500_000;

    /** Longer than each minimum election timeout with leases in this test. */
    private static final long STOPPED_MILLIS = 450;

    @TempDir
    Path home;

    /** One value of a setting, and how the health shows it. */
    record Value(String shown, Consumer<NodeBuilder> setter) {}

    record Change(String setting, Value before, Value after) {
        @Override
        public String toString() {
            return setting;
        }
    }

    private static final class Empty implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            return new byte[0];
        }

        @Override
        public byte[] query(byte[] query) {
            return new byte[0];
        }
    }

    static List<Change> changes() {
        return List.of(
                ofDefault("batchBytesMax", "1048576", "2097152", node -> node.batchBytesMax(2 << 20)),
                ofDefault("leasedReads", "off", "100000", node -> node.leasedReads(100_000)),
                ofDefault("automaticReleaseMax", "0", "1", node -> node.automaticReleaseMax(1)),
                ofDefault(
                        "clockErrorMax", "none", "1000 microseconds", node -> node.clockErrorMax(Duration.ofMillis(1))),
                ofDefault(
                        "onFailedCommand",
                        "the default",
                        "WAIT",
                        node -> node.onFailedCommand(FailedCommand.Policy.WAIT)),
                new Change("electionTimeout", withLeases(300), withLeases(400)));
    }

    private static Change ofDefault(String setting, String before, String after, Consumer<NodeBuilder> setter) {
        return new Change(setting, new Value(before, node -> {}), new Value(after, setter));
    }

    private static Value withLeases(int millis) {
        return new Value(
                "from " + millis + " ms",
                node -> node.leasedReads(100_000).electionTimeout(Duration.ofMillis(millis), Duration.ofSeconds(1)));
    }

    @Test
    void eachEqualSettingOfTheManualIsPlayed() throws Exception {
        Set<String> marked = Files.readAllLines(Path.of("..", "docs", "reference", "configuration.md")).stream()
                .filter(line -> line.startsWith("| `") && line.contains("**Equal**"))
                .map(line -> line.split("`", -1)[1])
                .collect(Collectors.toCollection(TreeSet::new));

        assertTrue(marked.remove("cluster"));
        assertEquals(marked, changes().stream().map(Change::setting).collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void aSettingChangesNodeByNodeAndBack(Change change) throws Exception {
        try (var cluster = TestCluster.builder(Empty::new).directory(home).build()) {
            for (int number = 1; number <= 3; number++) {
                cluster.start(number, change.before.setter);
            }
            roll(cluster, change.setting, change.before, change.after);
            roll(cluster, change.setting, change.after, change.before);
        }
    }

    private static void roll(TestCluster<Empty> cluster, String setting, Value from, Value to) throws Exception {
        List<List<String>> expected = List.of(
                List.of(difference(setting, to.shown + " on [n1], " + from.shown + " on [n2, n3]")),
                List.of(difference(setting, to.shown + " on [n1, n2], " + from.shown + " on [n3]")),
                List.of());
        for (int number = 1; number <= 3; number++) {
            cluster.stop(cluster.node(number));
            Thread.sleep(STOPPED_MILLIS);
            cluster.start(number, to.setter);
            List<String> reasons = expected.get(number - 1);
            for (PaxosNode node : cluster.nodes()) {
                cluster.await(
                        node.node() + " reports " + reasons,
                        () -> differencesIn(node.health()).equals(reasons));
                assertServes(node);
            }
        }
    }

    private static String difference(String setting, String values) {
        return "the setting " + setting + " differs: " + values + "; give all members the same value";
    }

    private static List<String> differencesIn(NodeHealth health) {
        return health.reasons().stream()
                .filter(each -> each.contains(" differs: "))
                .toList();
    }

    private static void assertServes(ReplicatedLog log) throws InterruptedException {
        log.awaitReady(TIMEOUT);
        assertInstanceOf(Outcome.Done.class, log.executeAndWait(new byte[10], TIMEOUT));
        assertEquals(0, log.queryAndWait(ReadLevel.LEASED, new byte[0], TIMEOUT).value().length);
    }

    @Test
    void hostsNameADifferenceOnceForAllGroupsAndThatOfOneGroupSeparately() throws Exception {
        try (var cluster = TestHostCluster.builder(group -> new Empty())
                .groups(2)
                .directory(home)
                .start()) {
            cluster.stop(cluster.host(3));
            cluster.start(
                    3,
                    host -> host.clockErrorMax(Duration.ofMillis(1))
                            .eachReplica((replica, group) ->
                                    replica.batchBytesMax(2 << 20).automaticReleaseMax(group == 2 ? 1 : 0)));
            List<String> expected = List.of(
                    difference("batchBytesMax", "1048576 on [n1, n2], 2097152 on [n3]"),
                    difference("clockErrorMax", "none on [n1, n2], 1000 microseconds on [n3]"),
                    "group 2: " + difference("automaticReleaseMax", "0 on [n1, n2], 1 on [n3]"));
            for (PaxosHost<Empty> host : cluster.hosts()) {
                cluster.await(
                        "the differences", () -> differencesIn(host.health()).equals(expected));
                Outcome large = host.log(1).executeAndWait(new byte[LARGE_BYTES], TIMEOUT);
                assertTrue(large instanceof Outcome.Done || isTooLarge(large), large.toString());
                assertServes(host.log(1));
            }

            cluster.restart(cluster.host(3));

            for (PaxosHost<Empty> host : cluster.hosts()) {
                cluster.await(
                        "no difference", () -> differencesIn(host.health()).isEmpty());
            }
        }
    }

    private static boolean isTooLarge(Outcome outcome) {
        return outcome instanceof Outcome.Refused refused && refused.reason() == Outcome.Reason.TOO_LARGE;
    }

    private TestCluster<Empty> clusterWithASteadyLeader() {
        return TestCluster.builder(Empty::new)
                .directory(home)
                .configure(node -> node.electionTimeout(Duration.ofSeconds(1), Duration.ofMillis(1_100)))
                .start();
    }

    private static PaxosNode raiseLimitOfAFollower(TestCluster<Empty> cluster, Consumer<NodeBuilder> more) {
        PaxosNode old = cluster.followers().get(0);
        cluster.stop(old);
        PaxosNode raised = cluster.start(old.node().number(), more.andThen(node -> node.batchBytesMax(2 << 20)));
        raised.awaitReady(TIMEOUT);
        return raised;
    }

    @Test
    void aCommandAboveTheLimitOfTheLeaderIsRefusedAndTheSessionContinues() throws Exception {
        try (var cluster = clusterWithASteadyLeader()) {
            PaxosNode raised = raiseLimitOfAFollower(cluster, node -> {});
            cluster.await(
                    "the reports",
                    () -> differencesIn(raised.health()).toString().matches(".*\\[n., n.].*"));

            Outcome large = raised.executeAndWait(new byte[LARGE_BYTES], TIMEOUT);

            assertTrue(isTooLarge(large), large.toString());
            assertTrue(large.toString()
                    .contains("batchBytesMax of the leader " + cluster.leader().node()));
            assertServes(raised);
        }
    }

    @Test
    void theLeaderTakesALargeCommandOfAMemberThatLacksItsReport() throws Exception {
        try (var cluster = clusterWithASteadyLeader()) {
            PaxosNode raised = raiseLimitOfAFollower(cluster, RollingSettingsTest::loseReportsOfSettings);

            assertInstanceOf(Outcome.Done.class, raised.executeAndWait(new byte[LARGE_BYTES], TIMEOUT));
            assertServes(raised);
        }
    }

    private static void loseReportsOfSettings(NodeBuilder node) {
        Transport transport = node.transport;
        InvocationHandler calls = (proxy, method, arguments) -> {
            if (method.getName().equals("start")) {
                var receiver = (Transport.Receiver) arguments[1];
                arguments[1] = (Transport.Receiver) frame -> {
                    if (!(((MessageFrame) frame).message() instanceof Message.Settings)) {
                        receiver.receive(frame);
                    }
                };
            }
            return method.invoke(transport, arguments);
        };
        node.transport((Transport)
                Proxy.newProxyInstance(Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, calls));
    }
}
