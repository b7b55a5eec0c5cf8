// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.CapturedState;
import io.paxos.internal.node.apply.SnapshotContent;
import io.paxos.internal.node.apply.SnapshotInterval;
import io.paxos.internal.node.apply.store.StoreFlush;
import org.jspecify.annotations.Nullable;

/** A change of the snapshot files. {@link SnapshotTasks} runs these tasks in order. */
public sealed interface SnapshotTask {

    /** Writes this node's own snapshot. Whichever code takes the task from its queue must release the capture. */
    record Write(
            Founding founding,
            SnapshotContent capture,
            @Nullable SnapshotInterval early) implements SnapshotTask {}

    /**
     * Hashes a captured state. Whichever code takes the task from its queue must release the capture.
     *
     * @param step encodes and releases the capture, and reports to the driver
     */
    record Hash(CapturedState capture, Runnable step) implements SnapshotTask {}

    /** Continues a write or a flush that has waited for the journal's mark. */
    record ResumeWrite() implements SnapshotTask {}

    /** Fails a write or a flush whose wait for the journal's mark has timed out. */
    record CancelWrite(String reason) implements SnapshotTask {}

    /** Stores the log index for a flush of the store, and then waits for the journal's mark. */
    record PrepareFlush(StoreFlush flush) implements SnapshotTask {}

    /** Flushes the store, and copies it if that is wanted. */
    record Flush(StoreFlush flush) implements SnapshotTask {}

    /** Deletes the snapshots whose state the store includes. */
    record DeleteObsolete() implements SnapshotTask {}

    /** Deletes the {@link OlderSnapshots} that are below the floor, or exceed a bound. */
    record ThinOut(long floor, long bytesMax, boolean isVolumeShort) implements SnapshotTask {}

    /** Retains the snapshot that another member is fetching, and releases the previously retained one. */
    record Hold(SnapshotId id) implements SnapshotTask {}

    /** Starts or resumes receiving a snapshot. */
    record Receive(SnapshotId id) implements SnapshotTask {}

    /** Stores a piece of the incoming snapshot. */
    record Store(SnapshotId id, long offset, Value piece) implements SnapshotTask {}

    /** Verifies the received snapshot, makes it durable, and queues its installation. */
    record Finish(SnapshotId id) implements SnapshotTask {}

    /** Closes the file of the incoming snapshot. */
    record StopReceiving(boolean hasCaughtUp) implements SnapshotTask {}
}
