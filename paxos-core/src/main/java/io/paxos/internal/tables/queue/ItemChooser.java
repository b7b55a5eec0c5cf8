// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

import io.paxos.internal.tables.queue.ItemPlace.Section;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.StateView;
import io.paxos.internal.tables.state.StoredRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the items that one node claims, from its own state and without the log. A node prefers the items whose first
 * choice it is, and takes others only after it has seen them wait. So nodes rarely claim the same item.
 */
final class ItemChooser {
    /** The last choice of an item takes it after this time, if it has idle workers. */
    private static final long IDLE_GRACE_MICROS = 24_000;

    /** After this time for each rank, an item no longer gives way to later ones. Its first choice may not work. */
    private static final long BUSY_GRACE_MICROS = 1_000_000;

    /** Bounds the wait for a time of day, because that clock can jump. */
    private static final long TIMED_WAIT_MICROS_MAX = 5_000_000;

    /** @param sinceMicros the steady time at which this node first saw the item due, with this lease */
    record SeenItem(ItemPlace place, ItemLease lease, long sinceMicros) {}

    /**
     * @param nextMicros the steady time at which an unchanged queue can give another result
     * @param isEmpty whether no item waits or runs
     */
    record ItemChoice(List<SeenItem> items, long nextMicros, boolean isEmpty) {}

    private final QueueKeys keys;

    /** The items that the last search has passed. */
    private Map<ItemPlace, SeenItem> seen = new LinkedHashMap<>();

    ItemChooser(QueueKeys keys) {
        this.keys = keys;
    }

    /** @param isOwn tests for the id of an item that this node's workers already have */
    ItemChoice choose(StateView state, int wanted, NodeOrder order, Predicate<String> isOwn, QueueTime now) {
        var due = new DueItems(state, now);
        Map<ItemPlace, SeenItem> passed = new LinkedHashMap<>();
        List<SeenItem> preferred = new ArrayList<>();
        List<SeenItem> others = new ArrayList<>();
        long nextMicros = Long.MAX_VALUE;
        // The window contains enough preferred items of each node.
        for (int left = 2 * order.count() * (wanted + 4); left > 0 && preferred.size() < wanted; ) {
            SeenItem item = due.next();
            if (item == null) {
                break;
            }
            passed.put(item.place, item);
            if (isOwn.test(item.place.id())) {
                continue;
            }
            long freeMicros = item.sinceMicros + 1_000L * item.lease.millis();
            int rank = order.rankFor(item.place, item.lease.attempts());
            long graceMicros = rank * IDLE_GRACE_MICROS / Math.max(1, order.count() - 1);
            left -= now.steadyMicros() >= freeMicros ? 1 : 0;
            if (now.steadyMicros() >= freeMicros + rank * BUSY_GRACE_MICROS) {
                preferred.add(item);
            } else if (now.steadyMicros() >= freeMicros + graceMicros) {
                others.add(item);
            } else {
                nextMicros = Math.min(nextMicros, freeMicros + graceMicros);
            }
        }
        seen = passed;
        preferred.addAll(others.subList(0, Math.min(others.size(), wanted - preferred.size())));
        return new ItemChoice(preferred, Math.min(nextMicros, due.nextMicros()), passed.isEmpty() && !due.hasMore());
    }

    /** Merges the due items of two sections in the order of their times. */
    private final class DueItems {
        private final StateView state;
        private final QueueTime now;
        private final KeySpan readySpan = keys.leasesIn(Section.READY);
        private final KeySpan timedSpan = keys.leasesIn(Section.TIMED);
        private @Nullable SeenItem ready;
        private @Nullable SeenItem timed;

        DueItems(StateView state, QueueTime now) {
            this.state = state;
            this.now = now;
            state.expect(timedSpan);
            this.ready = firstIn(readySpan);
            this.timed = firstIn(timedSpan);
        }

        private @Nullable SeenItem firstIn(KeySpan span) {
            StoredRow row = state.first(span, false);
            if (row == null) {
                return null;
            }
            ItemPlace place = keys.placeIn(row.key());
            ItemLease lease = ItemLease.decode(row.value());
            SeenItem earlier = seen.get(place);
            return earlier != null && earlier.lease.equals(lease)
                    ? earlier
                    : new SeenItem(place, lease, now.steadyMicros());
        }

        @Nullable
        SeenItem next() {
            SeenItem item = timed;
            if (item != null
                    && item.place.micros() <= now.dayMicros()
                    && (ready == null || item.place.micros() < ready.place.micros())) {
                timed = firstIn(timedSpan.after(keys.leaseKeyOf(item.place)));
                return item;
            }
            item = ready;
            ready = item == null ? null : firstIn(readySpan.after(keys.leaseKeyOf(item.place)));
            return item;
        }

        boolean hasMore() {
            return ready != null || timed != null;
        }

        /** Returns the steady time at which the next item becomes due. */
        long nextMicros() {
            if (timed == null || timed.place.micros() <= now.dayMicros()) {
                return Long.MAX_VALUE;
            }
            long dueMicros = Math.min(timed.place.micros(), now.dayMicros() + TIMED_WAIT_MICROS_MAX);
            return now.steadyMicros() + dueMicros - now.dayMicros();
        }
    }
}
