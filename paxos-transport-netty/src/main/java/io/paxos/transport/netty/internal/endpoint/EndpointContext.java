// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.LogReader;
import io.paxos.internal.base.ClassPreloader;
import io.paxos.internal.facade.GroupGateways;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.session.SessionTable;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.guard.MemoryBudget;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import io.paxos.transport.netty.internal.guard.UnidentifiedConnections;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.LeaderHint;
import io.paxos.transport.netty.internal.wire.ClientMessage.Welcome;
import io.paxos.transport.netty.internal.wire.FramePacker;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The state that all connections of an endpoint share. Thread-safe. */
public final class EndpointContext {

    /** The node, or group 0 of the host. */
    public final SessionGateway gateway;

    public final EndpointLimits limits;
    private final Map<NodeId, Address> addresses;
    final RateLimitedLog warnings;
    public final MemoryBudget memory;
    private final boolean logReads;
    private final ServedNode node;
    private final @Nullable ServedHost host;

    /** The guard, or null if the endpoint serves every client. */
    public final @Nullable EndpointGuard guard;

    final UnidentifiedConnections unidentified;
    private final Set<EndpointConnection> admittedConnections = ConcurrentHashMap.newKeySet();

    /** The size of the results in the {@link UpdateQueue}s of all connections. */
    final AtomicLong queuedResultBytes = new AtomicLong();

    private final AtomicBoolean closed = new AtomicBoolean();

    private volatile @Nullable CommandFilter filter;

    private volatile @Nullable String plainRefusal;

    /** Guarded by this. All logs of the endpoint share it. */
    private @Nullable PageBudget pages;

    /**
     * Creates the state of an endpoint.
     *
     * @param gateway the node, or the host's {@link GroupGateways#placement}
     * @param host null in a cluster with one log
     * @param addresses where clients reach each node; used if the replicated log has no such address for the node
     * @param logReads whether clients may read the log
     * @param guard null to serve every client
     */
    public EndpointContext(
            SessionGateway gateway,
            @Nullable GroupGateways host,
            EndpointLimits limits,
            Map<NodeId, Address> addresses,
            RateLimitedLog warnings,
            boolean logReads,
            @Nullable EndpointGuard guard) {
        // A follower serves its first commands when the sessions of the lost leader move to it.
        ClassPreloader.load(
                ClientMessage.class,
                EndpointSessions.class,
                EndpointSession.class,
                EndpointWatches.class,
                EndpointOutcomes.class,
                NodeChannel.class,
                ResponsePacker.class);
        this.guard = guard;
        this.gateway = gateway;
        this.limits = limits;
        this.addresses = addresses;
        this.warnings = warnings;
        this.memory = new MemoryBudget(limits.bufferBytesMax());
        this.unidentified = new UnidentifiedConnections(limits.unidentifiedMax());
        this.logReads = logReads;
        this.node = new ServedNode(gateway, host == null ? newLog(gateway) : null, newQuota(gateway)::reserve);
        this.host = host == null ? null : new ServedHost(host, this);
    }

    /** Returns the node's log, or null if the endpoint does not serve it. */
    synchronized @Nullable ServedLog newLog(SessionGateway replica) {
        LogReader reader = logReads ? replica.logReader().orElse(null) : null;
        if (reader == null) {
            return null;
        }
        if (pages == null) {
            pages = new PageBudget(memory.bytesMax(), replica.commandBytesMax());
        }
        return new ServedLog(reader, pages);
    }

    SessionQuota newQuota(SessionGateway replica) {
        int sessionsMax = guard == null ? SessionQuota.SESSIONS_DEFAULT : guard.userSessionsMax;
        return new SessionQuota(
                replica::sessionCensus, sessionsMax, SessionTable.CLIENT_SESSIONS_MAX, System::nanoTime);
    }

    ConnectionRequests newRequests(EndpointConnection connection) {
        return host == null
                ? new EndpointRequests(new NodeChannel(connection, 0, node, null))
                : new HostRequests(host, connection);
    }

    /** Sets the application's filter. Call it before the port opens. */
    public void filterCommands(BiFunction<Integer, byte[], Optional<String>> refusals) {
        filter = new CommandFilter(refusals);
    }

    /** Refuses clients without TLS if the rules demand that. Call it before the port opens. */
    public void enforce(EndpointAccess access) {
        plainRefusal = access.refusalOfPlainClients().orElse(null);
    }

    /** Returns why the endpoint refuses a client without TLS, or null if it serves one. */
    @Nullable
    String plainRefusal() {
        return plainRefusal;
    }

    @Nullable
    CommandFilter filter() {
        return filter;
    }

    boolean hasGroups() {
        return host != null;
    }

    /** Lets the guard check every client again. */
    public void recheckLogins() {
        if (guard != null) {
            guard.invalidateVerdicts();
            admittedConnections.forEach(EndpointConnection::recheckLogin);
        }
    }

    public String name() {
        return gateway.node() + " for clients";
    }

    /** Marks the endpoint as closed. Returns false if it was already closed. */
    public boolean close() {
        return closed.compareAndSet(false, true);
    }

    public boolean isClosed() {
        return closed.get();
    }

    /** Registers a connection. Returns false if {@code connectionsMax} is reached. */
    synchronized boolean admit(EndpointConnection connection) {
        return admittedConnections.size() < limits.connectionsMax() && admittedConnections.add(connection);
    }

    void onConnectionClosed(EndpointConnection connection) {
        admittedConnections.remove(connection);
    }

    public int connections() {
        return admittedConnections.size();
    }

    public void announceLeader(@Nullable NodeId leader) {
        LeaderHint hint = leaderHint(leader);
        for (EndpointConnection connection : admittedConnections) {
            connection.enqueue(new ClientMessage.Leader(hint));
        }
    }

    /** Closes the connections whose clients have stopped reading. See {@link EndpointLimits#STALL_CHECK_SECONDS}. */
    public void closeStalledConnections() {
        admittedConnections.forEach(EndpointConnection::closeIfStalled);
    }

    /** Reports new epochs to idle clients. A new leader does that too, but the start of a follower does not. */
    public void pollEpochs() {
        admittedConnections.forEach(EndpointConnection::pollEpochs);
    }

    LeaderHint leaderHint(@Nullable NodeId leader) {
        if (leader == null) {
            return LeaderHint.NONE;
        }
        Address address = addressOf(leader, host == null ? gateway.clientAddress(leader) : host.clientAddress(leader));
        return address == null ? new LeaderHint(leader, "", 0) : new LeaderHint(leader, address.host(), address.port());
    }

    /** Returns the address in the log if it is usable, or else the configured one, or null. */
    @Nullable
    Address addressOf(NodeId member, Optional<String> inLog) {
        return inLog.map(Address::parseOrNull)
                .filter(address -> !address.isWildcard())
                .orElse(addresses.get(member));
    }

    /** Returns the configured client address of this node, or else the fallback. */
    public Address ownAddressOr(Address fallback) {
        return addresses.getOrDefault(gateway.node(), fallback);
    }

    int readsMax(SessionGateway replica) {
        return Math.min(limits.readsMax(), replica.readsMax());
    }

    int commandBytesMax(SessionGateway replica) {
        return Math.max(1, Math.min(replica.commandBytesMax(), FramePacker.commandBytesMax(limits.frameBytesMax())));
    }

    Welcome newWelcome(int version) {
        return new Welcome(
                version,
                gateway.cluster().name(),
                gateway.node(),
                limits.frameBytesMax(),
                limits.commandsMax(),
                limits.commandBytesMax(),
                readsMax(gateway),
                commandBytesMax(gateway),
                gateway.agreedTimeMillis(),
                leaderHint(gateway.leader().orElse(null)));
    }
}
