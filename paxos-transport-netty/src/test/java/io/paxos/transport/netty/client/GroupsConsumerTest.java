// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.transport.netty.client.SocketHosts.TIMEOUT;
import static io.paxos.transport.netty.client.SocketHosts.bytesOf;
import static io.paxos.transport.netty.client.SocketHosts.numberOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.BackupListener;
import io.paxos.LogReader;
import io.paxos.NoLeaderException;
import io.paxos.NodeClosedException;
import io.paxos.OtherLogException;
import io.paxos.StateMachine;
import io.paxos.consumer.ConsumerPosition;
import io.paxos.consumer.ConsumerStatus;
import io.paxos.consumer.LogConsumer;
import io.paxos.consumer.PageStore;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.GroupGuard;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client lists the groups of real hosts, and consumes them. */
@Tag("slow")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GroupsConsumerTest {
    /** It does not check the previous position, so it would show a duplicate. */
    private static final class StoredNumbers implements PageStore {
        private final Map<Integer, ConsumerPosition> positions = new HashMap<>();
        private final Map<Integer, List<Long>> numbers = new HashMap<>();

        @Override
        public synchronized Optional<ConsumerPosition> position(int group) {
            return Optional.ofNullable(positions.get(group));
        }

        @Override
        public synchronized void store(
                int group, List<Entry> entries, Optional<ConsumerPosition> previous, ConsumerPosition next) {
            positions.put(group, next);
            entries.forEach(entry ->
                    numbers.computeIfAbsent(group, each -> new ArrayList<>()).add(numberOf(entry.command())));
        }

        synchronized boolean equalsAll(Map<Integer, List<Long>> expected) {
            return numbers.equals(expected);
        }
    }

    private final StoredNumbers store = new StoredNumbers();
    private final Map<Integer, List<Long>> written = new HashMap<>();
    private long lastNumber;

    @TempDir
    Path root;

    private void write(PaxosClient client, int... groups) {
        List<CompletableFuture<byte[]>> results = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            for (int group : groups) {
                written.computeIfAbsent(group, each -> new ArrayList<>()).add(++lastNumber);
                results.add(client.log(group).submit(bytesOf(lastNumber)));
            }
        }
        results.forEach(CompletableFuture::join);
    }

    private void assertConsumed(LogConsumer consumer) {
        consumer.caughtUp().join();
        synchronized (store) {
            assertEquals(written, store.numbers);
        }
    }

    private static <T extends Throwable> T failureOf(Class<T> type, CompletableFuture<?> future) {
        return assertInstanceOf(
                type, assertThrows(CompletionException.class, future::join).getCause());
    }

    private static List<Integer> groupsOf(LogConsumer consumer) {
        return consumer.status().stream().map(ConsumerStatus::group).toList();
    }

    @Test
    void eachEntryArrivesOnceDespiteAMoveAKilledHostAndARestartOfTheConsumer() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 4, 2, 3).start()) {
            hosts.cluster.move(1, 1, 2, 3);
            PaxosClient writer = hosts.connect(1);
            try (PaxosClient client = hosts.connect(2);
                    LogConsumer consumer = LogConsumer.ofGroups("audit", client, store)) {
                write(writer, 1, 2);
                assertConsumed(consumer);
                var move = hosts.host(1).moveGroup(1, SocketHosts.nodes(2, 3, 4), TIMEOUT);
                write(writer, 1, 2);
                move.join();
                write(writer, 1, 2);
                hosts.cluster.kill(hosts.host(3));
                hosts.endpoint(3).close();
                write(writer, 1, 2);
                assertConsumed(consumer);
            }
            write(writer, 1, 2);

            try (LogConsumer consumer = LogConsumer.ofGroups("audit", hosts.connect(4), store)) {
                assertConsumed(consumer);
            }
        }
    }

    @Test
    void theConsumerFollowsNewGroupsAndEndsForDeletedOnesAndWithItsClient() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 1, 1, 1).start()) {
            PaxosClient client = hosts.connect(1);
            LogConsumer consumer = LogConsumer.ofGroups("audit", client, store);
            consumer.caughtUp().join();

            hosts.host(1).createGroupIfAbsent(70, TIMEOUT).join();
            write(client, 1, 70);
            hosts.cluster.await("the new group is consumed", () -> store.equalsAll(written));
            assertEquals(List.of(1, 70), groupsOf(consumer));
            hosts.host(1).deleteGroup(70, TIMEOUT).join();
            write(client, 1);

            assertConsumed(consumer);
            assertEquals(List.of(1), groupsOf(consumer));
            client.close();
            failureOf(NodeClosedException.class, consumer.ended());
        }
    }

    @Test
    void aLoginWithSomeGroupsIsRefusedForAllAndCatchesUpWithItsSelection() throws Exception {
        GroupGuard tenants = (login, group) -> group == 2 ? Optional.empty() : Optional.of(ClientRight.ADMIN);
        try (SocketHosts hosts = new SocketHosts(root, 1, 3, 1)
                        .start(endpoint -> endpoint.guard(login -> Optional.of(ClientRight.ADMIN), tenants));
                PaxosClient client = hosts.connect(1, builder -> builder.login("ann", "secret"))) {
            try (LogConsumer consumer = LogConsumer.ofGroups("audit", client, store)) {
                assertRefused("NOPERM user 'ann' has no right in group 2, the log needs admin", consumer.caughtUp());
            }

            try (LogConsumer consumer = LogConsumer.ofGroups("audit", client, group -> group != 2, store)) {
                consumer.caughtUp().join();
                write(client, 1, 3);
                assertConsumed(consumer);
                assertEquals(List.of(1, 3), groupsOf(consumer));
                failureOf(IllegalArgumentException.class, consumer.reached(2, Position.FIRST));
            }
        }
    }

    @Test
    void aRestoredGroupStopsAloneUntilItsNewPositionIsStored() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 1, 2, 1).start();
                PaxosClient client = hosts.connect(1);
                LogConsumer consumer = LogConsumer.ofGroups("audit", client, store)) {
            write(client, 1, 2);
            assertConsumed(consumer);

            hosts.host(1).restoreGroup(1, hosts.replicaDirectory(1, 1), new BackupListener() {}, TIMEOUT);
            hosts.cluster.await("group 1 stops", () -> consumer.status().get(0).isStopped());
            failureOf(OtherLogException.class, consumer.caughtUp());
            write(client, 2);
            hosts.cluster.await("group 2 continues", () -> store.equalsAll(written));

            LogReader restored = client.log(1).reader();
            var start =
                    new ConsumerPosition(restored.logId().join(), restored.end().join());
            store.store(1, List.of(), Optional.empty(), start);
            write(client, 1);
            hosts.cluster.await(
                    "group 1 continues", () -> !consumer.status().get(0).isStopped());
            assertConsumed(consumer);
        }
    }

    @Test
    @Tag("thorough")
    void aThousandGroupsAreConsumedFromTheirFirstStart() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 1, 1_000, 1)) {
            hosts.startHost(1);
            PaxosClient client = hosts.connect(1);
            try (LogConsumer consumer = LogConsumer.ofGroups("audit", client, store)) {
                consumer.caughtUp().join();
                write(
                        client,
                        IntStream.rangeClosed(1, 100).map(each -> each * 10).toArray());
                assertConsumed(consumer);
                write(client, 777);
                hosts.cluster.await("an idle group is consumed", () -> store.equalsAll(written));

                assertEquals(1_000, groupsOf(consumer).size());
            }
        }
    }

    @Test
    void theListHasANewGroupAtOnceAndNeedsAQuorum() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 3, 3, 3).start()) {
            PaxosClient client = hosts.connect(1);
            PaxosClient impatient = hosts.connect(1, builder -> builder.timeout(Duration.ofMillis(500)));
            assertEquals(hosts.host(1).groupOf("ann"), client.groupOf("ann").join());
            assertEquals(List.of(1, 2, 3), client.groupNumbers().join());

            hosts.host(2).createGroupIfAbsent(1_000_000, TIMEOUT).join();
            assertEquals(List.of(1, 2, 3, 1_000_000), client.groupNumbers().join());

            impatient.awaitReady(TIMEOUT);
            hosts.stop(2);
            hosts.stop(3);
            String message =
                    failureOf(NoLeaderException.class, impatient.groupNumbers()).getMessage();
            assertTrue(message.contains("group 0 did not confirm the groups in time"), message);
            assertEquals(hosts.host(1).groupOf("bob"), client.groupOf("bob").join());

            CompletableFuture<List<Integer>> open = client.groupNumbers();
            client.close();
            failureOf(NodeClosedException.class, open);
            failureOf(NodeClosedException.class, client.groupOf("ann"));
        }
    }

    @Test
    void aClusterWithoutKeysHasNoGroupOfAKeyAndNoSingleLog() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 1, 0, 1).start()) {
            PaxosClient client = hosts.connect(1, builder -> builder.inFlightReadsMax(1));

            assertEquals(List.of(), client.groupNumbers().join());
            assertRefused("no group of this cluster owns keys; call group", client.groupOf("ann"));
            assertRefused(
                    "this cluster has groups; call forKey or group",
                    LogConsumer.ofLog("audit", client, store).ended());
        }
    }

    @Test
    void aClusterWithOneLogRefusesQuestionsAboutGroups() throws Exception {
        try (var cluster = TestCluster.builder(() -> StateMachine.NONE)
                        .voters(1)
                        .configure(node -> node.logRetainedBytes(1 << 20))
                        .start();
                NettyClientEndpoint endpoint = NettyClientEndpoint.on(SocketHosts.LOOPBACK, 0)
                        .gateway(cluster.leader().clients())
                        .start();
                PaxosClient client = PaxosClient.builder()
                        .address(SocketHosts.LOOPBACK, endpoint.localAddress().getPort())
                        .timeout(TIMEOUT)
                        .connect()) {
            String text = "this cluster has one log and no groups; use the client itself as the log";

            assertRefused(text, client.groupNumbers());
            assertRefused(text, client.groupOf("ann"));
            assertRefused(text, LogConsumer.ofGroups("audit", client, store).ended());
        }
    }

    private static void assertRefused(String text, CompletableFuture<?> call) {
        RemoteReadException failure = failureOf(RemoteReadException.class, call);
        assertEquals(text, failure.getMessage());
        assertFalse(failure.isTransient());
    }
}
