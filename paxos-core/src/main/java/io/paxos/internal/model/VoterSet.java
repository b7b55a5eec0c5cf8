// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

/**
 * A subset of one membership's voters. Bit <i>i</i> represents the <i>i</i>-th voter, so the set is only meaningful
 * with that membership.
 *
 * @param bits one bit per voter
 */
public record VoterSet(long bits) {

    public static final VoterSet EMPTY = new VoterSet(0);

    /** Returns all voters of a membership of this size. */
    public static VoterSet all(int count) {
        return new VoterSet(count == 0 ? 0 : -1L >>> (Long.SIZE - count));
    }

    public VoterSet with(int index) {
        return new VoterSet(bits | 1L << index);
    }

    public VoterSet without(VoterSet others) {
        return new VoterSet(bits & ~others.bits);
    }

    public boolean contains(int index) {
        return (bits >>> index & 1) == 1;
    }

    public boolean intersects(VoterSet other) {
        return (bits & other.bits) != 0;
    }

    public int size() {
        return Long.bitCount(bits);
    }
}
