// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

import io.paxos.internal.tables.queue.ItemPlace.Section;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.StateView;
import io.paxos.internal.tables.state.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The items of one queue in each state.
 *
 * @param due the items that wait for a worker
 * @param later the items that wait for their time, also after a failure
 * @param delayMicros the time for which the oldest due item has waited
 */
public record QueueCounts(long due, long later, long running, long failed, long delayMicros) {
    /** Returns the names of the first queues that have ever had an item. */
    public static List<String> namesIn(StateView state, int countMax) {
        List<String> names = new ArrayList<>();
        KeySpan all = QueueKeys.directory();
        for (StoredRow row = state.first(all, false);
                row != null && names.size() < countMax;
                row = state.first(all.after(row.key()), false)) {
            names.add(QueueKeys.nameIn(row.key()));
        }
        return names;
    }

    /**
     * Visits all items, but decodes only the due ones.
     *
     * @param onHeld receives each running item, with the token of its claim
     */
    public static QueueCounts of(StateView state, QueueKeys keys, long dayMicros, BiConsumer<ItemPlace, Long> onHeld) {
        KeySpan timed = keys.leasesIn(Section.TIMED);
        byte[] firstLater = keys.leaseKeyOf(new ItemPlace(Section.TIMED, dayMicros + 1, ""));
        long due = 0;
        long running = 0;
        long oldestMicros = dayMicros;
        for (KeySpan span : List.of(keys.leasesIn(Section.READY), timed.before(firstLater))) {
            long[] held = {0};
            long[] oldest = {dayMicros};
            long count = state.visit(span, row -> {
                ItemLease lease = ItemLease.decode(row.value());
                if (lease.isHeld()) {
                    onHeld.accept(keys.placeIn(row.key()), lease.token());
                    held[0]++;
                } else if (oldest[0] == dayMicros) {
                    oldest[0] = Math.min(dayMicros, keys.placeIn(row.key()).micros());
                }
            });
            due += count - held[0];
            running += held[0];
            oldestMicros = Math.min(oldestMicros, oldest[0]);
        }
        return new QueueCounts(
                due,
                state.count(timed.atLeast(firstLater)),
                running,
                state.count(keys.leasesIn(Section.FAILED)),
                dayMicros - Math.max(0, oldestMicros));
    }
}
