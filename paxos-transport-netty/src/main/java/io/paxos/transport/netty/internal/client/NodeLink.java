// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.internal.node.client.NodeLimits;
import io.paxos.internal.node.client.RetryBackoff;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.LeaderHint;
import org.jspecify.annotations.Nullable;

/** A client's way to one node of a log: a {@link NodeConnection}, or a {@code ReplicaLink}. Runs on the event loop. */
public abstract class NodeLink {

    /** The comments of the subclasses show the transitions. */
    protected enum State {
        WAITING,
        CONNECTING,
        GREETING,
        OPEN,
        CLOSED
    }

    protected final RetryBackoff backoff;
    protected State state;
    protected NodeId node;
    protected FoundingId log = FoundingId.NONE;
    protected NodeLimits limits = NodeLimits.NONE;
    protected LeaderHint reportedLeader = LeaderHint.NONE;
    protected long nextAttemptMillis = Long.MIN_VALUE;
    protected long lastOpenMillis;

    /** Why the client moved its session away from this node, or null if it has not. */
    protected @Nullable String leaveReason;

    protected NodeLink(State state, NodeId node, ClientSettings settings) {
        this.state = state;
        this.node = node;
        this.backoff = settings.newReconnectBackoff();
        this.lastOpenMillis = settings.nowMillis();
    }

    public boolean isOpen() {
        return state == State.OPEN;
    }

    /** Returns whether the client no longer uses the link. */
    public boolean isClosed() {
        return state == State.CLOSED;
    }

    /** Returns whether the first attempt to connect is still in progress. */
    public abstract boolean isInFirstAttempt();

    /** Returns when the link was last open, or else when it was created. */
    public long lastOpenMillis() {
        return lastOpenMillis;
    }

    /** Returns the log that the node had when the link opened, or {@link FoundingId#NONE}. */
    FoundingId log() {
        return log;
    }

    /** Returns the node, or {@link NodeId#NONE} before it is known. */
    public NodeId node() {
        return node;
    }

    public NodeLimits limits() {
        return limits;
    }

    public LeaderHint reportedLeader() {
        return reportedLeader;
    }

    /** Returns whether the link leads to a log. A connection to a host has only the logs of its groups. */
    boolean hasLog() {
        return true;
    }

    /** Returns whether the node is a new replica of a group. It may lag, so only the log's reader uses it. */
    public boolean isIncoming() {
        return false;
    }

    public abstract void send(ClientMessage message);

    /**
     * Records that the node could not serve the session. If its host name has several IP addresses, a connection then
     * reconnects, because another address may lead to another node.
     */
    void onSessionLeft(String reason) {
        leaveReason = reason;
    }

    void onSessionArrived() {
        leaveReason = null;
    }

    /** Describes the link, and its state or last failure, for an error message. */
    public abstract String describe();
}
