// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import io.paxos.HostBuilder;
import io.paxos.NodeBuilder;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.admin.AdminServerBuilder;
import io.paxos.transport.netty.client.NettyClientEndpointBuilder;
import io.paxos.transport.netty.client.PaxosClientBuilder;

/**
 * A bean that adjusts the builders, after the {@code paxos.*} properties were applied. Several such beans run in the
 * order of their {@code @Order}. An exception stops the start.
 *
 * <p>The node does not exist yet. If a callback needs it later, inject an {@code ObjectProvider<PaxosNode>}.
 */
public interface PaxosCustomizer {

    /** Adjusts the node. On a host, it adjusts each replica, as {@code HostBuilder.eachReplica} does. */
    default void node(NodeBuilder node) {}

    /** Adjusts the host, if {@code paxos.groups} is set. */
    default void host(HostBuilder<?> host) {}

    /** Adjusts the transport between the members. */
    default void transport(NettyTransportBuilder transport) {}

    /** Adjusts the admin port, if {@code paxos.admin-port} is set. */
    default void admin(AdminServerBuilder admin) {}

    /** Adjusts the port for remote clients, if {@code paxos.client-port} is set. */
    default void endpoint(NettyClientEndpointBuilder endpoint) {}

    /** Adjusts the remote client, if {@code paxos.remote.addresses} is set. */
    default void client(PaxosClientBuilder client) {}
}
