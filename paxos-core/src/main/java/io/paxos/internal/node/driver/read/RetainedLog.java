// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.ForcedMark;
import io.paxos.internal.node.driver.WorkerPorts;
import io.paxos.model.NodeId;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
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

    /** The holds from the directory that no reader has set since. A crash may have undone their last advance. */
    private final Set<HoldName> unconfirmed = new TreeSet<>();

    /** The highest slot to which a reader can have advanced before this start. Unknown until the node is ready. */
    private long advancedSlotMax = Long.MAX_VALUE;

    private VolumeLimits limits;
    private LogIndex index = LogIndex.startingAfter(0, 0);

    /** The index at the latest snapshot, or at the start. Its samples are the slots that can become the floor. */
    private LogIndex sampled = index;

    /** The last slot that was trimmed from the journal and exists only in snapshots. */
    private long floor;

    private long lastDamagedSlot;
    private int snapshotsWithDamage;
    private long droppedHolds;

    /** The slot up to which the saved state makes the log unnecessary, as of the last iteration. */
    private long coveredSlot;

    private LogAccount account = LogAccount.NONE;

    /** @param damagedSlot returns the lowest slot that awaits repair, or 0 */
    public RetainedLog(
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
        this.limits = new VolumeLimits(retention, LogVolume.UNKNOWN);
    }

    /** Lets the retention follow the volume. Call before the first iteration. */
    public void useVolume(LogVolume volume) {
        limits = new VolumeLimits(retention, volume);
    }

    /** Continues with the state from the directory. Call before the first iteration. */
    public void restore(LogIndex restoredIndex, SortedMap<HoldName, Long> restoredHolds) {
        index = restoredIndex;
        sampled = restoredIndex;
        holds.restore(restoredHolds);
        unconfirmed.addAll(restoredHolds.keySet());
    }

    /** Returns whether {@link #onReady} is still needed. */
    public boolean awaitsReadiness() {
        return advancedSlotMax == Long.MAX_VALUE && !unconfirmed.isEmpty();
    }

    /** Reports that the node knows every slot that was chosen before its start. */
    public void onReady() {
        advancedSlotMax = feed.knownChosen() + 1;
    }

    /** Returns the first readable slot. */
    public long firstSlot() {
        return Math.max(floor, index.start()) + 1;
    }

    /** Returns whether this node knows that the slot is chosen. */
    public boolean isKnownChosen(long slot) {
        return slot <= feed.knownChosen();
    }

    public long floor() {
        return floor;
    }

    public LogIndex index() {
        return index;
    }

    /** Returns the index at the latest snapshot. */
    public LogIndex sampled() {
        return sampled;
    }

    /**
     * Returns the highest possible floor up to the slot. Without a state machine, the floor must be a snapshot's slot.
     * A new member fetches only the log after a snapshot.
     */
    public long possibleFloorUpTo(long slot, LogIndex atSnapshot) {
        long snapshotSlot = atSnapshot.sampleUpTo(slot).slot();
        return retention.isLogTheState() ? Math.min(slot, snapshotSlot) : slot;
    }

    public void setIndex(LogIndex current) {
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
    public boolean isWanted() {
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
            unconfirmed.remove(name);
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
            mark.await(feed.lastFedSlot(), () -> holds.onStored(null), () -> onHoldsStored(ForcedMark.TIMEOUT_REASON));
        } else {
            holds.onStored(self + " cannot store its holds: " + failure);
        }
    }

    // ---- trimming -------------------------------------------------------------------------------------------

    /**
     * Raises the floor after a snapshot, as far as the retention allows. Drops the holds that the floor passes.
     *
     * @param allowed the highest floor that the snapshots allow
     * @param atSnapshot the index at the snapshot
     * @return whether the floor has risen
     */
    public boolean trim(long allowed, LogIndex atSnapshot) {
        sampled = atSnapshot;
        if (isWanted()) {
            countDamage(allowed);
        }
        if (sampled.newestSample().slot() > index.newestSample().slot()) {
            setIndex(sampled); // otherwise the sample would arrive only with the next applied slot
        }
        boolean rises = trim(allowed);
        holds.flush();
        return rises;
    }

    /** Like {@link #trim(long, LogIndex)}, between snapshots. */
    public boolean trim(long allowed) {
        long newFloor = isWanted() ? wantedFloor(allowed) : allowed;
        boolean rises = newFloor > floor;
        if (newFloor >= firstSlot()) {
            holds.all().forEach((name, slot) -> {
                if (slot <= newFloor && unconfirmed.contains(name) && newFloor < advancedSlotMax) {
                    holds.put(name, newFloor + 1, failure -> {}); // The reader may be ahead of its stored slot.
                } else if (slot <= newFloor) {
                    holds.remove(name, failure -> {});
                    droppedHolds++;
                    ports.onHoldDropped(name, slot, newFloor + 1);
                }
            });
        }
        floor = Math.max(floor, newFloor);
        updateAccount();
        return rises;
    }

    private long wantedFloor(long allowed) {
        long heldSlot = Math.max(firstSlot(), holds.all().values().stream().reduce(Long.MAX_VALUE, Math::min));
        long wanted = Math.min(allowed, floorAfterDamage(limits.floorOf(sampled, heldSlot), allowed));
        long forced = Math.min(allowed, limits.forcedFloorOf(sampled, heldSlot));
        if (forced > Math.max(wanted, firstSlot() - 1)) {
            ports.onLogGaveWay(limits.freeBytes(), forced + 1);
            return forced;
        }
        if (wanted >= firstSlot() && snapshotsWithDamage == 0 && limits.trimsYoungEntries(sampled, wanted)) {
            ports.onAgeNotRetained(limits.bytesMax(), wanted + 1);
        }
        return wanted;
    }

    private void countDamage(long allowed) {
        long damaged = damagedSlot.getAsLong();
        if (damaged != lastDamagedSlot) { // a repair makes progress
            lastDamagedSlot = damaged;
            snapshotsWithDamage = 0;
        }
        snapshotsWithDamage = damaged > 0 && damaged <= allowed ? snapshotsWithDamage + 1 : 0;
    }

    private long floorAfterDamage(long wanted, long allowed) {
        if (snapshotsWithDamage <= SNAPSHOTS_WITH_DAMAGE_MAX) {
            return wanted;
        }
        return sampled.samples().stream()
                .mapToLong(LogIndex.Sample::slot)
                .filter(slot -> slot >= Math.max(lastDamagedSlot, wanted))
                .findFirst()
                .orElse(allowed);
    }

    /**
     * Checks the volume if that is due. Returns whether to call {@link #trim(long)}.
     *
     * @param coveredSlot the highest floor that the snapshots allow
     * @param snapshotBytes the space that the next snapshot needs
     */
    public boolean pollVolume(long nowMillis, long coveredSlot, long snapshotBytes) {
        if (coveredSlot != this.coveredSlot) {
            this.coveredSlot = coveredSlot;
            updateAccount();
        }
        if (!limits.isPollDue(nowMillis)) {
            return false;
        }
        boolean mayShrink = limits.poll(nowMillis, sampledBytes(), snapshotBytes);
        updateAccount();
        limits.setRetainedBytes(account.retainedBytes());
        return mayShrink;
    }

    /** Returns the size of the log up to the newest snapshot. */
    private long sampledBytes() {
        return sampled.newestSample().bytes() - sampled.sampleUpTo(floor).bytes();
    }

    private void updateAccount() {
        long retainedBytes = sampled.sampleUpTo(coveredSlot).bytes()
                - sampled.sampleUpTo(floor).bytes();
        account = limits.accountOf(Math.max(0, retainedBytes), sampledBytes());
    }

    /** Returns whether the log has outgrown its part of a bound that it shares with others. */
    public boolean exceedsSharedBound() {
        return limits.exceedsSharedBound(sampledBytes());
    }

    /** Returns when a sleeping replica must check the volume. Only a log that can give way needs that. */
    public long dueMillis() {
        return sampled.newestSample().bytes() > sampled.sampleUpTo(floor).bytes()
                ? limits.sleeperPollMillis()
                : Long.MAX_VALUE;
    }

    /** See {@link VolumeLimits#availableOf}. */
    public long availableOf(long budgetBytes) {
        return limits.availableOf(budgetBytes);
    }

    public boolean keepsOlderSnapshots() {
        return retention.keepsOlderSnapshots();
    }

    public long olderSnapshotBytesMax() {
        return limits.olderSnapshotBytesMax();
    }

    public VolumeLimits.Shortage shortage() {
        return limits.shortage();
    }

    /** Records that a snapshot replaces the whole log up to the slot. Holds stay, and retain the log after it. */
    public void trimAll(long slot) {
        long oldFirstSlot = firstSlot();
        floor = Math.max(floor, slot);
        reportPassedHolds(oldFirstSlot);
    }

    /** Reports that a received snapshot has replaced the log that the retention promises. */
    public void onSnapshotReceived(long slot) {
        if (retention.isLocal()) {
            ports.onRetainedLogSkipped(slot + 1);
        }
    }

    public LogStatus status() {
        return new LogStatus(
                firstSlot(), index, holds.all(), droppedHolds, retention.isLocal(), limits.bytesMax(), account);
    }
}
