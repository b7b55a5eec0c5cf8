// SPDX-License-Identifier: Apache-2.0
package io.paxos.message;

/** Why a leader has not proposed a requested membership change. The same request may succeed later. */
public enum ChangeObstacle {
    /** No leader is known, or the leader is still recovering or is transferring leadership. */
    NO_LEADER(1),
    /** The requested membership is not the successor of the leader's. The request itself may be the cause. */
    OTHER_VERSION(2),
    /** The last change is not complete. */
    CHANGE_IN_PROGRESS(3),
    /** A new voter does not answer. */
    UNREACHABLE(4),
    /** A new voter lacks slots that the leader knew an election timeout ago. */
    NOT_CAUGHT_UP(5),
    /** The voters of the requested membership that answer are too few for a quorum. */
    NO_QUORUM(6),
    /** A member runs a release without membership changes. */
    UPGRADE_REQUIRED(7);

    private final int code;

    ChangeObstacle(int code) {
        this.code = code;
    }

    /** Returns the code on the wire, which never changes. */
    int code() {
        return code;
    }

    static ChangeObstacle ofCode(int code) {
        for (ChangeObstacle obstacle : values()) {
            if (obstacle.code == code) {
                return obstacle;
            }
        }
        throw new MalformedFrameException("change obstacle: " + code + " is unknown to this version");
    }
}
