// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.Metric;
import java.util.Map;
import java.util.function.DoubleSupplier;

/** A metric that reads its value from a function. */
public record MetricSource(
        String name,
        boolean isCounter,
        String unit,
        Map<String, String> tags,
        String description,
        DoubleSupplier reader)
        implements Metric {
    @Override
    public double value() {
        return reader.getAsDouble();
    }

    @Override
    public String toString() {
        return key() + " " + value();
    }
}
