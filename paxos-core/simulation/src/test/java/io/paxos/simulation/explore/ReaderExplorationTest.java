// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Explores every order of the messages around a local reader. {@code ReaderMutants} shows that this finds bugs. */
@Tag("simulation")
class ReaderExplorationTest {

    private static void assertSafe(ReaderModel model) {
        Exploration seen = new Explorer<>(model).run(ExploreBounds.whole());
        System.out.println("local reader: " + seen);
        assertNull(seen.counterexample(), () -> String.valueOf(seen.counterexample()));
        assertTrue(seen.complete(), seen::toString);
    }

    @Test
    void aReaderThatPausesMissesNoCommand() {
        assertSafe(new ReaderModel(1, 1, 0));
    }

    @Test
    void aReaderMissesNoSlotOfTheNextLeader() {
        assertSafe(new ReaderModel(0, 0, 1));
    }

    @Test
    @Tag("thorough")
    void aCommandAPauseAndATransferAreSafeTogether() {
        assertSafe(new ReaderModel(1, 1, 1));
    }
}
