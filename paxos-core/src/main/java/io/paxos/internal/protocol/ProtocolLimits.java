// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.base.AllowedRange;

/**
 * The size limits of the core. Excess input is refused with a reason, or dropped if the protocol retransmits it.
 *
 * @param inFlightSlotsMax slots that a leader has proposed and that are not yet chosen; the membership's {@code alpha}
 *     also limits them
 * @param batchBytesMax size of a slot's value; a single command may fill it
 * @param batchCommandsMax commands in a slot's value
 * @param pendingBytesMax total size of the commands that wait at the leader for a slot
 * @param pageBytesMax size of a page: one message with votes for a candidate, values for a lagging member, or forwarded
 *     commands; at least {@code batchBytesMax}
 * @param pageSlotsMax slots in a page
 * @param openVotesMax votes that an acceptor holds above its commit index; further accepts are dropped
 * @param openVotesBytesMax total size of those votes. It is adjusted to between 16 and 128 full batches, and a witness
 *     uses 16. The votes stay in memory, and a member that fetches a snapshot keeps voting while its index is stalled
 */
public record ProtocolLimits(
        int inFlightSlotsMax,
        int batchBytesMax,
        int batchCommandsMax,
        long pendingBytesMax,
        int pageBytesMax,
        int pageSlotsMax,
        int openVotesMax,
        long openVotesBytesMax) {

    /** The range of {@link #openVotesBytesMax}, in full batches. The minimum holds the open slots of two leaders. */
    private static final long VOTE_BATCHES_MIN = 16;

    private static final long VOTE_BATCHES_MAX = 128;

    /** 64 slots in flight, batches of 1 MiB and 4,096 commands, 32 MiB pending, pages of 2 MiB and 1,024 slots. */
    public static final ProtocolLimits DEFAULT =
            new ProtocolLimits(64, 1 << 20, 4_096, 32L << 20, 2 << 20, 1_024, 8_192, Long.MAX_VALUE);

    public ProtocolLimits {
        AllowedRange.require("inFlightSlotsMax", inFlightSlotsMax, 1, 65_536);
        AllowedRange.require("batchBytesMax", batchBytesMax, 1_024, 64 << 20);
        AllowedRange.require("batchCommandsMax", batchCommandsMax, 1, 65_536);
        AllowedRange.require("pendingBytesMax", pendingBytesMax, batchBytesMax, 1L << 40);
        AllowedRange.require("pageBytesMax", pageBytesMax, batchBytesMax, 128 << 20);
        AllowedRange.require("pageSlotsMax", pageSlotsMax, 1, 65_536);
        AllowedRange.require("openVotesMax", openVotesMax, inFlightSlotsMax, 1 << 20);
        openVotesBytesMax =
                Math.clamp(openVotesBytesMax, VOTE_BATCHES_MIN * batchBytesMax, VOTE_BATCHES_MAX * batchBytesMax);
    }

    /**
     * Maximum total size of the values that a leader has proposed and that are not yet chosen. The last proposed value
     * may exceed it. The limit is half of a transport's default queue per peer, because a full queue drops frames.
     */
    public long inFlightBytesMax() {
        return 8L * batchBytesMax;
    }
}
