// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.internal.base.jvm.Pass;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.Group;
import io.paxos.transport.netty.internal.wire.ClientMessage.Join;
import io.paxos.transport.netty.internal.wire.ClientMessage.Joined;
import io.paxos.transport.netty.internal.wire.ClientMessage.LeaderHint;
import io.paxos.transport.netty.internal.wire.ClientMessage.NotHosted;
import io.paxos.transport.netty.internal.wire.ClientMessage.RoutesWanted;
import io.paxos.transport.netty.internal.wire.ClientMessageKind;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one connection to a host. Each group that the client has joined has its own {@link EndpointRequests}.
 * <pre>
 * not joined ── Join, and a replica with that founding runs here ──▶ joined
 * joined ── the replica ends, or is removed from its group ──▶ not joined; the client gets NotHosted
 * </pre>
 *
 * <p>A join waits for the client's right in the group. Each request is checked against that right.
 *
 * <p>Requests of a group that is not joined are dropped, because they may cross the {@link NotHosted}. So a command
 * reaches only the log that its client has named. Runs on the event loop.
 */
final class HostRequests implements ConnectionRequests {
    /** An update that only makes {@link #pack} check the replica. */
    private static final Object REPLICA_ENDED = new Object();

    private static final class JoinedGroup {
        private final NodeChannel node;
        private final EndpointRequests requests;
        private final FoundingId founding;
        private final List<Runnable> stopWatching;
        private boolean hasNewRequests;

        JoinedGroup(NodeChannel node, FoundingId founding) {
            this.node = node;
            this.requests = new EndpointRequests(node);
            this.founding = founding;
            this.stopWatching = List.of(
                    node.gateway().watchLeader(this::onLeader), node.node.watchEnd(() -> node.enqueue(REPLICA_ENDED)));
        }

        private void onLeader(Optional<NodeId> leader) {
            node.enqueue(new ClientMessage.Leader(new LeaderHint(leader.orElse(NodeId.NONE), "", 0)));
        }
    }

    private final ServedHost host;
    private final EndpointConnection connection;

    private final RouteRequests routes;
    private final TransactionGate transactions;
    private final Map<Integer, JoinedGroup> groups = new LinkedHashMap<>();
    private final ArrayDeque<JoinedGroup> withNewRequests = new ArrayDeque<>();

    /** The groups that may have reads, watches or fetches. The others hold nothing after {@link #onDecoded}. */
    private final Set<JoinedGroup> readers = new LinkedHashSet<>();

    private int currentNumber;
    private @Nullable JoinedGroup current;

    HostRequests(ServedHost host, EndpointConnection connection) {
        this.host = host;
        this.connection = connection;

        this.routes = new RouteRequests(host, connection);
        this.transactions = new TransactionGate(host, connection.login());
    }

    @Override
    public void onWelcome() {
        connection.send(new Group(0));
    }

    @Override
    public void serve(ClientMessage message) {
        JoinedGroup group = current;
        if (message instanceof Group next) {
            currentNumber = next.number();
            current = groups.get(currentNumber);
        } else if (message instanceof RoutesWanted wanted) {
            routes.add(wanted);
        } else if (currentNumber == 0) {
            connection.onViolation(ClientMessageKind.of(message) + " without a group, but this cluster has groups");
        } else if (message instanceof Join join) {
            join(currentNumber, join.founding());
        } else if (group != null) {
            if (!group.hasNewRequests) {
                group.hasNewRequests = true;
                withNewRequests.add(group);
            }
            group.requests.serve(message);
            if (group.requests.isReading()) {
                readers.add(group);
            }
        }
    }

    private void join(int number, FoundingId founding) {
        ServedNode replica = host.replica(number);
        JoinedGroup group = groups.get(number);
        if (group != null && (group.node.node != replica || !group.founding.equals(founding))) {
            drop(group);
            group = null;
        }
        if (replica == null || founding.isNone() || !founding.equals(replica.gateway.founding())) {
            connection.send(number, new NotHosted(founding));
            return;
        }
        if (group == null) {
            int root = connection.login().checksGroups() ? host.rootOf(number, founding) : number;
            if (root == 0) {
                connection.send(number, new NotHosted(founding));
                return;
            }
            if (!connection.login().checkGroup(number, root, () -> resumeJoin(number, founding))) {
                return;
            }
            group = new JoinedGroup(new NodeChannel(connection, number, replica, transactions), founding);
            groups.put(number, group);
            current = groups.get(currentNumber);
        }
        if (!endIfNotServing(group)) {
            group.requests.repeatEpochs();
            EndpointContext endpoint = connection.endpoint;
            SessionGateway gateway = replica.gateway;
            NodeId leader = gateway.leader().orElse(NodeId.NONE);
            connection.send(
                    number,
                    new Joined(founding, endpoint.readsMax(gateway), endpoint.commandBytesMax(gateway), leader));
            group.requests.pollEpochs(); // An idle client asks nothing, and may be disconnected before the next poll.
        }
    }

    private void resumeJoin(int number, FoundingId founding) {
        if (connection.isServing()) {
            join(number, founding);
            if (!groups.containsKey(number)) {
                connection.login().forgetGroup(number);
            }
            connection.flush();
        }
    }

    private boolean endIfNotServing(JoinedGroup group) {
        boolean hasEnded = !group.node.node.isServing();
        if (hasEnded) {
            drop(group);
            connection.send(group.node.group, new NotHosted(group.founding));
        }
        return hasEnded;
    }

    private void drop(JoinedGroup group) {
        groups.remove(group.node.group);
        readers.remove(group);
        connection.login().forgetGroup(group.node.group);
        current = groups.get(currentNumber);
        group.node.close();
        group.stopWatching.forEach(Runnable::run);
        group.requests.clear();
    }

    @Override
    public void onDecoded() {
        Pass pass = Pass.ofCurrentThread();
        pass.beginLending();
        try {
            for (JoinedGroup group = withNewRequests.poll(); group != null; group = withNewRequests.poll()) {
                group.hasNewRequests = false;
                group.requests.onDecoded();
            }
        } finally {
            pass.end();
        }
        if (connection.isServing()) {
            routes.answer();
        }
    }

    @Override
    public void pack(Object update, ResponsePacker answers) {
        if (update instanceof NodeChannel.GroupUpdate ofGroup) {
            packOfGroup(ofGroup.channel(), ofGroup.update(), answers);
        } else if (update instanceof RouteRequests.Confirmation confirmation) {
            routes.onConfirmation(confirmation);
        } else {
            answers.select(0, 0);
            answers.message((ClientMessage) update);
        }
    }

    private void packOfGroup(NodeChannel node, Object update, ResponsePacker answers) {
        JoinedGroup group = groups.get(node.group);
        if (group == null || group.node != node || endIfNotServing(group)) {
            EndpointRequests.discard(update, connection.memory());
        } else {
            answers.select(node.group, node.gateway().agreedTimeMillis());
            group.requests.pack(update, answers);
        }
    }

    @Override
    public void resume() {
        if (!readers.isEmpty()) {
            readers.removeIf(group -> !group.requests.isReading());
            // A write can call this method again.
            List.copyOf(readers).forEach(group -> group.requests.resume());
        }
    }

    @Override
    public void pollEpochs() {
        groups.values().forEach(group -> group.requests.pollEpochs());
    }

    @Override
    public void beforeClosing() {
        routes.beforeClosing();
    }

    @Override
    public void clear() {
        List.copyOf(groups.values()).forEach(this::drop);
        withNewRequests.clear();
    }

    /** Checks only the current group, because a client cannot leave a group that is above a limit. */
    @Override
    public boolean isWithinLimits() {
        return current == null ? connection.channel().isWritable() : current.requests.isWithinLimits();
    }

    @Override
    public boolean isRefused() {
        return false;
    }

    @Override
    public boolean isBusy() {
        return readers.stream().anyMatch(group -> group.requests.isBusy());
    }

    @Override
    public long heldBytes() {
        long bytes = 0;
        for (JoinedGroup group : withNewRequests) {
            bytes += group.requests.heldBytes();
        }
        for (JoinedGroup group : readers) {
            bytes += group.hasNewRequests ? 0 : group.requests.heldBytes();
        }
        return bytes;
    }

    @Override
    public long keptBytes() {
        long bytes = 0;
        for (JoinedGroup group : readers) {
            bytes += group.requests.keptBytes();
        }
        return bytes;
    }
}
