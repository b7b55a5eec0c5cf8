// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.model.Founding;
import io.paxos.model.FoundingId;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.client.ClientSettings;
import io.paxos.transport.netty.internal.client.Denials;
import io.paxos.transport.netty.internal.client.FutureCompleter;
import io.paxos.transport.netty.internal.client.InFlightLimiter;
import io.paxos.transport.netty.internal.client.LogClient;
import io.paxos.transport.netty.internal.client.NodeConnection;
import io.paxos.transport.netty.internal.client.NodeSelector;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.Joined;
import io.paxos.transport.netty.internal.wire.ClientMessage.NotHosted;
import io.paxos.transport.netty.internal.wire.GroupRoute;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Links a {@link LogClient} to the replicas of one group. A move only changes the links, so the session continues. Only
 * a new founding id ends it. Runs on the event loop.
 */
final class GroupClient {
    private static final Logger LOG = Loggers.of(GroupClient.class);

    /** For this long, a client expects a new group to start at any moment, and reloads the routes more often. */
    private static final int START_MILLIS = 2_000;

    private final ClientSettings settings;
    private final HostConnections hosts;
    private final Runnable reloadRoutes;
    private final long createdMillis;

    /** One link for each host that has had a replica. */
    private final List<ReplicaLink> links = new ArrayList<>();

    final LogClient log;
    private GroupRoute route;

    /** The log of the session. It stays set while the group is stopped. */
    private FoundingId founding = FoundingId.NONE;

    /** The last log that the client has used. It also stays set when another cluster replaces this one. */
    private FoundingId followed = FoundingId.NONE;

    /** The other group that has coordinated the client's last transaction in this one, or 0. */
    private int lastCoordinator;

    private boolean isChanged;

    /** Why the last {@link #flush} has joined no replica, or null. */
    private @Nullable String obstacle;

    GroupClient(
            GroupRoute route,
            ClientSettings settings,
            HostConnections hosts,
            InFlightLimiter limiter,
            FutureCompleter completer,
            Runnable reloadRoutes) {
        this.route = route;
        this.settings = settings;
        this.hosts = hosts;
        this.reloadRoutes = reloadRoutes;
        this.createdMillis = settings.nowMillis();
        this.log = new LogClient(settings, links, limiter, completer, this::describe);
        follow(route);
    }

    /** Records that the group needs a {@link #flush}. Returns false if that was known. */
    boolean markChanged() {
        boolean isNew = !isChanged;
        isChanged = true;
        return isNew;
    }

    private String describe() {
        if (obstacle != null) {
            return obstacle;
        }
        return route.founding().isNone()
                ? "group " + route.number() + " waits for its first start, or for a restore"
                : "group " + route.number() + " is on " + LogClient.describe(links);
    }

    // ---- routes -----------------------------------------------------------------------------------------------------

    HashSlotRange hashSlots() {
        return route.hashSlots();
    }

    void follow(GroupRoute next) {
        route = next;
        if (!next.founding().isNone()) {
            adopt(next.founding());
        }
        next.voters().forEach(this::addLinkIfAbsent);
        next.learners().forEach(this::addLinkIfAbsent);
        for (int index = 0; index < links.size(); index++) {
            updateRole(index);
        }
    }

    private void adopt(FoundingId id) {
        if (!founding.isNone() && !id.equals(founding)) {
            String change = "group " + route.number() + " was restored";
            LOG.warn("{}: starting a new session, because {}", settings.name(), change);
            onLogReplaced(change);
        }
        if (!followed.isNone() && !id.equals(followed) && !Founding.isOfRestore(id)) {
            log.seen().forget(); // The backup of a restored cluster has lacked this group.
        }
        founding = id;
        followed = id;
    }

    /** Returns how this group has lost what the client has seen, or null. */
    @Nullable
    String loss() {
        return log.loss();
    }

    boolean isRunning() {
        return !route.founding().isNone();
    }

    int number() {
        return route.number();
    }

    boolean hasBeenSeen() {
        return log.seen().slot() > 0;
    }

    /** Records a transaction that has written to this group, at an unknown slot. */
    void onCommitted(int coordinator) {
        log.seen().onUnplacedWrite();
        lastCoordinator = coordinator == number() ? 0 : coordinator;
    }

    /** Returns the group that alone can show the loss of the client's last transaction here, or 0. */
    int coordinatorOfUnplacedWrite() {
        if (log.seen().unplacedWrite() == 0) {
            lastCoordinator = 0;
        }
        return lastCoordinator;
    }

    private void addLinkIfAbsent(NodeId host) {
        if (links.stream().noneMatch(link -> link.node().equals(host))) {
            links.add(new ReplicaLink(route.number(), host, hosts, settings));
            log.addNode();
        }
    }

    private void updateRole(int index) {
        ReplicaLink link = links.get(index);
        if (route.voters().contains(link.node())) {
            boolean isPromoted = link.isIncoming();
            link.activate(false);
            if (isPromoted && link.isOpen()) {
                log.onOpened(index);
            }
        } else if (route.learners().contains(link.node())) {
            if (!link.isIncoming()) {
                close(index);
            }
            link.activate(true);
        } else {
            close(index);
        }
    }

    /** Ends the session, and uses no host until the next {@link #follow}. */
    void onLogReplaced(String change) {
        closeLinks();
        founding = FoundingId.NONE;
        log.onLogReplaced(change);
    }

    void onDeleted(String text) {
        closeLinks();
        log.onLogDeleted(text, settings.nowMillis());
    }

    private void closeLinks() {
        for (int index = 0; index < links.size(); index++) {
            close(index);
        }
    }

    private void close(int index) {
        if (links.get(index).isOpen()) {
            log.onClosed(index); // the link is still open, so the host ends the watches
        }
        links.get(index).close(settings.nowMillis());
    }

    // ---- connections ------------------------------------------------------------------------------------------------

    /**
     * Joins the replicas once both other groups have shown what the client has seen, and passes on the due messages.
     *
     * @param ancestor a group whose state this one has inherited
     * @param coordinator see {@link #coordinatorOfUnplacedWrite}
     */
    void flush(Denials ofCluster, @Nullable GroupClient ancestor, @Nullable GroupClient coordinator, long nowMillis) {
        isChanged = false;
        Denials denials = ofCluster
                .withLoss(coordinator == null ? null : coordinator.loss())
                .withLoss(ancestor == null ? null : ancestor.loss());
        if (founding.isNone() && nowMillis - createdMillis < START_MILLIS) {
            reloadRoutes.run();
        }
        obstacle = denials.ofLoss();
        if (isConfirmedBy(ancestor, "was split from", nowMillis)
                && isConfirmedBy(coordinator, "has had a transaction with", nowMillis)) {
            links.forEach(link -> link.join(founding, nowMillis));
        }
        log.flush(denials, nowMillis);
        log.completeReadyWaiters(denials, log::isLeaderKnown, nowMillis);
    }

    /** Returns whether the other group is absent, or has passed its check. Otherwise records the obstacle. */
    private boolean isConfirmedBy(@Nullable GroupClient other, String relation, long nowMillis) {
        if (other == null || other.log.confirmHistory(nowMillis)) {
            return true;
        }
        if (obstacle == null) {
            obstacle = "group " + number() + " " + relation + " group " + other.number() + ", which must first show"
                    + " what this client has seen; " + other.describe();
        }
        return false;
    }

    void onMessage(NodeConnection host, ClientMessage message) {
        int index = indexOf(host);
        if (index == NodeSelector.NONE) {
            return;
        }
        ReplicaLink link = links.get(index);
        if (message instanceof Joined joined) {
            if (joined.founding().equals(founding) && !link.isOpen()) {
                link.onJoined(joined, host.limits());
                log.onOpened(index);
                checkLeader(joined.leader());
            }
        } else if (message instanceof NotHosted notHosted) {
            if (notHosted.founding().equals(founding)) {
                onLost(index);
                reloadRoutes.run();
            }
        } else if (link.isOpen()) {
            if (message instanceof ClientMessage.Leader report) {
                link.onLeaderReported(report.leader());
                checkLeader(report.leader().node());
            }
            log.onMessage(index, message);
        }
    }

    private void checkLeader(NodeId leader) {
        if (!leader.isNone() && !route.voters().contains(leader)) {
            reloadRoutes.run();
        }
    }

    void onClosed(NodeConnection host) {
        int index = indexOf(host);
        if (index != NodeSelector.NONE) {
            onLost(index);
        }
    }

    private void onLost(int index) {
        boolean wasOpen = links.get(index).isOpen();
        links.get(index).onLost(settings.nowMillis());
        if (wasOpen) {
            log.onClosed(index);
        }
    }

    private int indexOf(NodeConnection host) {
        for (int index = 0; index < links.size(); index++) {
            if (links.get(index).uses(host)) {
                return index;
            }
        }
        return NodeSelector.NONE;
    }
}
