// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

import io.paxos.internal.model.Ballot;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a member: its node id and the random id ({@link Incarnation}) of its directory. Quorums count member
 * ids, so a node that has lost its directory no longer counts as the same voter.
 *
 * @param node the id that the operator assigned
 * @param incarnation the incarnation of the node's data directory
 */
public record MemberId(NodeId node, Incarnation incarnation) implements Comparable<MemberId> {

    /** Owner of {@link Ballot#NONE}. */
    public static final MemberId NONE = new MemberId(NodeId.NONE, Incarnation.NONE);

    public MemberId {
        if (node.isNone() != incarnation.isNone()) {
            throw new IllegalArgumentException("member id: node " + node + " and incarnation " + incarnation
                    + " must both be present or both be absent");
        }
    }

    public boolean isNone() {
        return node.isNone();
    }

    /** See {@link Incarnation#isWitness}. */
    public boolean isWitness() {
        return incarnation.isWitness();
    }

    @Override
    public int compareTo(MemberId other) {
        int byNode = node.compareTo(other.node);
        return byNode != 0 ? byNode : incarnation.compareTo(other.incarnation);
    }

    /** The node id and the first four digits of the incarnation, as in {@code n1/3fa9}. */
    @Override
    public String toString() {
        return isNone() ? "none" : node + "/" + incarnation.toString().substring(0, 4);
    }

    // Written by hand, because the generated method is measurably slower on Java 17.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MemberId that
                && node.equals(that.node)
                && incarnation.bits() == that.incarnation.bits();
    }

    @Override
    public int hashCode() {
        return 31 * node.hashCode() + incarnation.hashCode();
    }
}
