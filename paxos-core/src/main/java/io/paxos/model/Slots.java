// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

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
        if (slot < 1 || slot > MAX) {
            throw new IllegalArgumentException("slot: " + slot + " is outside the allowed range 1.." + MAX);
        }
        return slot;
    }

    /**
     * Checks and returns the last slot of a log prefix, which is 0 for the empty prefix.
     *
     * @throws IllegalArgumentException if it is outside 0..{@link #MAX}
     */
    public static long requirePrefix(long prefix) {
        if (prefix < 0 || prefix > MAX) {
            throw new IllegalArgumentException("slot prefix: " + prefix + " is outside the allowed range 0.." + MAX);
        }
        return prefix;
    }
}
