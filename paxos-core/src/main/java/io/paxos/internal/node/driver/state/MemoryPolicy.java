// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message.SnapshotOrder;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.apply.SnapshotInterval;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.model.NodeId;

/**
 * The policy for a state in memory. The node takes snapshots regularly, and serves them to other members.
 *
 * <p>Between two regular snapshots, it takes <em>early</em> ones if the {@link ReplayCost} justifies them. They trim no
 * log, and do not move the next regular one. So readers and lagging members find the same log as without them.
 */
class MemoryPolicy implements StatePolicy {
    static final DivergenceRules DIVERGENCE = new DivergenceRules(false, false, "");

    private static final long DEMAND_PAUSE_MILLIS = 10_000;

    private final SnapshotPorts ports;
    private final SnapshotSchedule schedule;
    private final ApplyFeed feed;
    private final ReplayCost cost;

    private long coveredSlot;
    /** The slot of the newest snapshot that is not an early one, or 0. */
    private long regularSlot;
    /** Whether the snapshot in progress is an early one. */
    private boolean isEarly;
    /** Whether the application has requested a snapshot during an early one. */
    private boolean isRequested;

    /** After a failed snapshot, this node ignores the demands of other members until this time. */
    private long demandsResumeMillis = Long.MIN_VALUE;

    MemoryPolicy(SnapshotPorts ports, SnapshotSchedule schedule, ApplyFeed feed, ReplayCost cost) {
        this.ports = ports;
        this.schedule = schedule;
        this.feed = feed;
        this.cost = cost;
    }

    @Override
    public DivergenceRules divergenceRules() {
        return DIVERGENCE;
    }

    @Override
    public void onRestored(RestorePoint point) {
        schedule.installed(point.slot(), point.bytes());
        cost.onRestored(point.bytes());
        regularSlot = point.slot();
    }

    @Override
    public void onOlderSnapshotFound(long slot, SnapshotInterval interval) {
        long restoredSlot = schedule.newest();
        coveredSlot = slot;
        if (restoredSlot <= interval.endSlot()) {
            coveredSlot = Math.min(slot, interval.coveredSlot());
        } else if (interval.contains(slot)) {
            coveredSlot = interval.startSlot();
        }
        if (interval.contains(restoredSlot)) {
            regularSlot = interval.startSlot();
            schedule.applied(restoredSlot - regularSlot, interval.bytes());
        }
    }

    @Override
    public boolean beginIfDue() {
        return isRequested ? request() : schedule.begin();
    }

    @Override
    public boolean beginEarly() {
        schedule.beginEarly();
        isEarly = true;
        return true;
    }

    @Override
    public boolean request() {
        isRequested = isEarly;
        return schedule.beginNow();
    }

    @Override
    public void save(Founding founding, long floor, long nowMillis) {
        cost.onBegun(feed.lastFedSlot(), isEarly, nowMillis);
        var interval = new SnapshotInterval(coveredSlot, regularSlot, regularSlot, schedule.laterBytes());
        ports.take(new ApplyTask.Take(founding, floor, isEarly ? interval : null));
    }

    @Override
    public boolean onSaved(SnapshotId snapshot, long durableSlot, long nowMillis) {
        schedule.taken(snapshot.slot(), snapshot.bytes());
        cost.onSaved(nowMillis);
        if (isEarly) {
            isEarly = false;
            return false;
        }
        coveredSlot = Math.min(durableSlot, regularSlot);
        regularSlot = Math.max(regularSlot, snapshot.slot());
        return true;
    }

    @Override
    public void thinOutSnapshots(long floor, long bytesMax, boolean isVolumeShort) {
        ports.thinOut(floor, bytesMax, isVolumeShort);
    }

    @Override
    public boolean isTakingSnapshot() {
        return schedule.isTaking();
    }

    @Override
    public long nextSaveBytes() {
        return schedule.isTaking() ? 0 : schedule.newestBytes();
    }

    @Override
    public long coveredSlot() {
        return coveredSlot;
    }

    @Override
    public long flushedSlot() {
        return 0;
    }

    @Override
    public long allowedFloor(long nowMillis) {
        return schedule.floorWithin(coveredSlot, nowMillis);
    }

    @Override
    public boolean isCapturable() {
        return true;
    }

    @Override
    public boolean prefersLog() {
        return false;
    }

    @Override
    public void onNotSaved(long nowMillis) {
        cost.onNotSaved(nowMillis);
        isEarly = false;
        demandsResumeMillis = nowMillis + DEMAND_PAUSE_MILLIS;
    }

    @Override
    public void onSnapshotWanted(SnapshotRequest request, long nowMillis) {
        if (request.offset() > schedule.newest() && nowMillis >= demandsResumeMillis) {
            schedule.hasten(true);
        }
    }

    @Override
    public boolean takeOrder(NodeId from, SnapshotOrder order, boolean canServe, long nowMillis) {
        return false;
    }

    @Override
    public void onLogRead(long first, long nowMillis) {
        schedule.onLogRead(first, nowMillis);
    }
}
