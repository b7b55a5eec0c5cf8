// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message.SnapshotOrder;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.apply.SnapshotInterval;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.FrameSender;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;

/**
 * The driver's decisions that depend on the {@link StateKind}, or on being a witness: when to save the state, how much
 * log it replaces, and how another member gets it. A <em>save</em> is a snapshot or a flush. One save is in progress at
 * most.
 *
 * <pre>
 *   idle ── beginIfDue or request returns true; save ──▶ saving ── onSaved or onNotSaved ──▶ idle
 * </pre>
 */
interface StatePolicy {

    /** Selects the policy. {@code retainServed} protects the snapshot that the schedule holds from deletion. */
    static StatePolicy of(
            MemberId self,
            ApplyFeed feed,
            FrameSender outbox,
            SnapshotPorts ports,
            SnapshotSchedule schedule,
            SnapshotFetch fetch,
            ReplayCost cost,
            DriverOptions options,
            Runnable retainServed) {
        if (self.isWitness()) {
            return new WitnessPolicy(ports, schedule, fetch, feed, cost, outbox);
        }
        return switch (ports.stateKind()) {
            case MEMORY -> new MemoryPolicy(ports, schedule, feed, cost);
            case STORE -> new StorePolicy(ports, schedule, fetch, outbox, options, retainServed);
        };
    }

    DivergenceRules divergenceRules();

    /** Records the state that the node has restored at its start, or has received. */
    void onRestored(RestorePoint point);

    /** Records the slot of the older snapshot from an earlier start, and the interval of the last early one. */
    default void onOlderSnapshotFound(long slot, SnapshotInterval interval) {}

    // ---- saving ---------------------------------------------------------------------------------------------

    /** Returns whether a save begins, in which case the caller must call {@link #save}. */
    boolean beginIfDue();

    /** Like {@link #beginIfDue}, for an early snapshot. It shortens a restart, and trims no log. */
    default boolean beginEarly() {
        return false;
    }

    /** Requests a snapshot for the application. Returns whether its save begins at once. */
    boolean request();

    /** Passes the save that has begun to the workers. */
    void save(Founding founding, long floor, long nowMillis);

    /** Records the report of {@link SnapshotSaver#onSaved}. Returns whether to trim the log. */
    boolean onSaved(SnapshotId snapshot, long durableSlot, long nowMillis);

    default void onNotSaved(long nowMillis) {}

    /** Whether a save that produces a snapshot is requested or in progress. */
    boolean isTakingSnapshot();

    /** Returns the space that the next regular save needs on the volume. */
    long nextSaveBytes();

    // ---- trimming -------------------------------------------------------------------------------------------

    /** Returns the highest floor that the saved state allows. */
    long coveredSlot();

    /** Returns the slot of the durable base, or 0 if the state has none. */
    long flushedSlot();

    /** Returns {@link #coveredSlot}, or less while another member needs the log after a snapshot. */
    long allowedFloor(long nowMillis);

    /** Whether the log may begin at a slot that its index has not marked as a possible floor. */
    default boolean trimsAtAnySlot() {
        return false;
    }

    /** Deletes the snapshots that were unused for too long. */
    default void expireSnapshots(long nowMillis) {}

    /** Records that the volume is nearly full. */
    default void onSevereShortage(long nowMillis) {}

    /** Whether the state can be captured for a {@link StateComparison}. */
    default boolean isCapturable() {
        return false;
    }

    // ---- other members --------------------------------------------------------------------------------------

    /** Whether this node asks all members for the log before it fetches a snapshot. */
    boolean prefersLog();

    /** Answers a request, or returns false to let the caller serve it. */
    default boolean takeRequest(NodeId from, SnapshotRequest request) {
        return false;
    }

    /** Records that another member needs a snapshot up to the request's slot. This node has applied that slot. */
    default void onSnapshotWanted(SnapshotRequest request, long nowMillis) {}

    /**
     * Answers an order, or returns false to let the caller offer the newest snapshot.
     *
     * @param canServe whether this node has applied the ordered slot, and has a valid state
     */
    boolean takeOrder(NodeId from, SnapshotOrder order, boolean canServe, long nowMillis);

    /** Postpones the expiry of the snapshots. */
    default void onSnapshotUsed(long nowMillis) {}

    /** Records that another member reads the log from the given slot. */
    void onLogRead(long first, long nowMillis);

    /** Returns when {@link #expireSnapshots} has work, or {@code Long.MAX_VALUE}. */
    default long expiryMillis() {
        return Long.MAX_VALUE;
    }

    /** See {@link SnapshotPorts#thinOut}. Only a state in memory has older snapshots. */
    default void thinOutSnapshots(long floor, long bytesMax, boolean isVolumeShort) {}
}
