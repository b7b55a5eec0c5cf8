// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.StateMachine;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.typed.Codec;
import io.paxos.typed.Sums;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DefaultModelTest {

    /** Its results depend on the position, the agreed time and the session, which no generator can know. */
    private static StateMachine usingTheEntry() {
        return ValueMachine.of(Sums.CODECS, 0L, Codec.LONG, (hash, amount, entry) -> {
            long next = 31 * hash
                    + amount
                    + entry.position().slot()
                    + entry.agreedTimeMillis()
                    + entry.session().tag();
            return new Transition<>(next, next);
        });
    }

    @Test
    void aCorrectMachineNeedsOnlyCommands() {
        StateMachineCheck.of(DefaultModelTest::usingTheEntry, Codec.LONG, SplittableRandom::nextLong)
                .withSeeds(1, 10)
                .strict()
                .assertGood();
    }

    /** A single node agrees with itself, so only the further instance shows the loss. */
    @Test
    void aSnapshotThatLosesTheStateIsFoundOnASingleNode() {
        Codec<Long> forgetful = Codec.of(sum -> new byte[0], bytes -> 0L);
        var check = StateMachineCheck.of(
                        () -> ValueMachine.of(
                                Sums.CODECS, 0L, forgetful, (sum, one) -> new Transition<>(sum + one, sum)),
                        Codec.LONG,
                        random -> 1L)
                .with(SimulationOptions.DEFAULT
                        .withNodes(1, 1)
                        .withFaults(FaultPlan.none().with(FaultClass.SNAPSHOTS).with(FaultClass.KILLS)));

        AssertionError failure = assertThrows(AssertionError.class, check::assertGoodInClusters);

        assertTrue(failure.getMessage().contains("SameAsOneInstance"), failure::toString);
    }
}
