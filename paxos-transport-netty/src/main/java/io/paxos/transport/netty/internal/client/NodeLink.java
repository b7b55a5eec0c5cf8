// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.internal.node.client.NodeLimits;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.LeaderHint;

/** A client's way to one node of a log: a {@link NodeConnection}, or a {@code ReplicaLink}. Runs on the event loop. */
public interface NodeLink {
    boolean isOpen();

    /** Returns whether the client no longer uses the link. */
    boolean isClosed();

    /** Returns whether the first attempt to connect is still in progress. */
    boolean isInFirstAttempt();

    /** Returns when the link was last open, or else when it was created. */
    long lastOpenMillis();

    /** Returns the node, or {@link NodeId#NONE} before it is known. */
    NodeId node();

    NodeLimits limits();

    LeaderHint reportedLeader();

    /**
     * Returns whether the node supports {@linkplain PaxosClient#watch watches}. The same protocol version introduced
     * {@code ReadLevel.notOlderThan}.
     */
    boolean supportsWatches();

    boolean supportsLog();

    boolean supportsTransactions();

    boolean supportsCommitTime();

    /** Returns whether the node is a new replica of a group. It may lag, so only the log's reader uses it. */
    default boolean isIncoming() {
        return false;
    }

    void send(ClientMessage message);

    /** Records that the node could not serve the session. */
    void onSessionLeft(String reason);

    void onSessionArrived();

    /** Describes the link, and its state or last failure, for an error message. */
    String describe();
}
