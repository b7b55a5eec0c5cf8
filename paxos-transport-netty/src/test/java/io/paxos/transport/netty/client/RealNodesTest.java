// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Outcome;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.StateMachine;
import io.paxos.Watch;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients of real nodes, over real sockets; the nodes talk to each other in this process. */
@Tag("slow")
@Timeout(120)
class RealNodesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final byte[] ONE = {1};

    private final TestCluster<Sum> cluster = TestCluster.builder(Sum::new).build();
    private final Map<Integer, NettyClientEndpoint> endpoints = new TreeMap<>();
    private final List<Integer> ports = new ArrayList<>();

    /** Sums the first bytes of its commands. */
    private static final class Sum implements StateMachine {
        private long sum;

        @Override
        public byte[] apply(Entry entry) {
            sum += entry.command()[0];
            return query(entry.command());
        }

        @Override
        public byte[] query(byte[] query) {
            return ByteBuffer.allocate(Long.BYTES).putLong(sum).array();
        }
    }

    @BeforeEach
    void found() throws IOException {
        for (int number = 1; number <= 3; number++) {
            ports.add(0);
            start(number);
        }
        cluster.startAll();
    }

    private void start(int number) throws IOException {
        PaxosNode node = cluster.start(number);
        NettyClientEndpoint endpoint = NettyClientEndpoint.on("127.0.0.1", ports.get(number - 1))
                .gateway(node.clients())
                .start();
        endpoints.put(number, endpoint);
        ports.set(number - 1, endpoint.localAddress().getPort());
    }

    private void stop(int number) {
        endpoints.remove(number).close();
        cluster.stop(cluster.node(number));
    }

    @AfterEach
    void close() {
        endpoints.values().forEach(NettyClientEndpoint::close);
        cluster.close();
    }

    private PaxosClient client() {
        PaxosClientBuilder builder = PaxosClient.builder().cluster("test");
        ports.forEach(port -> builder.address("127.0.0.1", port));
        return builder.connect();
    }

    private static long sum(Outcome outcome) {
        Outcome.Done done = assertInstanceOf(Outcome.Done.class, outcome, () -> String.valueOf(outcome));
        return ByteBuffer.wrap(done.result()).getLong();
    }

    @Test
    void forKeyUsesTheOnlyLogAndGroupIsRefused() throws Exception {
        try (PaxosClient client = client()) {
            List<CompletableFuture<Outcome>> futures = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                futures.add((i % 3 == 1 ? client : client.forKey("key" + i)).execute(ONE, TIMEOUT));
            }
            for (int i = 0; i < futures.size(); i++) {
                assertEquals(i + 1, sum(futures.get(i).join()));
            }
            assertEquals(
                    new Outcome.Refused(
                            Outcome.Reason.INVALID, "group 1 does not exist, because this cluster has one log"),
                    client.log(1).executeAndWait(ONE, TIMEOUT));
        }
    }

    @Test
    void pipelinedCommandsAreAppliedOnceInOrder() throws Exception {
        try (PaxosClient client = client()) {
            List<CompletableFuture<Outcome>> futures = new ArrayList<>();
            for (int i = 0; i < 3_000; i++) {
                futures.add(client.execute(ONE, TIMEOUT));
            }
            for (int i = 0; i < futures.size(); i++) {
                assertEquals(i + 1, sum(futures.get(i).get(60, TimeUnit.SECONDS)));
            }
        }
    }

    @Test
    void nodeRestartsNeitherLoseNorRepeatCommands() throws Exception {
        try (PaxosClient client = client();
                PaxosClient another = client()) {
            List<CompletableFuture<Outcome>> futures = new ArrayList<>();
            for (int round = 0; round < 6; round++) {
                for (int i = 0; i < 200; i++) {
                    futures.add(client.execute(ONE, TIMEOUT));
                    futures.add(another.execute(ONE, TIMEOUT));
                }
                assertTrue(sum(futures.get(round * 400 + 50).get(60, TimeUnit.SECONDS)) > 0);
                int stopped = 1 + round % 3;
                stop(stopped);
                futures.add(client.execute(ONE, TIMEOUT));
                futures.add(another.execute(ONE, TIMEOUT));
                assertTrue(sum(client.executeAndWait(new byte[1], TIMEOUT)) > 0);
                start(stopped);
                cluster.node(stopped).awaitReady(TIMEOUT);
            }
            long last = 0;
            for (CompletableFuture<Outcome> future : futures) {
                last = Math.max(last, sum(future.get(60, TimeUnit.SECONDS)));
            }
            assertEquals(futures.size(), last);
            assertEquals(futures.size(), sum(client.executeAndWait(new byte[1], TIMEOUT)));
        }
    }

    @Test
    void everyLevelOfReadSeesWhatItPromisesOnAnyNode() throws Exception {
        try (PaxosClient writer = client();
                PaxosClient reader = client()) {
            for (int i = 1; i <= 200; i++) {
                Outcome.Done done = assertInstanceOf(Outcome.Done.class, writer.executeAndWait(ONE, TIMEOUT));
                assertEquals(i, read(reader, ReadLevel.LINEARIZABLE));
                assertEquals(i, read(reader, ReadLevel.LEASED));
                assertEquals(i, read(reader, ReadLevel.atLeast(done.position())));
                assertTrue(read(reader, ReadLevel.notOlderThan(TIMEOUT)) <= i);
                assertTrue(read(reader, ReadLevel.LOCAL) <= i);
            }
        }
    }

    @Test
    void watchLeavesALeaderThatIsCutOff() throws Exception {
        BlockingQueue<Long> sums = new LinkedBlockingQueue<>();
        try (PaxosClient client = client();
                Watch watch = client.watch(
                        ONE, result -> sums.add(ByteBuffer.wrap(result.value()).getLong()))) {
            assertEquals(0, sums.take());
            assertEquals(sum(client.executeAndWait(ONE, TIMEOUT)), sums.take());
            NodeId leader = client.leader().orElse(new NodeId(1));
            cluster.isolate(cluster.node(leader.number()));
            assertEquals(sum(client.executeAndWait(ONE, TIMEOUT)), sums.take());
            assertFalse(watch.ended().isDone());
            cluster.heal();
        }
    }

    private static long read(PaxosClient client, ReadLevel level) throws InterruptedException {
        return ByteBuffer.wrap(client.queryAndWait(level, new byte[0], TIMEOUT).value())
                .getLong();
    }
}
