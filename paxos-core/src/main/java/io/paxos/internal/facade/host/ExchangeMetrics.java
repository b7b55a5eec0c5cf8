// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import static io.paxos.internal.facade.node.ScopedMetric.counter;
import static io.paxos.internal.facade.node.ScopedMetric.gauge;
import static io.paxos.internal.facade.node.ScopedMetric.seconds;

import io.paxos.internal.facade.host.ExchangeFigures.Totals;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.facade.node.ScopedMetric;
import io.paxos.internal.host.runtime.RelayThread;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The metrics of transactions and messages on one host. A replica has none until its group uses them. One pass over the
 * replicas computes all values, at most four times a second. Thread-safe.
 */
final class ExchangeMetrics {
    private static final long REUSE_MILLIS = 250;

    /** The key of the sum over all replicas. */
    private static final int HOST = 0;

    /** The key of the sum over the replicas without their own metrics. */
    private static final int OTHER = -1;

    private final HostRuntime<?> host;
    private final IntSupplier firstOtherGroup;
    private final List<ScopedMetric> ofHost = metrics("paxos.groups.", HOST);
    private final List<ScopedMetric> ofOtherGroups = tagged(OTHER, OtherGroupMetrics.OTHER);
    private final Map<RunningNode, List<ScopedMetric>> ofReplicas = new WeakHashMap<>();
    private final Map<RunningNode, Totals> lastTotals = new WeakHashMap<>();

    private Map<Integer, ExchangeFigures> figures = Map.of();
    private long dueMillis = Long.MIN_VALUE;

    ExchangeMetrics(HostRuntime<?> host, IntSupplier firstOtherGroup) {
        this.host = host;
        this.firstOtherGroup = firstOtherGroup;
    }

    List<ScopedMetric> ofHost() {
        return current().containsKey(HOST) ? ofHost : List.of();
    }

    List<ScopedMetric> ofOtherGroups() {
        return current().containsKey(OTHER) ? ofOtherGroups : List.of();
    }

    synchronized List<ScopedMetric> of(int group, RunningNode replica) {
        return current().containsKey(group)
                ? ofReplicas.computeIfAbsent(replica, absent -> tagged(group, group))
                : List.of();
    }

    private List<ScopedMetric> tagged(int key, Object tag) {
        return metrics("paxos.group.", key).stream()
                .map(metric -> metric.withTag("group", tag))
                .toList();
    }

    private List<ScopedMetric> metrics(String prefix, int key) {
        Supplier<ExchangeFigures> now = () -> current().getOrDefault(key, ExchangeFigures.NONE);
        Supplier<Totals> totals = () -> now.get().totals();
        return List.of(
                gauge(prefix + "locks", "Locks of transactions", () -> now.get().locks()),
                seconds(
                        prefix + "lock.age",
                        "Age of the oldest lock",
                        () -> now.get().lockAgeMillis()),
                gauge(
                        prefix + "transactions.open",
                        "Open transactions",
                        () -> now.get().openTransactions()),
                counter(
                        prefix + "transactions.committed",
                        "Committed transactions",
                        () -> totals.get().committed()),
                counter(
                        prefix + "transactions.aborted",
                        "Attempts aborted by a refusal or a lock",
                        () -> totals.get().aborted()),
                gauge(
                        prefix + "outbox.messages",
                        "Unconfirmed messages",
                        () -> now.get().messages()),
                seconds(
                        prefix + "outbox.age",
                        "Age of the oldest message",
                        () -> now.get().messageAgeMillis()),
                gauge(prefix + "outbox.full", "Full outboxes", () -> now.get().fullOutboxes()),
                counter(
                        prefix + "messages.dropped",
                        "Refused and dropped messages",
                        () -> totals.get().dropped()));
    }

    /** The sums add up the increases of the replicas, so that a total never decreases when a replica leaves. */
    private synchronized Map<Integer, ExchangeFigures> current() {
        if (RelayThread.nowMillis() < dueMillis) {
            return figures;
        }
        Map<Integer, ExchangeFigures> next = new HashMap<>();
        for (int sum : List.of(HOST, OTHER)) {
            ExchangeFigures earlier = figures.get(sum);
            if (earlier != null) {
                next.put(sum, ExchangeFigures.NONE.withTotals(earlier.totals()));
            }
        }
        int firstOther = firstOtherGroup.getAsInt();
        for (NodeHandle<?> replica : host.groups()) {
            ExchangeFigures own = ExchangeFigures.of(replica.node());
            if (own != null) {
                Totals last = lastTotals.put(replica.node(), own.totals());
                ExchangeFigures increase =
                        last == null ? own : own.withTotals(own.totals().since(last));
                next.put(replica.number(), own);
                next.merge(HOST, increase, ExchangeFigures::merge);
                if (replica.number() >= firstOther) {
                    next.merge(OTHER, increase, ExchangeFigures::merge);
                }
            }
        }
        figures = next;
        dueMillis = RelayThread.nowMillis() + REUSE_MILLIS;
        return Collections.unmodifiableMap(next);
    }
}
