// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import static io.paxos.simulation.explore.ChangePlan.membership;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Explores membership changes with α = 1. Slot 1 holds the first leader's no-op, and slot 2 its change. The new voters
 * govern slot 3. {@link CompletionExplorationTest} continues from there, with fewer messages.
 */
@Tag("simulation")
class ChangeExplorationTest {
    private static final int SLOTS = 3;

    @Test
    void twoElectionsAmongOldAndNewVoters() {
        exhaust("AB", "BC", 3, 2, 0);
    }

    @Test
    @Tag("thorough")
    void aLeaderReplacesOneOfThreeVoters() {
        exhaust("ABC", "ABD", 1, 1, 0);
    }

    @Test
    void aLeaderReplacesOneOfTwoVotersAndOneNodeCrashes() {
        exhaust("AB", "AC", 1, 1, 1);
    }

    private static void exhaust(String from, String to, int proposers, int attempts, int crashes) {
        Set<Long> prefixes = new TreeSet<>();
        ReplicaModel model =
                new ReplicaModel(membership(1, from), List.of(membership(2, to)), proposers, attempts, crashes, SLOTS) {
                    // With four nodes, only the change is announced. Its notice makes the nodes fetch slot 1.
                    @Override
                    boolean deliversNoticeOf(long slot) {
                        return members() < 4 ? super.deliversNoticeOf(slot) : slot == 2;
                    }

                    @Override
                    public List<Move<ReplicaNode, Packet<Message>, ReplicaFact>> moves(int member, ReplicaNode node) {
                        if (node.nextVoters.version() == 2) {
                            prefixes.add(node.knownChosen);
                        }
                        return super.moves(member, node);
                    }
                };
        Exploration seen =
                new Explorer<>(model).withProvedModel(model.initialHistory()).run(ExploreBounds.whole());
        System.out.printf("%s to %s, %d elections, %d crashes: %s%n", from, to, attempts, crashes, seen);
        assertNull(seen.counterexample(), () -> String.valueOf(seen.counterexample()));
        assertTrue(seen.complete(), seen::toString);
        assertEquals(Set.of(2L, 3L), prefixes, "the prefixes of nodes that know the new voters");
    }
}
