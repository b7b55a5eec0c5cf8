// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.internal.node.client.NodeLimits;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.client.ClientSettings;
import io.paxos.transport.netty.internal.client.NodeConnection;
import io.paxos.transport.netty.internal.client.NodeLink;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.Join;
import io.paxos.transport.netty.internal.wire.ClientMessage.Joined;
import io.paxos.transport.netty.internal.wire.ClientMessage.LeaderHint;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The link to one replica of a group, over the connection to its host. Runs on the event loop.
 * <pre>
 * WAITING ── pause over, and the host is connected ──▶ GREETING ── Joined ──▶ OPEN
 *
 * any state ── NotHosted, connection lost, or the log was replaced ──▶ WAITING
 * any state ── the host has no replica ──▶ CLOSED ── it has one again ──▶ WAITING
 * </pre>
 */
final class ReplicaLink extends NodeLink {

    private final int group;
    private final HostConnections hosts;

    /** Null unless the link is joining or open. */
    private @Nullable NodeConnection connection;

    private boolean hasFailed;
    private boolean isIncoming;

    ReplicaLink(int group, NodeId node, HostConnections hosts, ClientSettings settings) {
        super(State.CLOSED, node, settings);
        this.group = group;
        this.hosts = hosts;
    }

    /** Sets the replica's role, and begins to use the link if it is closed. */
    void activate(boolean incoming) {
        if (isIncoming && !incoming) {
            nextAttemptMillis = Long.MIN_VALUE; // The failed attempts preceded the replica's start.
            backoff.reset();
        }
        isIncoming = incoming;
        if (state == State.CLOSED) {
            state = State.WAITING;
            hasFailed = false;
            nextAttemptMillis = Long.MIN_VALUE;
        }
    }

    /** Asks the host for the log, if an attempt is due. */
    void join(FoundingId founding, long nowMillis) {
        NodeConnection host = state == State.WAITING && nowMillis >= nextAttemptMillis ? hosts.linkTo(node) : null;
        if (host != null && host.isOpen() && host.node().equals(node)) {
            state = State.GREETING;
            connection = host;
            host.send(group, new Join(founding));
        }
    }

    boolean uses(NodeConnection host) {
        return connection == host;
    }

    void onJoined(Joined joined, NodeLimits ofHost) {
        state = State.OPEN;
        log = joined.founding();
        hasFailed = false;
        leaveReason = null;
        reportedLeader = new LeaderHint(joined.leader(), "", 0);
        limits = new NodeLimits(
                ofHost.commandsMax(),
                ofHost.bytesMax(),
                joined.readsMax(),
                joined.commandBytesMax(),
                ofHost.frameBytesMax());
        backoff.reset();
    }

    void onLeaderReported(LeaderHint leader) {
        reportedLeader = leader;
    }

    /** Joins again after a pause. */
    void onLost(long nowMillis) {
        close(nowMillis);
        state = State.WAITING;
        hasFailed = true;
        nextAttemptMillis = nowMillis + backoff.nextMillis();
    }

    void close(long nowMillis) {
        if (state == State.OPEN) {
            lastOpenMillis = nowMillis;
        }
        state = State.CLOSED;
        connection = null;
    }

    @Override
    public boolean isInFirstAttempt() {
        if (hasFailed || isOpen() || isClosed()) {
            return false;
        }
        NodeConnection host = hosts.linkTo(node);
        return host != null && (host.isOpen() ? host.node().equals(node) : host.isInFirstAttempt());
    }

    @Override
    public boolean isIncoming() {
        return isIncoming;
    }

    @Override
    public void send(ClientMessage message) {
        Objects.requireNonNull(connection).send(group, message);
    }

    @Override
    public String describe() {
        NodeConnection host = hosts.linkTo(node);
        if (host == null) {
            return node + " (it has advertised no address for clients)";
        }
        if (!host.isOpen() || !host.node().equals(node)) {
            return node + " at " + host.describe();
        }
        if (!isOpen()) {
            return node + " (connected, but its replica does not run)";
        }
        return node + " (connected" + (leaveReason == null ? "" : ", but " + leaveReason) + ")";
    }

    @Override
    public String toString() {
        return "group " + group + " on " + node + " " + state;
    }
}
