// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.host.HostMetrics;
import io.paxos.transport.netty.internal.report.InfoFields;
import io.paxos.transport.netty.internal.report.InfoWriter;
import io.paxos.transport.netty.internal.report.LayoutReport;
import io.paxos.transport.netty.internal.report.NodeFields;
import io.paxos.transport.netty.internal.report.ServerHealth;
import io.paxos.transport.netty.internal.report.Voters;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of the admin port. The event loop answers {@code /live} itself. One thread answers
 * the other probes, which run checks of the application. Further threads build the larger replies, so they delay no
 * probe.
 */
final class AdminRoutes implements HttpConnection.Routes {

    private static final HttpReply NOT_FOUND = HttpReply.text(
            "404 Not Found",
            "the paths are /, /live, /ready, /admitted, /restartable, /info,"
                    + " /members, /hosts, /groups, /transactions, /metrics and /status");

    /** Bounds the wait for a node that stops or hangs while it asks the other voters. */
    private static final int SURVEY_SECONDS_MAX = 5;

    private final AdminSettings settings;
    private final ChangeRoutes changes;
    private final ReplyThread probes = new ReplyThread("paxos-admin-probes");
    private final ReplyThread pages = new ReplyThread("paxos-admin-pages");
    private final ReplyThread listings = new ReplyThread("paxos-admin-members");
    private final AtomicReference<@Nullable AdminSubject> attached = new AtomicReference<>();

    AdminRoutes(AdminSettings settings) {
        this.settings = settings;
        this.changes = new ChangeRoutes(settings.secret());
        pages.everySecond(() -> Optional.ofNullable(attached.get()).ifPresent(AdminSubject::sample));
    }

    AdminSubject attach(PaxosServer server) {
        var _ = RunningServers.of(server); // Refuses a fake now, and not at the first request.
        boolean needsTimers = settings.metrics() == null;
        AdminSubject subject = server instanceof PaxosHost<?> host
                ? AttachedHost.of(host, needsTimers)
                : AttachedNode.of((PaxosNode) server, needsTimers);
        detach(attached.getAndSet(subject));
        return subject;
    }

    private static void detach(@Nullable AdminSubject previous) {
        if (previous != null) {
            previous.stopTimers().run();
        }
    }

    @Override
    public CompletableFuture<HttpReply> answer(AdminRequest request, String client) {
        AdminSubject current = attached.get();
        boolean reads = request.method().equals("GET") || request.method().equals("HEAD");
        AdminPath path = AdminPath.of(request.path()).orElse(null);
        if (path != null && path.acceptsPost() && !(reads && path.isReadable())) {
            return changes.answer(path, request, client, current).thenApply(HttpReply::allowingPost);
        }
        if (!reads) {
            return HttpReply.text("405 Method Not Allowed", "only GET and HEAD are supported")
                    .now();
        }
        return path == null ? NOT_FOUND.now() : read(path, request, current);
    }

    /** Only an operator may make this server hold a large body. */
    @Override
    public boolean acceptsLargeBody(String path, String authorization) {
        AdminSecret secret = settings.secret();
        return AdminPath.of(path).orElse(null) == AdminPath.TABLES && secret != null && secret.isIn(authorization);
    }

    private CompletableFuture<HttpReply> read(AdminPath path, AdminRequest request, @Nullable AdminSubject current) {
        return switch (path) {
            case LIVE ->
                probe("live", AdminSettings.ownHealth(current), ServerHealth::live)
                        .now();
            case READY -> probes.build(() -> probe("ready", settings.health(current), ServerHealth::ready));
            case ADMITTED -> probes.build(() -> checkAdmitted(current));
            case RESTARTABLE -> probes.begin(() -> restartObstacles(current).thenApply(AdminRoutes::checkRestartable));
            case METRICS -> render("text/plain; version=0.0.4", () -> PrometheusText.of(current, settings));
            case STATUS -> render("application/json", () -> info(current).json() + "\n");
            case INFO -> render("text/plain", () -> info(current).text());
            case MEMBERS, HOSTS, GROUPS, TRANSACTIONS -> listings.begin(() -> ChangeRoutes.list(path, current));
            case PAGE, GROUP_PAGES ->
                path == AdminPath.PAGE || current instanceof AttachedHost
                        ? render("text/html", () -> page(request.path(), current))
                        : NOT_FOUND.now();
            case LEADER, RELEASE, SNAPSHOT, FAILED_COMMAND, SKIP, TABLES -> NOT_FOUND.now();
        };
    }

    private String page(String path, @Nullable AdminSubject current) {
        InfoFields fields = InfoFields.parse(info(current).text());
        StatusPage page = new StatusPage(fields, current == null ? new ActivityHistory() : current.history(), settings);
        if (!(current instanceof AttachedHost attachedHost)) {
            return page.html(
                    current == null ? List.of() : current.server().metrics().all(), Instant.now());
        }
        PaxosHost<?> host = attachedHost.host();
        var figures = new GroupMeter(attachedHost.layout().rates()).measure(host);
        List<String> reasons = settings.health(current).reasons();
        return page.html(
                new HostSections(LayoutReport.of(host), fields, reasons, figures, path),
                HostMetrics.of(host.metrics()).acrossGroups(),
                Instant.now());
    }

    private static HttpReply probe(String name, ServerHealth health, Predicate<ServerHealth> test) {
        boolean passed = test.test(health);
        StringJoiner lines = new StringJoiner("\n").setEmptyValue(passed ? name : "not " + name);
        health.reasons().forEach(reason -> lines.add(PlainText.oneLine(reason)));
        return passed ? HttpReply.text("200 OK", lines.toString()) : HttpReply.unavailable(lines.toString());
    }

    /** Like readiness, but fails while a disruption budget must not count this server. */
    private HttpReply checkAdmitted(@Nullable AdminSubject current) {
        ServerHealth health = settings.health(current);
        return probe("admitted", current == null ? health : health.forAdmission(current.server()), ServerHealth::ready);
    }

    List<String> restartObstacles() {
        return restartObstacles(attached.get()).join();
    }

    /** Returns why the cluster lacks its full fault tolerance. Asks the other voters only if nothing else is wrong. */
    private CompletableFuture<List<String>> restartObstacles(@Nullable AdminSubject current) {
        InfoFields fields = InfoFields.parse(ownFields(current).text());
        List<String> obstacles = new ArrayList<>();
        if (!fields.isYes("ready")) {
            obstacles.add("not ready: " + fields.reasons());
        }
        obstacles.addAll(new Voters(fields).restartObstacles(voter -> true));
        if (current == null || !obstacles.isEmpty()) {
            return CompletableFuture.completedFuture(List.copyOf(obstacles));
        }
        return RunningServers.of(current.server())
                .probes()
                .restartObstacles()
                .completeOnTimeout(
                        List.of("this node could not ask the other voters"), SURVEY_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private static HttpReply checkRestartable(List<String> obstacles) {
        return obstacles.isEmpty()
                ? HttpReply.text("200 OK", "restartable")
                : HttpReply.unavailable(
                        obstacles.stream().map(PlainText::oneLine).collect(Collectors.joining("\n")));
    }

    private CompletableFuture<HttpReply> render(String type, Supplier<String> body) {
        return pages.build(() -> HttpReply.ok(type, body.get()));
    }

    private InfoWriter ownFields(@Nullable AdminSubject current) {
        ServerHealth health = settings.health(current);
        return current == null ? NodeFields.of(null, health) : current.fields(health);
    }

    private InfoWriter info(@Nullable AdminSubject current) {
        InfoWriter info = ownFields(current);
        if (current != null) {
            settings.figures().forEach(figure -> info.field("figure_" + figure.key(), figure.value()));
        }
        return info.with(settings.fields().get());
    }

    void close() {
        probes.close();
        pages.close();
        listings.close();
        detach(attached.getAndSet(null));
    }
}
