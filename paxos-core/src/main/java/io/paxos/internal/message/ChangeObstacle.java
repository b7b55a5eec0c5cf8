// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.message;

/** Why a leader has not proposed a requested membership change. The same request may succeed later. */
public enum ChangeObstacle {
    /** No leader is known, or the leader is still completing its predecessors' slots or is transferring leadership. */
    NO_LEADER(1),
    /**
     * The requested membership does not directly follow the leader's current one. An earlier copy of the same request
     * may already have taken effect.
     */
    OTHER_VERSION(2),
    /** The last change is not complete. */
    CHANGE_IN_PROGRESS(3),
    /** A new voter does not answer. */
    UNREACHABLE(4),
    /**
     * A voter lacks slots that the leader knew as committed one election timeout ago. The voter is new, or the
     * requested membership has no phase-2 quorum without it.
     */
    NOT_CAUGHT_UP(5),
    /** Too few voters of the requested membership answer to form a quorum. */
    NO_QUORUM(6),
    /** Only a leader of version 0.6.0 sends this, if its transport reports too low a frame version for a member. */
    UPGRADE_REQUIRED(7);

    private final int code;

    ChangeObstacle(int code) {
        this.code = code;
    }

    /** Returns the code on the wire, which never changes. */
    int code() {
        return code;
    }
}
