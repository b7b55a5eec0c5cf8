// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Membership;
import io.paxos.model.QuorumSystem;
import java.util.List;
import java.util.function.Function;

/**
 * Explores the replicated log of the library in its own class loader. The interface uses only JDK types, because the
 * caller has another copy of the library.
 *
 * <p>A configuration lists members, phase-1 quorum, phase-2 quorum, proposers, attempts, crashes, slots, maximum states
 * and a reduction flag. Quorums of 0 mean majorities. A flag of 1 enables the reductions, and 0 disables them. The
 * reductions rely on protocol rules that a planted bug may break.
 */
public final class ExplorationRunner implements Function<int[], String[]> {

    private static final class Unreduced extends ReplicaModel {
        Unreduced(Membership membership, int proposers, int attempts, int crashes, long slots) {
            super(membership, proposers, attempts, crashes, slots);
        }

        @Override
        public boolean isSpent(int member, ReplicaNode node, Packet<Message> packet) {
            return false;
        }

        @Override
        boolean forcesUnseenSteps() {
            return false;
        }
    }

    /** Called by reflection. */
    public ExplorationRunner() {}

    /** Returns a summary line. After a violation, the property, the number of steps and the steps follow. */
    @Override
    public String[] apply(int[] configuration) {
        int[] c = configuration;
        QuorumSystem quorums = c[1] == 0 ? new QuorumSystem.Majority() : new QuorumSystem.FlexibleSizes(c[1], c[2]);
        Membership membership =
                new Membership(1, SynodBounds.of(c[0], quorums, 1, 1).group().voters(), List.of(), quorums, 64);
        ReplicaModel model = c[8] == 1
                ? new ReplicaModel(membership, c[3], c[4], c[5], c[6])
                : new Unreduced(membership, c[3], c[4], c[5], c[6]);
        return linesOf(new Explorer<>(model).run(Bounds.states(c[7])));
    }

    static String[] linesOf(Exploration seen) {
        Counterexample way = seen.counterexample();
        if (way == null) {
            return new String[] {seen.toString()};
        }
        return new String[] {
            seen.toString(), way.property(), String.valueOf(way.steps().size()), way.toString()
        };
    }
}
