// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.simulation.TestRuns;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("simulation")
class ModelInRunsTest {
    /** Few runs install a snapshot. */
    private static final int SEEDS_MAX = 60;

    @Test
    void runsFollowTheModelAndTakeEachOfItsActions() {
        Set<String> taken = new TreeSet<>();
        long seed = 0;
        while (seed < SEEDS_MAX && !taken.equals(Specification.PROTOCOL.actions.keySet())) {
            for (String kind : List.of("plain", "stores", "time")) {
                for (SimulationOptions options : List.of(SimulationOptions.DEFAULT, TestRuns.CHANGING_MEMBERS)) {
                    FollowsModel model = new FollowsModel();
                    TestRuns.ofKind(kind, options)
                            .alsoJudging(() -> List.of(model))
                            .run(++seed)
                            .assertGood();
                    taken.addAll(model.takenActions());
                }
            }
        }
        assertEquals(Specification.PROTOCOL.actions.keySet(), taken);
    }

    @Test
    void theCheckDoesNotChangeTheRun() {
        Simulator<?, ?, ?> plain = TestRuns.ofKind("plain", SimulationOptions.DEFAULT);

        assertEquals(
                plain.run(1).trace().fingerprint(),
                FollowsModel.addTo(plain).run(1).trace().fingerprint());
    }
}
