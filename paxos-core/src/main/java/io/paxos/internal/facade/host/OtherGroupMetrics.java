// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.Metric;
import io.paxos.NodeStatus;
import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.facade.node.NodeMetricSet;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.facade.node.ScopedMetric;
import io.paxos.internal.node.driver.read.LogStatus;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleBinaryOperator;
import java.util.function.LongSupplier;
import java.util.function.LongToDoubleFunction;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Summarizes the replicas that have no metrics of their own, so that sums and alerts still cover them. One pass over
 * these replicas computes all values, at most once a second. Thread-safe.
 */
final class OtherGroupMetrics {
    /** The value of the tags {@code group} and {@code reader}. */
    static final String OTHER = "other";

    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Reading(RunningNode node, DetailedStatus status, NodeCounts counts) {
        LogStatus log() {
            return status.driverStatus().log();
        }

        double ofOldestHold(LongToDoubleFunction ofSlot) {
            return log().holds().isEmpty()
                    ? Double.NaN
                    : ofSlot.applyAsDouble(Collections.min(log().holds().values()));
        }
    }

    /** @param key the {@link Metric#key} without the group */
    private record Rule(String key, DoubleBinaryOperator merge, ToDoubleFunction<Reading> value) {}

    /** These merge the increases of the replicas, so that a total never decreases when a replica leaves. */
    private static final List<Rule> COUNTERS = List.of(
            new Rule("paxos.commands.done", Double::sum, each -> each.counts.commandsDone()),
            new Rule("paxos.commands.refused", Double::sum, each -> each.counts.commandsRefused()),
            new Rule("paxos.commands.unknown", Double::sum, each -> each.counts.commandsUnknown()),
            new Rule("paxos.commands.applied", Double::sum, each -> each.counts.commandsApplied()),
            new Rule("paxos.divergences", Double::sum, each -> each.status.divergences()),
            new Rule("paxos.skips", Double::sum, each -> each.node.runtime().skips()),
            new Rule("paxos.log.holds.dropped", Double::sum, each -> each.log().droppedHolds()),
            // With a sum, the loss of one host would look like unstable leadership.
            new Rule("paxos.elections", Math::max, each -> each.counts.elections()));

    private static final List<Rule> GAUGES = List.of(
            new Rule("paxos.group.ready", Math::min, each -> each.status.isReady() ? 1 : 0),
            new Rule("paxos.disk.fit", Math::min, each -> each.status.isFitToLead() ? 1 : 0),
            new Rule("paxos.disk.writable", Math::min, each -> each.status.mayVote() ? 1 : 0),
            new Rule(
                    "paxos.awaiting.vote",
                    Math::max,
                    each -> each.status.role() == NodeStatus.Role.FOLLOWER_WITHOUT_VOTE ? 1 : 0),
            new Rule(
                    "paxos.diverged",
                    Math::max,
                    each -> each.status.divergence().isPresent() ? 1 : 0),
            new Rule(
                    "paxos.reader.lease",
                    Double::sum,
                    each -> each.node.runtime().hasReaderLease() ? 1 : 0),
            new Rule("paxos.apply.stalled", Math::max, each -> each.status.applyStalledMillis() / 1e3),
            new Rule("paxos.release.agreed", Math::min, each -> each.status.agreedRelease()),
            new Rule("paxos.slots.lag", Math::max, each -> each.status.lagSlots()),
            new Rule("paxos.snapshot.bytes", Math::max, each -> each.status.snapshotBytes()),
            new Rule("paxos.unknown.slots", Double::sum, each -> NodeMetricSet.unknownSlotCount(each.status)),
            new Rule("paxos.commands.pending", Double::sum, each -> each.counts.commandsWaiting()),
            new Rule("paxos.sessions", Double::sum, each -> each.node.gateway.sessionCount()),
            new Rule(
                    "paxos.log.hold.lag.other",
                    Math::max,
                    each -> each.ofOldestHold(slot -> Math.max(0, each.status.applied() + 1 - slot))),
            new Rule("paxos.log.hold.bytes.other", Math::max, each -> each.ofOldestHold(each.log()::bytesFrom)),
            new Rule(
                    "paxos.log.hold.limit.other",
                    Math::min,
                    each -> each.ofOldestHold(slot -> each.log().bytesMax())));

    private static final List<Rule> RULES =
            Stream.concat(COUNTERS.stream(), GAUGES.stream()).toList();

    private final Supplier<List<RunningNode>> replicas;
    private final LongSupplier clockNanos;
    private final Map<RunningNode, double[]> lastCounters = new WeakHashMap<>();
    private double[] values = new double[RULES.size()];
    private long dueNanos;

    OtherGroupMetrics(Supplier<List<RunningNode>> replicas, LongSupplier clockNanos) {
        this.replicas = replicas;
        this.clockNanos = clockNanos;
    }

    /** @param models the metrics of one node, without the tag {@code group}. They supply names and descriptions */
    List<ScopedMetric> metricsLike(List<ScopedMetric> models) {
        Map<String, ScopedMetric> byKey = new HashMap<>();
        models.forEach(model -> byKey.put(model.metric().key(), model));
        return IntStream.range(0, RULES.size())
                .mapToObj(index -> Objects.requireNonNull(byKey.get(RULES.get(index).key))
                        .withValue(() -> valueAt(index))
                        .withTag("group", OTHER))
                .toList();
    }

    private synchronized double valueAt(int index) {
        if (clockNanos.getAsLong() >= dueNanos) {
            double[] merged = new double[RULES.size()];
            Arrays.fill(merged, COUNTERS.size(), merged.length, Double.NaN);
            replicas.get().forEach(node -> add(node, merged));
            for (int i = 0; i < COUNTERS.size(); i++) {
                merged[i] += values[i];
            }
            values = merged;
            dueNanos = clockNanos.getAsLong() + REUSE_NANOS;
        }
        return values[index];
    }

    private void add(RunningNode node, double[] merged) {
        Reading reading = new Reading(node, node.status(), node.counts());
        double[] last = lastCounters.computeIfAbsent(node, key -> new double[COUNTERS.size()]);
        for (int i = 0; i < merged.length; i++) {
            double value = RULES.get(i).value.applyAsDouble(reading);
            if (i < last.length) {
                value -= last[i];
                last[i] += value;
            }
            if (!Double.isNaN(value)) {
                merged[i] = Double.isNaN(merged[i]) ? value : RULES.get(i).merge.applyAsDouble(merged[i], value);
            }
        }
    }
}
