// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.simulation.world.EpochChecks;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs seeds with epochs, and with members that are out. {@code -Depochs.seeds=100} lengthens the search. */
@Tag("simulation")
class EpochRunsTest {
    private static final int SEEDS = Integer.getInteger("epochs.seeds", 3);

    @ParameterizedTest
    @EnumSource(names = {"FIXED_MEMBERS", "CHANGING_MEMBERS", "STORES", "MISTAKES", "WITNESS", "SPLITS"})
    void allReplicasAgreeOnTheEpochs(RunKind runs) {
        LongFunction<String[]> run = MutantLibrary.untouched(runs);
        for (long seed = EpochChecks.SEED_MIN; seed < EpochChecks.SEED_MIN + SEEDS; seed++) {
            assertEquals(List.of(), List.of(run.apply(seed)), runs + ", seed " + seed);
        }
    }
}
