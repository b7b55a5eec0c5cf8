// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import static io.paxos.simulation.explore.ChangePlan.Option.FAST_DISKS;
import static io.paxos.simulation.explore.ChangePlan.Option.FEW_NOTICES;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.paxos.internal.message.Message;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Explores the full voters A and B with the witness W. {@code ExploredBugsTest} shows that this finds bugs. */
@Tag("simulation")
class WitnessExplorationTest {
    private static final int A = 0;
    private static final int W = 2;

    static List<Arguments> smallPlans() {
        return List.of(arguments(ChangePlan.WITNESS_STAYS, 1), arguments(ChangePlan.WITNESS_JOINS, 0));
    }

    static List<Arguments> largePlans() {
        return List.of(
                arguments(ChangePlan.of("ABW", 1, 1, 0), 2),
                arguments(ChangePlan.of("ABW", 1, 1, 1, FAST_DISKS), 1),
                arguments(ChangePlan.of("ABW AB", 1, 1, 1, FAST_DISKS, FEW_NOTICES), 0),
                arguments(ChangePlan.WITNESS_LEAVES, 1));
    }

    @ParameterizedTest
    @MethodSource("smallPlans")
    void everyStateSurvivesOneLossWhileTheLogIsDeleted(ChangePlan plan, int polls) {
        BitSet trimmedMembers = new BitSet();
        BitSet completeVersions = new BitSet();
        WitnessModel model = new WitnessModel(plan, polls) {
            @Override
            public List<Move<Node, Packet<Message>, ReplicaFact>> moves(int member, Node node) {
                if (node.replica().forced.floor() > 0) {
                    trimmedMembers.set(member);
                }
                if (node.replica().memberships.isComplete()) {
                    completeVersions.set(
                            (int) node.replica().memberships.current().version());
                }
                return super.moves(member, node);
            }
        };
        Exploration seen =
                new Explorer<>(model).withProvedModel(model.initialHistory()).run(ExploreBounds.whole());
        System.out.println(plan + ", " + polls + " polls: " + seen);
        assertNull(seen.counterexample(), () -> String.valueOf(seen.counterexample()));
        assertTrue(seen.complete(), seen::toString);
        // W deletes log only after the reports of both full voters.
        assertTrue(trimmedMembers.get(polls < 2 ? A : W), () -> "trimmed: " + trimmedMembers);
        assertTrue(completeVersions.get(plan.voters().size()), () -> "complete: " + completeVersions);
    }

    @Tag("thorough")
    @ParameterizedTest
    @MethodSource("largePlans")
    void crashesAndSlowDisksAreSafeToo(ChangePlan plan, int polls) {
        everyStateSurvivesOneLossWhileTheLogIsDeleted(plan, polls);
    }
}
