// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.util.Map;
import java.util.function.DoubleSupplier;

/** One named value of a node. {@link NodeMetrics} and {@link HostMetrics} list them. Thread-safe. */
public final class Metric {
    private final String name;
    private final boolean counter;
    private final String unit;
    private final Map<String, String> tags;
    private final String description;
    private final DoubleSupplier value;

    Metric(
            String name,
            boolean counter,
            String unit,
            Map<String, String> tags,
            String description,
            DoubleSupplier value) {
        this.name = name;
        this.counter = counter;
        this.unit = unit;
        this.tags = tags;
        this.description = description;
        this.value = value;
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
