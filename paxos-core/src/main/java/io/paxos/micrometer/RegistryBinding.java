// SPDX-License-Identifier: Apache-2.0
package io.paxos.micrometer;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.paxos.Metric;
import io.paxos.PaxosServer;
import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.NodeTimings;
import io.paxos.internal.facade.ServerMeters;
import io.paxos.internal.facade.TimerMetric;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The meters of one node or host in one registry. */
final class RegistryBinding implements NodeTimings {
    private static final long REFRESH_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The meters of the latest binding of each node. The ids keep neither a registry nor a node alive. */
    private static final Map<MeterRegistry, Map<Tags, Set<Meter.Id>>> REGISTERED = new WeakHashMap<>();

    /** The current metric behind a meter. A restarted replica brings new metrics with the same keys. */
    private static final class Source {
        volatile Metric metric;

        Source(Metric metric) {
            this.metric = metric;
        }

        double value() {
            return metric.value();
        }
    }

    /** Holds the source as well, because Micrometer refers to the source of a counter only weakly. */
    private record BoundMetric(Source source, Meter meter) {}

    private final PaxosServer server;
    private final MeterRegistry registry;
    private final Tags nodeTags;
    private final Set<Meter.Id> ids = ConcurrentHashMap.newKeySet();
    private final Map<String, BoundMetric> metersByKey = new HashMap<>();
    private final Map<TimerMetric, Timer> timers = new EnumMap<>(TimerMetric.class);
    private final List<Runnable> unsubscribeActions = new ArrayList<>();
    private List<Metric> boundMetrics = List.of();
    private long refreshedNanos;
    private boolean closed;

    private RegistryBinding(PaxosServer server, MeterRegistry registry) {
        this.server = server;
        this.registry = registry;
        this.nodeTags = Tags.of(
                "cluster", server.cluster().name(), "node", server.node().toString());
    }

    static RegistryBinding open(PaxosServer server, MeterRegistry registry) {
        RegistryBinding binding = new RegistryBinding(server, registry);
        binding.removeMetersOfPredecessor();
        binding.registerTimers();
        binding.refresh();
        binding.unsubscribeActions.add(
                ServerMeters.of(server.metrics()).observe(TimerMetric.observer(binding::record)));
        binding.unsubscribeActions.add(ServerMeters.of(server.metrics()).observe(binding));
        return binding;
    }

    /**
     * Removes the meters of an earlier node with the same id. Otherwise the registry would keep reading that node. The
     * names of this node are not enough to find them, because many metrics appear only later.
     */
    private void removeMetersOfPredecessor() {
        Set<Meter.Id> earlier;
        synchronized (REGISTERED) {
            earlier =
                    REGISTERED.computeIfAbsent(registry, key -> new HashMap<>()).put(nodeTags, ids);
        }
        if (earlier != null) {
            earlier.forEach(registry::remove);
            earlier.clear();
        }
        removePlaceholders();
    }

    /** An application can register meters such as {@code paxos.ready} itself, for the time until its node runs. */
    private void removePlaceholders() {
        Set<String> names = new HashSet<>();
        server.metrics().all().forEach(metric -> names.add(metric.name()));
        for (Meter meter : registry.getMeters()) {
            if (names.contains(meter.getId().getName())
                    && nodeTags.stream().allMatch(meter.getId().getTags()::contains)) {
                registry.remove(meter);
            }
        }
    }

    private void registerTimers() {
        Duration[] buckets = TimerMetric.buckets().toArray(Duration[]::new);
        for (TimerMetric timer : TimerMetric.values()) {
            timers.put(
                    timer,
                    Timer.builder(timer.metricName())
                            .description(timer.description())
                            .tags(nodeTags)
                            .serviceLevelObjectives(buckets)
                            .register(registry));
        }
        timers.values().forEach(timer -> ids.add(timer.getId()));
    }

    private void record(TimerMetric timer, long nanos) {
        Objects.requireNonNull(timers.get(timer)).record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void sampled(NodeCounts counts) {
        if (counts.uptimeNanos() - refreshedNanos >= REFRESH_INTERVAL_NANOS) {
            refreshedNanos = counts.uptimeNanos();
            refresh();
        }
    }

    /** Adds and removes meters as members and replicas come and go. Without such a change, it builds no metrics. */
    private synchronized void refresh() {
        List<Metric> metrics = server.metrics().all();
        if (closed || metrics.equals(boundMetrics)) {
            return;
        }
        boundMetrics = metrics;
        Set<String> obsolete = new HashSet<>(metersByKey.keySet());
        for (Metric metric : metrics) {
            String key = metric.key();
            obsolete.remove(key);
            metersByKey.computeIfAbsent(key, added -> bind(metric)).source.metric = metric;
        }
        for (String key : obsolete) {
            Meter meter = Objects.requireNonNull(metersByKey.remove(key)).meter();
            if (ids.remove(meter.getId())) { // Otherwise a successor owns that id.
                registry.remove(meter);
            }
        }
    }

    private BoundMetric bind(Metric metric) {
        Source source = new Source(metric);
        Meter meter = register(metric, source);
        ids.add(meter.getId());
        return new BoundMetric(source, meter);
    }

    private Meter register(Metric metric, Source source) {
        Tags tags = nodeTags.and(metric.tags().entrySet().stream()
                .map(tag -> Tag.of(tag.getKey(), tag.getValue()))
                .toList());
        if (metric.isCounter()) {
            return FunctionCounter.builder(metric.name(), source, Source::value)
                    .description(metric.description())
                    .tags(tags)
                    .register(registry);
        }
        return Gauge.builder(metric.name(), source::value)
                .description(metric.description())
                .baseUnit(metric.unit().isEmpty() ? null : metric.unit())
                .tags(tags)
                .register(registry);
    }

    void close() {
        unsubscribeActions.forEach(Runnable::run);
        // The meters of a restarted node are equal to these, and must stay.
        Set<Meter> ownMeters = Collections.newSetFromMap(new IdentityHashMap<>());
        ownMeters.addAll(timers.values());
        synchronized (this) {
            closed = true;
            metersByKey.values().forEach(bound -> ownMeters.add(bound.meter()));
        }
        registry.getMeters().stream().filter(ownMeters::contains).forEach(registry::remove);
        ids.clear();
    }
}
