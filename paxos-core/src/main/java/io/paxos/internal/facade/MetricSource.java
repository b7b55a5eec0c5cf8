// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import java.util.Map;
import java.util.function.DoubleSupplier;

/** The content of a {@link io.paxos.Metric}. */
public record MetricSource(
        String name,
        boolean isCounter,
        String unit,
        Map<String, String> tags,
        String description,
        DoubleSupplier value) {}
