// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;

/** One named value of a node. {@link NodeMetrics} and {@link HostMetrics} list them. Thread-safe. */
public final class Metric {
    /** What a node's metric describes if the node is a replica on a host. */
    enum Scope {
        /** The replica. The metric gets the tag {@code group}. */
        REPLICA,
        /** The whole host. The node of group 0 supplies the metric. */
        HOST,
        /** Only a node without a host. A host has its own metric of that name. */
        SINGLE_NODE
    }

    private final String name;
    private final Scope scope;
    private final boolean counter;
    private final String unit;
    private final Map<String, String> tags;
    private final String description;
    private final DoubleSupplier value;

    private Metric(
            String name,
            Scope scope,
            boolean counter,
            String unit,
            Map<String, String> tags,
            String description,
            DoubleSupplier value) {
        this.name = name;
        this.scope = scope;
        this.counter = counter;
        this.unit = unit;
        this.tags = tags;
        this.description = description;
        this.value = value;
    }

    static Metric gauge(String name, String description, DoubleSupplier value) {
        return new Metric(name, Scope.REPLICA, false, "", Map.of(), description, value);
    }

    static Metric flag(String name, String description, BooleanSupplier value) {
        return gauge(name, description, () -> value.getAsBoolean() ? 1 : 0);
    }

    static Metric seconds(String name, String description, DoubleSupplier millis) {
        return new Metric(
                name, Scope.REPLICA, false, "seconds", Map.of(), description, () -> millis.getAsDouble() / 1_000);
    }

    static Metric bytes(String name, String description, DoubleSupplier value) {
        return new Metric(name, Scope.REPLICA, false, "bytes", Map.of(), description, value);
    }

    static Metric counter(String name, String description, DoubleSupplier value) {
        return new Metric(name, Scope.REPLICA, true, "", Map.of(), description, value);
    }

    Metric withTag(String tag, Object tagValue) {
        Map<String, String> all = new TreeMap<>(tags);
        all.put(tag, tagValue.toString());
        return new Metric(name, scope, counter, unit, Collections.unmodifiableMap(all), description, value);
    }

    Metric withScope(Scope newScope) {
        return new Metric(name, newScope, counter, unit, tags, description, value);
    }

    Metric withValue(DoubleSupplier newValue) {
        return new Metric(name, scope, counter, unit, tags, description, newValue);
    }

    Scope scope() {
        return scope;
    }

    /** Returns the name, such as {@code paxos.commands}. Metrics with the same name differ in their tags. */
    public String name() {
        return name;
    }

    /** Returns the name and the tag values, such as {@code paxos.commands.done}. The key is unique within a node. */
    public String key() {
        return tags.isEmpty() ? name : name + "." + String.join(".", tags.values());
    }

    /** Returns whether the value is a total that never decreases. Otherwise the metric is a gauge. */
    public boolean isCounter() {
        return counter;
    }

    /** Returns {@code seconds}, {@code bytes} or an empty string. */
    public String unit() {
        return unit;
    }

    /** Returns the tags, without those for the cluster and the node. */
    public Map<String, String> tags() {
        return tags;
    }

    /** Returns a short explanation for operators. */
    public String description() {
        return description;
    }

    /** Reads the current value, which is {@link Double#NaN} if it is unknown. Never waits for the node. */
    public double value() {
        return value.getAsDouble();
    }

    @Override
    public String toString() {
        return key() + " " + value();
    }
}
