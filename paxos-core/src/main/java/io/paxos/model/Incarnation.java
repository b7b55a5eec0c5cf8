// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

import java.util.HexFormat;

/**
 * Identifies a data directory by 64 random bits, generated when it is formatted. A node with a wiped disk gets a new
 * incarnation. Its votes do not count, because it has forgotten its earlier promises.
 *
 * @param bits random; 0 only in {@link #NONE}
 */
public record Incarnation(long bits) implements Comparable<Incarnation> {

    /** The incarnation of {@link MemberId#NONE}. */
    public static final Incarnation NONE = new Incarnation(0);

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
