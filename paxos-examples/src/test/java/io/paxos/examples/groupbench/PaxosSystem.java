// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import io.paxos.Outcome;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** This library, through its public API. */
final class PaxosSystem implements MeasuredSystem {
    static final String SECRET_PROPERTY = "groups.secret";

    public static void main(String[] arguments) {
        new WorkerCommands(new PaxosSystem()).serve();
    }

    static String peersOf(ClusterShape shape) {
        return IntStream.rangeClosed(1, SERVERS)
                .mapToObj(peer -> "n" + peer + "=" + ADDRESS + ":" + (shape.basePort() + peer))
                .collect(Collectors.joining(","));
    }

    static int clientPort(ClusterShape shape, int server) {
        return shape.basePort() + 10 + server;
    }

    @Override
    public MeasuredServer start(ClusterShape shape, int server, Path directory) throws IOException {
        return new PaxosReplicas(shape, server, directory);
    }

    @Override
    public MeasuredClient connect(ClusterShape shape) {
        return connect(
                shape,
                client -> IntStream.rangeClosed(1, shape.groups())
                        .mapToObj(client::log)
                        .toList());
    }

    static NettyTransport transportOf(ClusterShape shape) {
        NettyTransportBuilder transport = NettyTransport.builder().peers(peersOf(shape));
        Optional.ofNullable(System.getProperty(SECRET_PROPERTY)).ifPresent(transport::secret);
        return transport.build();
    }

    /** @param viewsOf returns the client of each group */
    static MeasuredClient connect(ClusterShape shape, Function<PaxosClient, List<PaxosClient>> viewsOf) {
        PaxosClientBuilder builder = PaxosClient.builder();
        for (int server = 1; server <= SERVERS; server++) {
            builder.address(ADDRESS, clientPort(shape, server));
        }
        PaxosClient client = builder.connect();
        client.awaitReady(TIMEOUT);
        List<PaxosClient> views = viewsOf.apply(client);
        return new MeasuredClient() {
            @Override
            public void write(int group, byte[] command, Consumer<WriteResult> onResult) {
                var _ = views.get(group - 1)
                        .execute(command, TIMEOUT)
                        .thenAccept(outcome -> onResult.accept(resultOf(outcome)));
            }

            @Override
            public void close() {
                client.close();
            }
        };
    }

    static WriteResult resultOf(Outcome outcome) {
        if (outcome instanceof Outcome.Done) {
            return WriteResult.DONE;
        }
        if (outcome instanceof Outcome.Refused) {
            return WriteResult.REFUSED;
        }
        System.err.println(outcome);
        return WriteResult.UNKNOWN;
    }
}
