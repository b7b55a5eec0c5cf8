// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.internal.facade.RunningServers;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One log of this library, with the default settings. */
final class PaxosLogSystem implements MeasuredSystem {
    public static void main(String[] arguments) {
        new WorkerCommands(new PaxosLogSystem()).serve();
    }

    @Override
    public MeasuredServer start(ClusterShape shape, int server, Path directory) throws IOException {
        var machine = new PaxosDigestMachine();
        PaxosNode node = PaxosNode.builder()
                .cluster("bench")
                .node("n" + server)
                .voters("n1", "n2", "n3")
                .directory(directory)
                .formatIfEmpty(true)
                .transport(PaxosSystem.transportOf(shape))
                .stateMachine(machine)
                .start();
        NettyClientEndpoint endpoint = NettyClientEndpoint.on(ADDRESS, PaxosSystem.clientPort(shape, server))
                .gateway(node.clients())
                .start();
        return new LoneReplica(node, endpoint, machine, "n" + server);
    }

    @Override
    public MeasuredClient connect(ClusterShape shape) {
        return PaxosSystem.connect(shape, List::of);
    }

    private record LoneReplica(PaxosNode node, NettyClientEndpoint endpoint, PaxosDigestMachine machine, String name)
            implements MeasuredServer, MeasuredClient {
        @Override
        public void awaitReady() throws InterruptedException {
            node.awaitReady(TIMEOUT);
        }

        @Override
        public Optional<MeasuredClient> clientIfLeading() {
            return node.leader()
                    .filter(leader -> leader.toString().equals(name))
                    .map(_ -> this);
        }

        @Override
        public void write(int group, byte[] command, Consumer<WriteResult> onResult) {
            var _ = node.execute(command).thenAccept(outcome -> onResult.accept(PaxosSystem.resultOf(outcome)));
        }

        @Override
        public Map<String, Long> counters() {
            return Map.of("elections", RunningServers.of(node).counts().elections());
        }

        @Override
        public CompletableFuture<String> read(int group) {
            return node.read(ReadLevel.LINEARIZABLE, machine::commands)
                    .thenApply(result -> result.value().toString());
        }

        @Override
        public void stop() {
            endpoint.close();
            node.close();
        }
    }
}
