// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply.store;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.model.Slots;
import io.paxos.model.FoundingId;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The entry point of a store's metadata. {@link StoreMetadata} explains the terms.
 *
 * @param founding the cluster; {@link FoundingId#NONE} while the store has applied nothing
 * @param slot the last slot that the state includes
 * @param baseSlot the slot of the base, at most {@code slot}
 * @param basePieces the number of values that hold the base; 0 for empty tables
 * @param oldestBatch the first result batch that is not deleted yet
 * @param batchAfterBase the result batch that holds the slot after the base
 * @param nextBatch the number of the next result batch
 */
record StoreHead(
        FoundingId founding,
        long slot,
        long baseSlot,
        int basePieces,
        long oldestBatch,
        long batchAfterBase,
        long nextBatch) {
    static final StoreHead EMPTY = new StoreHead(FoundingId.NONE, 0, 0, 0, 1, 1, 1);

    private static final int VERSION = 1;
    private static final int BYTES = 1 + 7 * Long.BYTES + Integer.BYTES;
    private static final int BASE_PIECES_MAX = 1_024;

    StoreHead {
        Slots.requirePrefix(slot);
        AllowedRange.require("base slot", baseSlot, 0, slot);
        AllowedRange.require("base pieces", basePieces, baseSlot == 0 ? 0 : 1, BASE_PIECES_MAX);
        AllowedRange.require("batch after the base", batchAfterBase, 1, nextBatch);
        AllowedRange.require("oldest batch", oldestBatch, 1, batchAfterBase);
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES).put((byte) VERSION);
        out.putLong(founding.high()).putLong(founding.low());
        out.putLong(slot).putLong(baseSlot).putInt(basePieces);
        return out.putLong(oldestBatch)
                .putLong(batchAfterBase)
                .putLong(nextBatch)
                .array();
    }

    static StoreHead decode(ByteBuffer in) throws IOException {
        int version = in.hasRemaining() ? Byte.toUnsignedInt(in.get()) : 0;
        if (version != VERSION || in.remaining() != BYTES - 1) {
            throw new IOException("has metadata of version " + version + ", and this release reads version " + VERSION);
        }
        try {
            return new StoreHead(
                    new FoundingId(in.getLong(), in.getLong()),
                    in.getLong(),
                    in.getLong(),
                    in.getInt(),
                    in.getLong(),
                    in.getLong(),
                    in.getLong());
        } catch (IllegalArgumentException outOfRange) {
            throw new IOException("has damaged metadata: " + outOfRange.getMessage(), outOfRange);
        }
    }
}
