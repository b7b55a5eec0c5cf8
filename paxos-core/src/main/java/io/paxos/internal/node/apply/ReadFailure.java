// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import org.jspecify.annotations.Nullable;

/**
 * The reason why a read failed.
 *
 * @param kind the kind of failure
 * @param detail a message for the caller
 * @param cause the exception that stopped the node, or null
 */
public record ReadFailure(
        Kind kind, String detail, @Nullable Throwable cause) {

    /** The ways in which a read can fail. */
    public enum Kind {
        /** No leader confirmed the read before the deadline. */
        NO_LEADER,
        /** The deadline passed before the required slot was applied or before the read ran. */
        TIMED_OUT,
        /** Too many reads are pending. */
        OVERLOADED,
        /** The node is closed. */
        CLOSED,
        /** The node has failed permanently. */
        FAILED,
        /** The state has passed the read's time, and keeps no history of it. */
        TIME_PASSED,
        /** At the read's time, a transaction or a split was changing its keys. */
        LOCKED_AT_TIME,
        /** The read has a time, but commit time is off. */
        NO_COMMIT_TIME
    }

    public static ReadFailure of(Kind kind, String detail) {
        return new ReadFailure(kind, detail, null);
    }
}
