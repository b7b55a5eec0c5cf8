// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.internal.facade.ReleaseQuery;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import org.jspecify.annotations.Nullable;

/**
 * The part of a connection that serves one node. A connection to a host has one for each joined group. It marks all
 * answers with its group, so no answer can reach another one. Runs on the event loop.
 */
final class NodeChannel {
    /** An update of a group above 0, in the {@link UpdateQueue}. */
    record GroupUpdate(NodeChannel channel, Object update) {}

    final EndpointConnection connection;
    final int group;
    final ServedNode node;

    /** Null in a cluster with one log. */
    final @Nullable TransactionGate transactions;

    private boolean isClosed;

    /** @param group 0 in a cluster with one log */
    NodeChannel(EndpointConnection connection, int group, ServedNode node, @Nullable TransactionGate transactions) {
        this.transactions = transactions;
        this.connection = connection;
        this.group = group;
        this.node = node;
    }

    /** Returns whether other groups use the same connection, which therefore must not wait for this node. */
    boolean isShared() {
        return group != 0;
    }

    SessionGateway gateway() {
        return node.gateway;
    }

    EndpointLogin login() {
        return connection.login();
    }

    /** Like {@link #denialOf}. A query that can raise the agreed release stands for a command. */
    @Nullable
    String denialOfQuery(String request, byte[] query) {
        return ReleaseQuery.demandIn(query) > 0
                ? denialOf("a command", ClientRight.WRITE)
                : denialOf(request, ClientRight.READ);
    }

    /** Returns why the client may not make a request to this node, or null if it may. */
    @Nullable
    String denialOf(String request, ClientRight needed) {
        return login().denialOf(group, request, needed);
    }

    boolean isServing() {
        return !isClosed && connection.isServing();
    }

    void close() {
        isClosed = true;
    }

    /** Queues an update for the client. Any thread may call this. */
    void enqueue(Object update) {
        connection.enqueue(isShared() ? new GroupUpdate(this, update) : update);
    }

    /** See {@link EndpointConnection#sendNow}. */
    void sendNow(ClientMessage message, Runnable onSent) {
        connection.sendNow(group, message, onSent);
    }
}
