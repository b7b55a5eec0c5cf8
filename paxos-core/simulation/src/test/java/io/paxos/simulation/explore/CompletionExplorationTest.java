// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import static io.paxos.simulation.explore.ChangePlan.Option.B_MISSES_CHANGES;
import static io.paxos.simulation.explore.ChangePlan.Option.FAST_DISKS;
import static io.paxos.simulation.explore.ChangePlan.Option.FEW_NOTICES;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Explores the completion of a membership change, and a second change that restores the first voters. */
@Tag("simulation")
class CompletionExplorationTest {

    static List<ChangePlan> smallPlans() {
        return List.of(
                ChangePlan.of("AB AC", 1, 1, 0),
                ChangePlan.of("AB AC", 1, 1, 1, FEW_NOTICES),
                ChangePlan.of("AB AC AB", 1, 1, 0, FEW_NOTICES),
                ChangePlan.MISSED_REVERSAL,
                ChangePlan.MISSED_REVERSAL_WITH_SNAPSHOT);
    }

    static List<ChangePlan> largePlans() {
        return List.of(
                ChangePlan.of("AB BC", 3, 2, 0, FEW_NOTICES),
                ChangePlan.of("ABC AB", 1, 1, 0, FEW_NOTICES),
                ChangePlan.REVERSAL,
                ChangePlan.of("AB BC AB", 3, 2, 0, FAST_DISKS, FEW_NOTICES),
                ChangePlan.of("ABC A ABC", 2, 2, 0, FEW_NOTICES, B_MISSES_CHANGES),
                ChangePlan.of("AB A AB", 2, 2, 0, FAST_DISKS, FEW_NOTICES),
                ChangePlan.of("AB A AB", 1, 2, 1, FAST_DISKS, FEW_NOTICES));
    }

    @ParameterizedTest
    @MethodSource("smallPlans")
    void everyStateIsSafeAndTheLastChangeCompletes(ChangePlan plan) {
        Set<Long> completeVersions = new TreeSet<>();
        CompletionModel model = new CompletionModel(plan) {
            @Override
            public List<Move<ReplicaNode, Packet<Message>, ReplicaFact>> moves(int member, ReplicaNode node) {
                if (node.memberships.isComplete()) {
                    completeVersions.add(node.memberships.current().version());
                }
                return super.moves(member, node);
            }
        };
        Exploration seen =
                new Explorer<>(model).withProvedModel(model.initialHistory()).run(ExploreBounds.whole());
        System.out.println(plan + ": " + seen);
        assertNull(seen.counterexample(), () -> String.valueOf(seen.counterexample()));
        assertTrue(seen.complete(), seen::toString);
        assertTrue(completeVersions.contains((long) plan.voters().size()), () -> "complete: " + completeVersions);
    }

    @Tag("thorough")
    @ParameterizedTest
    @MethodSource("largePlans")
    void everyStateOfALargerPlanIsSafe(ChangePlan plan) {
        everyStateIsSafeAndTheLastChangeCompletes(plan);
    }
}
