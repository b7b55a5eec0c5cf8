// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.internal.protocol.ProtocolLimits;

/**
 * The defaults of a node's limits that follow from other settings, and from the heap.
 *
 * <p>They bound only what this node sends and queues. Members can derive different values, so each empty queue accepts
 * one item of any size.
 */
public record DerivedLimits(int batchBytesMax, int alpha, long heapBytes) {
    private static final long SUBMITTED_BYTES_MIN = 16 << 20;
    private static final long QUEUE_BYTES_MIN = 4 << 20;
    private static final long QUEUE_BYTES_MAX = 64 << 20;
    private static final int QUEUE_HEAP_DIVISOR = 8;

    /** A page grows only as far as it must. So every frame limit that holds a large batch also holds a page. */
    public int pageBytesMax() {
        return Math.max(ProtocolLimits.DEFAULT.pageBytesMax(), batchBytesMax);
    }

    public long leaderPendingBytesMax() {
        return atLeastTwoBatches(ProtocolLimits.DEFAULT.pendingBytesMax());
    }

    public long submittedBytesMax() {
        return atLeastTwoBatches(SUBMITTED_BYTES_MIN);
    }

    public int inFlightSlotsMax() {
        return Math.max(ProtocolLimits.DEFAULT.inFlightSlotsMax(), alpha / 16);
    }

    public int openVotesMax(int inFlightSlotsMax) {
        return Math.max(ProtocolLimits.DEFAULT.openVotesMax(), Math.max(8 * alpha, inFlightSlotsMax));
    }

    /** A member that catches up holds its votes besides its queues. */
    public long openVotesBytesMax() {
        return heapBytes / QUEUE_HEAP_DIVISOR;
    }

    public long inboxBytesMax(int pageBytesMax) {
        return Math.max(queueBytes(), 2L * pageBytesMax);
    }

    public long journalBacklogBytesMax() {
        return atLeastTwoBatches(queueBytes());
    }

    public long applyBacklogBytesMax() {
        return atLeastTwoBatches(queueBytes() / 4);
    }

    /** A member that catches up fills all its queues, and may build a second state meanwhile. */
    private long queueBytes() {
        return Math.max(QUEUE_BYTES_MIN, Math.min(QUEUE_BYTES_MAX, heapBytes / QUEUE_HEAP_DIVISOR));
    }

    private long atLeastTwoBatches(long bytes) {
        return Math.max(bytes, 2L * batchBytesMax);
    }
}
