// SPDX-License-Identifier: Apache-2.0
package io.paxos.model;

import io.paxos.internal.model.Membership;

/**
 * Defines which sets of voters can elect a leader (phase 1) and which can choose a value (phase 2). Every phase-1
 * quorum must intersect every phase-2 quorum (Howard, Malkhi, Spiegelman: Flexible Paxos, 2016, section 3).
 * {@link Membership} rejects a system that violates this for its number of voters.
 */
public sealed interface QuorumSystem permits QuorumSystem.Majority, QuorumSystem.FlexibleSizes {

    /** Returns whether {@code count} of all {@code voters} can elect a leader. */
    boolean isPhase1Quorum(int count, int voters);

    /** Returns whether {@code count} of all {@code voters} can choose a value. */
    boolean isPhase2Quorum(int count, int voters);

    /**
     * Checks that the system is valid for this number of voters.
     *
     * @throws IllegalArgumentException if a phase-1 and a phase-2 quorum can be disjoint, or a quorum cannot be formed
     */
    void requireFits(int voters);

    /** More than half of the voters, in both phases. */
    record Majority() implements QuorumSystem {

        @Override
        public boolean isPhase1Quorum(int count, int voters) {
            return count * 2 > voters;
        }

        @Override
        public boolean isPhase2Quorum(int count, int voters) {
            return count * 2 > voters;
        }

        @Override
        public void requireFits(int voters) {}

        @Override
        public String toString() {
            return "majority";
        }
    }

    /**
     * Quorums of fixed sizes, with {@code phase1 + phase2 > voters}.
     *
     * @param phase1 the number of promises that elect a leader, from 1
     * @param phase2 the number of votes that choose a value, from 1
     */
    record FlexibleSizes(int phase1, int phase2) implements QuorumSystem {

        public FlexibleSizes {
            if (phase1 < 1 || phase2 < 1 || phase1 > Membership.VOTERS_MAX || phase2 > Membership.VOTERS_MAX) {
                throw new IllegalArgumentException("quorum sizes: phase 1 of " + phase1 + " and phase 2 of " + phase2
                        + " must each be in 1.." + Membership.VOTERS_MAX);
            }
        }

        @Override
        public boolean isPhase1Quorum(int count, int voters) {
            return count >= phase1;
        }

        @Override
        public boolean isPhase2Quorum(int count, int voters) {
            return count >= phase2;
        }

        @Override
        public void requireFits(int voters) {
            if (phase1 > voters || phase2 > voters) {
                throw new IllegalArgumentException("quorum sizes: phase 1 of " + phase1 + " and phase 2 of " + phase2
                        + " must each be in 1.." + voters + " for " + voters + " voters");
            }
            if (phase1 + phase2 <= voters) {
                throw new IllegalArgumentException("quorum sizes: phase 1 of " + phase1 + " plus phase 2 of " + phase2
                        + " must exceed " + voters + " voters, else a new leader may miss a chosen value");
            }
        }

        @Override
        public String toString() {
            return "flexible(" + phase1 + "," + phase2 + ")";
        }
    }
}
