// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.examples.admin.AdminOptions;
import io.paxos.examples.bench.ProcessUsage;
import io.paxos.micrometer.PaxosMetrics;
import io.paxos.transport.netty.admin.AdminServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The admin port of the key-value server, with its Micrometer registry. It opens before the node starts, and closes
 * after the node has stopped. A server without this port never loads Micrometer.
 */
final class KvAdmin implements AutoCloseable {

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Tags nodeTags;
    private final AdminServer server;
    private final JvmGcMetrics collections;

    KvAdmin(AdminOptions options, KvServer.Settings settings, InfoPage page, KvBackend backend) throws IOException {
        this.nodeTags = Tags.of(
                "cluster", settings.clusterName().name(), "node", settings.id().toString());
        // These two gauges report "live, but not ready" while the node starts. PaxosMetrics replaces them in attach().
        Gauge.builder("paxos.live", () -> 1).tags(nodeTags).register(registry);
        Gauge.builder("paxos.ready", () -> 0).tags(nodeTags).register(registry);
        this.server = options.open(builder -> builder.application("paxos-kv " + Main.Version.text())
                .readiness(page::obstacles)
                .warnings(page::warnings)
                .fields(() -> page.fields().values())
                .figure("paxos.store.bytes", "Keys and values", () -> (double) backend.storeBytes())
                .figure("paxos.store.limit.bytes", "Limit for keys and values", () ->
                        (double) settings.storeBound().bytesMax())
                .metrics(registry::scrape));
        this.collections = new JvmGcMetrics(nodeTags);
        collections.bindTo(registry);
        new JvmThreadMetrics(nodeTags).bindTo(registry);
        new FileDescriptorMetrics(nodeTags).bindTo(registry);
        gauge(
                "process.resident.memory.bytes",
                "Resident memory of the process",
                () -> ProcessUsage.readResidentBytes(Path.of("/proc/self")));
    }

    /** Publishes the started node or host on this port, and a node also over JMX. */
    void attach(PaxosServer started) {
        new PaxosMetrics(started).bindTo(registry);
        if (started instanceof PaxosNode node) {
            node.registerMBean();
        }
        server.attach(started);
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
        collections.close();
        registry.close();
    }
}
