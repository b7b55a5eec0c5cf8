// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

import java.util.HexFormat;
import java.util.random.RandomGenerator;

/**
 * Identifies a data directory by 64 random bits, generated when it is formatted. A node with a wiped disk gets a new
 * incarnation. Its votes do not count, because it has forgotten its earlier promises.
 *
 * <p>The directory of a <em>witness</em> has a fixed mark in the upper 32 bits. So every message and membership states
 * the role, and a change of role needs a new directory.
 *
 * @param bits random; 0 only in {@link #NONE}
 */
public record Incarnation(long bits) implements Comparable<Incarnation> {

    /** The incarnation of {@link MemberId#NONE}. */
    public static final Incarnation NONE = new Incarnation(0);

    /** The upper half of a witness's bits: "WITN" in ASCII. */
    private static final long WITNESS_MARK = 0x5749544EL;

    /** Returns the incarnation of a witness, with these random bits. */
    public static Incarnation ofWitness(int bits) {
        return new Incarnation((WITNESS_MARK << Integer.SIZE) | Integer.toUnsignedLong(bits));
    }

    /** Draws the incarnation of a new directory. */
    public static Incarnation draw(RandomGenerator random, boolean isWitness) {
        var drawn = new Incarnation(random.nextLong(1, Long.MAX_VALUE));
        if (isWitness) {
            return ofWitness((int) drawn.bits);
        }
        return drawn.isWitness() ? draw(random, false) : drawn;
    }

    /** Whether the directory belongs to a voter that stores the log, but no state. */
    public boolean isWitness() {
        return bits >>> Integer.SIZE == WITNESS_MARK;
    }

    public boolean isNone() {
        return bits == 0;
    }

    @Override
    public int compareTo(Incarnation other) {
        return Long.compareUnsigned(bits, other.bits);
    }

    /** Sixteen hexadecimal digits. */
    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(bits);
    }
}
