// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.Outcome.Reason;
import io.paxos.transport.netty.internal.client.Call;
import io.paxos.transport.netty.internal.client.Denials;
import io.paxos.transport.netty.internal.client.FutureCompleter;
import io.paxos.transport.netty.internal.client.InFlightLimiter;
import io.paxos.transport.netty.internal.client.RouteQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The open {@link RouteQuery}s of a client. Runs on the event loop. */
final class RouteQueries {
    private static final String ONE_LOG = "this cluster has one log and no groups; use the client itself as the log";

    /** @param lastConfirmation the latest request for routes that is older than the query */
    private record OpenQuery(RouteQuery<?> query, long lastConfirmation) {}

    private final RouteLoader routes;
    private final HostConnections hosts;
    private final InFlightLimiter limiter;
    private final FutureCompleter completer;
    private final List<OpenQuery> open = new ArrayList<>();

    RouteQueries(RouteLoader routes, HostConnections hosts, InFlightLimiter limiter, FutureCompleter completer) {
        this.routes = routes;
        this.hosts = hosts;
        this.limiter = limiter;
        this.completer = completer;
    }

    void add(RouteQuery<?> query) {
        open.add(new OpenQuery(query, routes.lastConfirmation()));
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /** Ends the queries that need no confirmation, are denied, or have reached their deadline. */
    void flush(boolean hasOneLog, Denials denials, long nowMillis) {
        if (open.isEmpty()) {
            return;
        }
        String denial = hasOneLog ? ONE_LOG : denials.ofLogin();
        if (denial != null) {
            refuse(each -> true, Reason.INVALID, denial);
            return;
        }
        if (denials.ofLoss() != null) {
            refuse(each -> true, Reason.NO_LEADER, denials.ofLoss());
            return;
        }
        RouteTable table = routes.table();
        if (table != null) {
            complete(each -> !each.query.needsConfirmation(), table);
        }
        Predicate<OpenQuery> isLate = each -> nowMillis >= each.query.deadlineMillis();
        if (open.stream().anyMatch(isLate)) {
            String problem = table == null ? routes.describeAbsence() : "group 0 did not confirm the groups in time";
            refuse(isLate, Reason.NO_LEADER, problem + ": " + hosts.describe());
        }
    }

    /** Completes the queries that are older than the confirmed request. */
    void onConfirmed(long confirmation, RouteTable table) {
        complete(each -> each.lastConfirmation < confirmation, table);
    }

    void abandon() {
        refuse(each -> true, Reason.CLOSED, Call.CLOSED_TEXT);
    }

    private void complete(Predicate<OpenQuery> selection, RouteTable table) {
        remove(selection).forEach(each -> each.query.complete(table, completer));
    }

    private void refuse(Predicate<OpenQuery> selection, Reason reason, String text) {
        remove(selection).forEach(each -> each.query.refuse(reason, text, completer));
    }

    private List<OpenQuery> remove(Predicate<OpenQuery> selection) {
        List<OpenQuery> removed = open.stream().filter(selection).toList();
        open.removeIf(selection);
        removed.forEach(each -> limiter.releaseRead());
        return removed;
    }
}
