// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.model.SnapshotId;

/**
 * A request to read a snapshot piece for another member.
 *
 * @param id matches the result to the request
 * @param wanted the snapshot, or {@link SnapshotId#NONE} for the newest
 * @param offset the byte offset of the piece. Without a snapshot, a value above 0 is a slot, and selects the oldest
 *     snapshot that covers it
 * @param length maximum size of the piece in bytes
 */
public record SnapshotReadRequest(long id, SnapshotId wanted, long offset, int length) {

    /** The snapshot that a probe asks for. No snapshot is that short. */
    public static final SnapshotId PROBED = new SnapshotId(1, 1, 0);

    /** Returns whether this is a first request or a probe. Behind another member's pieces, those would time out. */
    public boolean isUrgent() {
        return wanted.isNone() || wanted.equals(PROBED);
    }

    /** Returns the size of the piece in this snapshot. */
    public int lengthIn(SnapshotId snapshot) {
        return (int) Math.max(0, Math.min(length, snapshot.bytes() - offset));
    }
}
