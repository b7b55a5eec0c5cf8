// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.lock;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.NodeBuilder;
import io.paxos.PaxosNode;
import io.paxos.examples.cli.ClusterOption;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import java.io.IOException;
import java.nio.file.Path;

/** One node of the lock service. It shows everything that an application needs to serve remote clients. */
record LockServer(PaxosNode node, NettyClientEndpoint endpoint) implements AutoCloseable {

    static final String CLUSTER_NAME_DEFAULT = "paxos-lock";

    /** Returns the settings of a node. Its directory is formatted if it is empty or absent. */
    static NodeBuilder nodeOf(String clusterName, NodeId id, ClusterOption cluster, Path directory) {
        checkArgument(cluster.addresses().containsKey(id), "id: " + id + " is not in " + cluster);
        return PaxosNode.builder()
                .cluster(clusterName)
                .node(id)
                .voters(cluster.voters())
                .directory(directory)
                .formatIfEmpty(true)
                .transport(NettyTransport.builder().peers(cluster.toString()).build())
                .stateMachine(new LockTable());
    }

    /**
     * Starts the node and its client endpoint.
     *
     * @param host the address for clients
     * @param clientPort the port for clients; 0 picks a free one
     * @throws IOException if the client port cannot be bound
     * @throws io.paxos.NodeStartException if the node cannot start
     */
    static LockServer start(NodeBuilder settings, String host, int clientPort) throws IOException {
        PaxosNode node = settings.start();
        try {
            return new LockServer(
                    node,
                    NettyClientEndpoint.on(host, clientPort)
                            .gateway(node.clients())
                            .start());
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    int clientPort() {
        return endpoint.localAddress().getPort();
    }

    /** Closes the endpoint first, so that its clients move to other nodes. */
    @Override
    public void close() {
        endpoint.close();
        node.close();
    }
}
