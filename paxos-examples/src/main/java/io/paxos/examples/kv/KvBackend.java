// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.PaxosServer;
import io.paxos.examples.kv.cluster.ClusterRoutes;
import io.paxos.examples.kv.redis.KvLog;
import io.paxos.examples.kv.redis.Saves;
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
    PaxosServer start(ClientSecurity security, Consumer<String> onFailure);

    /** Returns the size of all stores together, in bytes. */
    long storeBytes();

    /** Returns the error reply if a store of the group has no space for an encoded command, or else null. */
    byte @Nullable [] storeRefusal(int group, byte[] command);

    /** Returns the size of all session tables together. */
    int sessionCount();

    ServerHealth health();

    /** Completes the section {@code Server} of {@code INFO}, and adds the others. */
    void writeInfo(InfoWriter page, ServerHealth health);

    /** Closes the replicas and the transport, and answers all waiting commands. */
    @Override
    void close();
}
