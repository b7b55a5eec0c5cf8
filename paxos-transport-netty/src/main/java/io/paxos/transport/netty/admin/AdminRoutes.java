// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.NodeStatus;
import io.paxos.PaxosNode;
import io.paxos.transport.netty.admin.report.InfoFields;
import io.paxos.transport.netty.admin.report.InfoWriter;
import io.paxos.transport.netty.admin.report.NodeFields;
import io.paxos.transport.netty.admin.report.ServerHealth;
import io.paxos.transport.netty.admin.report.Voters;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of the admin port. The event loop answers {@code /live} itself. One thread answers
 * the other probes, which run checks of the application. Further threads build the larger replies, so they delay no
 * probe.
 */
final class AdminRoutes implements HttpConnection.Routes {

    private static final String PATHS =
            "the paths are /, /live, /ready, /admitted, /restartable, /info, /members, /metrics and /status";

    private final AdminSettings settings;
    private final ChangeRoutes changes;
    private final ReplyThread probes = new ReplyThread("paxos-admin-probes");
    private final ReplyThread pages = new ReplyThread("paxos-admin-pages");
    private final ReplyThread listings = new ReplyThread("paxos-admin-members");
    private final AtomicReference<@Nullable AttachedNode> attached = new AtomicReference<>();

    AdminRoutes(AdminSettings settings) {
        this.settings = settings;
        this.changes = new ChangeRoutes(settings.secret());
        pages.everySecond(() -> Optional.ofNullable(attached.get()).ifPresent(AttachedNode::sample));
    }

    void attach(PaxosNode node) {
        detach(attached.getAndSet(AttachedNode.of(node, settings.metrics() == null)));
    }

    private static void detach(@Nullable AttachedNode previous) {
        if (previous != null) {
            previous.stopTimers().run();
        }
    }

    @Override
    public CompletableFuture<HttpReply> answer(HttpRequest request, String client) {
        AttachedNode current = attached.get();
        boolean reads = request.method().equals("GET") || request.method().equals("HEAD");
        if (ChangeRoutes.serves(request.path()) && !(reads && request.path().equals("/members"))) {
            return changes.answer(request, client, current).thenApply(HttpReply::allowingPost);
        }
        return reads
                ? read(request.path(), current)
                : HttpReply.text("405 Method Not Allowed", "only GET and HEAD are supported")
                        .now();
    }

    private CompletableFuture<HttpReply> read(String path, @Nullable AttachedNode current) {
        PaxosNode node = current == null ? null : current.node();
        return switch (path) {
            case "/live" ->
                probe("live", ServerHealth.of(node), ServerHealth::live).now();
            case "/ready" -> probes.build(() -> probe("ready", settings.health(node), ServerHealth::ready));
            case "/admitted" -> probes.build(() -> checkAdmitted(node));
            case "/restartable" -> probes.build(() -> checkRestartable(node));
            case "/metrics" -> render("text/plain; version=0.0.4", () -> PrometheusText.of(current, settings));
            case "/status" -> render("application/json", () -> info(node).json() + "\n");
            case "/info" -> render("text/plain", () -> info(node).text());
            case "/members" -> listings.begin(() -> ChangeRoutes.listMembers(current));
            case "/" ->
                render("text/html", () -> {
                    ActivityHistory history = current == null ? new ActivityHistory() : current.history();
                    return new StatusPage(fields(node), history, settings).html(Instant.now());
                });
            default -> HttpReply.text("404 Not Found", PATHS).now();
        };
    }

    private static HttpReply probe(String name, ServerHealth health, Predicate<ServerHealth> test) {
        boolean passed = test.test(health);
        StringJoiner lines = new StringJoiner("\n").setEmptyValue(passed ? name : "not " + name);
        health.reasons().forEach(reason -> lines.add(reason.replaceAll("\\R", " ")));
        return passed ? HttpReply.text("200 OK", lines.toString()) : HttpReply.unavailable(lines.toString());
    }

    /** Like readiness, but fails while the node awaits its vote. A disruption budget must not count such a node. */
    private HttpReply checkAdmitted(@Nullable PaxosNode node) {
        boolean awaitsVote = node != null && node.status().role() == NodeStatus.Role.FOLLOWER_WITHOUT_VOTE;
        List<String> obstacles = awaitsVote ? List.of("this node waits for member replace or member add") : List.of();
        return probe("admitted", settings.health(node).with(obstacles, List.of()), ServerHealth::ready);
    }

    /** Answers whether the cluster has its full fault tolerance, as far as this node can see. */
    private HttpReply checkRestartable(@Nullable PaxosNode node) {
        InfoFields fields =
                InfoFields.parse(NodeFields.of(node, settings.health(node)).text());
        List<String> obstacles = new ArrayList<>();
        if (!fields.isYes("ready")) {
            obstacles.add("not ready: " + fields.reasons());
        }
        obstacles.addAll(new Voters(fields).restartObstacles(voter -> true));
        return obstacles.isEmpty()
                ? HttpReply.text("200 OK", "restartable")
                : HttpReply.unavailable(String.join("\n", obstacles));
    }

    private CompletableFuture<HttpReply> render(String type, Supplier<String> body) {
        return pages.build(() -> HttpReply.ok(type, body.get()));
    }

    private InfoWriter info(@Nullable PaxosNode node) {
        InfoWriter info = NodeFields.of(node, settings.health(node));
        if (node != null) {
            settings.figures().forEach(figure -> info.field("figure_" + figure.key(), figure.value()));
        }
        return info.with(settings.fields().get());
    }

    private InfoFields fields(@Nullable PaxosNode node) {
        return InfoFields.parse(info(node).text());
    }

    void close() {
        probes.close();
        pages.close();
        listings.close();
        detach(attached.getAndSet(null));
    }
}
