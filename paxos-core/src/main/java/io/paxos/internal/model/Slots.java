// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import io.paxos.internal.base.AllowedRange;

/** Range checks for slots. A slot is a position in the log (Raft: index), numbered from 1. */
public final class Slots {

    /** The largest slot. As the end of a range it means unbounded. Adding a count to it does not overflow. */
    public static final long MAX = 1L << 62;

    private Slots() {}

    /**
     * Checks and returns a slot number.
     *
     * @throws IllegalArgumentException if it is outside 1..{@link #MAX}
     */
    public static long requireSlot(long slot) {
        return AllowedRange.require("slot", slot, 1, MAX);
    }

    /**
     * Checks and returns the last slot of a log prefix, which is 0 for the empty prefix.
     *
     * @throws IllegalArgumentException if it is outside 0..{@link #MAX}
     */
    public static long requirePrefix(long prefix) {
        return AllowedRange.require("slot prefix", prefix, 0, MAX);
    }
}
