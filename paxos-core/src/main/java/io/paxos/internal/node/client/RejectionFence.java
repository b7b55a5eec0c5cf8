// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

/**
 * Blocks a client's commands on a node after that node has rejected one of them as invalid. Each <em>attachment</em> (a
 * session's subscription at a node) has its own fence. The node drops the rejected command and all later ones until the
 * client attaches again. So {@link ClientSession#onRejected} can safely give their sequence numbers to other commands.
 * Not thread-safe.
 */
final class RejectionFence {
    private static final long NONE = Long.MAX_VALUE;

    private long highestForwarded;
    private long blockedFrom = NONE;

    /** Returns whether the node must drop the command with this sequence. */
    boolean isBlocked(long sequence) {
        return sequence >= blockedFrom;
    }

    /** Records that the command with this sequence may reach the log. */
    void onForwarded(long sequence) {
        highestForwarded = Math.max(highestForwarded, sequence);
    }

    /**
     * Blocks this sequence and all later ones.
     *
     * @return true if this attachment has forwarded none of them
     */
    boolean block(long sequence) {
        blockedFrom = Math.min(blockedFrom, sequence);
        return sequence > highestForwarded;
    }
}
