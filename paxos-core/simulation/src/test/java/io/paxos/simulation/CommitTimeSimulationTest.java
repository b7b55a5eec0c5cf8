// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.simulation.proof.FollowsModel;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs one log with skewed and jumping clocks. {@code TransactionSimulationTest} does that for groups. */
@Tag("simulation")
class CommitTimeSimulationTest {
    private static final Simulator<?, ?, ?> TIMED =
            FollowsModel.addIfSelected(Simulator.of(new KeyValueWorkload(4)).withCommitTime());

    @Test
    void someSeedsKeepAllProperties() {
        LongStream.rangeClosed(1, 12).forEach(seed -> TIMED.run(seed).assertGood());
    }

    @Test
    @Tag("thorough")
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void manySeedsKeepAllProperties() {
        LongStream.rangeClosed(1, Long.getLong("simulation.seeds", 1_000))
                .parallel()
                .forEach(seed -> TIMED.run(seed).assertGood());
    }
}
