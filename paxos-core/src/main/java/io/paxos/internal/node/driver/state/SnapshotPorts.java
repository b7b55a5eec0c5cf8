// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.MemberTable;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot operations that a driver needs from its runtime. Called on the driver's thread. Implementations must not
 * block or re-enter the driver. They execute the calls in order and report the results later.
 */
public interface SnapshotPorts {

    /**
     * Captures the state after all slots queued so far, and writes it durably. Then calls
     * {@link SnapshotSaver#onSaved} or {@link SnapshotSaver#onNotTaken}.
     */
    void take(ApplyTask.Take take);

    /** Returns where the state lives. For a store, the driver calls {@link #flush} in place of {@link #take}. */
    StateKind stateKind();

    /**
     * Makes the store durable up to all slots queued so far. Then calls {@link SnapshotSaver#onSaved} or
     * {@link SnapshotSaver#onNotTaken}.
     */
    void flush(ApplyTask.Flush flush);

    /** Deletes the snapshots whose state the store includes, unless they are held. Reports no result. */
    void deleteObsolete();

    /**
     * Deletes the older snapshots of a state in memory that the log does not continue, or that exceed a bound. Reports
     * no result.
     *
     * @param isVolumeShort whether at least one must give way
     */
    void thinOut(long floor, long bytesMax, boolean isVolumeShort);

    /** Continues the write or flush that has called {@link SnapshotSaver#awaitMark}. */
    void resumeWrite();

    /** Fails that write or flush instead, and then calls {@link SnapshotSaver#onNotTaken}. */
    void cancelWrite(String reason);

    /** Reads a piece for another member, and then calls {@link SnapshotProvider#onPieceRead}. */
    void readPiece(SnapshotReadRequest read);

    /**
     * Protects this snapshot from deletion and releases the previously held one. {@link SnapshotId#NONE} only releases.
     * The snapshot may already be deleted. Reports no result.
     */
    void hold(SnapshotId id);

    /**
     * Starts or resumes receiving a snapshot. Then calls {@link SnapshotReceiver#onStored} with the offset to
     * continue at, or {@link SnapshotReceiver#onStoreFailed}.
     */
    void receive(SnapshotId id);

    /**
     * Appends a piece, and then calls {@link SnapshotReceiver#onStored} or
     * {@link SnapshotReceiver#onStoreFailed}. A borrowed piece is valid only during the call.
     */
    void store(SnapshotId id, long offset, Value piece);

    /**
     * Closes the files of the snapshot being received, and keeps their content. Reports no result.
     *
     * @param hasCaughtUp whether the log has provided the snapshot's slots
     */
    void stopReceiving(boolean hasCaughtUp);

    /**
     * Verifies a completely received snapshot and makes it durable. Restores from it after all slots queued so far,
     * unless the state is then at least as new. Then calls {@link SnapshotReceiver#onInstallFinished} or
     * {@link SnapshotReceiver#onStoreFailed}.
     */
    void install(SnapshotId id);

    /**
     * Returns a piece of a snapshot that holds only the members. It uses no file, and so returns at once. Returns null
     * if the request names a snapshot with other members.
     */
    @Nullable
    SnapshotPiece readWitnessPiece(Founding founding, long slot, MemberTable members, SnapshotRequest request);
}
