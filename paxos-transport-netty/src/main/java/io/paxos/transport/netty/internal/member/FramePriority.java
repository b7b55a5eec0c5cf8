// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.internal.message.Message;

/**
 * The priority of an outgoing frame. Without priorities, a slow link could delay heartbeats until followers start an
 * election. The protocol tolerates the reordering.
 */
enum FramePriority {
    /** Small frames such as heartbeats, votes, requests and replies. They overtake all others. */
    URGENT,

    /**
     * Log values, notices that a value is chosen (committed), forwarded commands and other large frames. They keep
     * their order. If a notice overtook its value, the follower would fetch the value needlessly. Reordered commands
     * would cause retransmissions.
     */
    VALUES,

    /** Snapshot pieces, and log entries for a node that is catching up. Both tolerate delay. */
    BULK;

    /** @param bytes the length of the message's frame */
    static FramePriority of(Message message, int bytes) {
        if (message instanceof Message.SnapshotPiece || message instanceof Message.CatchUpPage) {
            return BULK;
        }
        boolean keepsOrder = message instanceof Message.Accept
                || message instanceof Message.ChosenNotice
                || message instanceof Message.ChosenValues
                || message instanceof Message.Forward
                || message instanceof Message.Relayed;
        return keepsOrder || bytes > TransportLimits.SMALL_FRAME_BYTES_MAX ? VALUES : URGENT;
    }
}
