// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs hosts with all faults. {@code -Dsimulation.seeds} sets the number of seeds of the long search. */
@Tag("simulation")
class HostSimulationTest {
    private static final Simulator<?, ?, ?> HOSTS =
            Simulator.of(new KeyValueWorkload(4)).withHosts();

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 30);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void hostsKeepAllProperties(long seed) {
        assertGoodWithAnswers(HOSTS.run(seed));
    }

    /**
     * In seed 59, a write waits for a permit, and a group is restored with data. Seed 74 restores one after the loss of
     * a host. In seed 133, the bound passes the stored slot of a restored hold. In seed 244, a crowded group loses its
     * leader after its voters have started under different targets. In seed 2626, a voter returns to a sleeping group
     * whose other voters were replaced. In seed 5845, a host is lost before the first witness has learned its release.
     * In seed 8137, the placement learns late of a leader that is not the planned one.
     */
    @ParameterizedTest
    @ValueSource(longs = {59, 74, 133, 244, 376, 1112, 2626, 5845, 8137})
    void hostsKeepAllPropertiesInRecordedRuns(long seed) {
        assertGoodWithAnswers(HOSTS.asRecorded().run(seed));
    }

    private static void assertGoodWithAnswers(RunResult result) {
        result.assertGood();
        assertTrue(result.metrics().answered() > 0);
    }

    /**
     * These seeds and 1112 failed with earlier traces, and are now ordinary samples. {@code PlacementTest}, {@code
     * HostReportsTest} and {@link HostCrashTest} test the corrections of the host directly.
     */
    @ParameterizedTest
    @Tag("thorough")
    @ValueSource(longs = {6499, 6711, 11099, 11056, 14584, 19624})
    void groupsReachTheirTargetsInRareRuns(long seed) {
        HOSTS.run(seed).assertGood();
    }

    @Test
    void aSeedIsReplayedExactly() {
        Simulator<?, ?, ?> fewFaults = HOSTS.with(TestRuns.HOSTS);
        assertEquals(
                fewFaults.run(5).trace().fingerprint(), fewFaults.run(5).trace().fingerprint());
    }

    /** A host applies 100 commands per second, and each command is applied on three. */
    @Test
    void theModelPredictsWhatTheHostsCanApply() throws IOException {
        assertEquals(200, ScalingModel.throughput(ScalingModel.Costs.SLOW_APPLY, 6), 20);
    }

    @Test
    @Tag("thorough")
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void manySeedsKeepAllProperties() {
        LongStream.rangeClosed(1, Long.getLong("simulation.seeds", 1_000))
                .parallel()
                .forEach(seed -> HOSTS.run(seed).assertGood());
    }
}
