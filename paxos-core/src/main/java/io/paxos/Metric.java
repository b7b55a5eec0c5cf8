// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.facade.MetricSource;
import java.util.Map;

/** One named value of a node. {@link NodeMetrics} and {@link HostMetrics} list them. Thread-safe. */
public final class Metric {
    private final MetricSource source;

    Metric(MetricSource source) {
        this.source = source;
    }

    /** Returns the name, such as {@code paxos.commands}. Metrics with the same name differ in their tags. */
    public String name() {
        return source.name();
    }

    /** Returns the name and the tag values, such as {@code paxos.commands.done}. The key is unique within a node. */
    public String key() {
        return tags().isEmpty() ? name() : name() + "." + String.join(".", tags().values());
    }

    /** Returns whether the value is a total that never decreases. Otherwise the metric is a gauge. */
    public boolean isCounter() {
        return source.isCounter();
    }

    /** Returns {@code seconds}, {@code bytes} or an empty string. */
    public String unit() {
        return source.unit();
    }

    /** Returns the tags, without those for the cluster and the node. */
    public Map<String, String> tags() {
        return source.tags();
    }

    /** Returns a short explanation for operators. */
    public String description() {
        return source.description();
    }

    /** Reads the current value, which is {@link Double#NaN} if it is unknown. Never waits for the node. */
    public double value() {
        return source.value().getAsDouble();
    }

    @Override
    public String toString() {
        return key() + " " + value();
    }
}
