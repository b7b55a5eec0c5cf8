// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.base.Checks.checkPresent;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.queue.ItemPlace.Section;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.StoredRow;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one queue, each as a part of an update. Immutable.
 *
 * <pre>
 *   enqueue ──▶ free ──claim──▶ held ──finish──▶ removed
 *                ▲ ▲             │ │ └─ renew, or a claim after the lease has expired ──▶ held
 *                │ └─ release, fail┘
 *                └──── retry ── set aside ◀── the last failure
 * </pre>
 *
 * <p>No row is common to all items, so only updates of the same item conflict. The changes of a worker do nothing once
 * another update has removed, replaced or claimed its item. So a worker may repeat them after an unknown outcome.
 */
public final class QueueRows {
    private final QueueKeys keys;

    /** Returns the first run after a time. Null unless the queue repeats. */
    private final @Nullable UnaryOperator<Instant> schedule;

    public QueueRows(String name, @Nullable UnaryOperator<Instant> schedule) {
        this.keys = new QueueKeys(name);
        this.schedule = schedule;
    }

    public QueueKeys keys() {
        return keys;
    }

    boolean repeats() {
        return schedule != null;
    }

    // ---- the application ----

    /** Adds an item, which replaces any with the same id. */
    public void enqueue(UpdateAttempt update, StoredItem item) {
        if (update.isRemote()) {
            update.expect(KeySpan.of(keys.itemKeyOf(item.id())));
        }
        if (update.peek(keys.directoryKey()) == null) {
            update.put(keys.directoryKey(), new byte[0]);
        }
        cancel(update, item.id());
        put(update, item, 0);
    }

    /** Removes an item in any state, and returns whether it has existed. */
    public boolean cancel(UpdateAttempt update, String id) {
        StoredItem present = find(update, id);
        if (present != null) {
            remove(update, present);
        }
        return present != null;
    }

    /** Removes an item that was handled, also if its lease is lost. Returns false if it was removed or replaced. */
    public boolean finish(UpdateAttempt update, StoredItem handled) {
        StoredItem present = find(update, handled.id());
        if (present == null || !present.serial().equals(handled.serial())) {
            return false;
        }
        remove(update, present);
        return true;
    }

    /**
     * Gives an item that was set aside all its attempts again. Returns false if there is no such item. In a repeating
     * queue, it replaces the planned run, and returns false if another run has begun. So two runs never overlap.
     */
    public boolean retry(UpdateAttempt update, String id, long dayMicros) {
        StoredItem present = find(update, id);
        if (present == null || present.place().section() != Section.FAILED) {
            return false;
        }
        if (repeats() || isRun(present)) {
            List<LeasedItem> others = pending(update, 2);
            if (!others.stream().allMatch(this::isUnusedRun)) {
                return false;
            }
            others.forEach(planned -> remove(update, planned.item()));
        }
        remove(update, present);
        put(update, present.movedTo(Section.READY, dayMicros, present.failure()), 0);
        return true;
    }

    /** Returns whether the item with this id was set aside. */
    public boolean hasFailed(RowSource rows, String id) {
        StoredItem present = find(rows, id);
        return present != null && present.place().section() == Section.FAILED;
    }

    /** Returns the items that wait or run, earliest first. */
    public List<LeasedItem> pending(RowSource rows, int countMax) {
        List<LeasedItem> all = list(rows, Section.READY, countMax);
        all.addAll(list(rows, Section.TIMED, countMax));
        all.sort(Comparator.comparingLong(each -> each.item().place().micros()));
        return all.subList(0, Math.min(countMax, all.size()));
    }

    public List<LeasedItem> list(RowSource rows, Section section, int countMax) {
        Map<ItemPlace, ItemLease> found = new LinkedHashMap<>();
        RowSource.Cursor leases = rows.scan(keys.leasesIn(section), false);
        while (found.size() < countMax) {
            StoredRow row = leases.next();
            if (row == null) {
                break;
            }
            found.put(keys.placeIn(row.key()), ItemLease.decode(row.value()));
        }
        expect(rows, found.keySet().stream());
        List<LeasedItem> items = new ArrayList<>();
        found.forEach((place, lease) -> items.add(new LeasedItem(require(rows, place), lease)));
        return items;
    }

    // ---- repeating queues ----

    /** Adds the next run of a repeating queue after this item has ended, unless another item is pending. */
    public void repeatAfter(UpdateAttempt update, StoredItem ended, long dayMicros) {
        if (repeats() && pending(update, 1).isEmpty()) {
            enqueue(update, runAfter(Math.max(dayMicros, ended.place().micros())));
        }
    }

    /** Adds the first run of a repeating queue. If the schedule has changed, it replaces a later run that is unused. */
    void plan(UpdateAttempt update, long dayMicros) {
        StoredItem next = runAfter(dayMicros);
        for (LeasedItem first : pending(update, 1)) {
            if (!isUnusedRun(first)
                    || first.item().place().micros() <= next.place().micros()) {
                return;
            }
            remove(update, first.item());
        }
        enqueue(update, next);
    }

    /** An operator's tool does not know the schedule, but must not let two runs overlap either. */
    private boolean isRun(StoredItem item) {
        try {
            return item.serial().equals(serialOfRun(QueueTime.microsOf(Instant.parse(item.id()))));
        } catch (DateTimeException otherId) {
            return false;
        }
    }

    private boolean isUnusedRun(LeasedItem run) {
        ItemPlace place = run.item().place();
        return run.lease().attempts() == 0
                && place.section() == Section.TIMED
                && run.item().serial().equals(serialOfRun(place.micros()));
    }

    /** All nodes give one run the same id and serial. Its value is its time, as JSON. */
    private StoredItem runAfter(long dayMicros) {
        Instant after = QueueTime.instantOf(dayMicros);
        Instant next = checkPresent(schedule, "the queue does not repeat").apply(after);
        checkArgument(
                next != null && QueueTime.microsOf(next) > dayMicros,
                "the schedule of " + keys.name() + " must return a time after " + after + ", but returned " + next);
        long micros = QueueTime.microsOf(next);
        String time = QueueTime.instantOf(micros).toString();
        return StoredItem.of(
                new ItemPlace(Section.TIMED, micros, time), serialOfRun(micros), ('"' + time + '"').getBytes(UTF_8));
    }

    private UUID serialOfRun(long micros) {
        byte[] name = keys.name().getBytes(UTF_8);
        return UUID.nameUUIDFromBytes(ByteBuffer.allocate(Long.BYTES + name.length)
                .putLong(micros)
                .put(name)
                .array());
    }

    // ---- workers ----

    /** Lets a remote client fetch the rows of many items together. */
    void expect(RowSource rows, Stream<ItemPlace> places) {
        if (rows.isRemote()) {
            places.forEach(place -> {
                rows.expect(KeySpan.of(keys.leaseKeyOf(place)));
                rows.expect(KeySpan.of(keys.itemKeyOf(place.id())));
            });
        }
    }

    /** Rarely records a read, so a claim does not conflict with the further changes of an item that it omits. */
    boolean seemsUnchanged(RowSource rows, ItemPlace place, ItemLease seen) {
        return Arrays.equals(seen.encode(), rows.peek(keys.leaseKeyOf(place)));
    }

    /** Takes an item whose lease is still the one that the caller has seen. Returns null otherwise. */
    @Nullable
    LeasedItem claim(UpdateAttempt update, ItemPlace place, ItemLease seen, ItemLease own) {
        if (!seen.equals(leaseAt(update, place))) {
            return null;
        }
        update.put(keys.leaseKeyOf(place), own.encode());
        return new LeasedItem(require(update, place), own);
    }

    void renew(UpdateAttempt update, LeasedItem claimed) {
        ItemLease lease = ownLease(update, claimed);
        if (lease != null) {
            var renewed = new ItemLease(lease.attempts(), lease.token(), lease.renewals() + 1, lease.millis());
            update.put(keys.leaseKeyOf(claimed.item().place()), renewed.encode());
        }
    }

    /** Returns an item whose handler has not begun. That was no attempt. */
    void release(UpdateAttempt update, LeasedItem claimed) {
        ItemLease lease = ownLease(update, claimed);
        if (lease != null) {
            update.put(
                    keys.leaseKeyOf(claimed.item().place()),
                    ItemLease.freeAfter(lease.attempts() - 1).encode());
        }
    }

    /** Moves an item after a failure. Returns false if the worker no longer has it. */
    boolean fail(UpdateAttempt update, LeasedItem claimed, StoredItem moved) {
        if (ownLease(update, claimed) == null) {
            return false;
        }
        remove(update, claimed.item());
        put(update, moved, claimed.lease().attempts());
        return true;
    }

    private @Nullable ItemLease ownLease(RowSource rows, LeasedItem claimed) {
        ItemLease lease = leaseAt(rows, claimed.item().place());
        return lease != null && lease.token() == claimed.lease().token() ? lease : null;
    }

    // ---- rows ----

    private @Nullable ItemLease leaseAt(RowSource rows, ItemPlace place) {
        byte[] value = rows.get(keys.leaseKeyOf(place));
        return value == null ? null : ItemLease.decode(value);
    }

    private @Nullable StoredItem find(RowSource rows, String id) {
        byte[] row = rows.get(keys.itemKeyOf(id));
        return row == null ? null : StoredItem.decode(id, row);
    }

    private StoredItem require(RowSource rows, ItemPlace place) {
        return checkPresent(find(rows, place.id()), "a queue has a lease without an item");
    }

    private void put(UpdateAttempt update, StoredItem item, int attempts) {
        update.put(keys.itemKeyOf(item.id()), item.encode());
        update.put(keys.leaseKeyOf(item.place()), ItemLease.freeAfter(attempts).encode());
    }

    private void remove(UpdateAttempt update, StoredItem item) {
        update.put(keys.itemKeyOf(item.id()), null);
        update.put(keys.leaseKeyOf(item.place()), null);
    }
}
