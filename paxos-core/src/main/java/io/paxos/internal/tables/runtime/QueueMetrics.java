// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.Metric;
import io.paxos.internal.facade.node.ScopedMetric;
import io.paxos.internal.tables.queue.ClaimAges;
import io.paxos.internal.tables.queue.ItemPlace;
import io.paxos.internal.tables.queue.QueueCounts;
import io.paxos.internal.tables.queue.QueueKeys;
import io.paxos.internal.tables.state.StateCapture;
import io.paxos.internal.tables.state.TableReplica;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The gauges of the queues. They come from the rows, so a queue without any worker has them too. Thread-safe. */
final class QueueMetrics {
    /** Bounds the number of series. */
    private static final int QUEUES_MAX = 256;

    /** The gauges of one scrape share a count. */
    private static final long COUNT_AGE_MILLIS_MAX = 500;

    private final TableReplica replica;

    // Guarded by this object's monitor.
    private List<String> names = List.of();
    private List<Metric> metrics = List.of();
    private long listedVersion = -1;

    QueueMetrics(TableReplica replica) {
        this.replica = replica;
    }

    /** Returns the same list while the queues stay the same. */
    synchronized List<Metric> all() {
        long version = replica.changeVersionOf(QueueKeys.directoryTable());
        if (version != listedVersion) {
            listedVersion = version;
            StateCapture state = replica.capture();
            List<String> current = QueueCounts.namesIn(state, QUEUES_MAX);
            replica.discard(state);
            if (!current.equals(names)) {
                names = current;
                metrics = names.stream()
                        .flatMap(name -> new QueueGauges(name).all())
                        .toList();
            }
        }
        return metrics;
    }

    private final class QueueGauges {
        private final QueueKeys keys;

        // Guarded by this object's monitor.
        private @Nullable QueueCounts counts;
        private final ClaimAges claims = new ClaimAges();
        private long countedMillis;
        private long heldMillis;

        QueueGauges(String name) {
            this.keys = new QueueKeys(name);
        }

        Stream<Metric> all() {
            return Stream.of(
                            items("due", QueueCounts::due),
                            items("later", QueueCounts::later),
                            items("running", QueueCounts::running),
                            items("failed", QueueCounts::failed),
                            ScopedMetric.seconds(
                                    "paxos.queue.delay",
                                    "Time for which the oldest due item has waited for a worker",
                                    () -> counts().delayMicros() / 1e3),
                            ScopedMetric.seconds(
                                    "paxos.queue.held",
                                    "Time for which a worker has held the oldest running item",
                                    this::heldMillis),
                            ScopedMetric.bytes("paxos.queue.size", "Size of a queue's items", () ->
                                    (double) replica.sizeOf(keys.prefix()).bytes()))
                    .map(metric -> metric.withTag("queue", keys.name()).metric());
        }

        private ScopedMetric items(String state, ToLongFunction<QueueCounts> count) {
            return ScopedMetric.gauge("paxos.queue.items", "Items of a queue, by state", () ->
                            (double) count.applyAsLong(counts()))
                    .withTag("state", state);
        }

        private synchronized double heldMillis() {
            var _ = counts();
            return (double) heldMillis;
        }

        private synchronized QueueCounts counts() {
            if (counts == null || UpdateRunner.nowMillis() - countedMillis >= COUNT_AGE_MILLIS_MAX) {
                StateCapture state = replica.capture();
                Map<ItemPlace, Long> tokens = new LinkedHashMap<>();
                counts = QueueCounts.of(state, keys, QueueRunner.dayMicros(), tokens::put);
                replica.discard(state);
                countedMillis = UpdateRunner.nowMillis();
                heldMillis = claims.observe(tokens, countedMillis);
            }
            return counts;
        }
    }
}
