// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.transport.netty.client.SocketHosts.TIMEOUT;
import static io.paxos.transport.netty.client.SocketHosts.keyIn;
import static io.paxos.transport.netty.client.SocketHosts.keyed;
import static io.paxos.transport.netty.client.SocketHosts.numberOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.GroupLayout;
import io.paxos.LogOrigin;
import io.paxos.LogReader;
import io.paxos.LogTrimmedException;
import io.paxos.PaxosHost;
import io.paxos.consumer.ConsumerPosition;
import io.paxos.consumer.ConsumerStatus;
import io.paxos.consumer.LogConsumer;
import io.paxos.consumer.PageStore;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Consumers read real hosts whose groups split. The replicas retain their logs only for holds. */
@Tag("slow")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SplitConsumerTest {
    private static final String MOVED = keyIn(15_000, 1_000);

    /** Each event must be the successor of its key's previous one. */
    private static final class CountStore implements PageStore {
        private final Map<Integer, ConsumerPosition> positions = new HashMap<>();
        private final Map<String, Long> counts = new HashMap<>();
        private final List<String> problems = new ArrayList<>();
        private volatile int failingGroup = -1;

        @Override
        public synchronized Optional<ConsumerPosition> position(int group) {
            return Optional.ofNullable(positions.get(group));
        }

        @Override
        public synchronized void store(
                int group, List<Entry> entries, Optional<ConsumerPosition> previous, ConsumerPosition next)
                throws IOException {
            if (group == failingGroup) {
                throw new IOException("the test refuses this group");
            }
            positions.put(group, next);
            for (Entry entry : entries) {
                String key = SocketHosts.keyOf(entry.command());
                if (counts.merge(key, 1L, Long::sum) != numberOf(entry.events().get(0)) && problems.isEmpty()) {
                    problems.add(key + " is out of order at " + entry.position() + " of group " + group);
                }
            }
        }

        void assertConsumed(Map<String, Long> expected, LogConsumer consumer) {
            consumer.caughtUp().join();
            synchronized (this) {
                assertEquals(List.of(), problems);
                assertEquals(expected, counts);
            }
        }
    }

    private final CountStore store = new CountStore();

    @TempDir
    Path root;

    private SocketHosts start(int count, int groups) throws IOException {
        return new SocketHosts(root, count, groups, count, replica -> replica.logRetainedBytes(0)).start();
    }

    /** Writes to the key, and lets all replicas trim what no hold covers. Returns the key's count. */
    private static long writeAndTrim(SocketHosts hosts, String key) {
        long count = 0;
        for (int round = 0; round < 3; round++) {
            count = numberOf(hosts.host(1).forKey(key).submitAndWait(keyed(key), TIMEOUT));
            hosts.cluster
                    .hosts()
                    .forEach(host -> host.groups()
                            .forEach(group -> group.node().snapshot().join()));
        }
        return count;
    }

    @Test
    void runningConsumersOfAHostAndOfAClientGetEachEventOnceAndInOrder() throws Exception {
        CountStore onHost = new CountStore();
        try (SocketHosts hosts = start(3, 1);
                LogConsumer remote = LogConsumer.ofGroups("remote", hosts.connect(2), store);
                LogConsumer local = LogConsumer.ofGroups("local", hosts.host(3), onHost)) {
            KeyedLoad load = KeyedLoad.of(hosts.connect(1));
            load.awaitProgress(hosts);

            assertEquals(List.of(2, 3, 4), hosts.host(1).splitUntil(4, TIMEOUT));
            load.awaitProgress(hosts);

            Map<String, Long> written = load.stop();
            store.assertConsumed(written, remote);
            onHost.assertConsumed(written, local);
        }
    }

    @Test
    void aStoppedConsumerKeepsTheLogsOfAChildAndAGrandchildAndReadsThemAfterTheirParents() throws Exception {
        try (SocketHosts hosts = start(1, 2)) {
            PaxosClient client = hosts.connect(1);
            try (LogConsumer consumer = LogConsumer.ofGroups("audit", client, group -> group == 2, store)) {
                consumer.caughtUp().join();
            }
            writeAndTrim(hosts, MOVED);
            assertEquals(3, hosts.host(1).splitGroup(2, TIMEOUT));
            writeAndTrim(hosts, MOVED);
            assertEquals(4, hosts.host(1).splitGroup(3, TIMEOUT));
            assertEquals(5, hosts.host(1).splitGroup(1, TIMEOUT));
            long count = writeAndTrim(hosts, MOVED);
            hosts.stop(1);
            hosts.startHost(1);
            hosts.cluster.awaitSettled();

            store.failingGroup = 2;
            try (LogConsumer consumer = LogConsumer.ofGroups("audit", hosts.connect(1), group -> group != 1, store)) {
                CompletableFuture<Void> grandchild = consumer.reached(4, Position.FIRST);
                assertThrows(TimeoutException.class, () -> grandchild.get(1, TimeUnit.SECONDS));
                assertEquals(Optional.empty(), store.position(3));
                store.failingGroup = -1;

                store.assertConsumed(Map.of(MOVED, count), consumer);
                assertEquals(
                        List.of(2, 3, 4),
                        consumer.status().stream().map(ConsumerStatus::group).toList());
            }
        }
    }

    @Test
    void theMoveAfterASplitWaitsForAStoppedConsumer() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root, 2, 1, 1, replica -> replica.logRetainedBytes(0)).start()) {
            PaxosClient client = hosts.connect(1);
            try (LogConsumer consumer = LogConsumer.ofGroups("audit", client, store)) {
                consumer.caughtUp().join();
            }
            List<NodeId> home = hosts.host(1).layout().group(1).orElseThrow().voters();
            var away = SocketHosts.nodes(3 - home.get(0).number());
            hosts.host(1).moveGroup(1, home, TIMEOUT).join(); // A pinned group and its child are not spread.
            assertEquals(2, hosts.host(1).splitGroup(1, TIMEOUT));
            long count = writeAndTrim(hosts, MOVED);

            var _ = hosts.host(1).moveGroup(2, away, TIMEOUT);

            Supplier<GroupLayout> child = () -> hosts.host(1).layout().group(2).orElseThrow();
            hosts.cluster.await(
                    "the move waits", () -> !child.get().holds().blocking().isEmpty());
            assertEquals(
                    Map.of(home.get(0), List.of("audit")), child.get().holds().blocking());
            try (LogConsumer consumer = LogConsumer.ofGroups("audit", client, store)) {
                store.assertConsumed(Map.of(MOVED, count), consumer);
                hosts.cluster.await(
                        "the move ends", () -> child.get().replicas().equals(away));
                client.forKey(MOVED).submitAndWait(keyed(MOVED), TIMEOUT);
                store.assertConsumed(Map.of(MOVED, count + 1), consumer);
            }
        }
    }

    @Test
    void aGapInTheParentStopsTheChildButAConsumerOfTheChildAloneBeginsAtItsOrigin() throws Exception {
        try (SocketHosts hosts = start(1, 1)) {
            PaxosClient client = hosts.connect(1);
            long before = writeAndTrim(hosts, MOVED);
            assertEquals(2, hosts.host(1).splitGroup(1, TIMEOUT));
            client.forKey(MOVED).submitAndWait(keyed(MOVED), TIMEOUT);

            Optional<LogOrigin> origin = client.log(2).reader().origin().join();
            assertEquals(1, origin.orElseThrow().parent());
            assertEquals(
                    origin.orElseThrow().first(), client.log(2).reader().first().join());
            assertEquals(
                    origin, hosts.cluster.replica(2).node().reader().origin().join());
            assertEquals(Optional.empty(), client.log(1).reader().origin().join());

            try (LogConsumer consumer = LogConsumer.ofGroups("audit", client, store)) {
                Throwable gap = assertThrows(CompletionException.class, consumer.reached(2, Position.FIRST)::join);
                assertInstanceOf(LogTrimmedException.class, gap.getCause());
                assertEquals(Optional.empty(), store.position(2));
            }
            store.counts.put(MOVED, before);
            try (LogConsumer consumer = LogConsumer.ofLog("audit", client.log(2), store)) {
                store.assertConsumed(Map.of(MOVED, before + 1), consumer);
            }
        }
    }

    @Test
    void theOtherVotersServeTheSlotsThatAVoterWithoutAForkHasSkipped() throws Exception {
        try (SocketHosts hosts = start(3, 1)) {
            try (LogConsumer consumer = LogConsumer.ofGroups("audit", hosts.host(1), store)) {
                consumer.caughtUp().join();
            }
            CompletableFuture<Void> fork = new CompletableFuture<>();
            hosts.snapshotGates.add(fork);
            long count;
            try {
                assertEquals(2, hosts.host(1).splitGroup(1, TIMEOUT));
                count = writeAndTrim(hosts, MOVED);
            } finally {
                fork.completeExceptionally(new IOException("the test fails this fork"));
            }
            hosts.cluster.await(
                    "all voters run and hold",
                    () -> hosts.cluster.hosts().stream()
                            .allMatch(host -> host.group(2)
                                    .map(group -> DetailedStatus.of(group.node().status())
                                            .holds())
                                    .equals(Optional.of(List.of("audit")))));
            hosts.cluster.awaitEqualState();

            for (PaxosHost<?> host : hosts.cluster.hosts()) {
                LogReader reader = host.log(2).reader();
                Position first = reader.origin().join().orElseThrow().first();
                assertFalse(reader.readAndWait(first, TIMEOUT).entries().isEmpty());
            }
            try (LogConsumer consumer = LogConsumer.ofGroups("audit", hosts.connect(1), store)) {
                store.assertConsumed(Map.of(MOVED, count), consumer);
            }
        }
    }
}
