// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.LogOrigin;
import io.paxos.Outcome.Reason;
import io.paxos.internal.group.sender.KeyRouter;
import io.paxos.internal.model.Founding;
import io.paxos.internal.node.client.ClientRefusals;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.CommandOutcome.Refused;
import io.paxos.internal.node.client.PendingCommand;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.client.Call;
import io.paxos.transport.netty.internal.client.ClientSettings;
import io.paxos.transport.netty.internal.client.Denials;
import io.paxos.transport.netty.internal.client.FutureCompleter;
import io.paxos.transport.netty.internal.client.InFlightLimiter;
import io.paxos.transport.netty.internal.client.LogClient;
import io.paxos.transport.netty.internal.client.NodeConnection;
import io.paxos.transport.netty.internal.client.QueuedCall;
import io.paxos.transport.netty.internal.client.ReadyWaiter;
import io.paxos.transport.netty.internal.client.RouteQuery;
import io.paxos.transport.netty.internal.client.RoutedCall;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.Routes;
import io.paxos.transport.netty.internal.wire.GroupRoute;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Passes each call to the {@link LogClient} of its log. A call is <em>parked</em> while its log is unknown: before the
 * first connection, before the first routes, or if the routes lack its group. Parked calls keep their order.
 *
 * <p>A group may be newer than the routes. So a call fails as unknown only after a linearizable read of the routes,
 * which began after the call. Runs on the event loop, unless a method states otherwise.
 */
public final class CallRouter {
    private static final String HAS_GROUPS = "this cluster has groups; call forKey or group";
    private static final String LACKS_KEYS = "the call has no keys with a common hash slot, but " + HAS_GROUPS;

    /** Limits the ticks of idle groups. With 10,000 groups, each still gets two a second. */
    private static final int IDLE_TICKS_PER_MILLI = 20;
    /** Each renewal of a session is a command. With more groups, an idle client would keep the cluster busy. */
    private static final int RENEWED_GROUPS_MAX = 256;

    private enum Mode {
        UNKNOWN,
        ONE_LOG,
        GROUPS
    }

    /** @param lastConfirmation the latest request for routes that is older than the call */
    private record Parked(RoutedCall call, long lastConfirmation) {}

    private final ClientSettings settings;
    private final HostConnections hosts;
    private final FutureCompleter completer;
    private final InFlightLimiter rootLimiter;
    private final LogClient root;
    private final BooleanSupplier isRootReady;
    private final RouteLoader routes;
    private final ClusterHistory history;
    private final RouteQueries queries;
    private final GroupCalls groupCalls;
    private final KeyRouter keyRouter;
    private final OneLogCalls oneLogCalls;
    private final Map<Integer, InFlightLimiter> limiters = new ConcurrentHashMap<>();
    private final Map<Integer, GroupClient> groups = new ConcurrentHashMap<>();
    private final ArrayDeque<GroupClient> changedGroups = new ArrayDeque<>();
    private final ArrayDeque<Parked> parked = new ArrayDeque<>();
    private volatile Mode mode = Mode.UNKNOWN;
    private boolean haveConnectionsChanged;
    private boolean isClosing;

    /** Contains every group with a command or a read. */
    private final Set<GroupClient> busyGroups = new LinkedHashSet<>();

    private long nextIdleTickMillis = Long.MIN_VALUE;

    public CallRouter(
            ClientSettings settings, List<NodeConnection> links, HostConnections hosts, FutureCompleter completer) {
        this.settings = settings;
        this.hosts = hosts;
        this.completer = completer;
        this.rootLimiter = new InFlightLimiter(settings);
        this.root = new LogClient(settings, links, rootLimiter, completer, hosts::describe);
        this.routes = new RouteLoader(hosts, settings.nowMillis());
        this.history = new ClusterHistory(settings.name());
        this.queries = new RouteQueries(routes, hosts, rootLimiter, completer);
        this.groupCalls = new GroupCalls(settings, routes, this::use);
        this.keyRouter = groupCalls.router;
        this.oneLogCalls = new OneLogCalls(root, routes);
        this.isRootReady = () -> hasGroups() ? routes.table() != null : root.isLeaderKnown();
    }

    /** Returns the client of the only log. In a cluster with groups, it just follows the leader of group 0. */
    public LogClient root() {
        return root;
    }

    // ---- any thread -------------------------------------------------------------------------------------------------

    public boolean hasGroups() {
        return mode == Mode.GROUPS;
    }

    /** Returns the routes, or null if they are unknown. */
    public @Nullable RouteTable table() {
        return routes.table();
    }

    /**
     * Returns the limiter of the target's log. Each group has one, so a stalled group leaves the others their space.
     */
    public InFlightLimiter limiter(CallTarget target) {
        int group = groupOf(target);
        return group == 0 ? rootLimiter : limiterOf(group);
    }

    private InFlightLimiter limiterOf(int group) {
        InFlightLimiter known = limiters.get(group);
        return known != null ? known : limiters.computeIfAbsent(group, number -> rootLimiter.newSibling(settings));
    }

    /** Returns the target's group, or 0 if it has none or it is unknown. */
    public int groupOf(CallTarget target) {
        if (target instanceof CallTarget.NumberedGroup group) {
            return group.number();
        }
        RouteTable table = routes.table();
        return table != null && target instanceof CallTarget.HashSlot slot ? table.ownerOf(slot.number()) : 0;
    }

    public Optional<NodeId> leader(CallTarget target) {
        int number = groupOf(target);
        GroupClient group = groups.get(number);
        if (group != null) {
            return group.log.leader();
        }
        return number == 0 && !hasGroups() ? root.leader() : Optional.empty();
    }

    /** Fails a request of the queue. Other threads may call this once the event loop has ended. */
    public void refuseAsClosed(QueuedCall call) {
        refuse(routed(call), Reason.CLOSED, Call.CLOSED_TEXT);
    }

    private void refuse(RoutedCall call, Reason reason, String text) {
        if (call.isRead()) {
            call.limiter().releaseRead();
        }
        call.request().refuse(reason, text, completer);
    }

    private RoutedCall routed(QueuedCall call) {
        return call instanceof Call bare ? new RoutedCall(CallTarget.ONLY_LOG, rootLimiter, bare) : (RoutedCall) call;
    }

    // ---- calls ------------------------------------------------------------------------------------------------------

    public void offer(QueuedCall queued) {
        if (queued instanceof RouteQuery<?> query) {
            queries.add(query);
            return;
        }
        if (queued instanceof Call bare && parked.isEmpty()) {
            root.offer(bare);
            return;
        }
        RoutedCall call = routed(queued);
        if (isClosing && call.request() instanceof Call.Submission) {
            refuseAsClosed(call);
        } else if (!route(call)) {
            parked.add(new Parked(call, routes.lastConfirmation()));
        }
    }

    /** Submits a transaction to a group that the routes list. */
    void submitToGroup(int group, PendingCommand command) {
        if (isClosing) {
            command.complete(ClientRefusals.CLOSED);
        } else {
            keyRouter.submitToGroup(group, command, settings.nowMillis());
        }
    }

    /** Lets the later reads of these groups include a transaction. The first group is its coordinator. */
    void onCommitted(List<Integer> written) {
        for (int number : written) {
            if (use(number) != null) {
                Objects.requireNonNull(groups.get(number)).onCommitted(written.getFirst());
            }
        }
    }

    /** Passes the call on, or fails it. Returns false if it must wait. */
    private boolean route(RoutedCall call) {
        CallTarget target = call.target();
        if (mode == Mode.UNKNOWN) {
            return false;
        }
        if (mode == Mode.ONE_LOG && target instanceof CallTarget.NumberedGroup group) {
            deny(call, "group " + group.number() + " does not exist, because this cluster has one log");
        } else if (mode == Mode.ONE_LOG || target instanceof CallTarget.OnlyLog) {
            oneLogCalls.offer(call);
        } else {
            return routeToGroup(call);
        }
        return true;
    }

    private boolean routeToGroup(RoutedCall call) {
        if (routes.table() == null) {
            return false;
        }
        int number = groupOf(call.target());
        if (number == 0) {
            deny(call, RouteTable.NO_KEYS);
            return true;
        }
        return groupCalls.offer(call, number);
    }

    /** Returns the client of a group that is about to get a call, or null if the routes lack the group. */
    @Nullable
    LogClient use(int number) {
        GroupClient group = groups.get(number);
        if (group == null) {
            RouteTable table = routes.table();
            GroupRoute route = table == null ? null : table.group(number);
            if (table == null || route == null) {
                return null;
            }
            group = new GroupClient(route, settings, hosts, limiterOf(number), completer, routes::reloadSoon);
            if (table.groupCount() > RENEWED_GROUPS_MAX) {
                group.log.letSessionExpireWhenIdle();
            }
            groups.put(number, group);
        }
        markChanged(group);
        return group.log;
    }

    /** Fails a call that no repetition would help. */
    private void deny(RoutedCall call, String text) {
        refuse(call, Reason.INVALID, text);
    }

    /** Removes the parked calls that the action ends or passes on. */
    private void sweepParked(Predicate<Parked> action) {
        for (int left = parked.size(); left > 0; left--) {
            Parked next = parked.remove();
            if (!action.test(next)) {
                parked.add(next);
            }
        }
    }

    private void markChanged(GroupClient group) {
        if (group.markChanged()) {
            changedGroups.add(group);
        }
    }

    // ---- iterations -------------------------------------------------------------------------------------------------

    public void tick(long nowMillis) {
        root.tick(nowMillis);
        if (!parked.isEmpty()) {
            sweepParked(next -> refuseIfOver(next.call, nowMillis));
        }
        busyGroups.removeIf(group -> !group.log.isBusy());
        boolean ticksAll = nowMillis >= nextIdleTickMillis;
        if (ticksAll) {
            nextIdleTickMillis = nowMillis + groups.size() / IDLE_TICKS_PER_MILLI;
        }
        for (GroupClient group : ticksAll ? groups.values() : busyGroups) {
            group.log.tick(nowMillis);
            markChanged(group);
        }
    }

    private boolean refuseIfOver(RoutedCall call, long nowMillis) {
        boolean isOver = nowMillis >= call.request().deadlineMillis();
        if (isOver && call.request() instanceof Call.WatchUpdate closed) {
            // The watch may have begun before another cluster took over.
            root.offer(closed);
            groups.values().forEach(group -> group.log.offer(closed));
        } else if (isOver) {
            String problem = routes.table() != null
                    ? "group " + groupOf(call.target()) + " is unknown, and group 0 did not confirm that in time: "
                    : hasGroups() ? routes.describeAbsence() + ": " : "no node could be reached in time: ";
            refuse(call, Reason.NO_LEADER, problem + hosts.describe());
        }
        return isOver;
    }

    /** Passes the due messages of all logs to the connections. */
    public void flush(Denials ofAccess, long nowMillis) {
        String loss = history.isForeign() ? history.loss() : routes.loss();
        Denials denials = ofAccess.withLoss(loss);
        if (denials.ofLogin() != null) {
            denyParked(denials.ofLogin());
        } else if (loss != null) {
            refuseParked(loss);
        }
        var _ = keyRouter.run(nowMillis);
        if (isClosing
                && keyRouter.isIdle()
                && parked.stream().noneMatch(next -> next.call.request() instanceof Call.Submission)) {
            root.close();
            groups.values().forEach(group -> group.log.close());
            groups.values().forEach(this::markChanged);
        }
        root.flush(hasGroups() ? denials.withLog(denialOfRoot()) : denials, nowMillis);
        if (root.hasReadyWaiters()) {
            root.completeReadyWaiters(
                    loss == null ? denials.withLoss(lossOfAnyGroup()) : denials, isRootReady, nowMillis);
        }
        if (haveConnectionsChanged && hasGroups()) {
            haveConnectionsChanged = false;
            hosts.update();
        }
        for (GroupClient group = changedGroups.poll(); group != null; group = changedGroups.poll()) {
            GroupClient ancestor = group.hasBeenSeen() ? null : seenAncestorOf(group.number());
            group.flush(denials, ancestor, coordinatorOf(group), nowMillis);
            if (group.log.isBusy()) {
                busyGroups.add(group);
            }
        }
        queries.flush(mode == Mode.ONE_LOG, denials, nowMillis);
        if (hasGroups()) {
            routes.flush(!parked.isEmpty() || !queries.isEmpty(), history.isForeign(), nowMillis);
        }
    }

    /** Returns the running group that has coordinated a transaction whose slot in the given one is still unknown. */
    private @Nullable GroupClient coordinatorOf(GroupClient participant) {
        int number = participant.coordinatorOfUnplacedWrite();
        GroupClient coordinator = number == 0 ? null : groups.get(number);
        return coordinator != null && coordinator.isRunning() ? coordinator : null;
    }

    /** Returns the nearest running group that the client has used, and from which splits have created this one. */
    private @Nullable GroupClient seenAncestorOf(int number) {
        RouteTable table = routes.table();
        if (table == null) {
            return null;
        }
        int ancestor = number;
        for (int left = table.groupCount(); left > 0; left--) { // Faulty routes could have a cycle.
            GroupRoute route = table.group(ancestor);
            LogOrigin origin = route == null ? null : route.origin();
            if (route == null || origin == null || Founding.isOfRestore(route.founding())) {
                break;
            }
            ancestor = origin.parent();
            GroupClient used = groups.get(ancestor);
            if (used != null && used.hasBeenSeen() && used.isRunning()) {
                return used;
            }
        }
        return null;
    }

    private String denialOfRoot() {
        return settings.keys() == null ? HAS_GROUPS : LACKS_KEYS;
    }

    private void denyParked(String loginRefusal) {
        for (Parked next = parked.poll(); next != null; next = parked.poll()) {
            if (next.call.request() instanceof ReadyWaiter waiter) {
                waiter.onLoginRefused(loginRefusal);
            } else {
                deny(next.call, loginRefusal);
            }
        }
    }

    private void refuseParked(String loss) {
        for (Parked next = parked.poll(); next != null; next = parked.poll()) {
            refuse(next.call, Reason.NO_LEADER, loss);
        }
    }

    private @Nullable String lossOfAnyGroup() {
        return groups.values().stream()
                .map(GroupClient::loss)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    public boolean isBusy() {
        return root.isBusy() || !parked.isEmpty() || !busyGroups.isEmpty() || keyRouter.isHolding();
    }

    public boolean isAnyLeaderKnown() {
        return root.isLeaderKnown() || anyGroup(LogClient::isLeaderKnown);
    }

    private boolean anyGroup(Predicate<LogClient> condition) {
        return !groups.isEmpty()
                && groups.values().stream().map(group -> group.log).anyMatch(condition);
    }

    /** Refuses further commands, and closes the sessions after the submitted ones. */
    public void close() {
        isClosing = true;
    }

    public boolean isClosed() {
        return root.isClosed() && !anyGroup(log -> !log.isClosed());
    }

    /** Ends all calls at once. */
    public void abandon() {
        root.abandon();
        groups.values().forEach(group -> group.log.abandon());
        keyRouter.refuseHeld(new Refused(CommandOutcome.Reason.CLOSED, Call.CLOSED_TEXT));
        parked.forEach(next -> refuseAsClosed(next.call));
        parked.clear();
        queries.abandon();
    }

    // ---- events of the connections ----------------------------------------------------------------------------------

    /** Returns whether a node is of the same kind as the earlier ones of the cluster. */
    public boolean fits(boolean isHost) {
        return mode == Mode.UNKNOWN || isHost == hasGroups();
    }

    /** See {@link ClusterHistory#isReturnOf}. */
    public boolean isReturnOf(FoundingId founding) {
        return history.isReturnOf(founding);
    }

    public void onAdmitted(FoundingId founding, boolean isHost) {
        history.onAdmitted(
                founding,
                isHost,
                root.seen().slot() > 0 || anyGroup(log -> log.seen().slot() > 0));
        routes.onConnected();
        haveConnectionsChanged = true;
        if (mode == Mode.UNKNOWN) {
            mode = isHost ? Mode.GROUPS : Mode.ONE_LOG;
            if (isHost) {
                oneLogCalls
                        .takeKeyed(denialOfRoot())
                        .forEach(call -> parked.add(new Parked(call, routes.lastConfirmation())));
            } else if (!history.isForeign()) {
                List.copyOf(groups.keySet()).forEach(this::delete);
            }
            sweepParked(next -> route(next.call));
        }
        groups.values().forEach(this::markChanged);
    }

    public void onClusterReplaced(String change) {
        mode = Mode.UNKNOWN;
        routes.reset();
        hosts.setHosts(List.of());
        keyRouter.refuseHeld(
                new Refused(CommandOutcome.Reason.NO_LEADER, change + " while the command waited for a split"));
        root.onLogReplaced(change);
        groups.values().forEach(group -> group.onLogReplaced(change));
    }

    public void onClosed(NodeConnection host) {
        haveConnectionsChanged = true;
        routes.reloadSoon();
        for (GroupClient group : groups.values()) {
            group.onClosed(host);
            markChanged(group);
        }
    }

    public void onGroupMessage(NodeConnection host, int number, ClientMessage message) {
        GroupClient group = groups.get(number);
        if (group != null) {
            group.onMessage(host, message);
            markChanged(group);
        }
    }

    public void onRoutes(Routes answer) {
        haveConnectionsChanged = true;
        if (!history.accepts(answer)) {
            routes.onForeignRoutes();
            return;
        }
        boolean isSameCluster = routes.table() != null;
        RouteTable next = routes.onRoutes(answer);
        if (next != null) {
            hosts.setHosts(next.hosts);
            List<RoutedCall> moved = new ArrayList<>();
            for (int number : List.copyOf(groups.keySet())) {
                moved.addAll(follow(number, next.group(number), isSameCluster));
            }
            moved.forEach(this::offer);
            sweepParked(each -> route(each.call));
        }
        RouteTable table = routes.table();
        if (answer.confirmation() != 0 && table != null && table.revision >= answer.revision()) {
            sweepParked(each -> denyIfOlder(each, answer.confirmation()));
            queries.onConfirmed(answer.confirmation(), table);
            routes.onConfirmed(answer.confirmation());
        }
    }

    /** Returns the calls that a split has taken from the group. In another cluster, other keys mean another group. */
    private List<RoutedCall> follow(int number, @Nullable GroupRoute route, boolean isSameCluster) {
        GroupClient group = Objects.requireNonNull(groups.get(number));
        boolean hasSameKeys = route != null && route.hashSlots().equals(group.hashSlots());
        if (route == null || !(hasSameKeys || isSameCluster)) {
            delete(number);
            return List.of();
        }
        group.follow(route);
        markChanged(group);
        return hasSameKeys ? List.of() : group.log.takeOutside(route.hashSlots());
    }

    private void delete(int number) {
        GroupClient group = Objects.requireNonNull(groups.remove(number));
        changedGroups.remove(group);
        busyGroups.remove(group);
        group.onDeleted("group " + number + " was deleted");
    }

    private boolean denyIfOlder(Parked each, long confirmation) {
        boolean isOlder = each.lastConfirmation < confirmation;
        if (isOlder) {
            deny(
                    each.call,
                    "group " + groupOf(each.call.target()) + " does not exist; it was deleted, or never created");
        }
        return isOlder;
    }
}
