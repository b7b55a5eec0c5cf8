// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the seeds of {@link PlantedBugsTest} in the unchanged library. A seed proves nothing if it also fails there. */
@Tag("simulation")
class RecordedSeedsTest {

    @Test
    void everyRecordedSeedPassesWithoutItsBug() throws IOException {
        Map<String, Kill> recorded = Kill.readAll();
        for (RunKind runs : RunKind.values()) {
            LongFunction<String[]> untouched = MutantLibrary.untouched(runs);
            Ledger.toSimulate().stream()
                    .filter(mutant -> mutant.runs() == runs && recorded.containsKey(mutant.id()))
                    .mapToLong(mutant -> recorded.get(mutant.id()).seed())
                    .distinct()
                    .forEach(seed -> assertEquals(List.of(), List.of(untouched.apply(seed)), () -> "seed " + seed));
        }
    }
}
