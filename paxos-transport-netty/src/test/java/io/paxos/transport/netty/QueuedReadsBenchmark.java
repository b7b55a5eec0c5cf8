// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** Counts the remote reads that fail while the commands of three nodes wait for 2 s in the apply queue. */
final class QueuedReadsBenchmark {
    private static final Duration APPLY_TIME = Duration.ofMillis(10);
    private static final int WRITES_IN_FLIGHT = 200;
    private static final int READS = 500;
    private static final Duration READ_INTERVAL = Duration.ofMillis(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final class SlowMachine implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            LockSupport.parkNanos(APPLY_TIME.toNanos());
            return new byte[0];
        }

        @Override
        public byte[] query(byte[] query) {
            return new byte[0];
        }
    }

    private QueuedReadsBenchmark() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<NettyClientEndpoint> endpoints = new ArrayList<>();
        try (var cluster = TestCluster.builder(SlowMachine::new)
                .configure(node -> node.heartbeat(Duration.ofMillis(50))
                        .electionTimeout(Duration.ofMillis(300), Duration.ofMillis(450)))
                .start()) {
            PaxosClientBuilder builder = PaxosClient.builder().timeout(TIMEOUT);
            for (PaxosNode node : cluster.nodes()) {
                NettyClientEndpoint endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                        .gateway(node.clients())
                        .start();
                endpoints.add(endpoint);
                builder.address("127.0.0.1", endpoint.localAddress().getPort());
            }
            for (int i = 0; i < WRITES_IN_FLIGHT; i++) {
                writeUntilClosed(cluster.leader());
            }
            try (PaxosClient client = builder.connect()) {
                client.awaitReady(TIMEOUT);
                System.out.println(countFailures(client) + " of " + READS + " reads failed");
            }
        } finally {
            endpoints.forEach(NettyClientEndpoint::close);
        }
    }

    private static void writeUntilClosed(PaxosNode node) {
        var unused = node.submit(new byte[1], TIMEOUT).thenRun(() -> writeUntilClosed(node));
    }

    private static long countFailures(PaxosClient client) throws InterruptedException {
        List<CompletableFuture<Boolean>> failures = new ArrayList<>();
        for (int i = 0; i < READS; i++) {
            failures.add(client.query(ReadLevel.LINEARIZABLE, new byte[1]).handle((answer, error) -> error != null));
            Thread.sleep(READ_INTERVAL.toMillis());
        }
        return failures.stream().filter(CompletableFuture::join).count();
    }
}
