// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.HostLayout;
import io.paxos.internal.facade.GroupGateways;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.model.EpochList;
import io.paxos.internal.session.SessionUser;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.wire.ClientMessage.Routes;
import io.paxos.transport.netty.internal.wire.GroupRoute;
import io.paxos.transport.netty.internal.wire.HostRoute;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The replicas and routes of a host, for all connections of its endpoint. Thread-safe. */
final class ServedHost {
    /** Counting a user's sessions visits all replicas. So a count is reused once per this many groups. */
    private static final int GROUPS_PER_REUSE = 64;

    /** Bounds the wait of a transaction for the placement, because the later commands of its session wait too. */
    private static final Duration PREPARATION_TIMEOUT = Duration.ofSeconds(2);

    /** @param sessions those of all replicas at the last count, and the openings here since then */
    private record SessionEstimate(int sessions, int usesLeft) {}

    private record Replica(ServedNode node, SessionQuota quota) {}

    private record CachedRoutes(ClusterLayout layout, List<HostRoute> hosts, List<GroupRoute> groups) {}

    private final GroupGateways host;
    private final EndpointContext endpoint;
    private volatile @Nullable CachedRoutes cachedRoutes;

    /** Guarded by this. */
    private final Map<Integer, Replica> replicas = new HashMap<>();

    private final Map<SessionUser, SessionEstimate> estimates = new HashMap<>();

    ServedHost(GroupGateways host, EndpointContext endpoint) {
        this.host = host;
        this.endpoint = endpoint;
    }

    /** Returns the group's running replica, or null. */
    synchronized @Nullable ServedNode replica(int group) {
        return serve(group, host.group(group).orElse(null));
    }

    @SuppressWarnings("ReferenceEquality") // The host keeps these objects until they change.
    private @Nullable ServedNode serve(int group, @Nullable SessionGateway gateway) {
        if (gateway == null) {
            return null;
        }
        Replica known = replicas.get(group);
        if (known != null && known.node.gateway == gateway) {
            return known.node;
        }
        SessionQuota quota = endpoint.newQuota(gateway);
        ServedNode node = new ServedNode(
                gateway, endpoint.newLog(gateway), (user, session) -> reserve(group, quota, user, session));
        Replica replica = new Replica(node, quota);
        replicas.put(group, replica);
        host.runAtEnd(group, gateway, () -> onEnded(group, replica));
        return node;
    }

    private void onEnded(int group, Replica replica) {
        synchronized (this) {
            replicas.remove(group, replica);
        }
        replica.node.onEnded();
    }

    private synchronized boolean reserve(int group, SessionQuota quota, SessionUser user, SessionId session) {
        SessionEstimate known = estimates.remove(user);
        if (known != null && known.usesLeft > 0 && quota.reserve(user, session, known::sessions)) {
            estimates.put(user, new SessionEstimate(known.sessions + 1, known.usesLeft - 1));
            return true;
        }
        return quota.reserve(user, session, () -> {
            int outside = sessionsOutside(group, user);
            if (replicas.size() >= GROUPS_PER_REUSE) {
                estimates.put(
                        user, new SessionEstimate(outside + quota.count(user) + 1, replicas.size() / GROUPS_PER_REUSE));
            }
            return outside;
        });
    }

    /** Counts the user's sessions and openings in the other running replicas of this host. */
    private int sessionsOutside(int group, SessionUser user) {
        int sessions = 0;
        for (GroupLayout other : host.layout().groups()) {
            int number = other.number();
            boolean counts =
                    number != group && serve(number, host.runningGroup(number).orElse(null)) != null;
            Replica replica = counts ? replicas.get(number) : null;
            sessions += replica == null ? 0 : replica.quota.count(user);
        }
        return sessions;
    }

    Optional<String> clientAddress(NodeId node) {
        return host.layout().host(node).map(layout -> layout.addresses().get(GroupGateways.CLIENT_SERVICE));
    }

    /** Returns the routes for a client that has the given revision. */
    @SuppressWarnings("ReferenceEquality") // The host keeps these objects until they change.
    Routes routes(long knownRevision, long confirmation) {
        ClusterLayout layout = host.layout();
        if (layout.revision() <= knownRevision) {
            return new Routes(layout.revision(), confirmation, List.of(), List.of());
        }
        CachedRoutes cached = cachedRoutes;
        if (cached == null || cached.layout != layout) {
            cached = new CachedRoutes(
                    layout,
                    layout.hosts().stream()
                            .filter(each -> !layout.isWitness(each.node()))
                            .map(this::routeOf)
                            .toList(),
                    layout.groups().stream()
                            .filter(group -> !isUnborn(group, layout))
                            .map(group -> routeOf(group, layout))
                            .toList());
            cachedRoutes = cached;
        }
        return new Routes(layout.revision(), confirmation, cached.hosts, cached.groups);
    }

    /** Adds the epochs of the placement. Reads them after the slot, so that they cover it. */
    Routes withEpochs(Routes routes) {
        long slot = host.layoutSlot();
        EpochList epochs = host.placement().epochs();
        return epochs.isEmpty() ? routes : routes.withEpochs(Math.max(slot, epochs.lastFirstSlot()), epochs);
    }

    private HostRoute routeOf(HostLayout layout) {
        Optional<String> advertised = Optional.ofNullable(layout.addresses().get(GroupGateways.CLIENT_SERVICE));
        return new HostRoute(layout.node(), endpoint.addressOf(layout.node(), advertised));
    }

    /** The child of a split in progress may vanish, and its number may then be used again. */
    private static boolean isUnborn(GroupLayout group, ClusterLayout layout) {
        return group.state() == GroupLayout.State.FOUNDING && layout.rootOf(group.number()) != group.number();
    }

    private static GroupRoute routeOf(GroupLayout group, ClusterLayout layout) {
        Predicate<NodeId> hasState = node -> !layout.isWitness(node);
        List<NodeId> learners = group.replicas().stream()
                .filter(hasState)
                .filter(node -> !group.founding().isNone() && !group.voters().contains(node))
                .toList();
        return new GroupRoute(
                group.number(),
                group.founding(),
                group.firstHashSlot(),
                group.hashSlotCount(),
                group.voters().stream().filter(hasState).toList(),
                learners,
                layout.rootOf(group.number()),
                layout.originOf(group.number()).orElse(null));
    }

    /** Returns the group whose rights hold in this log. Returns 0 if this host's layout does not show the log yet. */
    int rootOf(int group, FoundingId founding) {
        ClusterLayout layout = host.layout();
        boolean isKnown = layout.group(group)
                .filter(known -> known.founding().equals(founding))
                .isPresent();
        return isKnown ? layout.rootOf(group) : 0;
    }

    /** Returns the root of a group that the layout shows. */
    int rootOf(int group) {
        return host.layout().rootOf(group);
    }

    /** Returns the first of the groups that the routes lack, or 0. */
    int firstMissing(List<Integer> groups) {
        ClusterLayout layout = host.layout();
        for (int group : groups) {
            if (layout.group(group).map(known -> isUnborn(known, layout)).orElse(true)) {
                return group;
            }
        }
        return 0;
    }

    boolean hasTransactions() {
        return host.hasTransactions();
    }

    /** See {@link GroupGateways#prepareTransactions}. */
    CompletableFuture<Optional<String>> prepareTransactions() {
        return host.prepareTransactions(PREPARATION_TIMEOUT);
    }

    /** Completes once {@link #routes} contains all changes that were complete before the call. */
    CompletableFuture<?> confirmRoutes() {
        return host.confirmedLayout();
    }
}
