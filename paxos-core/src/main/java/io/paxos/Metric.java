// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.util.Map;

/** One named value of a node or host. {@link ServerMetrics} lists them. Thread-safe. */
public interface Metric {
    /** Returns the name, such as {@code paxos.commands}. Metrics with the same name differ in their tags. */
    String name();

    /** Returns the name and the tag values, such as {@code paxos.commands.done}. The key is unique within a node. */
    default String key() {
        return tags().isEmpty() ? name() : name() + "." + String.join(".", tags().values());
    }

    /** Returns whether the value is a total that never decreases. Otherwise the metric is a gauge. */
    boolean isCounter();

    /** Returns {@code seconds}, {@code bytes} or an empty string. */
    String unit();

    /** Returns the tags, without those for the cluster and the node. */
    Map<String, String> tags();

    /** Returns a short explanation for operators. */
    String description();

    /** Reads the current value, which is {@link Double#NaN} if it is unknown. Never waits for the node. */
    double value();
}
