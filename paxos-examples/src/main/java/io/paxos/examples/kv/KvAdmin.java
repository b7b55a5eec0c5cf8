// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.examples.admin.AdminOptions;
import io.paxos.micrometer.PaxosMetrics;
import io.paxos.transport.netty.admin.AdminServer;
import java.io.IOException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The admin port of the key-value server, with its Micrometer registry. It opens before the node starts, and closes
 * after the node has stopped. A server without this port never loads Micrometer.
 */
public final class KvAdmin implements AutoCloseable {

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Tags nodeTags;
    private final AdminServer server;
    private final ProcessMetrics process;

    KvAdmin(AdminOptions options, KvServer.Settings settings, InfoPage page, KvBackend backend) throws IOException {
        this.nodeTags = Tags.of(
                "cluster", settings.clusterName().name(), "node", settings.id().toString());
        // These two gauges report "live, but not ready" while the node starts. PaxosMetrics replaces them in attach().
        Gauge.builder("paxos.live", () -> 1).tags(nodeTags).register(registry);
        Gauge.builder("paxos.ready", () -> 0).tags(nodeTags).register(registry);
        this.server = options.open(builder -> builder.application("paxos-kv " + settings.version())
                .readiness(page::obstacles)
                .warnings(page::warnings)
                .fields(() -> page.fields().values())
                .figure("paxos.store.bytes", "Keys and values", () -> (double) backend.storeBytes())
                .figure("paxos.store.limit.bytes", "Limit for keys and values", () ->
                        (double) settings.storeBound().bytesMax())
                .metrics(registry::scrape));
        this.process = new ProcessMetrics(registry, nodeTags);
    }

    /** Publishes the started node on this port and over JMX. */
    public void attach(PaxosNode node) {
        new PaxosMetrics(node).bindTo(registry);
        node.registerMBean();
        server.attach(node);
    }

    /** Publishes the started host on this port. */
    public void attach(PaxosHost<?> host) {
        new PaxosMetrics(host).bindTo(registry);
        server.attach(host);
    }

    /** Publishes a gauge of the server. The tags alternate between names and values. */
    void gauge(String name, String description, Supplier<Number> value, String... tags) {
        Gauge.builder(name, value)
                .description(description)
                .tags(nodeTags.and(tags))
                .register(registry);
    }

    /** Publishes a counter of the server. The tags alternate between names and values. */
    void counter(String name, String description, LongSupplier value, String... tags) {
        // Micrometer refers to the counter's object only weakly, but keeps the function.
        FunctionCounter.builder(name, this, admin -> (double) value.getAsLong())
                .description(description)
                .tags(nodeTags.and(tags))
                .register(registry);
    }

    @Override
    public void close() {
        server.close();
        process.close();
        registry.close();
    }
}
