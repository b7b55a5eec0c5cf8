// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import io.paxos.examples.bench.load.LoadPlace;
import io.paxos.examples.bench.load.LoadResult;
import io.paxos.examples.bench.load.LoadRun;
import io.paxos.examples.bench.load.LoadSpec;
import io.paxos.examples.bench.load.LoadWatcher;
import io.paxos.examples.bench.load.Operation;
import io.paxos.examples.bench.load.RemoteTarget;
import io.paxos.transport.netty.client.PaxosClient;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Runs loads against a cluster, from a client in this process or from inside a node. Not thread-safe. */
final class LoadSource implements AutoCloseable {

    /** The result and the costs of a load. */
    record Measured(LoadResult result, Costs costs, boolean leaderChanged) {}

    private final Cluster cluster;
    private final LoadPlace place;
    private final @Nullable PaxosClient client;

    LoadSource(Cluster cluster, LoadPlace place) {
        this.cluster = cluster;
        this.place = place;
        this.client = place == LoadPlace.CLIENT ? cluster.connect() : null;
    }

    /** Runs a load to its end. */
    LoadResult run(LoadSpec spec, LoadWatcher watcher) throws IOException, InterruptedException {
        if (client != null) {
            return LoadRun.run(new RemoteTarget(client), spec, watcher);
        }
        int node = place == LoadPlace.LEADER ? cluster.awaitLeader() : cluster.awaitFollower();
        return cluster.node(node).runLoad(spec, watcher);
    }

    /** Runs a load, and also measures its resource usage. */
    Measured measure(LoadSpec spec, String title, Progress progress) throws IOException, InterruptedException {
        int leaderBefore = cluster.awaitLeader();
        Costs.Sample[] samples = new Costs.Sample[2];
        LoadResult result = run(spec, new LoadWatcher() {
            @Override
            public void onMeasurementStart() {
                samples[0] = cluster.sample();
            }

            @Override
            public void onProgress(long operations, long nanos) {
                progress.update(title, operations, nanos);
            }

            @Override
            public void onMeasurementEnd() {
                samples[1] = cluster.sample();
            }
        });
        int leader = cluster.awaitLeader();
        long payload = spec.operation() == Operation.WRITE ? result.operations() * spec.sizeBytes() : 0;
        Costs costs =
                Costs.between(samples[0], samples[1], leader, place == LoadPlace.CLIENT, result.operations(), payload);
        return new Measured(result, costs, leader != leaderBefore);
    }

    /** Returns the total JIT compilation time of the nodes, plus that of this JVM if it runs the client. */
    long compilationMillis() throws IOException, InterruptedException {
        return cluster.compilationMillis() + (place == LoadPlace.CLIENT ? BenchNode.compilationMillis() : 0);
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
    }
}
