// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.NodeHealth;
import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.health.ProblemCode;
import io.paxos.internal.facade.HealthReport;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Counts the reasons of the health by their codes. The gauges of one scrape share one judgement. Thread-safe. */
public final class ProblemMetrics {
    private static final long REUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Supplier<NodeHealth> health;
    private final LongSupplier uptimeNanos;
    private List<Problem> problems = List.of();
    private long dueNanos;

    public ProblemMetrics(Supplier<NodeHealth> health, LongSupplier uptimeNanos) {
        this.health = health;
        this.uptimeNanos = uptimeNanos;
    }

    /** Returns a gauge for each code of the library. Only the admin port knows the reasons of the application. */
    public List<ScopedMetric> gauges() {
        return Stream.of(ProblemCode.values())
                .filter(code -> code != ProblemCode.OTHER)
                .map(code -> ScopedMetric.gauge(
                                "paxos.health.problems", "Reasons of the health that have this code", () -> count(code))
                        .withTag("code", code.label()))
                .toList();
    }

    private synchronized double count(ProblemCode code) {
        if (uptimeNanos.getAsLong() >= dueNanos) {
            problems = HealthReport.of(health.get()).problems();
            dueNanos = uptimeNanos.getAsLong() + REUSE_NANOS;
        }
        return (double) problems.stream().filter(each -> each.code() == code).count();
    }
}
