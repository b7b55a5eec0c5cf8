// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

/** The quorum sizes for a number of replicas. They keep the paper's bound of n &ge; max(2e + f - 1, 2f + 1). */
public record Quorums(int replicas) {

    /** Returns n - f, where f replicas may fail. */
    public int majority() {
        return replicas / 2 + 1;
    }

    /** Returns n - e, where e replicas may fail without closing the fast path. */
    public int fast() {
        return Math.max(majority(), replicas - (majority() + 1) / 2);
    }

    /** Returns how many replicas of each majority belong to a given fast quorum, at least. */
    int overlap() {
        return majority() + fast() - replicas;
    }
}
