// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.lock;

import io.paxos.NodeBuilder;
import io.paxos.PaxosNode;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.NettyClientEndpointBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** One node of the lock service. It shows everything that an application needs to serve remote clients. */
public record LockServer(PaxosNode node, NettyClientEndpoint endpoint) implements AutoCloseable {

    /**
     * Returns the settings of a node. With an empty directory, it joins the cluster, or helps to create it.
     *
     * @param members the address of each voter for the other members, as {@code host:port}
     */
    public static NodeBuilder nodeOf(String clusterName, NodeId id, Map<NodeId, String> members, Path directory) {
        return nodeOf(clusterName, id, members, directory, NettyTransportBuilder::build);
    }

    /** Returns the builder of a node. {@code newTransport} adds settings such as the secret, and builds. */
    public static NodeBuilder nodeOf(
            String clusterName,
            NodeId id,
            Map<NodeId, String> members,
            Path directory,
            Function<NettyTransportBuilder, NettyTransport> newTransport) {
        List<NodeId> voters = members.keySet().stream().sorted().toList();
        String peers =
                voters.stream().map(voter -> voter + "=" + members.get(voter)).collect(Collectors.joining(","));
        if (!voters.contains(id)) {
            throw new IllegalArgumentException("id: " + id + " is not in " + peers);
        }
        return PaxosNode.builder()
                .cluster(clusterName)
                .node(id)
                .voters(voters)
                .directory(directory)
                .autoJoin(true)
                .transport(newTransport.apply(NettyTransport.builder().peers(peers)))
                .stateMachine(new LockTable());
    }

    /**
     * Starts the node and its client endpoint.
     *
     * @param host an address for clients on loopback
     * @param clientPort the port for clients; 0 picks a free one
     * @throws IOException if the client port cannot be bound
     * @throws io.paxos.NodeStartException if the node cannot start
     */
    public static LockServer start(NodeBuilder settings, String host, int clientPort) throws IOException {
        return start(settings, NettyClientEndpoint.on(host, clientPort));
    }

    /** Starts the node and an endpoint with your settings. Beyond loopback, the endpoint needs a guard. */
    public static LockServer start(NodeBuilder settings, NettyClientEndpointBuilder endpoint) throws IOException {
        PaxosNode node = settings.start();
        try {
            return new LockServer(node, endpoint.gateway(node.clients()).start());
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    public int clientPort() {
        return endpoint.localAddress().getPort();
    }

    /** Closes the endpoint first, so that its clients move to other nodes. */
    @Override
    public void close() {
        endpoint.close();
        node.close();
    }
}
