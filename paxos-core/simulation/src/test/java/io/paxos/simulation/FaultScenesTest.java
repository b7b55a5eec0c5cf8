// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.build.Effort;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.Simulator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Lets each scene follow all random faults, and checks the runs against the model too. A planted bug shows that each
 * scene reaches its goal. {@link SimulationSpeed} replays a seed with {@code -Dsimulation.kind}.
 */
@Tag("simulation")
class FaultScenesTest {
    private static final long SEEDS = Long.getLong("simulation.seeds", Effort.of(12, 1_000));

    @ParameterizedTest
    @ValueSource(strings = {"dense-reads", "lost-votes"})
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void everyPropertyHoldsWhenTheSceneFollowsAllFaults(String kind) {
        Simulator<?, ?, ?> simulation = TestRuns.ofKind(kind, TestRuns.selected());

        assertEquals(
                List.of(),
                LongStream.rangeClosed(1, SEEDS)
                        .parallel()
                        .mapToObj(simulation::run)
                        .filter(result -> !result.isGood())
                        .map(RunResult::summary)
                        .toList());
    }
}
