// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.interfaces;

import io.paxos.PaxosNode;
import io.paxos.examples.interfaces.PairedRounds.Load;
import io.paxos.examples.kv.KvCluster;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Compares the ways to send a raw command with futures on the leader, which have as many commands in flight. */
record CallerCases(Workbench bench) {
    private static final int THREADS = 200;
    private static final int PIPELINE = 16;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    void follower() throws Exception {
        try (var cluster = bench.start(RawNotes::new)) {
            Load floor = bench.writes(Workbench.rawWrite(cluster.leader()));
            bench.rounds.compare("a call on a follower", bench.calls(Workbench.rawWrite(cluster.follower())), floor);
        }
    }

    void threads() throws Exception {
        try (var cluster = bench.start(RawNotes::new)) {
            PaxosNode leader = cluster.leader();
            int callers = bench.limitInFlight(THREADS);
            bench.fill(Workbench.rawWrite(leader));
            Load floor = bench.calls(callers, Workbench.rawWrite(leader));
            Runnable call = () -> leader.submitAndWait(RawNotes.commandOf(bench.notes.next()), TIMEOUT);
            bench.rounds.compare(
                    "blocking calls from threads",
                    PairedRounds.closed(() -> ClosedLoad.ofThreads(Thread.ofPlatform(), callers, call)),
                    floor);
            bench.rounds.compare(
                    "blocking calls from virtual threads",
                    PairedRounds.closed(() -> ClosedLoad.ofThreads(Thread.ofVirtual(), callers, call)),
                    floor);
        }
    }

    void client() throws Exception {
        try (var cluster = bench.start(RawNotes::new);
                var endpoint = NettyClientEndpoint.on("127.0.0.1", 0)
                        .gateway(cluster.leader().clients())
                        .start();
                PaxosClient client = connect(endpoint.localAddress().getPort())) {
            Load floor = bench.writes(Workbench.rawWrite(cluster.leader()));
            bench.rounds.compare("the remote client", bench.calls(Workbench.rawWrite(client)), floor);
        }
    }

    private PaxosClient connect(int port) throws IOException {
        PaxosClientBuilder builder = PaxosClient.builder().address("127.0.0.1", port);
        String secret = bench.secret();
        return (secret == null
                        ? builder
                        : builder.trust(
                                ClusterSecret.parse("the secret", secret).publicPart()))
                .connect();
    }

    /** The servers run in this JVM too, without the secret. {@code redis-benchmark} sends the commands. */
    void redis() throws Exception {
        try (var servers = new KvCluster(Files.createDirectory(bench.newPath()));
                var plain = bench.start(RawNotes::new)) {
            IntStream.range(0, KvCluster.NODES).forEach(node -> servers.embed(node, List.of()));
            IntStream.range(0, KvCluster.NODES).forEach(servers::awaitReady);
            bench.rounds.compare(
                    "SET on the Redis port",
                    new RedisSets(servers.port(servers.awaitLeader())),
                    bench.writes(Workbench.rawWrite(plain.leader())));
        }
    }

    /** The program takes a number of requests, so each round derives that number from the previous rate. */
    private final class RedisSets implements Load {
        private final int port;
        private double perSecond = 100;

        RedisSets(int port) {
            this.port = port;
        }

        @Override
        public double perSecond(Duration length) throws IOException, InterruptedException {
            int pipeline = Math.min(PIPELINE, bench.inFlight);
            long requests = Math.max(bench.inFlight, (long) (perSecond * length.toMillis() / 1_000));
            String command = "redis-benchmark -q -t set -p %d -c %d -P %d -d %d -r %d -n %d"
                    .formatted(
                            port,
                            bench.inFlight / pipeline,
                            pipeline,
                            Math.max(1, bench.commandBytes - NoteSource.KEY_BYTES),
                            bench.notes.keys().size(),
                            requests);
            long begunNanos = System.nanoTime();
            int status = new ProcessBuilder(command.split(" ", -1))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
            if (status != 0) {
                throw new IOException("'" + command + "' has ended with status " + status);
            }
            perSecond = requests * 1e9 / (System.nanoTime() - begunNanos);
            return perSecond;
        }
    }
}
