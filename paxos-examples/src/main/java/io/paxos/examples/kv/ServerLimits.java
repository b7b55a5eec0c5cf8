// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.kv.cluster.ClusterRoutes;
import io.paxos.examples.kv.node.OnceSessions;
import io.paxos.examples.kv.redis.KvListener;
import io.paxos.examples.kv.redis.Refusals.Limit;
import io.paxos.examples.kv.store.StoreBound;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.internal.guard.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Reports the limits of a server to monitoring. The node's own health and metrics miss them, because the server refuses
 * a request before the node sees it. A server at a limit stays ready, so that clients can still read and delete.
 */
record ServerLimits(KvBackend backend, StoreBound storeBound, KvListener listener) {

    /** Maximum number of connections to the port for {@code PaxosClient}. */
    static final int ENDPOINT_CONNECTIONS_MAX = 1_024;

    /** Returns a health reason for each limit that is currently reached. */
    List<String> reasons() {
        List<String> reasons = new ArrayList<>();
        if (storeBound.isReachedBy(backend.storeBytes())) {
            reasons.add(Limit.STORE.explanation);
        }
        if (backend.sessionCount() >= OnceSessions.SESSIONS_MAX) {
            reasons.add(Limit.ONCE_NAMES.explanation);
        }
        if (listener.connections() >= listener.connectionsMax()) {
            reasons.add(Limit.CONNECTIONS.explanation);
        }
        ClusterRoutes routes = backend.routes();
        if (routes != null) {
            reasons.addAll(routes.problems());
        }
        return reasons;
    }

    /** Publishes the metrics of the Redis port. */
    void publishTo(KvAdmin admin) {
        for (Limit limit : Limit.values()) {
            admin.counter(
                    "paxos.refusals",
                    "Requests and connections that the Redis port refused at a limit",
                    () -> listener.refusals().count(limit),
                    "limit",
                    limit.name().toLowerCase(Locale.ROOT));
        }
        MemoryBudget memory = listener.memory();
        PortMetrics port = new PortMetrics(admin, listener.address().getPort());
        port.publishConnections(listener::connections, listener.connectionsMax());
        port.publishMemory(memory::bytes, memory.bytesMax(), memory::closedClients);
    }

    /** Publishes the metrics of the port for {@code PaxosClient}. */
    static void publishTo(KvAdmin admin, NettyClientEndpoint endpoint) {
        PortMetrics port = new PortMetrics(admin, endpoint.localAddress().getPort());
        port.publishConnections(endpoint::connections, ENDPOINT_CONNECTIONS_MAX);
        port.publishMemory(endpoint::bufferBytes, endpoint.bufferBytesMax(), endpoint::clientsClosedForMemory);
    }

    private record PortMetrics(KvAdmin admin, int port) {
        void publishConnections(Supplier<Number> count, int countMax) {
            admin.gauge("paxos.clients", "Connected clients", count, tag());
            admin.gauge("paxos.clients.limit", "Maximum number of clients", () -> countMax, tag());
        }

        void publishMemory(Supplier<Number> bytes, long bytesMax, LongSupplier closedClients) {
            admin.gauge("paxos.clients.bytes", "Bytes that the server holds for its clients", bytes, tag());
            admin.gauge("paxos.clients.limit.bytes", "Memory budget for the clients", () -> bytesMax, tag());
            admin.counter("paxos.clients.closed", "Clients closed for lack of memory", closedClients, tag());
        }

        private String[] tag() {
            return new String[] {"port", Integer.toString(port)};
        }
    }
}
