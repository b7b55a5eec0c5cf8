// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.apply.LogIndex;
import io.paxos.apply.ReadFailure;
import io.paxos.model.DurableState;
import io.paxos.model.HoldName;
import io.paxos.model.NodeId;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides how much log this node keeps for readers: by size, by age, and for holds, up to a bound.
 *
 * <p>Not thread-safe. Call the public methods during an iteration of the driver, unless they state otherwise.
 */
public final class RetainedLog {
    /** The number of snapshots for which a damaged slot is retained. It blocks membership changes meanwhile. */
    private static final int SNAPSHOTS_WITH_DAMAGE_MAX = 2;

    private final NodeId self;
    private final LogRetention retention;
    private final DriverPorts ports;
    private final ForcedMark mark;
    private final ApplyFeed feed;
    private final LongSupplier damagedSlot;
    private final LogHolds holds;
    private LogIndex index = LogIndex.startingAfter(0, 0);

    /** The last slot that was trimmed from the journal and exists only in snapshots. */
    private long floor;

    private long lastDamagedSlot;
    private int snapshotsWithDamage;
    private long droppedHolds;

    /** @param damagedSlot returns the lowest slot that awaits repair, or 0 */
    RetainedLog(
            DurableState recovered,
            LogRetention retention,
            DriverPorts ports,
            WorkerPorts workers,
            ForcedMark mark,
            ApplyFeed feed,
            LongSupplier damagedSlot) {
        this.self = recovered.self().node();
        this.floor = recovered.floor();
        this.retention = retention;
        this.ports = ports;
        this.mark = mark;
        this.feed = feed;
        this.damagedSlot = damagedSlot;
        this.holds = new LogHolds(workers::storeHolds);
    }

    /** Continues with the state from the directory. Call before the first iteration. */
    public void restore(LogIndex restoredIndex, SortedMap<HoldName, Long> restoredHolds) {
        index = restoredIndex;
        holds.restore(restoredHolds);
    }

    /** Returns the first readable slot. */
    public long firstSlot() {
        return Math.max(floor, index.start()) + 1;
    }

    /** Returns whether this node knows that the slot is chosen. */
    public boolean isKnownChosen(long slot) {
        return slot <= feed.knownChosen();
    }

    long floor() {
        return floor;
    }

    LogIndex index() {
        return index;
    }

    void setIndex(LogIndex current) {
        long oldFirstSlot = firstSlot();
        index = current;
        reportPassedHolds(oldFirstSlot);
    }

    /** Reports the holds whose slots have just become unreadable. They stay, and retain the remaining log. */
    private void reportPassedHolds(long oldFirstSlot) {
        if (firstSlot() > oldFirstSlot) {
            holds.all().forEach((name, slot) -> {
                if (slot >= oldFirstSlot && slot < firstSlot()) {
                    droppedHolds++;
                    ports.onHoldPassed(name, slot, firstSlot());
                }
            });
        }
    }

    /** Returns whether readers rely on log that a snapshot covers. */
    boolean isWanted() {
        return retention.isEnabled() || !holds.isEmpty();
    }

    // ---- holds ----------------------------------------------------------------------------------------------

    /**
     * Retains the log from the slot.
     *
     * @param completion called once during an iteration, unless the node stops; must return at once
     */
    public void hold(HoldName name, long slot, Consumer<LogAnswer> completion) {
        if (slot < firstSlot()) {
            completion.accept(new LogAnswer.Trimmed(firstSlot()));
        } else if (holds.hasCapacityFor(name)) {
            holds.put(name, slot, failure -> completion.accept(answerOf(failure)));
        } else {
            completion.accept(answerOf(self + " has " + LogHolds.HOLDS_MAX + " holds; release one"));
        }
    }

    /** Removes a hold. See {@link #hold} for the completion. */
    public void release(HoldName name, Consumer<LogAnswer> completion) {
        holds.remove(name, failure -> completion.accept(answerOf(failure)));
    }

    private LogAnswer answerOf(@Nullable String failure) {
        return failure == null
                ? new LogAnswer.Done(firstSlot())
                : new LogAnswer.Failed(ReadFailure.of(ReadFailure.Kind.OVERLOADED, failure));
    }

    /**
     * Reports the end of {@link WorkerPorts#storeHolds}.
     *
     * @param failure null if the holds are durable
     */
    public void onHoldsStored(@Nullable String failure) {
        if (failure == null) {
            // A snapshot that preceded the first hold has not waited for the mark.
            mark.await(feed.lastFedSlot(), () -> holds.onStored(null));
        } else {
            holds.onStored(self + " cannot store its holds: " + failure);
        }
    }

    // ---- trimming -------------------------------------------------------------------------------------------

    /**
     * Raises the floor after a snapshot, as far as the retention allows. Drops the holds that the floor passes.
     *
     * @param allowed the highest floor that the snapshots allow
     * @param sampled the index at the snapshot
     * @return whether the floor has risen
     */
    boolean trim(long allowed, LogIndex sampled) {
        long newFloor = isWanted() ? Math.min(allowed, wantedFloor(allowed, sampled)) : allowed;
        if (sampled.newestSample().slot() > index.newestSample().slot()) {
            setIndex(sampled); // otherwise the sample would arrive only with the next applied slot
        }
        boolean rises = newFloor > floor;
        if (newFloor >= firstSlot()) {
            holds.all().forEach((name, slot) -> {
                if (slot <= newFloor) {
                    holds.remove(name, failure -> {});
                    droppedHolds++;
                    ports.onHoldDropped(name, slot, newFloor + 1);
                }
            });
        }
        floor = Math.max(floor, newFloor);
        holds.flush();
        return rises;
    }

    private long wantedFloor(long allowed, LogIndex sampled) {
        long heldSlot = holds.all().values().stream().reduce(Long.MAX_VALUE, Math::min);
        long wanted = retention.floorOf(sampled, Math.max(heldSlot, firstSlot()));
        long damaged = damagedSlot.getAsLong();
        if (damaged != lastDamagedSlot) { // a repair makes progress
            lastDamagedSlot = damaged;
            snapshotsWithDamage = 0;
        }
        snapshotsWithDamage = damaged > 0 && damaged <= allowed ? snapshotsWithDamage + 1 : 0;
        if (snapshotsWithDamage <= SNAPSHOTS_WITH_DAMAGE_MAX) {
            return wanted;
        }
        return sampled.samples().stream()
                .mapToLong(LogIndex.Sample::slot)
                .filter(slot -> slot >= Math.max(damaged, wanted))
                .findFirst()
                .orElse(allowed);
    }

    /** Records that a snapshot replaces the whole log up to the slot. Holds stay, and retain the log after it. */
    void trimAll(long slot) {
        long oldFirstSlot = firstSlot();
        floor = Math.max(floor, slot);
        reportPassedHolds(oldFirstSlot);
    }

    LogStatus status() {
        return new LogStatus(firstSlot(), index, holds.all(), droppedHolds);
    }
}
