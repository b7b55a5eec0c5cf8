// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

import io.paxos.internal.base.AllowedRange;

/**
 * Consecutive {@link HashSlots}.
 *
 * @param first the first hash slot, from 0
 * @param count their number; may be 0
 */
public record HashSlotRange(int first, int count) {

    /** No hash slot. */
    public static final HashSlotRange EMPTY = new HashSlotRange(0, 0);

    /** All hash slots. */
    public static final HashSlotRange ALL = new HashSlotRange(0, HashSlots.COUNT);

    public HashSlotRange {
        AllowedRange.require("first hash slot", first, 0, HashSlots.COUNT - 1);
        AllowedRange.require("hash slots", count, 0, HashSlots.COUNT - first);
    }

    /** Returns the hash slot after the last one. */
    public int end() {
        return first + count;
    }

    public boolean contains(int hashSlot) {
        return hashSlot >= first && hashSlot < end();
    }

    /** Returns whether the key's hash slot is in this range. */
    public boolean containsKey(byte[] key) {
        return count == HashSlots.COUNT || contains(HashSlots.of(key));
    }

    /** Returns whether all hash slots of the other range are in this one. */
    public boolean encloses(HashSlotRange other) {
        return other.count == 0 || (other.first >= first && other.end() <= end());
    }

    /** Returns the first and the last hash slot, as in {@code 0-8191}. */
    @Override
    public String toString() {
        return count == 0 ? "none" : first + "-" + (end() - 1);
    }
}
