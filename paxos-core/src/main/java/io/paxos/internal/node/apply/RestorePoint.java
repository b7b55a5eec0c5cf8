// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.node.failure.Attendance;
import org.jspecify.annotations.Nullable;

/**
 * The point in the log to which a state machine was restored.
 *
 * @param slot the last slot in the snapshot; 0 without a snapshot
 * @param agreedTimeMillis the cluster's clock at that slot, as recorded in the log
 * @param bytes size of the snapshot
 * @param members the member table at the slot; null until the cluster enables membership changes
 * @param hasOwnSession whether the state contains this node's session, of any boot
 * @param commitMicros the commit time of the slot, or 0
 * @param attendance that in the slot
 */
public record RestorePoint(
        long slot,
        long agreedTimeMillis,
        long bytes,
        @Nullable MemberTable members,
        boolean hasOwnSession,
        long commitMicros,
        Attendance attendance) {

    /** A fresh state machine. */
    public static final RestorePoint NOTHING = new RestorePoint(0, 0, 0);

    /** Creates a point without a member table and without this node's session. */
    public RestorePoint(long slot, long agreedTimeMillis, long bytes) {
        this(slot, agreedTimeMillis, bytes, null, false, 0, Attendance.ALL_IN);
    }
}
