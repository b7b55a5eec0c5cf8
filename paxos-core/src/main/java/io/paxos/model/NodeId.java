// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

import static io.paxos.internal.base.Checks.checkArgument;

import org.jspecify.annotations.Nullable;

/**
 * The id that an operator assigns to a node, written {@code n1}, {@code n2} and so on. Unlike the {@link Incarnation},
 * it stays the same when the node's directory is replaced. The id of a removed member may be added again, if the node
 * starts with an empty directory. Two running nodes must never share an id.
 *
 * @param number from 1 to {@link #NUMBER_MAX}; 0 only in {@link #NONE}
 */
public record NodeId(int number) implements Comparable<NodeId> {

    /** Largest allowed number. */
    public static final int NUMBER_MAX = 1_000_000;

    /** The absence of a node. */
    public static final NodeId NONE = new NodeId(0);

    public NodeId {
        if (number < 0 || number > NUMBER_MAX) {
            throw new IllegalArgumentException("node id: " + number + " is outside the allowed range 1.." + NUMBER_MAX);
        }
    }

    /**
     * Reads {@code n1} or {@code 1}.
     *
     * @throws IllegalArgumentException if the text is not of that form or out of range
     */
    public static NodeId parse(String text) {
        String digits = text.startsWith("n") ? text.substring(1) : text;
        checkArgument(
                !digits.isEmpty() && digits.length() <= 7 && digits.chars().allMatch(c -> c >= '0' && c <= '9'),
                "node id: '" + text + "' is not of the form n1, n2, … with a number in 1.." + NUMBER_MAX);
        NodeId id = new NodeId(Integer.parseInt(digits));
        checkArgument(!id.isNone(), "node id: '" + text + "' is outside the allowed range n1..n" + NUMBER_MAX);
        return id;
    }

    public boolean isNone() {
        return number == 0;
    }

    @Override
    public int compareTo(NodeId other) {
        return Integer.compare(number, other.number);
    }

    @Override
    public String toString() {
        return isNone() ? "none" : "n" + number;
    }

    // Written by hand, because the generated method is measurably slower on Java 17.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeId that && number == that.number;
    }

    @Override
    public int hashCode() {
        return number;
    }
}
