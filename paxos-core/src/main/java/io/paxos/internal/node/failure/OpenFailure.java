// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.internal.model.MembershipHistory;
import org.jspecify.annotations.Nullable;

/**
 * A failure at which a replica waits, as the applying thread reports it to the driver.
 *
 * @param members the members at the failed call; null if they are those of the founding
 * @param attendance that in the slot of the call
 * @param isAutomatic whether the replica proposes the skip by itself
 */
public record OpenFailure(
        ApplyFailure failure,
        Cause cause,
        @Nullable MembershipHistory members,
        Attendance attendance,
        boolean isAutomatic) {

    /** Why the replica has not passed the call. */
    public enum Cause {
        /** The state machine has thrown, and may have kept a part of its changes. */
        THROWN,
        /** The state machine has thrown, and has undone the command. */
        UNDONE,
        /** Like {@link #THROWN}, but the failure is known to be the command's fault. A replay undoes the command. */
        REPLAYABLE,
        /** Like {@link #REPLAYABLE}, for a limit of the library. Any caller can cause that, so no policy applies. */
        OVER_LIMIT,
        /** Like {@link #OVER_LIMIT}, but the state machine has undone the command. Replicas may differ in that. */
        UNDONE_OVER_LIMIT,
        /** The replica has not made the call, because earlier processes have ended in it. */
        ENDED,
        /** The replica has not made the call, because its directory holds a promise of version 0.6. */
        PROMISED;

        /** Returns the cause for a call that has thrown, and may have kept a part of its changes. */
        public static Cause of(Throwable thrown) {
            return FailedCall.lossIn(thrown) == null ? THROWN : REPLAYABLE;
        }

        /** Returns whether the state is still that before the call, so that the replica needs no rebuild. */
        public boolean keepsState() {
            return this == UNDONE || this == UNDONE_OVER_LIMIT || !wasCalled();
        }

        public boolean isOverLimit() {
            return this == OVER_LIMIT || this == UNDONE_OVER_LIMIT;
        }

        public boolean wasCalled() {
            return this != ENDED && this != PROMISED;
        }
    }
}
