// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import io.paxos.PaxosNode;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.ClientLogin;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Three members with tables, each with a port for clients. The logins are {@code writer} and {@code reader}. */
final class ServedTables implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    final TestCluster<TableMachine> cluster;
    private final Map<PaxosNode, NettyClientEndpoint> endpoints = new LinkedHashMap<>();
    private final List<PaxosClient> clients = new ArrayList<>();

    ServedTables(Supplier<TableMachine> machines) throws IOException {
        cluster = TestCluster.<TableMachine>builder(machines)
                .voters(3)
                .timeout(TIMEOUT)
                .build()
                .startAll();
        for (PaxosNode node : cluster.nodes()) {
            endpoints.put(
                    node,
                    NettyClientEndpoint.on("127.0.0.1", 0)
                            .gateway(node.clients())
                            .guard(ServedTables::rightOf)
                            .start());
        }
    }

    private static Optional<ClientRight> rightOf(ClientLogin login) {
        return Optional.ofNullable(
                Map.of("writer", ClientRight.WRITE, "reader", ClientRight.READ).get(login.user()));
    }

    PaxosClient connect(String user) {
        return connect(PaxosClient.builder().login(user, "password").timeout(TIMEOUT));
    }

    PaxosClient connect(PaxosClientBuilder builder) {
        endpoints
                .values()
                .forEach(
                        each -> builder.address("127.0.0.1", each.localAddress().getPort()));
        clients.add(builder.connect());
        return clients.getLast();
    }

    Tables ofMember(PaxosNode node) {
        return cluster.machine(node).tables().withTimeout(TIMEOUT);
    }

    void kill(PaxosNode node) {
        cluster.kill(node);
        endpoints.remove(node).close();
    }

    @Override
    public void close() {
        clients.forEach(PaxosClient::close);
        endpoints.values().forEach(NettyClientEndpoint::close);
        cluster.close();
    }
}
