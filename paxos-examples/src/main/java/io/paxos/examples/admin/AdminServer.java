// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.paxos.PaxosNode;
import io.paxos.examples.cli.ClusterOption;
import io.paxos.micrometer.PaxosMetrics;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The read-only HTTP port of a server. It opens before the node starts, and closes after the node has stopped. The
 * event loop answers the health probes {@code /live} and {@code /ready} itself. A second thread, the renderer, builds
 * the larger replies, so that they delay no probe.
 */
public final class AdminServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
    private static final String UNAVAILABLE = "503 Service Unavailable";

    private final HttpListener listener = new HttpListener();
    private final ScheduledExecutorService renderer =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("kv-admin-pages", true));
    private final Semaphore queueCapacity = new Semaphore(HttpListener.CONNECTIONS_MAX);
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    /** Only the renderer uses it. */
    private final ActivityHistory history = new ActivityHistory();

    private final Supplier<ServerHealth> health;
    private final Supplier<InfoWriter> info;
    private final Tags nodeTags;

    private AdminServer(Supplier<ServerHealth> health, Supplier<InfoWriter> info) {
        this.health = health;
        this.info = info;
        InfoFields fields = fields();
        this.nodeTags = Tags.of("cluster", fields.text("cluster"), "node", fields.text("node"));
        // These two gauges report "live, but not ready" while the node starts. PaxosMetrics replaces them in watch().
        Gauge.builder("paxos.live", () -> 1).tags(nodeTags).register(registry);
        Gauge.builder("paxos.ready", () -> 0).tags(nodeTags).register(registry);
    }

    static AdminServer open(String host, int port, Supplier<ServerHealth> health, Supplier<InfoWriter> info)
            throws IOException {
        InetAddress address = localAddress(host);
        AdminServer server = new AdminServer(health, info);
        try {
            server.listener.bind(new InetSocketAddress(address, port), server::route);
        } catch (IOException e) {
            server.close();
            throw new IOException(
                    "--admin-port: " + port + " is taken or needs privileges (" + e.getMessage() + ")", e);
        }
        LOG.info(
                "{}: the status page is at http://{}/",
                server.fields().text("node"),
                new ClusterOption.Address(host, port));
        return server;
    }

    private static InetAddress localAddress(String host) throws IOException {
        try (Socket socket = new Socket()) {
            InetAddress address = InetAddress.getByName(host);
            socket.bind(new InetSocketAddress(address, 0));
            return address;
        } catch (IOException e) {
            throw new IOException("--admin-host: " + host + " is not an address of this machine", e);
        }
    }

    /** Publishes the metrics of the started node on this port and over JMX. */
    public void watch(PaxosNode node) {
        new PaxosMetrics(node).bindTo(registry);
        node.registerMBean();
        var unused = renderer.scheduleWithFixedDelay(
                () -> history.sample(
                        Instant.now(),
                        node.counts(),
                        node.leader(),
                        node.health().isReady()),
                0,
                1,
                TimeUnit.SECONDS);
    }

    /** Publishes a gauge of the server. The tags alternate between names and values. */
    public void gauge(String name, String description, Supplier<Number> value, String... tags) {
        Gauge.builder(name, value)
                .description(description)
                .tags(nodeTags.and(tags))
                .register(registry);
    }

    /** Publishes a counter of the server. The tags alternate between names and values. */
    public void counter(String name, String description, LongSupplier value, String... tags) {
        // Micrometer refers to the counter's object only weakly, but keeps the function.
        FunctionCounter.builder(name, this, server -> (double) value.getAsLong())
                .description(description)
                .tags(nodeTags.and(tags))
                .register(registry);
    }

    private CompletableFuture<HttpReply> route(String path) {
        return switch (path) {
            case "/live" -> probe("live", ServerHealth::live);
            case "/ready" -> probe("ready", ServerHealth::ready);
            case "/restartable" -> onRenderer(this::checkRestartable);
            case "/metrics" -> render("text/plain; version=0.0.4", registry::scrape);
            case "/status" -> render("application/json", () -> info.get().json() + "\n");
            case "/" -> render("text/html", () -> new StatusPage(fields(), history).html(Instant.now()));
            default -> reply("404 Not Found", "the paths are /, /live, /ready, /restartable, /metrics and /status");
        };
    }

    private CompletableFuture<HttpReply> probe(String name, Predicate<ServerHealth> test) {
        ServerHealth current = health.get();
        boolean passed = test.test(current);
        StringJoiner lines = new StringJoiner("\n").setEmptyValue(passed ? name : "not " + name);
        current.reasons().forEach(reason -> lines.add(reason.replaceAll("\\R", " ")));
        return reply(passed ? "200 OK" : UNAVAILABLE, lines.toString());
    }

    /** Answers whether the cluster has its full fault tolerance, as far as this node can see. */
    private HttpReply checkRestartable() {
        InfoFields fields = fields();
        List<String> obstacles = new ArrayList<>();
        if (!fields.isYes("ready")) {
            obstacles.add("not ready: " + fields.reasons());
        }
        obstacles.addAll(new Voters(fields).restartObstacles(voter -> true));
        return obstacles.isEmpty()
                ? HttpReply.text("200 OK", "restartable")
                : HttpReply.text(UNAVAILABLE, String.join("\n", obstacles));
    }

    private CompletableFuture<HttpReply> render(String type, Supplier<String> body) {
        return onRenderer(() -> HttpReply.ok(type, body.get()));
    }

    private CompletableFuture<HttpReply> onRenderer(Supplier<HttpReply> work) {
        if (!queueCapacity.tryAcquire()) {
            return reply(UNAVAILABLE, "too many requests are waiting; try again");
        }
        return CompletableFuture.supplyAsync(work, renderer).whenComplete((reply, failure) -> queueCapacity.release());
    }

    private static CompletableFuture<HttpReply> reply(String status, String text) {
        return CompletableFuture.completedFuture(HttpReply.text(status, text));
    }

    private InfoFields fields() {
        return InfoFields.parse(info.get().text());
    }

    @Override
    public void close() {
        listener.close();
        renderer.shutdown();
        registry.close();
    }
}
