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
import io.paxos.NodeCounts;
import io.paxos.NodeTimings;
import io.paxos.PaxosServer;
import io.paxos.TimerMetric;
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
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The meters of one node or host in one registry. */
final class RegistryBinding implements NodeTimings {
    private static final long REFRESH_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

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
        binding.unsubscribeActions.add(server.metrics().observe(TimerMetric.observer(binding::record)));
        binding.unsubscribeActions.add(server.metrics().observe(binding));
        return binding;
    }

    /** Removes the meters of a stopped node with the same id. Otherwise the registry would keep reading that node. */
    private void removeMetersOfPredecessor() {
        Set<String> names = new HashSet<>();
        server.metrics().all().forEach(metric -> names.add(metric.name()));
        Stream.of(TimerMetric.values()).forEach(timer -> names.add(timer.metricName()));
        for (Meter meter : registry.getMeters()) {
            String name = meter.getId().getName();
            // A new node may not know its members yet, and a new host may not run its replicas yet.
            boolean hasKnownName =
                    names.contains(name) || name.startsWith("paxos.member.") || name.startsWith("paxos.log.hold.");
            if (hasKnownName && nodeTags.stream().allMatch(meter.getId().getTags()::contains)) {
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
        obsolete.forEach(key ->
                registry.remove(Objects.requireNonNull(metersByKey.remove(key)).meter()));
    }

    private BoundMetric bind(Metric metric) {
        Source source = new Source(metric);
        return new BoundMetric(source, register(metric, source));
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
    }
}
