// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.EndpointStatus;
import io.paxos.examples.kv.cluster.ClusterRoutes;
import io.paxos.examples.kv.redis.KvLog;
import io.paxos.examples.kv.redis.Saves;
import io.paxos.transport.netty.client.NettyClientEndpointBuilder;
import io.paxos.transport.netty.internal.report.InfoWriter;
import io.paxos.transport.netty.internal.report.ServerHealth;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link KvServer} runs behind its ports: one node, or a host with groups. All methods work before the start.
 */
public interface KvBackend extends AutoCloseable {

    /** Returns the log for all requests that {@link #routes} does not take. */
    KvLog log();

    /** Returns null if the server has one log. */
    @Nullable
    ClusterRoutes routes();

    Saves saves();

    /**
     * Starts the replicas, and begins to serve Redis clients.
     *
     * @param onFailure receives the reason if the server must stop
     */
    Started start(ClientSecurity security, Consumer<String> onFailure);

    /** Connects a started backend to the server's other ports. */
    interface Started {

        NettyClientEndpointBuilder connect(NettyClientEndpointBuilder endpoint);

        /** Adds the problems of a port to the health. */
        void register(EndpointStatus port);

        void attachTo(KvAdmin admin);
    }

    /** Returns the size of all stores together, in bytes. */
    long storeBytes();

    /** Returns the error reply if a store of the group has no space for an encoded command, or else null. */
    byte @Nullable [] storeRefusal(int group, byte[] command);

    /** Returns the size of all session tables together. */
    int sessionCount();

    ServerHealth health();

    /** Completes the section {@code Server} of {@code INFO}, and adds the others. */
    void writeInfo(InfoWriter page, ServerHealth health);

    /** Returns whether it has failed, and a restart would fail again or do harm. */
    boolean needsOperator();

    /** Closes the replicas and the transport, and answers all waiting commands. */
    @Override
    void close();
}
