// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import static io.paxos.examples.groupbench.MeasuredSystem.ADDRESS;
import static io.paxos.examples.groupbench.MeasuredSystem.TIMEOUT;

import io.paxos.HostBuilder;
import io.paxos.Metric;
import io.paxos.PaxosHost;
import io.paxos.ReadLevel;
import io.paxos.examples.groupbench.MeasuredSystem.ClusterShape;
import io.paxos.examples.groupbench.MeasuredSystem.MeasuredServer;
import io.paxos.internal.facade.NodeTimings;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.ServerMeters;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/** One host. It has the default settings, except for a short {@code leaderWait}, which spreads the leaders sooner. */
final class PaxosReplicas implements MeasuredServer {
    static final String UNSHARED_PROPERTY = "groupbench.unshared";
    static final String BULK_PROPERTY = "groupbench.bulk";
    static final String DORMANT_PROPERTY = "groupbench.dormant";

    private final LongAdder forces = new LongAdder();
    private final LongAdder slots = new LongAdder();
    private final PaxosHost<PaxosDigestMachine> host;
    private final NettyClientEndpoint endpoint;
    private final Map<String, Metric> gauges = new HashMap<>();

    PaxosReplicas(ClusterShape shape, int server, Path directory) throws IOException {
        HostBuilder<PaxosDigestMachine> builder = PaxosHost.builder(group -> new PaxosDigestMachine())
                .cluster("bench")
                .node("n" + server)
                .hosts("n1", "n2", "n3")
                .groups(shape.groups())
                .directory(directory)
                .formatIfEmpty(true)
                .sharedForce(!Boolean.getBoolean(UNSHARED_PROPERTY))
                .leaderWait(Duration.ofSeconds(2))
                .transport(PaxosSystem.transportOf(shape));
        Duration heartbeat = Duration.ofMillis(shape.heartbeatMillis());
        if (!heartbeat.isZero()) {
            builder.eachReplica(replica ->
                    replica.heartbeat(heartbeat).electionTimeout(heartbeat.multipliedBy(6), heartbeat.multipliedBy(9)));
        }
        if (Boolean.getBoolean(DORMANT_PROPERTY)) {
            builder.dormantAfter(Duration.ofSeconds(20));
        }
        if (Boolean.getBoolean(BULK_PROPERTY)) {
            builder.dormantAtFounding(true);
        }
        host = builder.start();
        endpoint = NettyClientEndpoint.on(ADDRESS, PaxosSystem.clientPort(shape, server))
                .gateways(host.clients())
                .start();
    }

    @Override
    public void awaitReady() throws InterruptedException {
        host.awaitReady(TIMEOUT);
    }

    @Override
    public long spreadLeaders() {
        return host.layout().groups().stream()
                .filter(group ->
                        !group.leader().equals(Optional.of(group.target().get(0))))
                .count();
    }

    @Override
    public long awakeGroups() {
        return gauge("paxos.groups.awake");
    }

    @Override
    public long runningGroups() {
        return gauge("paxos.groups.hosted");
    }

    private long gauge(String name) {
        return (long) gauges.computeIfAbsent(
                        name,
                        absent -> host.metrics().all().stream()
                                .filter(metric -> metric.name().equals(name))
                                .findFirst()
                                .orElseThrow())
                .value();
    }

    @Override
    public void observe() {
        ServerMeters.of(host.metrics()).observe(new NodeTimings() {
            @Override
            public void forced(long nanos, long bytes) {
                forces.increment();
            }

            @Override
            public void chosen(long nanos, int commands) {
                slots.increment();
            }
        });
    }

    @Override
    public Map<String, Long> counters() {
        Map<String, Long> transport =
                RunningServers.of(RunningServers.of(host).placementNode()).transportCounters();
        long elections = host.groups().stream()
                .mapToLong(group -> RunningServers.of(group.node()).counts().elections())
                .sum();
        return Map.of(
                "elections", elections,
                "forces", forces.sum(),
                "slots", slots.sum(),
                "frames", transport.getOrDefault("frames.sent", 0L),
                "bytes", transport.getOrDefault("bytes.sent", 0L));
    }

    @Override
    public CompletableFuture<String> read(int group) {
        return host.group(group)
                .map(replica -> replica.node()
                        .read(
                                ReadLevel.LINEARIZABLE,
                                () -> replica.stateMachine().commands())
                        .thenApply(result -> result.value().toString()))
                .orElseGet(() -> CompletableFuture.failedFuture(new IllegalStateException("the replica does not run")));
    }

    @Override
    public void stop() {
        endpoint.close();
        host.close();
    }
}
