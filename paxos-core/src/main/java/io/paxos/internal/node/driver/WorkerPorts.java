// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.driver.read.RetainedLog;
import io.paxos.internal.node.driver.state.SnapshotPorts;
import java.util.List;
import java.util.SortedMap;

/**
 * The operations that a driver needs from the journal, the state machine and the snapshot files. Called on the driver's
 * thread during an iteration. Implementations must not block, and must call the driver only after they have returned.
 */
public interface WorkerPorts {

    /**
     * Appends the records in call order, forces them, and then calls {@link Driver#onForced}. One force may cover
     * several calls and report only the highest sequence number.
     *
     * @param writeSequence increases by one with each call
     */
    void append(long writeSequence, List<DurableRecord> records);

    /** Reads from the journal, and then calls {@link Driver#onChosenRead}. */
    void readChosen(JournalRead read);

    /**
     * Marks the data directory as a copy, which prevents later starts on it. Called before
     * {@link DriverPorts#mustStop}. Unlike the other methods it may wait for the disk, because an application may exit
     * as soon as the node stops.
     */
    void markAsCopy();

    /**
     * Marks the store and the snapshots as wrong, so that no later start uses them. A later process of this release
     * withholds its state at first. May also wait for the disk, like the next two methods.
     */
    void markAsDiverged();

    /** Marks the state as different from the keeper's. A later process keeps it, but withholds it at first. */
    void markAsDisputed();

    /** Deletes both marks, because a comparison has agreed. */
    void clearDivergenceMarks();

    /**
     * Passes the cluster's id and initial membership to the applying thread. Precedes the
     * first {@link #apply}.
     */
    void onFounded(Founding founding);

    /**
     * Passes the values to {@link io.paxos.internal.node.apply.LogApplier#apply} in call order, and then calls
     * {@link Driver#onApplied}.
     *
     * @param chosen consecutive slots that continue those of the previous call
     */
    void apply(List<Proposal> chosen);

    /** Runs the reads after all earlier tasks of the applying thread, and then calls {@link Driver#onReadsDone}. */
    void read(ApplyTask.Reads reads);

    /** Runs the lookup after all earlier tasks of the applying thread, and then calls {@link Driver#completeLookup}. */
    void lookUp(ApplyTask.StatusLookup lookup);

    /** Hashes the state after all earlier tasks of the applying thread, and then calls {@link Driver#comparison}. */
    void hash(ApplyTask.Hash task);

    /** Runs the step after all earlier tasks of the applying thread, and then calls {@link Driver#failures}. */
    void recover(ApplyTask.Recovery step);

    /** Stores the holds durably, and then calls {@link RetainedLog#onHoldsStored}. */
    void storeHolds(SortedMap<HoldName, Long> holds);

    /** While readers of the log are active, each {@link Driver#onApplied} must follow without delay. */
    void setLogReadersActive(boolean isActive);

    /** Returns the operations on this member's snapshots. */
    SnapshotPorts snapshots();
}
