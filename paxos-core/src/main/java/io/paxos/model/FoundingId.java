// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.model.Founding;
import java.util.HexFormat;

/**
 * Identifies a cluster by 128 random bits, generated at its bootstrap ({@link Founding}). The id distinguishes clusters
 * even if they have the same name.
 *
 * @param high the upper 64 bits
 * @param low the lower 64 bits; both halves are 0 only in {@link #NONE}
 */
public record FoundingId(long high, long low) {

    /** The id that a member reports until it has learned its cluster's id. */
    public static final FoundingId NONE = new FoundingId(0, 0);

    /**
     * Parses the 32 hexadecimal digits of {@link #toString()}.
     *
     * @throws IllegalArgumentException if the text has another format
     */
    public static FoundingId parse(String text) {
        checkArgument(text.matches("[0-9a-fA-F]{32}"), "founding id: \"" + text + "\" is not 32 hexadecimal digits");
        return new FoundingId(HexFormat.fromHexDigitsToLong(text, 0, 16), HexFormat.fromHexDigitsToLong(text, 16, 32));
    }

    public boolean isNone() {
        return high == 0 && low == 0;
    }

    @Override
    public String toString() {
        return isNone()
                ? "none"
                : HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }
}
