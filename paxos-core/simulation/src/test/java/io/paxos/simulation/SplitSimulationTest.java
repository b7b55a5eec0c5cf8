// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Splits groups under all faults. {@code -Dsimulation.seeds} sets the number of seeds of the long search. */
@Tag("simulation")
class SplitSimulationTest {

    private static final Simulator<?, ?, ?> SPLITS =
            Simulator.of(new KeyValueWorkload(4)).withSplittingHosts();

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 8);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void splitsKeepAllProperties(long seed) {
        RunResult result = SPLITS.run(seed);

        result.assertGood();
        assertTrue(result.metrics().answered() > 0);
    }

    /** The child loses all replicas and is restored empty. Later a replica of its parent replays the child's keys. */
    @Test
    void aParentMayReplayKeysThatItsRestoredChildHasLost() {
        FaultPlan faults = FaultPlan.drawn().with(FaultClass.WITNESS).with(FaultClass.RESTORES);

        SPLITS.with(SimulationOptions.DEFAULT.withLoad(30, 1_000).withFaults(faults))
                .asRecorded()
                .run(1270)
                .assertGood();
    }

    /** A replica loses both snapshots and the sector with its trim record. Its log still has the trimmed slots. */
    @Test
    void aReplicaMayReplayItsLogAfterLosingATrimRecord() {
        SPLITS.with(SimulationOptions.DEFAULT.withLoad(30, 1_000))
                .asRecorded()
                .run(6696)
                .assertGood();
    }

    /** After one full backlog, the parent applies from its journal. The load never pauses, but it must get ready. */
    @Test
    void aParentThatFellBehindUnderASteadyLoadSplits() {
        SPLITS.with(SimulationOptions.DEFAULT.withLoad(30, 1_000))
                .asRecorded()
                .run(13_879)
                .assertGood();
    }

    @Test
    void aSeedIsReplayedExactly() {
        Simulator<?, ?, ?> fewFaults = SPLITS.with(TestRuns.HOSTS);

        assertEquals(
                fewFaults.run(5).trace().fingerprint(), fewFaults.run(5).trace().fingerprint());
    }

    @Test
    @Tag("thorough")
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void manySeedsKeepAllProperties() {
        LongStream.rangeClosed(1, Long.getLong("simulation.seeds", 500))
                .parallel()
                .forEach(seed -> SPLITS.run(seed).assertGood());
    }
}
