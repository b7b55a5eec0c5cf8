// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message.SnapshotOrder;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.ApplyTask.Flush.Copy;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.FrameSender;
import io.paxos.model.NodeId;

/**
 * The policy for a store. The node flushes it when a snapshot is due, and takes a snapshot only on demand: see
 * {@link StoreCopies}.
 *
 * <p>A flush trims the log up to the previous base. A member that lags a little then needs no copy.
 */
final class StorePolicy implements StatePolicy {
    static final DivergenceRules DIVERGENCE = new DivergenceRules(
            true,
            true,
            "The node does not start on this store again, so move store/current away before its next start. ");

    private final SnapshotPorts ports;
    private final SnapshotSchedule schedule;
    private final StoreCopies copies;
    private final Runnable retainServed;
    private long flushedSlot;

    /** Is 0 until the first flush. */
    private long coveredSlot;

    StorePolicy(
            SnapshotPorts ports,
            SnapshotSchedule schedule,
            SnapshotFetch fetch,
            FrameSender outbox,
            DriverOptions options,
            Runnable retainServed) {
        this.ports = ports;
        this.schedule = schedule;
        this.copies = new StoreCopies(
                outbox::send,
                options.timing().electionTimeoutMaxMillis(),
                options.snapshots().copyKeptMillis());
        this.retainServed = retainServed;
        schedule.retainAtLeast(SnapshotId::bytes); // up to that size, the log is cheaper than a second copy
        fetch.orderSnapshots();
    }

    @Override
    public DivergenceRules divergenceRules() {
        return DIVERGENCE;
    }

    @Override
    public void onRestored(RestorePoint point) {
        schedule.installed(0, 0);
        flushedSlot = point.slot();
    }

    @Override
    public boolean beginIfDue() {
        return copies.wanted() == Copy.NONE ? schedule.begin() : schedule.beginNow();
    }

    @Override
    public boolean request() {
        copies.request();
        return false;
    }

    @Override
    public void save(Founding founding, long floor, long nowMillis) {
        Copy copy = copies.wanted();
        ports.flush(new ApplyTask.Flush(founding, floor, copy, copies.orderedSlot()));
        copies.onFlushBegun(copy, nowMillis);
    }

    @Override
    public boolean onSaved(SnapshotId snapshot, long durableSlot, long nowMillis) {
        Copy reason = copies.onFlushEnded(snapshot, nowMillis);
        if (snapshot.isNone()) {
            schedule.notTaken();
        } else {
            if (reason == Copy.ORDERED) {
                schedule.notTaken(); // an offered checkpoint is no file that a backup could use
                schedule.onPieceSent(snapshot, nowMillis);
            } else {
                schedule.taken(snapshot.slot(), snapshot.bytes());
                schedule.onCopiedForBackup(snapshot, nowMillis);
            }
            retainServed.run();
        }
        boolean isNewBase = durableSlot > flushedSlot;
        coveredSlot = Math.min(durableSlot, flushedSlot);
        flushedSlot = Math.max(durableSlot, flushedSlot);
        return isNewBase;
    }

    @Override
    public void onNotSaved(long nowMillis) {
        copies.onFlushEnded(SnapshotId.NONE, nowMillis);
    }

    @Override
    public boolean isTakingSnapshot() {
        return copies.isCopying();
    }

    @Override
    public long nextSaveBytes() {
        return 0;
    }

    @Override
    public long coveredSlot() {
        return coveredSlot;
    }

    @Override
    public long flushedSlot() {
        return flushedSlot;
    }

    @Override
    public long allowedFloor(long nowMillis) {
        return schedule.floorWithinCopy(coveredSlot, nowMillis);
    }

    @Override
    public void expireSnapshots(long nowMillis) {
        if (copies.pollExpiry(nowMillis)) {
            ports.deleteObsolete();
            schedule.deleted();
        }
    }

    @Override
    public void onSevereShortage(long nowMillis) {
        copies.expireSoon(nowMillis);
    }

    @Override
    public boolean prefersLog() {
        return true;
    }

    @Override
    public boolean takeOrder(NodeId from, SnapshotOrder order, boolean canServe, long nowMillis) {
        copies.onOrder(from, order, canServe, nowMillis);
        return true;
    }

    @Override
    public void onSnapshotUsed(long nowMillis) {
        copies.onUsed(nowMillis);
    }

    @Override
    public void onLogRead(long first, long nowMillis) {
        schedule.onLogReadAfterCopy(first, flushedSlot, nowMillis);
    }

    @Override
    public long expiryMillis() {
        return copies.expiryMillis();
    }
}
