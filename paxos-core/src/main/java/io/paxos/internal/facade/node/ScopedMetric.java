// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.Metric;
import io.paxos.internal.facade.MetricSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;

/** A {@link Metric} with the parts that the library needs to derive others from it. */
public record ScopedMetric(Metric metric, Scope scope, DoubleSupplier value) {
    /** What a node's metric describes if the node is a replica on a host. */
    public enum Scope {
        /** The replica. The metric gets the tag {@code group}. */
        REPLICA,
        /** The whole host. The node of group 0 supplies the metric. */
        HOST,
        /** Only a node without a host. A host has its own metric of that name. */
        SINGLE_NODE
    }

    private static ScopedMetric of(
            String name, boolean isCounter, String unit, String description, DoubleSupplier value) {
        var source = new MetricSource(name, isCounter, unit, Map.of(), description, value);
        return new ScopedMetric(source, Scope.REPLICA, value);
    }

    public static ScopedMetric gauge(String name, String description, DoubleSupplier value) {
        return of(name, false, "", description, value);
    }

    public static ScopedMetric flag(String name, String description, BooleanSupplier value) {
        return gauge(name, description, () -> value.getAsBoolean() ? 1 : 0);
    }

    public static ScopedMetric seconds(String name, String description, DoubleSupplier millis) {
        return of(name, false, "seconds", description, () -> millis.getAsDouble() / 1_000);
    }

    public static ScopedMetric bytes(String name, String description, DoubleSupplier value) {
        return of(name, false, "bytes", description, value);
    }

    public static ScopedMetric counter(String name, String description, DoubleSupplier value) {
        return of(name, true, "", description, value);
    }

    public static List<Metric> export(List<ScopedMetric> metrics) {
        return metrics.stream().map(ScopedMetric::metric).toList();
    }

    public ScopedMetric withTag(String tag, Object tagValue) {
        Map<String, String> all = new TreeMap<>(metric.tags());
        all.put(tag, tagValue.toString());
        return with(Collections.unmodifiableMap(all), value);
    }

    ScopedMetric withScope(Scope newScope) {
        return new ScopedMetric(metric, newScope, value);
    }

    public ScopedMetric withValue(DoubleSupplier newValue) {
        return with(metric.tags(), newValue);
    }

    private ScopedMetric with(Map<String, String> tags, DoubleSupplier newValue) {
        var next = new MetricSource(
                metric.name(), metric.isCounter(), metric.unit(), tags, metric.description(), newValue);
        return new ScopedMetric(next, scope, newValue);
    }
}
