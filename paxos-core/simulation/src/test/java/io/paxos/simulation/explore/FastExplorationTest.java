// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.QuorumSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Explores every reachable state of small Fast Paxos groups. The search with five acceptors, two clients, a fast and a
 * classic ballot omits delayed writes, refusals and notices.
 */
@Tag("simulation")
class FastExplorationTest {

    private static final QuorumSystem MAJORITY = new QuorumSystem.Majority();

    @Test
    void threeAcceptorsAgree() {
        explore(new FastModel(3, MAJORITY, 1, 0, true));
    }

    @Test
    void fourAcceptorsAgreeIfFastAnswersAreLost() {
        explore(new FastModel(4, MAJORITY, 1, 0, false));
    }

    @Test
    void secondRecoveryKeepsTheValueOfTheFirst() {
        explore(new FastModel(3, MAJORITY, 2, 0, false));
    }

    @Tag("thorough")
    @Test
    void threeAcceptorsAgreeAfterACrash() {
        explore(new FastModel(3, MAJORITY, 1, 1, true));
    }

    @Tag("thorough")
    @Test
    @Timeout(600)
    void fourAcceptorsAgree() {
        explore(new FastModel(4, MAJORITY, 1, 0, true));
    }

    @Tag("thorough")
    @Test
    void fiveAcceptorsAgreeIfFastAnswersAreLost() {
        explore(new FastModel(5, MAJORITY, 1, 0, false));
    }

    private static void explore(FastModel model) {
        Exploration seen = new Explorer<>(model).run(ExploreBounds.whole());
        System.out.println(model + ": " + seen);
        assertNull(seen.counterexample(), () -> String.valueOf(seen.counterexample()));
        assertTrue(seen.complete(), seen::toString);
    }
}
